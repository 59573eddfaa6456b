internal import APIServer
internal import ArgumentParser
internal import BackupService
internal import Console
internal import Dispatch
internal import EtcdServer
internal import FoundationEssentials
internal import Glibc
internal import Logging
internal import Runtimes
internal import ServiceModel
internal import Storage
internal import StoreCommands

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
        let (api, store, machine) = parsed()
        OpenFiles.allowMany()
        try runToEnd { try await Self.serve(api, store, machine, until: signals) }
    }

    private static func serve(
        _ api: APIServerSettings, _ store: StoreSettings, _ machine: MachineSettings,
        until signals: TerminationSignals
    ) async throws {
        let log = LineLog.logger(for: store)
        let node = StoreNode(settings: store, disk: PosixDisk(), log: log) { [log] ending in
            switch ending {
            case .removed:
                log.error("the member has been permanently removed from the cluster")
                Glibc.exit(0)
            case .failed(let reason):
                log.critical("the member failed", metadata: ["reason": "\(reason)"])
                Glibc.exit(1)
            }
        }
        do {
            let backups = try BackupService(store, log: log)
            try await node.start()
            let lock: ServerLock = try ServerLock(taking: api.dataDirectory)
            try backups?.start(node, publishes: true)
            defer { backups?.stop() }
            let pods = LocalPods()
            let server = APIServerNode(
                settings: api, store: node.client, surroundings: surroundings, podStreams: pods,
                keelsonVersion: ServerVersion.keelson, log: log)
            let plane = ControlPlane(
                machine: machine, dataFolder: api.dataDirectory, pods: pods, log: log)
            try await serve(server, api, plane, lock, until: signals, log)
            if machine.endsPods { await pods.endAll(log) }
        } catch {
            log.critical("cannot start", metadata: ["reason": "\(error)"])
            if case NetworkConflict.mode = error { Glibc.exit(wrongModeExitCode) }
            Glibc.exit(1)
        }
        await node.stop()
    }

    /// Serves until a signal comes.
    private static func serve(
        _ server: APIServerNode, _ api: APIServerSettings, _ plane: ControlPlane,
        _ lock: ServerLock, until signals: TerminationSignals, _ log: Logger
    ) async throws {
        let (serving, isServing) = AsyncStream<LocalTransport>.makeStream()
        let (stopping, stop) = AsyncStream<Void>.makeStream()
        // Each answers whether the others are to end as well.
        try await withThrowingTaskGroup(of: Bool.self) { group in
            group.addTask {
                for await transport in serving {
                    await plane.run(on: transport, until: stopping)
                }
                return true
            }
            group.addTask {
                try await server.run(disk: PosixDisk()) { port, local in
                    isServing.yield(local)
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
                // The controllers need the server to hand over.
                isServing.finish()
                stop.finish()
                return false
            }
            for try await endsOthers in group where endsOthers { group.cancelAll() }
        }
    }

    /// Wrong flags end the process as they do in etcd: a line, and exit code 2.
    private func parsed() -> (APIServerSettings, StoreSettings, MachineSettings) {
        do {
            var api = APIServerSettings()
            let own = [
                "api-listen", "token-auth-file", "node-name", "roles", "pods-on-exit", "max-pods",
                "model-cache",
            ]
            let (runtime, remaining) = try RuntimeFlags.take(from: arguments)
            let (network, others) = try NetworkFlags.take(from: remaining)
            let (values, rest) = try OwnFlags.take(own, from: others)
            let environment = ProcessInfo.processInfo.environment
            guard case .run(var store) = try StoreFlags.parse(rest, environment: environment)
            else {
                print(ServerHelp.text)
                Glibc.exit(0)
            }
            if let address = values["api-listen"] { try api.listen(on: address) }
            api.tokenFile = values["token-auth-file"] ?? ""
            if store.dataDirectory.isEmpty { store.dataDirectory = "\(store.name).keelson" }
            api.dataDirectory = store.dataDirectory
            store.localSocketPath = store.dataDirectory + "/store.sock"
            let names = OwnFlags.names(rest, environment).union(store.givenFlags)
            if !names.contains("listen-client-urls") { store.listenClientURLs = [] }
            if !names.contains("listen-peer-urls") { store.listenPeerURLs = [] }
            var machine = MachineSettings(
                nodeName: values["node-name"] ?? ProcessInfo.processInfo.hostName.lowercased(),
                memberName: store.name,
                roles: try ServerRoles(values["roles"]),
                endsPods: try MachineSettings.endsPods(values["pods-on-exit"]),
                podsMax: try MachineSettings.podsMax(values["max-pods"]),
                modelBytesMax: try MachineSettings.modelBytesMax(values["model-cache"]),
                runtime: runtime)
            api.nodeName = machine.roles.contains(.node) ? machine.nodeName : nil
            // Existing clusters of servers have peer certificates that this check would reject.
            if !store.givenFlags.contains(where: { $0.hasSuffix("skip-client-san-verification") }) {
                store.peerTLS.skipsAddressCheck = true
            }
            if !store.listenPeerURLs.isEmpty { api.peerHost = store.advertisePeerURLs.first?.host }
            machine.network = network
            machine.network.peerAddress = api.peerHost.flatMap { IPv4Address($0) }
            api.network = try network.request(
                usesPodNetwork: runtime.usesContainerd, hasNode: machine.roles.contains(.node),
                dataDirectory: api.dataDirectory)
            return (api, store, machine)
        } catch {
            StandardStream.error.offer("keelson server: \(error)\n")
            Glibc.exit(2)
        }
    }

    /// The machine's clocks and its entropy.
    private static var surroundings: Surroundings {
        Surroundings(
            now: { Int64(Date().timeIntervalSince1970) },
            monotonic: { Int64(clamping: DispatchTime.now().uptimeNanoseconds) },
            random: {
                var generator = SystemRandomNumberGenerator()
                return generator.next()
            }, clock: ContinuousClock())
    }
}
