internal import Objects
internal import ResourceModel

/// Kubernetes' warnings of deprecations and of repeated ports in a PodSpec.
enum PodWarnings {
    private static let nodeLabels: [String: (release: Int, successor: String)] = [
        "beta.kubernetes.io/arch": (14, "kubernetes.io/arch"),
        "beta.kubernetes.io/os": (14, "kubernetes.io/os"),
        "beta.kubernetes.io/instance-type": (17, "node.kubernetes.io/instance-type"),
        "failure-domain.beta.kubernetes.io/region": (17, "topology.kubernetes.io/region"),
        "failure-domain.beta.kubernetes.io/zone": (17, "topology.kubernetes.io/zone"),
    ]

    static func deprecatedLabels(in spec: JSON?, at path: String) -> [String] {
        var uses: [(label: String, subject: String)] =
            (spec["nodeSelector"].objectValue?.members ?? []).map {
                ($0.name, "\(path).nodeSelector[\($0.name)]:")
            }
        func add(_ field: String, of list: JSON?, at place: String) {
            for (index, item) in list.list.enumerated() {
                uses.append(
                    (item[field].string, "\(place)[\(index)].\(field): \(item[field].string) is"))
            }
        }
        for (terms, inner) in [
            (
                "requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms",
                "matchExpressions"
            ),
            ("preferredDuringSchedulingIgnoredDuringExecution", "preference.matchExpressions"),
        ] {
            for (index, term) in (spec["affinity"]["nodeAffinity"]?.value(at: terms)).list
                .enumerated()
            {
                add(
                    "key", of: term.value(at: inner),
                    at: "\(path).affinity.nodeAffinity.\(terms)[\(index)].\(inner)")
            }
        }
        add(
            "topologyKey", of: spec["topologySpreadConstraints"],
            at: path + ".topologySpreadConstraints")
        return uses.compactMap { label, subject in
            nodeLabels[label].map {
                "\(subject) deprecated since v1.\($0.release); use \"\($0.successor)\" instead"
            }
        }
    }

    static func repeatedPorts(in spec: PodSpec, at path: String) -> [String] {
        var warnings: [String] = []
        var first: [[Int]: [(place: String, port: ContainerPort)]] = [:]
        for list in ["initContainers", "containers"] {
            for (index, container) in spec.json[list].list.enumerated() {
                for (position, port) in Container(container).ports.enumerated() {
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
