internal import ClusterRecords
internal import HostSystem
internal import Objects
internal import ResourceModel
package import StoreModel

/// The server that a backup service runs on, among the servers of its cluster.
package struct OwnServer: Sendable {
    package let connections = VolumeServer.Connections()
    private let member: String?
    private let node: String?
    private let seed: PolicySeed?

    /// - Parameters:
    ///   - member: the name of its member; nil with an external store.
    ///   - node: nil if it runs none.
    ///   - seed: its backup flags.
    package init(member: String?, node: String?, seed: PolicySeed?) {
        self.member = member
        self.node = node
        self.seed = seed
    }

    /// Nil for a bucket, and if this server has the volume backups itself.
    package func otherVolumeServer(under policy: BackupPolicy, in store: any KeyValueClient)
        async throws -> VolumeServer?
    {
        try await VolumeServer.read(under: policy, from: store).flatMap { isSame($0) ? nil : $0 }
    }

    func isSame(_ server: VolumeServer) -> Bool {
        member == nil ? server.record.node == node : server.record.name == member
    }

    /// The policy, with this server's directory. Nil if the cluster has none.
    /// - Parameter store: must decrypt what is encrypted at rest.
    package func settings(in store: any KeyValueClient) async throws -> ResolvedBackupPolicy? {
        guard var resolved = try await ResolvedBackupPolicy.read(from: store) else { return nil }
        guard let seed, !resolved.policy.isRemote else { return resolved }
        let record: JSON? = try await store.document(PolicySeed.recordKey, isLocal: true).value
        let policy: BackupPolicy = resolved.policy
        let own: String = seed.location(under: policy, record: record)
        guard own != policy.location else { return resolved }
        // A single server that was moved or restored to another directory may have volume backups in the policy's.
        let lineage = ClusterLineage(
            try await store.document(ClusterLineage.key, isLocal: true).value)
        let volumes: String = "/" + ClusterLineage.volumeDirectory(of: lineage.id) + "/claims"
        let staysThere: Bool =
            policy.object.annotation(BackupPolicy.volumeServerAnnotation) == nil
            && HostFiles.isFolder(policy.location + volumes) && !HostFiles.isFolder(own + volumes)
        if !staysThere { resolved.policy.ownDirectory = own }
        return resolved
    }
}
