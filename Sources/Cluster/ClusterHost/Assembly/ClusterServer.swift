internal import APIServer
internal import BackupArchive
internal import BackupScheduling
internal import Certificates
internal import ClusterRecords
internal import Encryption
internal import EtcdClient
internal import EtcdServer
package import Logging
internal import Messages
internal import Runtimes
internal import StoreModel

/// The wiring of `keelson server` up to its store and that store's backups; `APIHost` has the rest.
package enum ClusterServer {
    /// Runs until a signal comes.
    package static func run(
        _ given: ServerSettings, in environment: any HostEnvironment, _ log: Logger
    ) async throws {
        OpenFiles.allowMany()
        OOMScore.protectSelf()
        for warning in given.warnings { log.warning("\(warning)") }
        var host: APIHost = APIHost(settings: given, environment: environment, log: log)
        host.hooks.audit = try given.security.openAuditLog(log).map { QueuedAudit($0, log: log) }
        host.hooks.encryptionKey = given.security.encryption.writeKeyID ?? ""
        host.hooks.encryptionKeys = given.security.encryption.keyIDs
        host.hooks.serversWithoutKey = { given.security.encryption.agreement.servers }
        // Checks the backup flags, and reads `--encryption-key-file`: once, since it may be a pipe.
        let keys: BackupKeys =
            try BackupService(given.store, log: log).flatMap { $0.keys.isEmpty ? nil : $0.keys }
            ?? BackupKeys(file: given.restoreKeyFile)
        host.settings.rename(node: try NodeNaming(given, log).recalled())
        guard let external = given.external else { return try await runEmbedded(host, keys: keys) }
        host.settings.settleAddresses()
        try PrivateFiles.makeDirectory(given.api.dataDirectory)
        let client: RemoteClient = RemoteClient(external)
        try await host.run(on: RetryingClient(client))
        await client.close()
    }

    private static func runEmbedded(_ given: APIHost, keys: BackupKeys) async throws {
        let log: Logger = given.log
        let (settings, startup): (ServerSettings, Startup) = try await given.environment
            .interruptible {
                var enrollment: Enrollment = Enrollment(settings: given.settings, log: log)
                let startup: Startup = try await enrollment.run(keys: keys)
                enrollment.settings.settleAddresses()
                enrollment.settings.store.quietCommitMilliseconds = 120_000
                return (enrollment.settings, startup)
            }
        let seed: PolicySeed = try settings.policySeed(keys: keys, isNewCluster: startup == .found)
        if seed.isNewCluster { try await seed.checkKey(in: nil) }
        let node: StoreNode = StoreNode.ofProcess(settings.store, log) {
            given.environment.exit($0)
        }
        let backups: BackupSupervisor = backups(
            of: node, settings, seed: seed, in: given.environment, log)
        try await node.start()
        try await given.environment.interruptible {
            try await ServerJoin(settings: settings, log: log).awaitPromotion()
        }
        let administration: EmbeddedAdministration = try EmbeddedAdministration(
            node, socketPath: settings.store.localSocketPath, peers: settings.peerIdentity)
        var host: APIHost = given
        host.settings = settings
        host.settings.isNewCluster = startup == .found
        host.seed = seed
        host.hooks.administration = administration
        host.hooks.storeMetrics = { await node.metricsPage() }
        host.hooks.memberName = settings.store.name
        host.hooks.archive = ArchivedHistory(backups, log: log) {
            try settings.security.encryption.plain($0, at: $1)
        }
        host.spaceProblem = { node.spaceProblem }
        host.goneMembers = { node.goneMemberNames }
        let isPrivate: Bool =
            settings.store.listenPeerURLs.isEmpty && settings.store.listenClientURLs.isEmpty
        host.isAlone = { isPrivate && !administration.acceptsPeers }
        let (ready, isReady) = AsyncStream<BackupDescription>.makeStream()
        host.onReady = { if !$0.machine.isRehearsal { isReady.yield($1) } }
        try await withThrowingTaskGroup(of: Void.self) { group in
            // By then the store has the CA and the system's objects, for the first snapshot.
            // A rehearsal takes none.
            group.addTask {
                for await cluster in ready { return await backups.run(contents: cluster.contents) }
            }
            group.addTask { await settings.original?.warnIfRunning(log) }
            defer { group.cancelAll() }
            try await host.run(on: node.client)
            await backups.stop()
            await administration.close()
            await node.stop()
        }
    }

    private static func backups(
        of node: StoreNode, _ settings: ServerSettings, seed: PolicySeed,
        in environment: any HostEnvironment, _ log: Logger
    ) -> BackupSupervisor {
        let store: StoreSettings = settings.store
        var flags: RecoveryFile = settings.recoveryFlags
        flags.flags += [
            "--node-name=" + settings.machine.nodeName,
            "--runtime=" + (settings.machine.runtime.usesContainerd ? "containerd" : "process"),
        ]
        return BackupSupervisor(
            node, store: EncryptingClient(node.client, settings.security.encryption),
            storeID: { try settings.storeDirectory.clusterID() }, seed: seed, member: store.name,
            formerMember: settings.isNamedForNode ? StoreSettings().name : nil,
            atRestKey: settings.security.encryption.writeKeyID, flags: flags, log: log
        ) {
            try await environment.drill(
                $0, location: $1, cluster: $2, in: settings.api.dataDirectory + "/drill")
        }
    }
}

extension ServerSettings {
    /// - Parameter keys: those of `--encryption-key-file`.
    func policySeed(keys: BackupKeys, isNewCluster: Bool) throws -> PolicySeed {
        let isRecovering: Bool =
            restoreKeyFile ?? store.backups.keyFile
            == StoredV1.RecoveredFlags.keyFile(in: api.dataDirectory)
        var seed: PolicySeed = try PolicySeed(
            store.backups, given: store.givenFlags,
            keys: store.backups.keyFile.isEmpty || isRecovering ? BackupKeys() : keys,
            member: store.name)
        if isRecovering { seed.recoveredKeys = keys }
        seed.isNewCluster = isNewCluster
        return seed
    }
}
