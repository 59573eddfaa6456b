package import ClusterAccess
internal import Kinds
internal import ModelKinds
internal import ResourceModel

extension ResourceDirectory {
    /// Knows all of Keelson's kinds without discovery.
    package convenience init(_ client: ClusterClient) {
        self.init(client, builtIn: BuiltInKinds.served)
    }

    package static func isBuiltIn(_ kind: ResourceKind) -> Bool {
        BuiltInKinds.served.contains { $0.group == kind.group && $0.resource == kind.resource }
    }
}
