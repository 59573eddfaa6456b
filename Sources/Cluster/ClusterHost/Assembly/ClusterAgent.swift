internal import APIServer
internal import Certificates
internal import HostSystem
package import Logging
internal import ResourceModel
internal import Runtimes
internal import ServiceModel
internal import Synchronization

/// The wiring of `keelson agent`: a session with the servers, and the node agent's process.
package enum ClusterAgent {
    /// Runs until a signal comes or the node is removed.
    package static func run(
        _ options: AgentSettings, in environment: any HostEnvironment, _ log: Logger
    ) async throws {
        OpenFiles.allowMany()
        OOMScore.protectSelf()
        try PrivateFiles.makeDirectory(options.dataDirectory)
        let lock: ServerLock = try ServerLock(taking: options.dataDirectory)
        let session: AgentSession = try await environment.interruptible {
            try await AgentSession.open(options, log)
        }
        let server: APIServerInfo = try await session.presence()
        let address: NodeAddress = options.nodeAddress(toward: server.host, log)
        let machine: MachineSettings = options.machine
        if server.network.mode == .loopback {
            log.warning("in loopback mode, pods and Services are reachable only on their own node")
        }
        let port: ControlPlane.NodePort = ControlPlane.NodePort(
            number: options.port, hosts: { options.hosts(address, toward: server.host) },
            certificateExpiries: { await session.certificateExpiries.json },
            cacheSecret: options.keepsCacheOnDisk ? await session.secret : nil)
        let cache: String = options.dataDirectory + "/node/cache"
        if !options.keepsCacheOnDisk { try HostFiles.removeTree(cache) }
        let plane: ControlPlane = ControlPlane(
            machine, dataDirectory: options.dataDirectory, address: address, port: port,
            registryMirrors: { await session.state.registryMirrors }, in: environment, log: log)
        let upgrader = MachineUpgrader(
            machine, dataDirectory: options.dataDirectory, in: environment, log)
        let (stopping, stop) = AsyncStream<Void>.makeStream()
        let (signalled, didSignal) = AsyncStream<Void>.makeStream()
        // Each returns whether the others are to end as well.
        try await withThrowingTaskGroup(of: Bool.self) { group in
            group.addTask {
                await address.run()
                return true
            }
            group.addTask {
                await upgrader.run { (sha256, offset) async throws(APIFailure) in
                    try await session.piece(ofRelease: sha256, at: offset)
                }
                return true
            }
            group.addTask {
                var report: AgentReport = AgentReport(way: { plane.way }, upgrader: upgrader)
                report.awaitWay = { _ = await plane.awaitWay() }
                report.canTunnel = environment.hasDataPlane
                async let _: Void = environment.hasDataPlane ? session.keepTunnels() : ()
                report.isUnitDisabled = { environment.isUnitDisabled }
                report.problems = { plane.problems }
                report.staleAddresses = { address.problems }
                try await session.checkInUntilDismissed(report) { way in
                    SystemdNotifier.ready()
                    lock.announce("https://\(way.address ?? "")")
                    log.info("ready to run pods", metadata: ["node": "\(machine.nodeName)"])
                }
                if await session.dismissal != nil { plane.endsPods.store(true, ordering: .relaxed) }
                stop.finish()
                return false
            }
            group.addTask {
                guard let signal = try? await environment.nextSignal() else { return true }
                log.info("received signal", metadata: ["signal": "\(signal)"])
                await plane.stopPodsIfMachineShutsDown()
                stop.finish()
                didSignal.finish()
                return false
            }
            group.addTask {
                // A duplicate stays: started again, it might take the node from a holder that is silent.
                await plane.run(
                    server, until: stopping, endsProcess: { await session.dismissal != .duplicate },
                    api: { _ in session.gate })
                guard let dismissal = await session.dismissal else { return true }
                try HostFiles.removeTree(cache)
                guard dismissal == .duplicate else { return true }
                async let _: Void = session.standBy()
                for await _ in signalled {}
                return true
            }
            for try await endsOthers in group where endsOthers { group.cancelAll() }
        }
    }
}
