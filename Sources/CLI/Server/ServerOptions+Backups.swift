internal import BackupArchive
internal import BackupPolicies
internal import BackupService
internal import EtcdServer
internal import Logging
internal import StoreModel

extension ServerOptions {
    /// Checks the backup flags, and reads `--encryption-key-file`: once, since it may be a pipe.
    func backupKeys(_ log: Logger) throws -> BackupKeys {
        try BackupService(store, log: log).flatMap { $0.keys.isEmpty ? nil : $0.keys }
            ?? BackupKeys(file: restoreKeyFile)
    }

    func backupSupervisor(
        _ node: StoreNode, _ client: any KeyValueClient, keys: BackupKeys, _ log: Logger
    ) throws -> BackupSupervisor {
        var seed: PolicySeed = try PolicySeed(
            store.backups, given: store.givenFlags,
            keys: store.backups.keyFile.isEmpty ? BackupKeys() : keys, member: store.name)
        seed.isNewCluster = isNewCluster
        let drill: ScheduledDrill = ScheduledDrill(directory: api.dataDirectory + "/drill")
        return BackupSupervisor(
            node, store: client, storeID: { try storeID() }, seed: seed, member: store.name,
            formerMember: isNamedForNode ? StoreSettings().name : nil, log: log
        ) { try await drill.run($0, location: $1, cluster: $2) }
    }
}
