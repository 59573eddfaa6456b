internal import APIServer
internal import Containerd
internal import HostSystem
internal import Logging
internal import NetworkAgent
internal import NodeAgent
internal import Primitives
internal import ResourceModel
internal import Runtimes
internal import Streaming
internal import Synchronization

/// The way from the node's port to its pods.
final class LocalPods: PodStreams {
    private struct Way: Sendable {
        var node: NodeService
        var runtime: any ContainerRuntime
        var daemon: ContainerdDaemon?
    }

    private let way: Mutex<Way?> = Mutex(nil)
    private let gateway: Mutex<GatewayAgent?> = Mutex(nil)
    private let ports = ConnectionMaker()

    /// The node agent is there.
    func serve(_ node: NodeService, _ runtime: any ContainerRuntime, _ daemon: ContainerdDaemon?) {
        way.withLock { $0 = Way(node: node, runtime: runtime, daemon: daemon) }
    }

    /// Forwarded ports of the replicas that it serves lead to this gateway.
    func forward(through agent: GatewayAgent) { gateway.withLock { $0 = agent } }

    /// Stops the pods with their hooks and grace periods; `endAll` takes what is left.
    func shutDown(within bound: Duration) async {
        let start: ContinuousClock.Instant = .now
        // An agent that has just started does not know its pods yet.
        while start.duration(to: .now) < bound / 2, await !hasAdoptedPods() {
            guard (try? await Task.sleep(for: .milliseconds(50))) != nil else { return }
        }
        await way.withLock { $0 }?.node.shutDown(within: bound - start.duration(to: .now))
    }

    private func hasAdoptedPods() async -> Bool {
        guard let way = way.withLock({ $0 }), await way.node.hasListedPods else { return false }
        // An engine that does not answer yet is asked again.
        return (try? await way.runtime.sandboxes()) != nil
    }

    /// Ends all that runs in pods of this machine, at once; for a server that has stopped. How
    /// they ended stays known: the next server must not run again what is over.
    func endAll(_ log: Logger) async {
        guard let way = way.withLock({ $0 }) else { return }
        do throws(RuntimeFailure) {
            // It may be starting still, with the pods of an earlier server.
            try await way.daemon?.awaitReady(way.runtime)
            for container in try await way.runtime.containers() where container.state.exit == nil {
                try await way.runtime.stopContainer(container.id, grace: .zero)
            }
            if way.runtime.images != nil {
                for sandbox in try await way.runtime.sandboxes() {
                    try await way.runtime.stopSandbox(sandbox.id)
                }
            }
        } catch {
            log.warning("failed to stop pods", metadata: ["reason": "\(error)"])
        }
        do throws(RuntimeFailure) {
            try await way.daemon?.stopWithContainers()
        } catch {
            log.warning("failed to stop containerd's shims", metadata: ["reason": "\(error)"])
        }
    }

    func readLog(
        of pod: JSON, _ query: PodLogQuery, _ give: ([UInt8]) async throws -> Void
    ) async throws {
        let way = try present()
        let id = try await way.node.logContainer(
            of: pod, query.container, isPrevious: query.isPrevious)
        var wanted = LogQuery()
        wanted.tailLines = query.tailLines.map { Int(clamping: $0) }
        wanted.since = query.sinceSeconds.map { $0.saturatingMultiplied(by: 1_000_000_000) }
        wanted.hasTimestamps = query.hasTimestamps
        wanted.isFollowing = query.isFollowing
        wanted.bytesMax = query.bytesMax.map { Int(clamping: $0) }
        try await way.runtime.readLog(of: id, wanted, give)
    }

    func runningContainer(of pod: JSON, named name: String) async throws(APIFailure) -> String {
        try await present().node.runningContainer(of: pod, name)
    }

    func start(_ command: PodCommand, inContainer id: String) async throws -> any PodProcess {
        let spec = ExecSpec(
            command.words, hasInput: command.streams.hasInput,
            hasTerminal: command.streams.hasTerminal)
        return LocalProcess(session: try await present().runtime.execute(spec, in: id))
    }

    func attach(toContainer id: String, withInput: Bool) async throws -> any PodProcess {
        let runtime = try present().runtime
        guard let session = try await runtime.attach(to: id, withInput: withInput) else {
            return LocalContainer(id: id, runtime: runtime)
        }
        return LocalProcess(session: session)
    }

    func checkReach(of pod: JSON) async throws(APIFailure) {
        try present().node.checkReach(of: pod)
    }

    func connect(to pod: JSON, port: Int) async throws -> any PodConnection {
        if let front = await gateway.withLock({ $0 })?.listener(forPort: port, of: pod) {
            return LocalPort(
                connection: try await ports.connect(
                    to: front.address, port: front.port, namespace: nil))
        }
        let namespace = try await present().node.networkNamespace(of: pod)
        let own = pod.value(at: "status.podIP").stringValue ?? ""
        // In a namespace of its own a server may listen on any of these alone.
        let addresses = namespace == nil ? [own] : ["127.0.0.1", "::1", own]
        var problem: String?
        for address in addresses {
            do {
                return LocalPort(
                    connection: try await ports.connect(to: address, port: port, namespace: namespace))
            } catch let failure as HostFailure {
                problem = problem ?? "dial tcp \(address):\(port): \(failure)"
            }
        }
        throw UnreachablePort(description: problem ?? "")
    }

    func node() throws(APIFailure) -> NodeService { try present().node }

    private func present() throws(APIFailure) -> Way {
        guard let way = way.withLock({ $0 }) else {
            throw .serviceUnavailable("the node agent is not running on this server yet")
        }
        return way
    }
}

/// A process in a pod of this machine.
private struct LocalProcess: PodProcess {
    let session: any ExecStream

    func pass(
        _ output: PodOutput, to give: @Sendable ([UInt8]) async throws -> Void
    ) async throws {
        while let bytes = try await session.read(output.ofRuntime) { try await give(bytes) }
    }

    func write(_ bytes: [UInt8]) async throws { try await session.write(bytes) }
    func closeInput() async throws { try await session.closeInput() }
    func resize(columns: UInt16, rows: UInt16) async {
        await session.resize(columns: columns, rows: rows)
    }
    func exitCode() async throws -> Int32 { try await session.exitCode() }
    func end() { session.end() }
}

/// The main process of a container of this machine, as its log tells of it from now on. It takes
/// no input.
private struct LocalContainer: PodProcess {
    let id: String
    let runtime: any ContainerRuntime

    func pass(
        _ output: PodOutput, to give: @Sendable ([UInt8]) async throws -> Void
    ) async throws {
        var query = LogQuery()
        query.output = output.ofRuntime
        query.tailLines = 0
        query.isFollowing = true
        try await runtime.readLog(of: id, query, give)
    }

    func write(_ bytes: [UInt8]) {}
    func closeInput() {}
    func resize(columns: UInt16, rows: UInt16) {}
    /// Its own is told by the pod; to have listened to the end is a success, as in Kubernetes.
    func exitCode() -> Int32 { 0 }
    func end() {}
}

extension PodOutput {
    fileprivate var ofRuntime: ExecOutput { self == .stdout ? .stdout : .stderr }
}

/// A connection to a port of a pod of this machine.
private struct LocalPort: PodConnection {
    let connection: Connection

    func read() async throws -> [UInt8]? { try await connection.read() }
    func write(_ bytes: [UInt8]) async throws { try await connection.write(bytes) }
    func endWriting() { connection.endWriting() }
    func hangUp() { connection.hangUp() }
}

/// Nobody listens there.
private struct UnreachablePort: Error, CustomStringConvertible {
    let description: String
}
