internal import Objects
package import ResourceModel

/// The Pod Security Standards, as the labels of a namespace select them.
package struct PodSecurity: Sendable, Equatable {
    package enum Level: Int, Sendable {
        case privileged, baseline, restricted

        init?(_ text: String) {
            let all: [Level] = [.privileged, .baseline, .restricted]
            guard let level = all.first(where: { "\($0)" == text }) else { return nil }
            self = level
        }
    }

    package private(set) var level: Level = .privileged
    private var version: String = "latest"

    private static let prefix: String = "pod-security.kubernetes.io/"

    /// - Parameter mode: `enforce`, `warn` or `audit`.
    package init(_ mode: String, namespace: JSON?) {
        let labels: JSON? = Resource(namespace ?? .null).labels
        if let text = labels[Self.prefix + mode].stringValue {
            level = Level(text) ?? (mode == "enforce" ? .restricted : .privileged)
            version = labels["\(Self.prefix)\(mode)-version"].stringValue ?? version
        } else if mode == "warn" {
            self = PodSecurity("enforce", namespace: namespace)
        }
    }

    /// As in `"baseline:latest"`, with the quotes.
    package var title: String { GoText.quoted("\(level):\(version)") }

    /// The x of a label `v1.x`.
    private static func minor(_ version: String) -> Int? {
        if version == "latest" { return .max }
        guard let minor = UInt16(version.dropFirst(3)), version == "v1.\(minor)" else { return nil }
        return Int(minor)
    }

    /// What is wrong with the Pod Security labels of a namespace.
    package static func problems(ofNamespace namespace: JSON?) -> [FieldError] {
        ["enforce", "audit", "warn"].flatMap { [$0, $0 + "-version"] }.compactMap { key in
            guard let text = Resource(namespace ?? .null).metadata.labels[prefix + key] else {
                return nil
            }
            let isVersion: Bool = key.hasSuffix("-version")
            guard isVersion ? minor(text) == nil : Level(text) == nil else { return nil }
            let detail: String =
                isVersion
                ? #"must be "latest" or "v1.x""# : "must be one of privileged, baseline, restricted"
            return .invalid("metadata.labels[\(prefix)\(key)]", .string(text), detail)
        }
    }

    /// The controls that a pod or pod template violates, each with its details.
    package func violations(of pod: JSON, _ added: KindExtension) -> [KindExtension.Violation] {
        guard level != .privileged else { return [] }
        var checks = PodSecurityChecks(Pod(pod), minor: Self.minor(version) ?? .max)
        checks.run(isRestricted: level == .restricted)
        let spec: JSON = Pod(pod).spec.json
        return checks.violations + HostAccessChecks.violations(of: spec) + added.hostAccess(spec)
    }

    /// `PodSecurity "level:version": ...`; nil if the pod complies.
    package func complaint(about pod: JSON, _ added: KindExtension) -> String? {
        complaint(listing: violations(of: pod, added))
    }

    func complaint(listing violations: [(control: String, detail: String)]) -> String? {
        let found: [String] = violations.map { "\($0) (\($1))" }
        return found.isEmpty ? nil : "PodSecurity \(title): \(found.joined(separator: ", "))"
    }

    /// Sets what the level requires of a new pod, wherever the pod does not say otherwise.
    package func setDefaults(in pod: inout JSON) {
        var spec: PodSpec = Pod(pod).spec
        guard level == .restricted, spec.json.objectValue != nil else { return }
        var shared: CoreV1.PodSecurityContext = spec.securityContext ?? .absent
        shared.runAsNonRoot = shared.runAsNonRoot ?? true
        shared.seccompProfile = shared.seccompProfile ?? .with { $0.type = "RuntimeDefault" }
        spec.securityContext = shared
        spec.updateContainers { container in
            var context: CoreV1.SecurityContext = container.securityContext ?? .absent
            // A privileged container is refused for that, not for a conflict with these.
            guard context.privileged != true else { return }
            context.allowPrivilegeEscalation = context.allowPrivilegeEscalation ?? false
            var capabilities: CoreV1.Capabilities = context.capabilities ?? .absent
            capabilities.drop = capabilities[optional: \.drop] ?? ["ALL"]
            context.capabilities = capabilities
            container.securityContext = context
        }
        pod[as: Pod.self].spec = spec
    }

    /// Of the changes that a pod allows, only new containers and images are checked again.
    package static func isSignificant(_ pod: JSON, old: JSON) -> Bool {
        Pod(pod).spec.containersOfAllTypes.map { $0.image.exact }
            != Pod(old).spec.containersOfAllTypes.map { $0.image.exact }
    }
}
