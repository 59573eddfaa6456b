internal import Objects
package import ResourceModel

/// The minor release of Kubernetes whose API is served: the newest, or that of `--emulated-version`.
package struct KubernetesRelease: Sendable, Equatable, CustomStringConvertible {
    package static let newest = KubernetesRelease(minor: 37)
    /// As in Kubernetes, emulation goes back three releases.
    package static let oldest = KubernetesRelease(minor: newest.minor - 3)

    package let minor: Int

    package init(minor: Int) { self.minor = minor }

    /// Reads `1.34` or `kube=1.34`; nil for a release that cannot be emulated.
    package init?(emulating text: String) {
        let minors: ClosedRange<Int> = Self.oldest.minor...Self.newest.minor
        guard let minor = minors.first(where: { ["1.\($0)", "kube=1.\($0)"].contains(text) }) else {
            return nil
        }
        self.minor = minor
    }

    package var description: String { "1.\(minor)" }

    /// A kind as this release has it; nil if it came later.
    package func restricting(_ newest: KindDefinition) -> KindDefinition? {
        guard let type = emulatedType(of: newest) else { return newest }
        guard newest.firstRelease <= minor else { return nil }
        var kind: KindDefinition = newest
        if kind.kind == "HorizontalPodAutoscaler", minor < 37 {
            kind.traits.countsGenerations = false
        }
        if kind.kind == "CSINode", minor < 37 { kind.hasStatus = false }
        kind.strategy.setDefaults = { object in
            let given: Set<String> = type.fields(in: object, newerThan: minor)
            newest.strategy.setDefaults(&object)
            type.dropFields(in: &object, newerThan: minor, except: given)
        }
        kind.strategy.validate = { object, old in
            let errors: [FieldError] = laterAllowed(in: object, old: old, newest)
            let tolerated: [FieldError] = old.map { laterAllowed(in: $0, old: nil, newest) } ?? []
            return newest.strategy.validate(object, old) + errors.filter { !tolerated.contains($0) }
        }
        return kind
    }

    /// Drops the fields of later releases, unless the stored object uses them.
    /// - Returns: a warning for each.
    package func dropNewerFields(in object: inout JSON, old: JSON?, _ kind: KindDefinition)
        -> [String]
    {
        guard let type = emulatedType(of: kind) else { return [] }
        let used: Set<String> = type.fields(in: old ?? .null, newerThan: minor)
        return type.dropFields(in: &object, newerThan: minor, except: used).sorted().map {
            "\($0): dropped, since Keelson runs with --emulated-version=\(self)"
        }
    }

    private func emulatedType(of kind: KindDefinition) -> SchemaType? {
        self == .newest || !kind.traits.strategyCoversSchema
            ? nil : SchemaCatalog.types[kind.catalogName]
    }

    /// Values that only later releases accept.
    private func laterAllowed(in object: JSON, old: JSON?, _ kind: KindDefinition) -> [FieldError] {
        Findings.collect { findings in
            if minor < 35, let path = kind.traits.podSpecPath {
                findings.sidecarPoliciesOnly(path, object.value(at: path))
            }
            switch kind.kind {
            case "Service" where minor < 36:
                findings.form("metadata.name", object["metadata"]["name"], .dns1035Label)
            case "Job" where minor < 36:
                guard let old, Findings.resources(ofJob: object) != Findings.resources(ofJob: old)
                else { return }
                findings.immutable(
                    "spec.template", object["spec"]["template"], was: old["spec"]["template"])
            case "HorizontalPodAutoscaler"
            where minor < 37 && AutoscalingV2.HorizontalPodAutoscaler(object).spec.minReplicas == 0:
                findings.invalid("spec.minReplicas", 0, "must be greater than or equal to 1")
            default: break
            }
        }
    }
}

extension Findings {
    fileprivate mutating func sidecarPoliciesOnly(_ path: String, _ spec: JSON?) {
        for (index, container) in PodSpec(spec ?? .null).containers.enumerated()
        where container.restartPolicy != nil {
            forbidden(
                "\(path).containers[\(index)].restartPolicy",
                "may not be set for non-init containers")
        }
        for (index, container) in PodSpec(spec ?? .null).initContainers.enumerated()
        where container.restartPolicy ?? "Always" != "Always" {
            unsupported(
                "\(path).initContainers[\(index)].restartPolicy",
                container.restartPolicy.map(JSON.string),
                ["Always"])
        }
    }
}
