internal import GatewayModel
internal import Glibc
internal import HostSystem
internal import JSONModel
internal import NIOCore
internal import NIOPosix
internal import Transport

/// The gateway's listeners and routes.
///
/// SAFETY: `@unchecked Sendable` because it is used only on the one event loop that it is given;
/// NIO's bootstraps want closures that could leave it.
final class GatewayServer: @unchecked Sendable {
    private static let connectionsMax: Int = 30_000

    private struct Port {
        var listener: GatewayListener
        var channel: (any Channel)?
        var isBinding: Bool = false
        var problem: String?
    }

    /// The headers that were added to a connection's previous plain request, and its host.
    private final class AddedFields {
        var last: (host: String, fields: [HeaderField])?
    }

    var onUrgentReport: () -> Void = {}
    /// The listening sockets of a predecessor, by place, until the next configuration is applied.
    var inherited: [String: Int32] = [:]
    private(set) var configuration: GatewayConfiguration = GatewayConfiguration()

    private let loop: any EventLoop
    private let connections: ConnectionSet
    private let pool: ReplicaPool
    private let peers: Peers
    private let added: any GatewayExtension
    private var routes: [String: LiveRoute] = [:]
    /// Routes that were removed while they had requests.
    private var leaving: [LiveRoute] = []
    private var ports: [String: Port] = [:]
    private var contexts: [String: TLSContext] = [:]
    private let clients: ClientPolicyEnforcer = ClientPolicyEnforcer()
    private let budget: BodyBudget = BodyBudget()
    private let ingress: IngressRouter
    private let hosts = HostCounters()
    private var isDraining: Bool = false

    init(loop: any EventLoop, extend: (Peers) -> any GatewayExtension) {
        self.loop = loop
        connections = ConnectionSet(loop: loop)
        pool = ReplicaPool(connections)
        ingress = IngressRouter(loop: loop)
        peers = Peers(pool: pool, loop: loop)
        added = extend(peers)
        pool.onUnreachable = { [unowned self] address in
            for live in routes.values where live.balancer.inFlight[address] != nil {
                live.balancer.noteUnreachable(address)
            }
        }
        connections.sourceAddress = { [clients, unowned peers] in
            if peers.isGateway($0) { return peers.network?.address }
            return clients.policy?.isPod($0) == true ? clients.policy?.source : nil
        }
    }

    func apply(_ new: GatewayConfiguration) {
        if new.ingress?.certificates != configuration.ingress?.certificates { contexts = [:] }
        ingress.update(new.ingress ?? IngressTable())
        hosts.update(new.ingress ?? IngressTable())
        configuration = new
        clients.policy = new.clients
        peers.network = new.peers
        for (key, live) in routes where new.routes[key] == nil {
            var empty: Route = Route()
            // The requests in flight are still counted and logged as the Service's.
            (empty.namespace, empty.name) = (
                live.balancer.route.namespace, live.balancer.route.name
            )
            live.update(empty)
            leaving.append(live)
            routes[key] = nil
        }
        for (key, route) in new.routes {
            let live: LiveRoute =
                routes[key]
                ?? LiveRoute(pool: pool, peers: peers) { [unowned self] in onUrgentReport() }
            routes[key] = live
            if live.observer == nil, route.policy != .emptyObject {
                live.observer = added.observer(of: live)
                live.handler = added.handler(of: live)
            }
            let earlier = Set(live.balancer.route.replicas.map(\.address))
            if !route.replicas.isEmpty, earlier.isDisjoint(with: route.replicas.map(\.address)) {
                for host in hosts.all { host.noteNewPods(of: route) }
            }
            live.logsRequests = new.logsRequests == true
            live.update(route)
        }
        listen(on: new.listeners + (peers.listener.map { [$0] } ?? []))
        for descriptor in inherited.values { close(descriptor) }
        inherited = [:]
    }

