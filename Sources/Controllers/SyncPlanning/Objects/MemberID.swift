package import Diagnosis
internal import Objects
package import ResourceModel

/// Names an object, whatever its API version.
package struct MemberID: Hashable, Comparable, Sendable, CustomStringConvertible {
    package static let definitionKind: String = "CustomResourceDefinition.apiextensions.k8s.io"
    package static let setKind: String = "ManifestSet.keelson.dev"

    /// As in `Deployment.apps`.
    package let groupKind: String
    package let namespace: String
    package let name: String

    package init(_ groupKind: String, _ namespace: String, _ name: String) {
        self.groupKind = groupKind
        self.namespace = namespace
        self.name = name
    }

    package init(_ json: JSON) {
        let object = Resource(json)
        let kind: GroupVersionKind = object.kind
        self.init(
            kind.group.isEmpty ? kind.kind : "\(kind.kind).\(kind.group)", object.namespace,
            object.name)
    }

    package var objectID: ObjectID {
        ObjectID(String(groupKind.prefix { $0 != "." }), namespace, name)
    }
    package var description: String { objectID.description }

    package var isNamespace: Bool { groupKind == "Namespace" }
    package var isDefinition: Bool { groupKind == Self.definitionKind }
    package var isJob: Bool { groupKind == "Job.batch" }
    package var holdsData: Bool {
        groupKind == "PersistentVolumeClaim" || groupKind == "PersistentVolume"
    }

    /// Whether data or other objects would be deleted with it.
    package var isIrreplaceable: Bool { holdsData || isNamespace || isDefinition }

    package static func < (left: Self, right: Self) -> Bool {
        (left.namespace, left.groupKind, left.name) < (right.namespace, right.groupKind, right.name)
    }
}
