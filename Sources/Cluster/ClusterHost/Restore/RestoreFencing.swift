internal import BackupArchive
internal import BackupScheduling
internal import BackupVolumes
internal import ClusterPlanning
internal import ClusterRecords
internal import HostNetwork
internal import HostSystem
internal import Joining
internal import Kinds
internal import Messages
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import Sync
internal import SyncPlanning

/// Separates a restored cluster from its original, which may still run: it gets a directory of its
/// own for volume backups, and forgets the addresses of all machines until they connect to it.
struct RestoreFencing {
    /// The cluster ID of the embedded store.
    let storeID: String
    let client: any KeyValueClient

    /// Waits for a quorum only if the store was restored. Of several members, the first does the work.
    /// - Parameter marker: that of `--restore-from`; nil after `snapshot restore`, or without a restore.
    func run(marker: StoredV1.RestoreMarker?) async throws {
        let local: JSON? = try await client.records(ClusterLineage.key)[""]
        guard marker != nil || ClusterLineage(local).storeID ?? storeID != storeID else { return }
        while true {
            do {
                let record: StoredDocument = try await client.document(ClusterLineage.key)
                guard ClusterLineage(record.value).storeID != storeID else { return }
                try await separate(record, marker)
            } catch KeyValueFailure.unavailable, KeyValueFailure.unknownOutcome {
                try await Task.sleep(for: .seconds(1))
            } catch {
                throw error
            }
        }
    }

    private func separate(_ record: StoredDocument, _ marker: StoredV1.RestoreMarker?) async throws
    {
        // A member that is late must not undo what nodes have published since.
        func write(_ operations: [TransactionOperation]) async throws {
            let key: KeyRange = KeyRange(key: Bytes(record.key.utf8))
            _ = try await client.transaction(
                TransactionRequest(
                    compares: [Compare(key, .equal, .mod(record.revision))], success: operations))
        }
        let nodes: String = "/registry/core/nodes/"
        for (name, var node) in try await client.records(nodes).mapValues(Node.init)
        where node.status[optional: \.addresses] != nil {
            node.status[optional: \.addresses] = nil
            try await write([.put(nodes + name, node.json)])
        }
        for (key, value) in try await preserved(marker) { try await write([.put(key, value)]) }
        var operations: [TransactionOperation] = [
            RecordKind.servers.prefix, RecordKind.endpoints.prefix,
        ].map { .deleteRange(DeleteRangeRequest(.prefix($0))) }
        let now: Int64 = HostClock.unixSeconds
        let policy: JSON? = try await client.document(BackupPolicy.key).value
        var lineage: ClusterLineage = ClusterLineage(record.value)
        lineage.fork(
            as: JoinToken.randomHex(12), storeID: storeID,
            location: policy.map { BackupPolicy($0).location }, cluster: marker?.cluster,
            nowSeconds: now)
        if let marker { lineage.isRehearsal = marker.isRehearsal }
        if let source = marker?.location, await Self.has(lineage.nearest, at: source) {
            let name: String = "keelson-restore-" + lineage.id
            // A policy that cannot be resolved has no credentials to offer.
            let secret: JSON? = try BackupSecret.fromEnvironment(
                name, for: source, unlessIn: try? await ResolvedBackupPolicy.read(from: client),
                nowSeconds: now)
            if let secret { operations.append(.put(BackupSecret.key(name), secret)) }
            lineage.relocateNearest(to: source, secretName: secret == nil ? nil : name)
        }
        try await write(operations + [.put(record.key, lineage.json)])
    }

    /// The changes that keep this machine's flags and files, and newer commits, from undoing the restore.
    private func preserved(_ marker: StoredV1.RestoreMarker?) async throws -> [String: JSON] {
        var objects: [String: JSON] = [:]
        let key: String = KindDefinition.clusterSettings.singletonKey
        if var settings = try await client.document(key).value.map({ ClusterSettings($0) }) {
            settings.detachSeeds()
            objects[key] = settings.json
        }
        let directories: String = "/registry/core/configmaps/kube-system/keelson-manifests-"
        for (name, record) in try await client.records(directories) {
            objects[directories + name] = ManifestsDirectory.markedAsRestored(record)
        }
        guard let marker, marker.isPointInTime, !marker.isRehearsal else { return objects }
        let sets: String = "/registry/keelson.dev/manifestsets/"
        for (name, json) in try await client.records(sets) {
            var set = ManifestSet(json)
            set.suspendAfterRestore()
            objects[sets + name] = set.json
        }
        return objects
    }

    /// False where only snapshots were copied to a location.
    private static func has(_ ancestors: [ClusterLineage.Ancestor], at location: String) async
        -> Bool
    {
        // What cannot be listed now has just been read, and is the best guess.
        let found: Bool? = try? await runBlocking {
            let store: any BackupStore = try openBackupStore(location)
            return try ancestors.contains {
                let volumes: String = ClusterLineage.volumeDirectory(of: $0.id)
                return try [volumes + "/claims", UploadBackups.directory(beside: volumes)].contains
                {
                    try !store.list($0, after: nil).isEmpty
                }
            }
        }
        return found ?? true
    }
}