    /// Called every second.
    func tick() {
        let now: NIODeadline = .now()
        for live in routes.values { live.tick(at: now) }
        for connection in Array(connections.all.values) { connection.sweep(at: now) }
        let callees: [String] = routes.values.compactMap(\.balancer.route.callee?.address)
        pool.sweep(keeping: addressesInUse.union(peers.addresses + callees))
        peers.tick()
        hosts.tick()
        clients.sweep(at: now)
        budget.sweep(at: now)
        for live in leaving where live.balancer.inFlight.isEmpty {
            live.observer?.detach()
            live.handler?.detach()
        }
        leaving.removeAll { $0.balancer.inFlight.isEmpty }
        for place in ports.keys { bind(place) }
    }

    /// Stops accepting; requests under way go on.
    func drain(hasSuccessor: Bool) {
        for port in ports.values { port.channel?.close(promise: nil) }
        sendClientsAway()
        if hasSuccessor { peers.handOver() }
    }

    /// Connections end after their next response, and new ones are still accepted.
    func sendClientsAway() {
        isDraining = true
        for connection in Array(connections.all.values) { connection.drain() }
    }

    var listeningSockets: [Int32] { ports.values.compactMap(\.channel?.descriptor) }

    var isIdle: Bool {
        (routes.values + leaving).allSatisfy { $0.active == 0 && $0.balancer.inFlight.isEmpty }
    }

    func status() -> GatewayStatus {
        var status: GatewayStatus = GatewayStatus()
        let seconds: Int64 = HostClock.unixSeconds
        status.routes = routes.mapValues { $0.report(wallSeconds: seconds) }
        status.addressesInUse = addressesInUse
        status.problems = ports.compactMapValues(\.problem)
        hosts.report(in: &status)
        return status
    }

    var metrics: String {
        let all: [LiveRoute] = routes.sorted { $0.key < $1.key }.map(\.value)
        return added.metrics(of: all.filter { $0.observer != nil })
            + IngressTraffic.metrics(of: all.filter { $0.observer == nil })
            + IngressTraffic.metrics(of: hosts.all)
    }

    private var addressesInUse: Set<String> {
        (routes.values + leaving).reduce(into: []) { all, live in
            all.formUnion(live.balancer.inFlight.keys)
            all.formUnion(live.balancer.route.replicas.map(\.address))
        }
    }

    // MARK: Listening

    private func listen(on listeners: [GatewayListener]) {
        let places: Set<String> = Set(listeners.map(\.place))
        for (place, port) in ports where !places.contains(place) {
            port.channel?.close(promise: nil)
            ports[place] = nil
        }
        for listener in listeners {
            ports[listener.place, default: Port(listener: listener)].listener = listener
            bind(listener.place)
        }
    }

    private func bind(_ place: String) {
        guard let port = ports[place], port.channel == nil, !port.isBinding, !isDraining,
            let address = try? SocketAddress(
                ipAddress: port.listener.address, port: port.listener.port)
        else { return }
        ports[place]?.isBinding = true
        // SO_REUSEPORT lets it listen beside a gateway of a release that hands no sockets over.
        // IP_FREEBIND allows an address that the pod network has yet to create.
        let bootstrap: ServerBootstrap = ServerBootstrap(group: loop)
            .serverChannelOption(.backlog, value: 4_096)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .serverChannelOption(.socketOption(.init(rawValue: SO_REUSEPORT)), value: 1)
            .serverChannelOption(.ipOption(.init(rawValue: IP_FREEBIND)), value: 1)
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelOption(.socketOption(.so_keepalive), value: 1)
            .childChannelOption(.recvAllocator, value: ReplicaPool.allocator)
            .childChannelInitializer { channel in
                self.clients.whenKnown(
                    channel.remoteAddress?.ipAddress ?? "", on: channel.eventLoop
                )
                .flatMapThrowing { try self.accept(channel, at: place) }
            }
        (inherited.removeValue(forKey: place).map { bootstrap.withBoundSocket($0) }
            ?? bootstrap.bind(to: address))
            .whenComplete { result in
                self.ports[place]?.isBinding = false
                switch result {
                case .success(let channel):
                    guard let port = self.ports[place], port.channel == nil, !self.isDraining else {
                        return channel.close(promise: nil)
                    }
                    self.ports[place]?.channel = channel
                    self.ports[place]?.problem = nil
                case .failure(let error): self.ports[place]?.problem = "\(error)"
                }
            }
    }

