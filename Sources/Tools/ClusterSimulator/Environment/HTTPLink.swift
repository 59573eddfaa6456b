internal import CVirtualHost
internal import HTTPClient
internal import Primitives
internal import Transport

/// A client's connection. Requests reach a server's router as values, and the caller's fiber blocks.
final class HTTPLink: VirtualConnection {
    private static let keepAliveSeconds: Int = 300

    private let network: Network
    private let identity: HTTPIdentity
    private var established: (server: SimulatedProcess, connection: LocalConnection, until: Int)?
    private var response: Response?

    init(_ network: Network, as identity: HTTPIdentity) {
        (self.network, self.identity) = (network, identity)
    }

    func wake() { response?.wake() }

    func perform(
        _ request: HTTPRequest, isStopped: () -> Bool, onHead: (HTTPHead) -> Void,
        onPiece: (Bytes) -> Bool
    ) throws(HTTPFailure) {
        // A probe of a container, which is ready as soon as it runs.
        if request.address.hasPrefix("http://127.") {
            return onHead(HTTPHead(status: 200, headers: []))
        }
        if let bucket = network.bucket, request.address.hasPrefix(SimulatedBucket.endpoint) {
            let (head, body): (HTTPHead, Bytes) = try bucket.respond(to: request)
            onHead(head)
            guard body.isEmpty || onPiece(body) else { throw .stopped }
            return
        }
        let scheduler: Scheduler = .shared
        let deadline: Int64 = scheduler.now + (request.timeout ?? .seconds(86_400)).nanoseconds
        // Without a limit, TCP keep-alives end the wait.
        let stall: Int64 = (request.stallTimeout ?? .seconds(48)).nanoseconds
        let response: Response = try send(network.backupFault?.altered(request) ?? request)
        self.response = response
        defer { response.close() }
        var heard: Int64 = scheduler.now
        let lag: Duration? = network.volumeWatchLag.flatMap {
            scheduler.current.machine?.role == .agent
                && request.address.firstRange(of: "/persistentvolumes?") != nil
                && request.address.firstRange(of: "watch=") != nil ? $0 : nil
        }
        while !isStopped() {
            guard let part = response.arrived.popFirst() else {
                let left: Int64 = min(deadline, heard + stall) - scheduler.now
                guard left > 0 else { throw .timedOut }
                response.wait(nanoseconds: left)
                if let lag, !response.arrived.isEmpty { block(for: lag) }
                continue
            }
            heard = scheduler.now
            switch part {
            case .status(let status): onHead(HTTPHead(status: status, headers: []))
            case .piece(let bytes):
                network.census?.received(bytes, for: request.address)
                if !onPiece(network.backupFault?.altered(bytes, to: request) ?? bytes) {
                    throw .stopped
                }
            case .end: return
            case .reset: throw .lost("connection reset")
            }
        }
        throw .stopped
    }

    private func send(_ request: HTTPRequest) throws(HTTPFailure) -> Response {
        let rest: Substring.UTF8View = request.address.utf8.dropFirst("https://".utf8.count)
        let place = String(Substring(rest.prefix { $0 != 0x2F }))
        block(for: Network.latency)
        guard let client = Scheduler.shared.current.machine,
            let server = network.route(from: client, to: place)
        else {
            block(for: min(request.connectTimeout, .seconds(3)))
            throw .unreachable(place, "no route to host")
        }
        guard let service = network.services[network.key(of: place, on: server)],
            service.process.state != .dead
        else { throw .refused(place) }
        network.census?.sent(
            request.address, to: service.process,
            isConnected: established?.server === service.process)
        let connection: LocalConnection
        if let established, established.server === service.process,
            Scheduler.shared.seconds < established.until
        {
            connection = established.connection
        } else {
            connection = try network.handshake(identity, service, host: server.address)
            established = (
                service.process, connection, Scheduler.shared.seconds + Self.keepAliveSeconds
            )
        }
        let head = RequestHead(
            method: request.method, target: String(Substring(rest.drop { $0 != 0x2F })),
            headers: request.headers.map { ($0.name.lowercased(), $0.value) }, version: 2)
        let response = Response(from: server, to: client)
        let ticket: Int = service.process.whenEnded { response.transmit([.reset]) }
        response.onClose = { service.process.forget(ticket) }
        Scheduler.shared.spawn(in: service.process) {
            await response.relay(connection.open(head, request.body ?? []))
        }
        return response
    }
}

/// One response on its way.
///
/// SAFETY: `@unchecked Sendable` because a run has one thread.
private final class Response: @unchecked Sendable {
    enum Part {
        case status(Int), piece(Bytes), end, reset
    }

    var arrived: ArraySlice<Part> = []
    var onClose: () -> Void = {}
    private let server: Machine
    private let client: Machine
    private let addresses: (UInt32, UInt32)
    private let reader: SimulatedProcess = Scheduler.shared.current
    private var inFlight: [Part] = []
    /// Nothing more is transmitted, be it after the end or after a loss.
    private var isOver: Bool = false

    init(from server: Machine, to client: Machine) {
        (self.server, self.client, addresses) = (
            server, client, (server.addressBits, client.addressBits)
        )
    }

    private var key: UInt { UInt(bitPattern: ObjectIdentifier(self)) }

    func wait(nanoseconds: Int64) { virtual_host_park(key, nanoseconds) }
    func wake() { virtual_host_wake(key) }

    func close() {
        isOver = true
        onClose()
    }

    /// In the server's process.
    func relay(_ answer: CachedResponse) async {
        defer { answer.close() }
        do {
            let (status, whole): (Int, Bytes?) = try await answer.head()
            if let whole { return transmit([.status(status), .piece(whole), .end]) }
            transmit([.status(status)])
            while !isOver, let piece = try await answer.next() { transmit([.piece(piece)]) }
            transmit([.end])
        } catch {
            transmit([.reset])
        }
    }

    func transmit(_ parts: [Part]) {
        if !server.reaches(client) || reader.state == .dead
            || addresses != (server.addressBits, client.addressBits)
        {
            isOver = true
        }
        guard !isOver else { return }
        for case .piece(let bytes) in parts {
            Scheduler.shared.trace.combine(UInt64(CRC32C.checksum(of: bytes)))
        }
        inFlight += parts
        Scheduler.shared.add((reader, receive), after: Network.latency.nanoseconds)
    }

    private func receive() {
        arrived += exchange(&inFlight, with: [])
        wake()
    }
}
