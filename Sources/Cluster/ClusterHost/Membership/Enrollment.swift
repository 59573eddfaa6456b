internal import BackupArchive
internal import ClusterRecords
internal import EtcdServer
internal import HostNetwork
internal import HostSystem
internal import Joining
internal import Logging
internal import ResourceModel
internal import ServiceModel

/// Carries out what `Startup` decides about the data directory, and completes the settings of the
/// embedded store from what is there afterwards.
struct Enrollment {
    var settings: ServerSettings
    let log: Logger

    mutating func run(keys: BackupKeys) async throws -> Startup {
        let directory: StoreDirectory = settings.storeDirectory
        var target: Startup.JoinTarget?
        if let join = settings.join {
            let isSuperseded: Bool = await StaleMemberCheck(settings: settings, trustsToken: true)
                .isSuperseded(by: join.url)
            target = isSuperseded ? .successor : .server
        }
        let startup: Startup = Startup(
            try directory.inspect(), join: target, restore: settings.restore?.text,
            isRehearsal: settings.restore?.isRehearsal == true)
        let replacement: StoreReplacement = StoreReplacement(settings: settings, log: log)
        switch startup {
        case .refuse(let refusal): throw LifecycleError(refusal.message(about: directory.root))
        case .found, .resume(.absent): break
        case .resume(.forget): directory.removeMarker()
        case .resume(.ignoreFlag):
            log.warning(
                "--restore-from is ignored: this store was restored with the same flags",
                metadata: [
                    "hint": "remove the flag; to restore again, move \(directory.path) aside"
                ])
        case .restore, .finishRestore:
            if startup == .restore, let source = settings.restore {
                // A location that cannot be listed fails the restore itself, with a better error.
                settings.original = source.isRehearsal ? nil : try? await OriginalCluster(source)
                try await runBlocking { try replacement.replace(from: source, keys: keys) }
            }
            try replacement.resetMembership()
        case .join, .rejoin:
            guard let join = settings.join else { break }
            guard join.tokenID != nil else { throw LifecycleError(JoinClient.missingToken) }
            if startup == .rejoin {
                // Held until the process ends.
                _ = try ServerLock(taking: directory.root)
                log.info(
                    "the cluster was restored; joining it again", metadata: ["at": "\(join.url)"])
                try directory.moveAside(log)
            }
            try await ServerJoin(settings: settings, log: log).ask(join)
        }
        if let old = ServerAddresses(settings).lostHost,
            await StaleMemberCheck(settings: settings).runsThisMember(
                "https://\(old):\(settings.api.port)")
        {
            throw LifecycleError(
                "this data directory is a clone of the server at \(old), which is still running: "
                    + "to add this machine, empty \(directory.root) and join it under another name")
        }
        try completeStore(isEmpty: [.found, .join, .rejoin].contains(startup))
        return startup
    }

    private mutating func completeStore(isEmpty: Bool) throws {
        let file: MembershipFile? = try MembershipFile(in: settings.api.dataDirectory).map {
            try ServerAddresses(settings).relocated($0, log)
        }
        let machine: MachineSettings = settings.machine
        var store: StoreSettings = settings.store
        defer { settings.store = store }
        if !settings.hasName, let name = file?.name { store.name = name }
        if settings.mayTakeNodeName, file?.name == nil,
            machine.hasNodeName || machine.roles.contains(.node)
        {
            (store.name, settings.isNamedForNode) = (machine.nodeName, true)
        }
        if !settings.hasAPIAddress, let host = file?.apiHost { settings.api.host = host }
        if let peers = settings.peerIdentity {
            if let url = file?.peerURL {
                (store.listenPeerURLs, store.advertisePeerURLs) = ([url], [url])
            }
            do {
                try peers.prepare(
                    &store, host: IPv4Address(file?.peerURL?.host ?? "") ?? .localhost)
            } catch  where file == nil && !isEmpty {
                log.warning("no server can join this one", metadata: ["reason": "\(error)"])
            }
        }
        guard isEmpty, let urls = file?.pending?.peers else { return }
        store.joinsExisting = true
        store.initialCluster = [InitialMember(name: store.name, peerURLs: store.advertisePeerURLs)]
        for url in urls {
            store.initialCluster.append(InitialMember(name: url, peerURLs: [try ServerURL(url)]))
        }
    }
}
