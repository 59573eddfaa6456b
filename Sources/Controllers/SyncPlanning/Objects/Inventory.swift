internal import Objects
internal import Primitives
package import ResourceModel

/// The record of an ApplySet (KEP-3659): its members have a label, and its parent lists their kinds
/// and namespaces. A ManifestSet is the parent of its objects.
package struct Inventory: Equatable, Sendable {
    package static let manager: String = "keelson-sync"
    package static let tooling: String = "keelson/v1"
    package static let memberLabel: String = "applyset.kubernetes.io/part-of"
    /// Names a member's ManifestSet, which the label's hash does not.
    package static let setAnnotation: String = "keelson.dev/manifest-set"
    private static let kindsAnnotation: String = "applyset.kubernetes.io/contains-group-kinds"
    private static let namespacesAnnotation: String = "applyset.kubernetes.io/additional-namespaces"

    package private(set) var kinds: Set<String>
    package private(set) var namespaces: Set<String>

    package init(of members: [MemberID]) {
        kinds = Set(members.map(\.groupKind))
        namespaces = Set(members.map(\.namespace)).subtracting([""])
    }

    package init(recordedIn parent: JSON) {
        func list(_ key: String) -> Set<String> {
            Set((Resource(parent).annotation(key) ?? "").split(separator: ",").map(String.init))
        }
        kinds = list(Self.kindsAnnotation)
        namespaces = list(Self.namespacesAnnotation)
    }

    /// The namespace of all members; empty if they have several.
    package var onlyNamespace: String { namespaces.count == 1 ? namespaces.first ?? "" : "" }

    package func union(_ other: Inventory) -> Inventory {
        var both: Inventory = self
        both.kinds.formUnion(other.kinds)
        both.namespaces.formUnion(other.namespaces)
        return both
    }

    /// The labels and annotations of the parent.
    package func metadata(of parent: MemberID, tooling: String) -> JSON {
        [
            "labels": ["applyset.kubernetes.io/id": .string(Self.id(of: parent))],
            "annotations": [
                "applyset.kubernetes.io/tooling": .string(tooling),
                Self.kindsAnnotation: .string(kinds.sorted().joined(separator: ",")),
                Self.namespacesAnnotation: .string(
                    namespaces.subtracting([parent.namespace]).sorted().joined(separator: ",")),
            ],
        ]
    }

    /// The value of the members' label.
    package static func id(of parent: MemberID) -> String {
        let text: String =
            "\(parent.name).\(parent.namespace).\(parent.groupKind)"
            + (parent.groupKind.contains(".") ? "" : ".")
        let digest: String = Base64.encode(Digest.sha256(Bytes(text.utf8)))
        return
            "applyset-\(String(digest.map { $0 == "+" ? "-" : $0 == "/" ? "_" : $0 }.filter { $0 != "=" }))-v1"
    }

    /// The ManifestSet that has written an object. Controllers and people copy labels and
    /// annotations to other objects, so those alone prove nothing.
    package static func owner(of json: JSON) -> String? {
        let object = Resource(json)
        return object.metadata.managedFields.contains { $0.manager == manager }
            ? object.annotation(setAnnotation) : nil
    }

    /// A manifest that creates a deleted object again, outside any set.
    package static func restorable(_ given: JSON) -> JSON {
        var object: JSON = manifest(of: given)
        object[as: Resource.self].metadata[optional: \.ownerReferences] = nil
        switch MemberID(given).groupKind {
        case "Service" where CoreV1.Service(given).spec.clusterIP != "None":
            object[as: CoreV1.Service.self].spec[optional: \.clusterIP] = nil
            object[as: CoreV1.Service.self].spec[optional: \.clusterIPs] = nil
        case "Job.batch" where Job(given).spec.manualSelector != true:
            object[as: Job.self].spec.selector = nil
            for label in ["controller-uid", "batch.kubernetes.io/controller-uid"] {
                object[as: Job.self].spec.template.metadata.labels[label] = nil
            }
        case "PersistentVolumeClaim":
            object[as: PersistentVolumeClaim.self].spec[optional: \.volumeName] = nil
            for key in ["bind-completed", "bound-by-controller"] {
                object[as: Resource.self].metadata.annotations["pv.kubernetes.io/" + key] = nil
            }
        default: break
        }
        return object
    }

    /// An object without what the server adds.
    package static func manifest(of given: JSON) -> JSON {
        var object: JSON = given
        object["status"] = nil
        for field in [
            "uid", "resourceVersion", "generation", "creationTimestamp", "managedFields",
            "selfLink",
        ] { object["metadata"]?[field] = nil }
        object["metadata"]?["annotations"]?[ObjectComparison.lastApplied] = nil
        object["metadata"]?["annotations"]?[setAnnotation] = nil
        object["metadata"]?["labels"]?[memberLabel] = nil
        return object
    }
}
