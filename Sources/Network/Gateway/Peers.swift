package import GatewayModel
package import NIOCore

/// This gateway among those of the other nodes. They talk HTTP/2
/// (docs/internals/formats/models.md), so a lost node gives back what it holds when its connection
/// ends, and nothing needs the API server.
package final class Peers {
    private static let messageBytesMax: Int = 4 << 20

    /// Takes what the extension of another gateway has broadcast.
    package var onMessage: ([UInt8]) -> Void = { _ in }
    package let loop: any EventLoop
    /// Nil without a pod network.
    package internal(set) var network: PeerNetwork?

    let desk: ConcurrencyLimiter = ConcurrencyLimiter()
    /// The permits of this gateway's requests, granted or not.
    var permits: [ObjectIdentifier: Permit] = [:]
    private let pool: ReplicaPool
    private var borrowers: [ObjectIdentifier: any MessageStream] = [:]
    private var hasSuccessor: Bool = false
    /// A keeper that is a pod can be lost without the replicas. Until then each gateway counts alone.
    private var countsAloneUntil: NIODeadline = .distantPast

    init(pool: ReplicaPool, loop: any EventLoop) {
        (self.pool, self.loop) = (pool, loop)
    }

    var listener: GatewayListener? {
        network.map {
            GatewayListener(address: $0.address, port: $0.port, target: .route(key: "", port: ""))
        }
    }

    /// The gateways of the cluster, with this one.
    package var count: Int { 1 + (network?.others.count ?? 0) }

    var addresses: [String] { network.map { $0.others.keys + [$0.address] } ?? [] }

    func isGateway(_ address: String) -> Bool {
        network?.others[address] != nil || network?.address == address
    }

    /// The gateway that counts a replica's requests; nil for this one.
    func keeper(of replica: String) -> String? {
        if network?.keeper != nil, .now() < countsAloneUntil { return nil }
        return network?.gateway(of: replica) ?? (hasSuccessor ? network?.address : nil)
    }

    /// - Returns: whether permits are granted here instead.
    func noteUnreachableKeeper() -> Bool {
        countsAloneUntil = .now() + .seconds(10)
        return network?.keeper != nil
    }

    func open(to gateway: String, _ opened: @escaping ReplicaPool.Opened) {
        let place: RouteBalancer.Choice = RouteBalancer.Choice(
            address: gateway, port: network?.port ?? 0, revision: "")
        pool.open(place, usesHTTP2: true, isHurried: true, opened)
    }

    /// At most once: a gateway that cannot be reached misses it.
    package func broadcast(_ message: [UInt8]) {
        let others: [String] = network.map { Array($0.others.keys) } ?? []
        for gateway in hasSuccessor ? addresses : others {
            open(to: gateway) { result in
                guard case .success(let stream) = result else { return }
                stream.send(head: .request("POST", "/messages"))
                stream.send(body: ByteBuffer(bytes: message))
                stream.finish(trailers: [])
            }
        }
    }

    /// Called every second.
    func tick() {
        for permit in Array(permits.values) { permit.tick() }
    }

    /// All who hold a permit of this gateway claim it again from its successor.
    func handOver() {
        guard network != nil else { return }
        hasSuccessor = true
        desk.close()
        for stream in borrowers.values { stream.abort() }
        borrowers = [:]
        for permit in Array(permits.values) { permit.leaveDesk() }
    }

    func serve(_ request: MessageHead, on client: any MessageStream) {
        if request.target == "/messages" { return receive(from: client) }
        guard request.target == "/permits", !hasSuccessor, let replica = request["replica"],
            let limit = request["limit"].flatMap({ Int($0) })
        else { return client.respond(status: 404, type: "text/plain", "") }
        let ticket: ConcurrencyLimiter.Ticket = ConcurrencyLimiter.Ticket(
            replica: replica, limit: limit
        ) {
            client.send(body: ByteBuffer(string: "\n"))
        }
        borrowers[ObjectIdentifier(ticket)] = client
        client.onEvent = { event in
            switch event {
            case .end: client.finish(trailers: [])
            case .broken: break
            case .head, .body, .writable: return
            }
            client.onEvent = nil
            self.borrowers[ObjectIdentifier(ticket)] = nil
            self.desk.leave(ticket)
        }
        let isGranted: Bool = desk.enter(ticket, isClaim: request["held"] != nil)
        client.send(head: MessageHead(status: isGranted ? 200 : 202))
    }

    private func receive(from client: any MessageStream) {
        var message: [UInt8] = []
        client.onEvent = { event in
            switch event {
            case .body(let piece):
                message += piece.readableBytesView
                if message.count > Self.messageBytesMax { client.abort() }
            case .end:
                client.respond(status: 200, type: "text/plain", "")
                self.onMessage(message)
            case .broken: client.onEvent = nil
            case .head, .writable: break
            }
        }
    }
}
