internal import Objects
internal import ResourceModel

/// Kubernetes' warnings about deprecated labels and repeated ports in a PodSpec.
enum PodWarnings {
    private static let nodeLabels: [String: (release: Int, successor: String)] = [
        "beta.kubernetes.io/arch": (14, "kubernetes.io/arch"),
        "beta.kubernetes.io/os": (14, "kubernetes.io/os"),
        "beta.kubernetes.io/instance-type": (17, "node.kubernetes.io/instance-type"),
        "failure-domain.beta.kubernetes.io/region": (17, "topology.kubernetes.io/region"),
        "failure-domain.beta.kubernetes.io/zone": (17, "topology.kubernetes.io/zone"),
    ]

    static func deprecatedLabels(in spec: PodSpec, at path: String) -> [String] {
        var uses: [(label: String, subject: String)] = spec.nodeSelector.entries.map {
            ($0.key, "\(path).nodeSelector[\($0.key)]:")
        }
        func add(_ term: CoreV1.NodeSelectorTerm, at place: String) {
            for (index, key) in term.matchExpressions.map(\.key).enumerated() {
                let field: String = "\(place).matchExpressions[\(index)].key"
                uses.append((key, "\(path).affinity.nodeAffinity.\(field): \(key) is"))
            }
        }
        let affinity: CoreV1.NodeAffinity = spec.affinity?.nodeAffinity ?? .absent
        let required: CoreV1.NodeSelector? = affinity.requiredDuringSchedulingIgnoredDuringExecution
        for (index, term) in (required?.nodeSelectorTerms ?? []).enumerated() {
            add(
                term,
                at: "requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[\(index)]")
        }
        for (index, term) in affinity.preferredDuringSchedulingIgnoredDuringExecution.enumerated() {
            add(
                term.preference,
                at: "preferredDuringSchedulingIgnoredDuringExecution[\(index)].preference")
        }
        for (index, key) in spec.topologySpreadConstraints.map(\.topologyKey).enumerated() {
            uses.append((key, "\(path).topologySpreadConstraints[\(index)].topologyKey: \(key) is"))
        }
        return uses.compactMap { label, subject in
            nodeLabels[label].map {
                "\(subject) deprecated since v1.\($0.release); use \"\($0.successor)\" instead"
            }
        }
    }

    static func repeatedPorts(in spec: PodSpec, at path: String) -> [String] {
        var warnings: [String] = []
        var first: [[Int]: [(place: String, port: ContainerPort)]] = [:]
        for (list, containers) in [
            ("initContainers", spec.initContainers), ("containers", spec.containers),
        ] {
            for (index, container) in containers.enumerated() {
                for (position, port) in container.ports.enumerated() {
                    let (key, place): ([Int], String) = (
                        [port.containerPort, port.hostPort],
                        "\(path).\(list)[\(index)].ports[\(position)]"
                    )
                    if let other = first[key]?.first(where: {
                        $0.port.protocol == port.protocol && $0.port.hostIP == port.hostIP
                    }) {
                        warnings.append("\(place): duplicate port definition with \(other.place)")
                    } else {
                        first[key, default: []].append((place, port))
                    }
                }
            }
        }
        return warnings
    }
}

/// What Kubernetes accepts in a PodSpec and warns about.
func podSpecWarnings(_ json: JSON?, at path: String) -> [String] {
    let spec = PodSpec(json ?? .null)
    var warnings: [String] =
        PodWarnings.deprecatedLabels(in: spec, at: path)
        + PodWarnings.repeatedPorts(in: spec, at: path)
    func repeats(_ keys: [String], _ text: (_ index: Int, _ quoted: String) -> String) {
        var seen: Set<ExactText> = []
        for (index, key) in keys.enumerated() where !seen.insert(key.exact).inserted {
            warnings.append(text(index, GoText.quoted(key)))
        }
    }
    repeats(spec.hostAliases.map(\.ip)) { "\(path).hostAliases[\($0)].ip: duplicate ip \($1)" }
    repeats(spec.imagePullSecrets.map(\.name)) {
        "\(path).imagePullSecrets[\($0)].name: duplicate name \($1)"
    }
    for volume in spec.volumes
    where volume.projected?.sources.contains(where: { $0.json == [:] }) == true {
        warnings.append(
            "volume \(GoText.quoted(volume.name)) (Projected) has no sources provided")
    }
    for (index, secret) in spec.imagePullSecrets.enumerated() where secret.name.isEmpty {
        warnings.append("\(path).imagePullSecrets[\(index)].name: invalid empty name \"\"")
    }
    for (list, containers) in [
        ("initContainers", spec.initContainers), ("containers", spec.containers),
    ] {
        for (index, container) in containers.enumerated() {
            let place: String = "\(path).\(list)[\(index)]"
            for (kind, amounts) in [
                ("limits", container.resources.limits), ("requests", container.resources.requests),
            ] {
                for name in ["memory", "ephemeral-storage"] {
                    guard let amount = amounts[name],
                        amount.billionths % 1_000_000_000 != 0
                    else { continue }
                    warnings.append(
                        "\(place).resources.\(kind)[\(name)]: fractional byte value \"\(amount)\" is invalid, must be an integer"
                    )
                }
            }
            for (position, port) in container.ports.enumerated()
            where !port.hostIP.isEmpty && port.hostPort == 0 && !spec.hostNetwork {
                warnings.append(
                    "\(place).ports[\(position)]: hostIP set without hostPort: {Name:\(port.name) "
                        + "HostPort:0 ContainerPort:\(port.containerPort) "
                        + "Protocol:\(port.protocol) HostIP:\(port.hostIP)}")
            }
            repeats((container.env as [CoreV1.EnvVar]).map(\.name)) {
                "\(place).env[\($0)]: hides previous definition of \($1), which may be dropped when using apply"
            }
        }
    }
    if spec.terminationGracePeriodSeconds?.count ?? 0 < 0 {
        warnings.append(
            "\(path).terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1"
        )
    }
    return warnings
}
