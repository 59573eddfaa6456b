public import ResourceModel

/// An entry of `metadata.ownerReferences`.
public struct OwnerReference: Sendable, Equatable {
    /// The entry.
    public var json: JSON
    /// The owner's uid.
    public var uid: String { json["uid"].stringValue ?? "" }
    /// Whether the owner is the one that manages the object.
    public var isController: Bool { json["controller"] == true }
    /// Whether a deletion of the owner in the foreground waits for the object.
    public var blocksOwnerDeletion: Bool { json["blockOwnerDeletion"] == true }
    /// The owner's name.
    public var name: String { json["name"].stringValue ?? "" }

    /// The owner's kind; nil if it is none.
    public var kind: GroupVersionKind? {
        guard
            let version = json["apiVersion"].stringValue.flatMap(GroupVersion.init(apiVersion:)),
            let kind = json["kind"].stringValue
        else { return nil }
        return GroupVersionKind(group: version.group, version: version.version, kind: kind)
    }
}

extension ObjectView {
    public var owners: [OwnerReference] {
        (metadata["ownerReferences"].arrayValue ?? []).map(OwnerReference.init)
    }

    /// The owner that manages the object. The API admits at most one.
    public var controller: OwnerReference? { owners.first(where: \.isController) }

    /// The entry by which an object names this one as the owner that manages it.
    public var controllerReference: JSON {
        [
            "apiVersion": .string(kind.groupVersion.description), "kind": .string(kind.kind),
            "name": .string(name), "uid": .string(uid), "controller": true,
            "blockOwnerDeletion": true,
        ]
    }
}
