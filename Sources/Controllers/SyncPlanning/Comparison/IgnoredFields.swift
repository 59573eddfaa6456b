package import Objects
package import ResourceModel

/// The fields of one object that keep their values in the cluster. `[*]` stands for every named item.
package struct IgnoredFields: Sendable {
    package static let replicas: String = "spec.replicas"

    package var paths: Set<String> = []

    /// - Parameter autoscalers: those of the object's namespace.
    package init(for live: JSON, rules: [SyncV1alpha1.IgnoreRule] = [], autoscalers: [JSON] = []) {
        let object = Resource(live)
        for rule in rules
        where ["", object.kind.kind].contains(rule.kind) && ["", object.name].contains(rule.name) {
            paths.formUnion(rule.fields)
        }
        let isScaled: Bool = autoscalers.contains {
            let target = AutoscalingV2.HorizontalPodAutoscaler($0).spec.scaleTargetRef
            return target.kind == object.kind.kind && target.name == object.name
        }
        // Scaling to zero by hand switches an autoscaler off.
        if isScaled,
            live.value(at: Self.replicas) != 0
                || ManualFields.lastWriter(of: Self.replicas, in: live).map({
                    !ManualFields.isPerson($0.manager)
                }) == true
        {
            paths.insert(Self.replicas)
        }
        if object.kind.kind == "ClusterRole", RbacV1.ClusterRole(live).aggregationRule != nil {
            paths.insert("rules")
        }
    }

    /// Whether an autoscaler could explain a difference, so that the autoscalers have to be read.
    package static func dependsOnAutoscalers(_ declared: JSON, live: JSON) -> Bool {
        live.value(at: replicas).map { $0 != declared.value(at: replicas) ?? 1 } == true
    }

    func contains(_ path: String) -> Bool {
        if paths.isEmpty || paths.contains(path) { return !paths.isEmpty }
        let parts: [Substring] = path.split { $0 == "[" || $0 == "]" }
        return paths.contains { pattern in
            pattern.split { $0 == "[" || $0 == "]" }.elementsEqual(parts) { $0 == $1 || $0 == "*" }
        }
    }

    /// A manifest with the cluster's values in the ignored fields. Leaving them out instead would
    /// make server-side apply remove them.
    package func pinned(_ declared: JSON, to live: JSON) -> JSON {
        paths.isEmpty ? declared : pinned(declared, live, at: "") ?? declared
    }

    private func pinned(_ declared: JSON?, _ live: JSON?, at path: String) -> JSON? {
        if contains(path) { return live }
        guard var result = declared, let live else { return declared }
        if let items = result.arrayValue {
            return .array(
                items.compactMap { item in
                    guard item["name"] != nil,
                        let match = live.arrayValue?.first(where: { $0["name"] == item["name"] })
                    else { return item }
                    return pinned(item, match, at: FieldPath.item(item, of: path))
                })
        }
        guard let own = result.objectValue else { return result }
        for member in own.members
            + (live.objectValue?.members ?? []).filter({ !own.contains($0.name) })
        {
            result[member.name] = pinned(
                own[member.name], live[member.name], at: FieldPath.member(member.name, of: path))
        }
        return result
    }
}
