internal import ClusterAccess
internal import Kinds
internal import ModelKinds
internal import ResourceModel

extension ResourceDirectory {
    /// Knows all of Keelson's kinds without discovery.
    convenience init(_ client: ClusterClient) { self.init(client, builtIn: BuiltInKinds.served) }

    static func isBuiltIn(_ kind: ResourceKind) -> Bool {
        BuiltInKinds.served.contains { $0.group == kind.group && $0.resource == kind.resource }
    }
}