    private func accept(_ channel: any Channel, at place: String) throws {
        guard let target = ports[place]?.listener.target,
            connections.all.count < Self.connectionsMax
        else { return channel.close(promise: nil) }
        let peer: String = channel.remoteAddress?.ipAddress ?? ""
        guard place != peers.listener?.place else {
            guard peers.isGateway(peer) else { return channel.close(promise: nil) }
            ReplicaPool.probeOften(channel, losesUnacknowledged: true)
            return try channel.pipeline.syncOperations.addHandler(
                HTTP2Link(in: connections) { self.peers.serve($1, on: $0) })
        }
        let usesTLS: Bool = target == .ingress(usesTLS: true)
        let http: ProtocolDetector = ProtocolDetector { bytes, pipeline in
            guard var wire = ProtocolDetector.wire(of: bytes) else { return false }
            if wire == .other, case .ingress = target { wire = .http1 }
            let fields = AddedFields()
            try self.speak(wire, on: pipeline, usesTLS: usesTLS) {
                self.serve($1, on: $0, at: target, from: peer, fields)
            }
            return true
        }
        guard usesTLS else {
            return try channel.pipeline.syncOperations.addHandler(http)
        }
        try channel.pipeline.syncOperations.addHandler(
            ProtocolDetector { bytes, pipeline in
                guard let name = ProtocolDetector.serverName(in: bytes) else { return false }
                try pipeline.addHandler(TLSHandler(server: try self.context(for: name)))
                try pipeline.addHandler(http)
                return true
            })
    }

    private func speak(
        _ wire: ProtocolDetector.Wire, on pipeline: ChannelPipeline.SynchronousOperations,
        usesTLS: Bool,
        accept: @escaping (any MessageStream, MessageHead) -> Void
    ) throws {
        guard wire != .http2 else {
            return try pipeline.addHandler(HTTP2Link(in: connections, accept: accept))
        }
        let link: HTTP1Link = HTTP1Link(.server(accept: accept), in: connections, usesTLS: usesTLS)
        try pipeline.addHandler(link)
        if isDraining { link.drain() }
        guard wire == .other else { return }
        link.becomeTunnel()
        accept(link, MessageHead(isOpaque: true))
    }

    private func context(for host: String) throws -> TLSContext {
        var offered: String? = configuration.ingress?.namedCertificate(for: host)
        if offered == nil {
            offered = configuration.ingress?.certificate(for: host)
            hosts.counter(for: host)?.noteMissingCertificate(hasDefault: offered != nil)
        }
        guard let path = offered else { throw ChannelError.operationUnsupported }
        if let known = contexts[path] { return known }
        let context: TLSContext = try TLSContext(
            server: TLSContext.Identity(certificate: path, key: path),
            protocols: ["h2", "http/1.1"])
        contexts[path] = context
        return context
    }

    // MARK: Routing

