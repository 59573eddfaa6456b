package import APIClient
package import APIServer
internal import Glibc
package import Logging
internal import NIOCore
internal import Primitives
package import ResourceModel
internal import StoreModel
internal import Transport

/// A node's port. It serves the kubelet's pages to clients that `KubeletAccess` admits. It
/// also serves logs, exec, attach, port-forward and `nodes/proxy`: servers authorize these
/// requests and relay them here with a token that only they know.
package struct PodStreamServer: Sendable {
    private let node: String
    private let certificate: NodeCertificate
    private let access: KubeletAccess
    private let pods: PodLookup
    private let podStreams: any PodStreams
    private let surroundings: ServerEnvironment
    private let log: Logger

    package init(
        node: String, certificate: NodeCertificate, api: any APITransport,
        podStreams: any PodStreams, surroundings: ServerEnvironment, log: Logger
    ) {
        self.node = node
        self.certificate = certificate
        pods = PodLookup(client: ObjectClient(api, manager: "kubelet"))
        access = KubeletAccess(node: node, client: pods.client, surroundings: surroundings)
        self.podStreams = podStreams
        self.surroundings = surroundings
        self.log = log
    }

    /// Serves until the task is cancelled.
    /// - Parameters:
    ///   - hosts: where the servers reach it, and then the node's address if that is another.
    ///   - port: if it is taken, any other serves.
    ///   - ready: is given what the servers need to know, and the port at the node's address.
    package func run(
        hosts: [[UInt8]], port: Int, ready: @Sendable (JSON, Int) async -> Void
    ) async throws {
        let (files, authority): (TLSFiles, String) = try certificate.issue(
            node: node, addresses: hosts, now: surroundings.now())
        let token: String = (0..<4).map { _ in String(surroundings.random(), radix: 16) }.joined()
        var authentication: Authentication = Authentication()
        authentication.admit(localToken: token)
        let loop: any EventLoop = EventLoops.shared()
        let parts: APIServerParts = try await APIServerParts.make(
            loop: loop, store: pods, authentication: authentication,
            facts: ServerFacts(address: "", keelsonVersion: "", nodeName: node),
            surroundings: surroundings, log: log)
        let (listeners, incoming): ([Listener], AsyncStream<Exchange>) = try await loop.submit {
            let listeners: [Listener] = try hosts.map { _ in
                try Listener(
                    loop: loop, router: parts.router.value, turn: LoopTurn(loop: loop), tls: files)
            }
            return (listeners, parts.router.value.incoming)
        }.get()
        let addresses: [String] = hosts.map { $0.map(String.init).joined(separator: ".") }
        let bound: Int = try await bind(listeners[0], addresses[0], port)
        var published: Int = bound
        if hosts.count > 1 {
            // An address that the machine lacks is reported as a stale one.
            published = (try? await bind(listeners[1], addresses[1], bound)) ?? 0
        }
        await ready(
            [
                "address": .string("\(addresses[0]):\(bound)"), "token": .string(token),
                "authority": .string(authority),
            ], published)
        await withDiscardingTaskGroup { group in
            for await exchange in incoming {
                group.addTask {
                    do throws(APIFailure) {
                        try await serve(exchange, parts.service)
                    } catch {
                        exchange.answer(Answer(error))
                    }
                }
            }
        }
        try await loop.flatSubmit {
            parts.stop()
            return EventLoopFuture.andAllSucceed(
                listeners.map { $0.close(graceSeconds: 1) }, on: loop)
        }.get()
    }

    private func bind(_ listener: Listener, _ host: String, _ port: Int) async throws -> Int {
        do {
            return try await listener.bind(host: host, port: port).get()
        } catch let error as IOError where error.errnoCode == EADDRINUSE {
            let other: Int = try await listener.bind(host: host, port: 0).get()
            log.info(
                "the node's port is taken; using another",
                metadata: ["taken": "\(host):\(port)", "port": "\(other)"])
            return other
        }
    }

    private func serve(_ exchange: Exchange, _ service: APIService) async throws(APIFailure) {
        let request: HTTPRequest = exchange.request.asPodStream ?? exchange.request
        let connections = PodConnections(service, podStreams: podStreams)
        let known: UserInfo? = service.authenticator.authentication.user(of: request)
        if request.segments.first == PodConnections.gatewayRoute {
            guard request.peerCertificate == nil, known?.isMaster == true else {
                throw .unauthorized
            }
            return try await connections.relayToGateway(exchange)
        }
        guard request.segments.first == "api" else {
            try await access.require(
                request, certified: request.peerCertificate == nil ? nil : known)
            return exchange.answer(
                try await connections.nodePage(request.segments, request))
        }
        guard let user = known, user.isMaster else { throw .unauthorized }
        if case .resource(let address) = ResourcePath(request.segments), address.isOfProxy,
            address.resource == "nodes"
        {
            return exchange.answer(
                try await connections.nodePage(address.remainder, request))
        }
        guard case .resource(let address) = ResourcePath(request.segments),
            address.resource == "pods",
            let verb = address.verb(method: request.method, isWatch: false),
            let resource = service.registry.contents.resource(
                group: "", version: "v1", resource: "pods")
        else { throw .pageNotFound }
        let call: ResourceCall = ResourceCall(
            address: address, resource: resource, request: request, user: user, store: service.store
        )
        switch address.subresource {
        case "log": try await connections.log(call, verb, exchange)
        case "exec": try await connections.exec(call, verb, exchange)
        case "attach": try await connections.attach(call, verb, exchange)
        case "portforward": try await connections.forwardPorts(call, verb, exchange)
        default: throw .pageNotFound
        }
    }
}

