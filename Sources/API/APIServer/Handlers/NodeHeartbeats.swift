internal import HostSystem
internal import Logging
internal import NIOCore
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import Synchronization

/// Takes a node's patch of its Lease with `?heartbeat=true`, and stores those of a second together.
/// It is the one write that is acknowledged before it is stored: the next heartbeat replaces a lost
/// one. What it declines takes the general path (docs/internals/decisions/0024-what-a-node-costs.md).
final class NodeHeartbeats: Sendable {
    private struct Beat {
        var renewTime: String
        var usage: Bytes?
    }

    private struct State {
        var pending: [String: Beat] = [:]
        /// When the write that is under way, or that has failed last, counts as overdue.
        var deadline: Int64?
    }

    private static let namespace: String = "kube-node-lease"
    private static let nodes: RegistryKeys = RegistryKeys(
        group: "", resource: "nodes", isNamespaced: false)
    private static let leases: RegistryKeys = RegistryKeys(
        group: "coordination.k8s.io", resource: "leases", isNamespaced: true)
    /// With these two, a transaction stays within etcd's default limits.
    private static let batchMax: Int = 50
    private static let bodyBytesMax: Int = 24 << 10
    private static let writeNanosecondsMax: Int64 = 3_000_000_000
    private static let distrustNanoseconds: Int64 = 30_000_000_000

    private let store: ObjectStore
    private let caches: NIOLoopBound<CacheDirectory>
    private let external: AdmissionHooks
    private let surroundings: ServerEnvironment
    private let log: Logger
    private let state: Mutex<State> = Mutex(State())
    private let wakeups: Wakeups = Wakeups()

    init(
        store: ObjectStore, caches: NIOLoopBound<CacheDirectory>, external: AdmissionHooks,
        surroundings: ServerEnvironment, log: Logger
    ) {
        (self.store, self.caches, self.external) = (store, caches, external)
        (self.surroundings, self.log) = (surroundings, log)
    }

    /// The response has the Node's resource version, which spares the node a read.
    /// - Returns: nil for any other patch, and while the store is slow or failing.
    func answer(_ call: ResourceCall) async throws(APIFailure) -> Answer? {
        let name: String = call.name
        guard call.request.query["heartbeat"] == "true", call.request.query["dryRun"] == nil,
            call.resource.keys == Self.leases, call.address.namespace == Self.namespace,
            call.user.node == name || call.user.name == LocalTransport.Component.node.rawValue,
            call.request.body.count <= Self.bodyBytesMax, external.hooks(for: call).isEmpty,
            !isDistrusted, var beat = try beat(in: call.request.body),
            let version = try await nodeVersions([name])[0]
        else { return nil }
        state.withLock { state in
            beat.usage = beat.usage ?? state.pending[name]?.usage
            state.pending[name] = beat
        }
        wakeups.send()
        var status: JSON = APIFailure.success()
        status["nodeVersion"] = .string("\(version)")
        return Answer(body: status.encoded)
    }

    private var isDistrusted: Bool {
        guard let deadline = state.withLock({ $0.deadline }) else { return false }
        return (0..<Self.distrustNanoseconds).contains(surroundings.monotonic() - deadline)
    }

    /// Nil unless the patch sets a valid `renewTime` and nothing else of the Lease.
    private func beat(in body: Bytes) throws(APIFailure) -> Beat? {
        // The general path says what is wrong with it.
        guard var patch = try? JSON(parsing: body),
            let time = CoordinationV1.Lease(patch).spec.renewTime,
            let seconds = Timestamp.seconds(time),
            (0..<(1 << 37)).contains(seconds),
            time == Timestamp.text(microseconds: seconds * 1_000_000)
        else { return nil }
        var beat: Beat = Beat(renewTime: time)
        if let report = patch["usage"] {
            if surroundings.servesResourceMetrics() {
                beat.usage = try ResourceUsage.record(of: report, at: surroundings.now())
            }
            patch["usage"] = nil
        }
        return patch == ["spec": ["renewTime": .string(time)]] ? beat : nil
    }

    /// Nil for a node that lacks its Node or its Lease.
    private func nodeVersions(_ names: [String]) async throws(APIFailure) -> [Revision?] {
        try await caches.onLoop { caches in
            let (nodes, leases): (ResourceCache?, ResourceCache?) = (
                caches.cache(Self.nodes), caches.cache(Self.leases)
            )
            return names.map { name in
                leases?.object(at: "\(Self.namespace)/\(name)")?.isReadable == true
                    ? nodes?.object(at: name)?.revision : nil
            }
        }
    }

    /// Runs until the task is cancelled.
    func run() async {
        for await _ in wakeups.stream {
            let beats: [(key: String, value: Beat)] = Array(
                state.withLock { exchange(&$0.pending, with: [:]) })
            do throws(APIFailure) {
                for start in stride(from: 0, to: beats.count, by: Self.batchMax) {
                    let deadline: Int64 = surroundings.monotonic() + Self.writeNanosecondsMax
                    state.withLock { $0.deadline = deadline }
                    try await write(Array(beats[start...].prefix(Self.batchMax)))
                    state.withLock { $0.deadline = nil }
                }
            } catch {
                guard !Task.isCancelled else { return }
                // An error that repeats shows in `keelson status`. A store that is away or full does so by itself.
                let isOfStore: Bool =
                    [503, 504].contains(error.code) || error.message.contains("the store is full")
                log.log(
                    level: isOfStore ? .warning : .error, "failed to store heartbeats",
                    metadata: ["reason": "\(error.message)"])
            }
            // Cancelled while asleep: the stream ends.
            try? await surroundings.clock.sleep(for: .seconds(1))
        }
    }

    private func write(_ all: [(key: String, value: Beat)]) async throws(APIFailure) {
        let beats: [(key: String, value: Beat)] = zip(all, try await nodeVersions(all.map(\.key)))
            .filter { $1 != nil }.map(\.0)
        let keys: [Bytes] = beats.map { Self.leases.key(namespace: Self.namespace, name: $0.key) }
        for _ in 0..<ObjectStore.attemptsMax where !beats.isEmpty {
            var request: TransactionRequest = TransactionRequest(success: [])
            for (index, stored) in try await store.objects(keys).enumerated() {
                // What has gone or is damaged leaves the cache too, and takes the general path then.
                guard let stored, var lease = try? JSON(parsing: stored.bytes) else { continue }
                let (name, beat): (String, Beat) = beats[index]
                lease[as: CoordinationV1.Lease.self].spec.renewTime = beat.renewTime
                request.compares.append(
                    Compare(KeyRange(key: keys[index]), .equal, .mod(stored.revision)))
                request.success.append(.put(PutRequest(key: keys[index], value: lease.encoded)))
                guard let usage = beat.usage else { continue }
                request.success.append(
                    .put(PutRequest(key: ResourceUsage.usageKey(name), value: usage)))
            }
            do throws(KeyValueFailure) {
                if try await store.client.transaction(request).answer.succeeded { return }
            } catch {
                throw APIFailure(error)
            }
        }
        if !beats.isEmpty { throw .busy }
    }
}