    private func serve(
        _ head: MessageHead, on client: any MessageStream, at entry: GatewayListener.Target,
        from peer: String, _ addedFields: AddedFields
    ) {
        var request: MessageHead = head
        do throws(Refusal) {
            if request.isHTTP2 { try request.checkTarget(needsHost: false) }
            guard request.decrementMaxForwards() else {
                guard request.method == "OPTIONS" else {
                    throw Refusal(status: 405, message: "the gateway does not echo TRACE")
                }
                return client.respond(status: 200, type: "text/plain", "")
            }
            var (target, ingressPort, host): (GatewayListener.Target, Int?, String) = (
                entry, nil, ""
            )
            var sender: IngressClient?
            var ruleWithOptions: IngressTable.Rule?
            if case .ingress(let usesTLS) = entry {
                host = request["host"] ?? ""
                var found = IngressClient(address: peer, host: host, usesTLS: usesTLS)
                if let proxies = configuration.trustedProxies, proxies.admits(peer) {
                    found.readForwardedHeaders(of: request, proxies: proxies)
                }
                let rule: IngressTable.Rule = try ingress.rule(
                    for: request, host: host, from: found)
                if rule.options != nil { ruleWithOptions = rule }
                sender = found
                (target, ingressPort) = (rule.target, usesTLS ? 443 : 80)
            }
            let isPlain: Bool = request.fields.isEmpty && request.lines?.mayDescribeClient == false
            if isPlain, let last = addedFields.last, last.host == host {
                request.fields = last.fields
            } else {
                request.fields.removeAll { $0.name == "x-real-ip" }
                // Room for what the gateway adds, in one allocation.
                request.fields.reserveCapacity(request.fields.count + 6)
                if let sender { request.setForwardedHeaders(sender) }
                if !request.hasHost { request.fields.append(HeaderField("host", "localhost")) }
                request.fields.append(.via(request))
                if isPlain { addedFields.last = (host, request.fields) }
            }
            let origin: RequestOrigin = RequestOrigin(
                address: peer, ingressPort: ingressPort, clients: clients,
                body: BodyBudget.Share(of: budget),
                host: ingressPort == nil ? nil : hosts.counter(for: host))
            request.origin = origin
            guard let ruleWithOptions, let sender else {
                return try forward(request, of: origin, on: client, to: target)
            }
            try ingress.serve(request, on: client, from: sender, by: ruleWithOptions) {
                request, client, target in
                do throws(Refusal) {
                    try self.forward(request, of: origin, on: client, to: target)
                } catch {
                    origin.host?.note(error.status, for: request, from: nil)
                    client.refuse(request, status: error.status, error.message)
                }
            }
        } catch {
            guard let location = error.location else {
                if case .ingress = entry {
                    hosts.counter(for: head["host"] ?? "")?.note(error.status, for: head, from: nil)
                }
                return client.refuse(request, status: error.status, error.message)
            }
            client.respond(
                status: error.status, type: "text/plain", "",
                fields: [HeaderField("location", location)])
        }
    }

    private func forward(
        _ request: MessageHead, of origin: RequestOrigin, on client: any MessageStream,
        to target: GatewayListener.Target
    ) throws(Refusal) {
        let denial: Refusal = Refusal(
            status: 403, message: RequestOrigin.refusal)
        switch target {
        case .route(let key, let port):
            guard let live = routes[key] else {
                throw Refusal(
                    status: 503, message: "the Service or its port does not exist")
            }
            guard !origin.hasPolicy || origin.mayUse(live.balancer.route, port: port) else {
                throw denial
            }
            if origin.ingressPort == nil, added.intercept(request, on: client, at: live) { return }
            if let handler = live.handler { return handler.serve(request, on: client, port: port) }
            Exchange(request, from: client, to: live, port: port).begin()
        case .namespace(let namespace):
            let usable: () -> [LiveRoute] = {
                self.routes(in: namespace).filter {
                    origin.mayUse($0.balancer.route, port: $0.balancer.route.mainPort)
                }
            }
            if clients.policy != nil, usable().isEmpty, !routes(in: namespace).isEmpty {
                throw denial
            }
            added.serve(request, on: client, routes: usable)
        case .ingress: throw Refusal(status: 404, message: "no Ingress rule matches")
        }
    }

    private func routes(in namespace: String) -> [LiveRoute] {
        routes.values
            .filter { $0.balancer.route.namespace == namespace && $0.observer != nil }
            .sorted { $0.balancer.route.name < $1.balancer.route.name }
    }
}