/// Stands in for the store, of which the handlers need only the pod: it asks the API.
private struct PodLookup: KeyValueClient, KeyValueWatch {
    private static let refusal: KeyValueFailure = .refused("an agent has no store")

    let client: ObjectClient

    func range(
        _ request: RangeRequest, isSerializable: Bool
    ) async throws(KeyValueFailure) -> Revised<RangeResponse> {
        let path: [String] = request.range.key.split(separator: 0x2F).map {
            String(decoding: $0, as: UTF8.self)
        }
        guard path.count == 5, path[2] == "pods" else { throw Self.refusal }
        var pod: JSON
        do throws(APIFailure) {
            pod = try await client.get(
                ObjectClient.Address(
                    GroupVersionKind(group: "", version: "v1", kind: "Pod"), namespace: path[3],
                    name: path[4]))
        } catch {
            guard error.code == 404 else { throw .unavailable(error.message) }
            return Revised(RangeResponse(), at: Revision(1))
        }
        pod["metadata"]["resourceVersion"] = nil
        let entry: KeyValue = KeyValue(
            key: request.range.key, value: VersionedObject(pod).bytes, createRevision: Revision(1),
            modRevision: Revision(1), version: 1, lease: .zero)
        return Revised(RangeResponse(keyValues: [entry], count: 1), at: Revision(1))
    }

    func transaction(
        _ request: TransactionRequest
    ) throws(KeyValueFailure) -> Revised<TransactionResponse> { throw Self.refusal }
    func compact(_ revision: Revision) throws(KeyValueFailure) { throw Self.refusal }
    func grantLease(ttlSeconds: Int64) throws(KeyValueFailure) -> LeaseID { throw Self.refusal }
    func keepAlive(_ lease: LeaseID) throws(KeyValueFailure) -> Int64 { throw Self.refusal }
    func revokeLease(_ lease: LeaseID) throws(KeyValueFailure) { throw Self.refusal }
    func watch(_ request: WatchRequest) -> any KeyValueWatch { self }
    func next() throws(KeyValueFailure) -> WatchBatch? { throw Self.refusal }
    func requestProgress() {}
    func close() {}
}
