internal import Planning
internal import ResourceModel

/// What an informer asks for and keeps of the objects of one kind.
struct CacheFilter: Sendable {
    /// None for whole objects. kube-apiserver sends those in any case.
    var fields: [String] = []
    var kept: @Sendable (JSON) -> JSON = { $0 }

    /// What the garbage collector reads of metadata.
    private static let ownership: [String] = [
        "name", "namespace", "uid", "resourceVersion", "generation", "ownerReferences",
        "finalizers", "deletionTimestamp",
    ]
    private static let ownershipFields: [String] = ownership.map { "metadata." + $0 }
    private static let definitionFields: [String] = [
        "metadata.annotations", "spec.group", "spec.names", "spec.scope", "spec.versions.name",
        "spec.versions.served",
        "spec.versions.storage", "spec.versions.subresources", "status.conditions",
    ]

    /// No more than these planners read. None of them reads managed fields, which are half of an object.
    static func builtIn(_ kind: GroupVersionKind, for planners: [any Planner], isRead: Bool)
        -> CacheFilter
    {
        guard isRead else {
            return CacheFilter(
                fields: ownershipFields
                    + (kind == .customResourceDefinition ? definitionFields : []))
        }
        let holdsData: Bool = kind.group.isEmpty && ["Secret", "ConfigMap"].contains(kind.kind)
        let readers: [(any SelectivePlanner)?] = planners.filter {
            type(of: $0).reads.contains(kind)
        }.map { $0 as? any SelectivePlanner }
        return CacheFilter { object in
            guard
                !holdsData
                    || readers.contains(where: { $0?.readsContent(of: Resource(object)) != false })
            else {
                return withoutContent(object, keeping: ownership.contains)
            }
            var object: JSON = object
            object["metadata"]?["managedFields"] = nil
            return object
        }
    }

    /// The metadata of a custom resource, and its scale as `spec.replicas`.
    static func custom(replicasPath: String?, isOwnershipEnough: Bool) -> CacheFilter {
        let metadata: [String] =
            isOwnershipEnough ? ownershipFields : ["metadata", "metadata.resourceVersion"]
        // A server refuses the empty names and the length that a definition may give that path.
        let scale: String? = replicasPath.map {
            NameRule.dns1123Subdomain.allows($0.lowercased()) ? $0 : "spec"
        }
        return CacheFilter(fields: metadata + [scale].compactMap { $0 }) { object in
            var short: JSON = withoutContent(object) { $0 != "managedFields" }
            short["spec"] = replicasPath.map { ["replicas": object.value(at: $0) ?? 0] }
            return short
        }
    }

    private static func withoutContent(_ object: JSON, keeping isKept: (String) -> Bool) -> JSON {
        var short: JSON = object
        short.withMembers {
            $0.removeAll { !["apiVersion", "kind", "metadata"].contains($0.name) }
        }
        short["metadata"]?.withMembers { $0.removeAll { !isKept($0.name) } }
        return short
    }
}
