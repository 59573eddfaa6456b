internal import APIServer
internal import ArgumentParser
internal import BackupArchive
internal import BackupService
internal import Certificates
internal import Console
internal import Controllers
internal import Dispatch
internal import Encryption
internal import EtcdClient
internal import EtcdServer
internal import FoundationEssentials
internal import Glibc
internal import HostNetwork
internal import HostSystem
internal import Logging
internal import ModelKinds
internal import ModelPlanning
internal import NIOCore
internal import Planning
internal import ResourceModel
internal import Runtimes
internal import ServiceModel
internal import Storage
internal import StoreCommands
internal import StoreModel
internal import VolumeBackups

/// `keelson server`: the control plane on one machine: a store and an API server in one process.
struct ServerCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "server",
        abstract: "Run the store, API server, controllers and node agent in the foreground.")

    /// The exit code when the runtime does not fit the cluster's network mode.
    static let wrongModeExitCode: Int32 = 3

    /// Everything: etcd's flags are read by the table that knows them.
    @Argument(parsing: .captureForPassthrough)
    var arguments: [String] = []

    func run() throws {
        // Before any other thread is there: threads take over from this one what they block.
        let signals = TerminationSignals()
        let options = parsed()
        OpenFiles.allowMany()
        OOMScore.protectSelf()
        try runToEnd {
            let log = LineLog.logger(for: options.store)
            do {
                try await Self.serve(options, until: signals, log)
            } catch {
                log.critical("cannot start", metadata: ["reason": "\(error)"])
                if case NetworkConflict.mode = error { Glibc.exit(Self.wrongModeExitCode) }
                Glibc.exit(1)
            }
        }
    }

    private static func serve(
        _ given: ServerOptions, until signals: TerminationSignals, _ log: Logger
    ) async throws {
        for warning in given.warnings { log.warning("\(warning)") }
        var hooks = ClusterHooks()
        hooks.audit = try given.security.openAuditLog(log).map { QueuedAudit($0, log: log) }
        hooks.encryptionKey = given.security.encryption.writeKeyID ?? ""
        let keys: BackupKeys = try given.backupKeys(log)
        let options = try await signals.interruptible {
            var options = given
            try options.recallNodeName(log)
            try await options.restoreIfAsked(keys: keys, log)
            if options.external == nil { try await options.enroll(log) }
            options.settleAddresses()
            return options
        }
        if let external = options.external {
            try PrivateFiles.makeDirectory(options.api.dataDirectory)
            let client = RemoteClient(external)
            try await serve(options, on: RetryingClient(client), hooks, until: signals, log)
            return await client.close()
        }
        let node = StoreNode(settings: options.store, disk: PosixDisk(), log: log) { ending in
            switch ending {
            case .removed:
                log.error("the member has been permanently removed from the cluster")
                Glibc.exit(0)
            case .failed(let reason):
                log.critical("the member failed", metadata: ["reason": "\(reason)"])
                Glibc.exit(1)
            }
        }
        let backups: BackupSupervisor = try options.backupSupervisor(
            node, EncryptingClient(node.client, options.security.encryption), keys: keys, log)
        node.allowEtcdSnapshots(log)
        try await node.start()
        try await signals.interruptible { try await options.awaitPromotion(log) }
        let administration = try EmbeddedAdministration(
            node, socketPath: options.store.localSocketPath, peers: options.peerIdentity)
        hooks.administration = administration
        hooks.storeMetrics = { await node.metricsPage() }
        hooks.memberName = options.store.name
        hooks.archive = BackupHistory(backups, log: log) {
            try options.security.encryption.plain($0, at: $1)
        }
        let isPrivate: Bool =
            options.store.listenPeerURLs.isEmpty && options.store.listenClientURLs.isEmpty
        let (ready, isReady) = AsyncStream<Void>.makeStream()
        try await withThrowingTaskGroup(of: Void.self) { group in
            // By then the store has the CA and the system's objects, for the first snapshot.
            group.addTask { for await _ in ready { return await backups.run() } }
            defer { group.cancelAll() }
            try await serve(
                options, on: node.client, hooks, until: signals, log, onReady: { isReady.yield() },
                spaceProblem: { node.spaceProblem },
                isAlone: { isPrivate && !administration.acceptsPeers })
            await backups.stop()
            await administration.close()
            await node.stop()
        }
    }

    private static func serve(
        _ given: ServerOptions, on raw: any KeyValueClient, _ hooks: ClusterHooks,
        until signals: TerminationSignals, _ log: Logger,
        onReady: @escaping @Sendable () -> Void = {},
        spaceProblem: @escaping @Sendable () -> String? = { nil },
        isAlone: @escaping @Sendable () -> Bool = { false }
    ) async throws {
        let lock: ServerLock = try ServerLock(taking: given.api.dataDirectory)
        guard given.machine.roles.contains(.api) else {
            SystemdNotifier.ready()
            log.warning("serving the store alone, without the API, as --roles asks")
            _ = try await signals.next()
            return
        }
        let store = EncryptingClient(raw, given.security.encryption)
        do throws(KeyValueFailure) {
            try await store.checkKeys()
        } catch {
            // A store that is away is waited for by the API server.
            if case .refused(let reason) = error { throw LifecycleError(reason) }
        }
        let options: ServerOptions = try await signals.interruptible { [hooks] in
            var options: ServerOptions = given
            try await options.inferNodeName(from: store, hooks, log)
            try await options.finishRestore(in: store)
            return options
        }
        let (api, machine) = (options.api, options.machine)
        let address: NodeAddress = options.nodeAddress(log)
        let overrides: StoreOverrides = try await signals.interruptible {
            try await StoreOverrides(
                given: options.overrides.endpoints, tls: options.overrides.tls, main: store
            ) { EncryptingClient($0, options.security.encryption) }
        }
        if options.overrides.tls != nil, options.external == nil, !(overrides.store is SplitStore) {
            log.warning("--cacert, --cert and --key have no effect without another store")
        }
        var hooks: ClusterHooks = hooks
        hooks.failingJobs = { FailingJobs.current() + overrides.problems }
        hooks.staleAddresses = { address.problems }
        if api.host == "0.0.0.0" { hooks.outerAddress = { options.outerAddress(address) } }
        hooks.volumes = { call, transport throws(APIFailure) in
            var service: VolumeService = VolumeService(store: store, transport: transport)
            service.obstacle = { NodeFit.obstacle(to: $0, on: $1) }
            return try await service.respond(to: call)
        }
        let port: ControlPlane.NodePort = ControlPlane.NodePort(hosts: {
            let own: IPv4Address = machine.runtime.usesContainerd ? address.current : .localhost
            return own == .localhost ? [own] : [.localhost, own]
        })
        let plane: ControlPlane = ControlPlane(
            machine, dataDirectory: api.dataDirectory, address: address, port: port,
            isAlone: isAlone, log: log)
        hooks.componentProblems = { plane.problems }
        if machine.roles.contains(.node) { hooks.ownNode = { await plane.awaitWay() } }
        var surroundings: Surroundings = Self.surroundings
        surroundings.storeSpaceProblem = spaceProblem
        let server = APIServerNode(
            settings: api, store: overrides.store, surroundings: surroundings, hooks: hooks,
            added: kindExtension, keelsonVersion: ServerVersion.keelson, log: log)
        let (ready, isReady) = AsyncStream<LocalTransport>.makeStream()
        try await withThrowingTaskGroup(of: Void.self) { [hooks] group in
            group.addTask {
                guard let transport = await ready.first(where: { _ in true }) else { return }
                onReady()
                async let sweeping: Void = VolumeService(store: store, transport: transport)
                    .sweepRegularly(log)
                if options.wasRestored { await options.inviteServers(transport) }
                if machine.roles.contains(.node) || machine.roles.contains(.controllers) {
                    await ServerCAPublisher(
                        transport, instance: machine.instance,
                        certificate: transport.server.caCertificate,
                        clockwork: ControlPlane.clockwork, log: log
                    ).run()
                }
                await sweeping
            }
            group.addTask { await options.exitWhenSuperseded(store, log) }
            group.addTask { await address.run() }
            group.addTask { await overrides.run() }
            group.addTask { await options.publishPeerURL(hooks.administration) }
            group.addTask { await options.peerIdentity?.keepRenewed(log) }
            group.addTask { await options.security.reencrypt(store, log) }
            defer { group.cancelAll() }
            do {
                try await serve(server, api, plane, lock, until: signals, log) { isReady.yield($0) }
            } catch let error as IOError where error.description.hasPrefix("bind(") {
                throw LifecycleError(
                    "cannot listen on \(api.host):\(api.port): "
                        + (error.errnoCode == EADDRNOTAVAIL
                            ? StaleAddress.apiListen.message(IPv4Address(api.host) ?? .localhost)
                            : HostCalls.words(error.errnoCode)))
            }
        }
    }

    /// Serves until a signal comes.
    private static func serve(
        _ server: APIServerNode, _ api: APIServerSettings, _ plane: ControlPlane,
        _ lock: ServerLock, until signals: TerminationSignals, _ log: Logger,
        ready: @escaping @Sendable (LocalTransport) -> Void
    ) async throws {
        let (serving, isServing) = AsyncStream<LocalTransport>.makeStream()
        let (stopping, stop) = AsyncStream<Void>.makeStream()
        // Each answers whether the others are to end as well.
        try await withThrowingTaskGroup(of: Bool.self) { group in
            group.addTask {
                for await transport in serving {
                    await plane.run(transport.server, until: stopping) {
                        transport.acting(as: $0 == .node ? .node : .controllers)
                    }
                }
                return true
            }
            group.addTask {
                try await server.run(disk: PosixDisk()) { port, local in
                    NodeFile(
                        name: plane.machine.nodeName,
                        usesContainerd: local.server.network.mode == .pod
                    ).save(in: api.dataDirectory, log)
                    isServing.yield(local)
                    ready(local)
                    SystemdNotifier.ready()
                    lock.announce("https://\(api.host):\(port)")
                    log.info(
                        "ready to serve client requests",
                        metadata: [
                            "api": "https://\(api.host):\(port)",
                            "kubeconfig": "\(api.dataDirectory)/kubeconfig",
                        ])
                }
                return true
            }
            group.addTask {
                let signal = try await signals.next()
                log.info("received signal", metadata: ["signal": "\(signal)"])
                await plane.stopPodsIfMachineShutsDown()
                // The controllers need the server to hand over.
                isServing.finish()
                stop.finish()
                return false
            }
            for try await endsOthers in group where endsOthers { group.cancelAll() }
        }
    }

    /// Wrong flags end the process as they do in etcd: a line, and exit code 2.
    private func parsed() -> ServerOptions {
        do {
            if let options = try ServerOptions(arguments) { return options }
            print(ServerHelp.text)
            Glibc.exit(0)
        } catch {
            StandardStream.error.offer("keelson server: \(error)\n")
            Glibc.exit(2)
        }
    }

    /// The machine's clocks and its entropy.
    static var surroundings: Surroundings {
        Surroundings(
            now: { Int64(Date().timeIntervalSince1970) },
            monotonic: { Int64(clamping: DispatchTime.now().uptimeNanoseconds) },
            random: {
                var generator = SystemRandomNumberGenerator()
                return generator.next()
            }, clock: ContinuousClock())
    }
}

private var kindExtension: KindExtension {
    var added: KindExtension = ModelAPI.serverExtension
    added.isGatewayReport = { GatewayContract.isReport($0, of: $1, on: $2) }
    return added
}
