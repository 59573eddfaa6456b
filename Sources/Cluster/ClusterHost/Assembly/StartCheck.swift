internal import APIServer
internal import BackupArchive
internal import BackupScheduling
internal import Certificates
internal import ClusterRecords
internal import Encryption
internal import EtcdClient
internal import EtcdServer
internal import FoundationEssentials
internal import HostSystem
package import Logging
internal import Messages
internal import NIOCore
internal import ResourceModel
internal import ServiceModel
internal import StoreModel

/// `--check`: what a start would refuse, beyond its flags. It only reads, so the server or agent may be running.
package enum StartCheck {
    /// - Returns: false if the store does not run, so that its contents were not checked.
    package static func run(_ settings: ServerSettings, _ log: Logger) async throws -> Bool {
        let keys: BackupKeys = try BackupService(settings.store, log: log)?.keys ?? BackupKeys()
        let seed: PolicySeed = try settings.policySeed(keys: keys, isNewCluster: false)
        try settings.checkTokenFile()
        try checkRecords(in: settings.api.dataDirectory)
        guard settings.restore == nil else { return true }
        if settings.external == nil, try !settings.store.checkData() {
            try refuseOtherDirectory(settings.api.dataDirectory)
            if settings.join == nil { try await seed.checkKey(in: nil) }
            return true
        }
        var remote =
            try settings.external
            ?? RemoteSettings(endpoints: [EtcdEndpoint("unix://" + settings.store.localSocketPath)])
        (remote.requiresLeader, remote.callTimeout) = (false, .seconds(3))
        let client = RemoteClient(remote)
        do {
            let isChecked: Bool = try await checkContents(of: client, settings)
            if isChecked, settings.external == nil, settings.machine.roles.contains(.api) {
                let store = EncryptingClient(client, settings.security.encryption)
                try await seed.checkKey(in: store, includesPresent: true)
            }
            await client.close()
            return isChecked
        } catch {
            await client.close()
            throw error
        }
    }

    private static func checkContents(of store: RemoteClient, _ settings: ServerSettings)
        async throws -> Bool
    {
        guard await responds(store),
            let records: [String: JSON] = try? await store.records(RecordKey.network)
        else {
            return false
        }
        try await UpgradeController.checkFormat(of: store)
        guard settings.machine.roles.contains(.api) else { return true }
        do throws(KeyValueFailure) {
            try await EncryptingClient(store, settings.security.encryption).checkKeys()
        } catch {
            guard case .refused(let reason) = error else { return false }
            throw LifecycleError(reason)
        }
        // A cluster without the record is in loopback mode.
        let record: KeelsonV1.Network =
            records[""].map { KeelsonV1.Network($0) } ?? ClusterNetwork.loopback.described
        if let stored = ClusterNetwork(described: record) {
            _ = try settings.api.network.resolve(stored: stored)
        }
        return true
    }

    /// The other reads wait for a store that is away. A busy one gets a few attempts.
    private static func responds(_ store: RemoteClient) async -> Bool {
        let request = RangeRequest(KeyRange(key: Array(RecordKey.network.utf8), end: []))
        for _ in 0..<3 {
            if (try? await store.range(request, isSerializable: true)) != nil { return true }
        }
        return false
    }

    package static func run(_ settings: AgentSettings) throws {
        try checkRecords(in: settings.dataDirectory)
        if HostFiles.status(settings.dataDirectory + "/agent.json") == nil {
            try refuseOtherDirectory(settings.dataDirectory)
        }
    }

    private static func checkRecords(in directory: String) throws {
        for path in ["cluster.json", "agent.json"].map({ directory + "/" + $0 }) {
            guard let text = try PrivateFiles.read(path), (try? JSON(parsing: text)) == nil else {
                continue
            }
            throw LifecycleError("\(path) is damaged")
        }
    }

    /// An upgrade sets this variable, since its machine has run before.
    private static func refuseOtherDirectory(_ directory: String) throws {
        guard ProcessInfo.processInfo.environment["KEELSON_CHECK_EXPECTS_DATA"] != nil else {
            return
        }
        throw LifecycleError("\(directory) has no data, so this machine would start as a new one")
    }
}

extension ServerSettings {
    func checkTokenFile() throws {
        guard !api.tokenFile.isEmpty else { return }
        guard let text = try PrivateFiles.read(api.tokenFile) else {
            throw LifecycleError("--token-auth-file \(api.tokenFile) does not exist")
        }
        _ = try Authentication(tokenFile: text)
    }
}
