package import ResourceModel

/// What a CustomResourceDefinition says of its objects, as far as it takes to watch them.
package struct CustomKind: Sendable, Equatable {
    /// The uid of the definition: another one has other objects, whatever they are called.
    package let definition: String
    /// The kind, in the version in which the objects are watched.
    package var kind: GroupVersionKind
    /// The versions that are served. Each of them names the same objects.
    package let versions: [String]
    /// The name in addresses, as in `widgets`.
    package let resource: String
    /// Whether the objects live in namespaces.
    package let isNamespaced: Bool
    /// Where its `scale` has the desired replicas, as in `spec.size`.
    package let replicasPath: String?

    /// Reads a definition; nil if nobody can see its objects now.
    package init?(_ definition: Resource) {
        let spec = definition.json["spec"]
        let conditions = definition.json.value(at: "status.conditions").arrayValue ?? []
        let isEstablished = conditions.contains { condition in
            condition["type"] == "Established" && condition["status"] == "True"
        }
        let served = (spec["versions"].arrayValue ?? []).filter { $0["served"] == true }
        let preferred = served.first { $0["storage"] == true } ?? served.first
        guard isEstablished, let version = preferred["name"].stringValue,
            let resource = spec["names"]["plural"].stringValue
        else { return nil }
        let name = Self.name(in: definition)
        self.definition = definition.uid
        kind = GroupVersionKind(group: name.group, version: version, kind: name.name)
        versions = served.compactMap { $0["name"].stringValue }
        self.resource = resource
        isNamespaced = spec["scope"] == "Namespaced"
        replicasPath = preferred["subresources"]["scale"]["specReplicasPath"].stringValue.map { String($0.dropFirst()) }
    }

    /// The kind that a definition is about.
    package static func name(in definition: Resource) -> GroupName {
        let spec = definition.json["spec"]
        return GroupName(
            spec["names"]["kind"].stringValue ?? "", group: spec["group"].stringValue ?? "")
    }

    /// The kinds whose objects can be seen. Left out is what several definitions are about, or is
    /// `taken`: an owner that is not among the objects of one may be among those of the other.
    package static func served(
        by definitions: [Resource], besides taken: Set<GroupName>
    ) -> [GroupName: CustomKind] {
        var served: [GroupName: CustomKind] = [:]
        let byName = Dictionary(grouping: definitions) { Self.name(in: $0) }
        for (name, sameName) in byName where sameName.count == 1 && !taken.contains(name) {
            served[name] = CustomKind(sameName[0])
        }
        return served
    }
}
