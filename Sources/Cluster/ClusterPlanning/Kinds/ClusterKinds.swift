internal import Kinds
package import ResourceModel

/// The kinds with which a cluster of servers is run. All but Problem have one object, named `default`.
package enum ClusterKinds {
    package static let all: [KindDefinition] = [.clusterSettings, .clusterUpgrade, .problem]
    package static let objectName: String = "default"

    static let schemaPrefix: String = "dev.keelson.cluster.v1alpha1."
}

extension KindDefinition {
    /// Of a kind of `ClusterKinds`.
    package var collectionPath: String { "/apis/\(group)/\(version)/\(resource)" }
    package var singletonPath: String { collectionPath + "/" + ClusterKinds.objectName }
    package var singletonKey: String { "/registry/\(group)/\(resource)/\(ClusterKinds.objectName)" }
}

extension Findings {
    mutating func singleton(_ name: String) {
        guard name != ClusterKinds.objectName else { return }
        invalid("metadata.name", .string(name), "must be \"\(ClusterKinds.objectName)\"")
    }
}
