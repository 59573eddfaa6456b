internal import CVirtualHost
internal import HTTPClient
internal import HostSystem
internal import Joining
internal import Primitives
internal import Transport

/// Carries agents' requests to the server. Certificate chains are verified; nothing is encrypted.
///
/// SAFETY: a run has one thread, and strings are lent to C for one call.
final class Network: @unchecked Sendable {
    typealias Listener = (process: SimulatedProcess, connection: LocalConnection, tls: TLSFiles)

    let server: Machine
    var listener: Listener?
    private var open: [Exchange] = []
    private var verdicts: [[String]: Bool] = [:]
    /// DER by PEM.
    private var decoded: [Bytes: Bytes] = [:]

    init(server: Machine) { self.server = server }

    func dialer(of client: Machine) -> Dialer {
        Dialer { identity in
            { (request, _) async throws(HTTPFailure) in
                try await self.send(request, as: identity, from: client)
            }
        }
    }

    /// The kernel of a server whose process has died resets its connections.
    func resetConnections() {
        for exchange in open { exchange.transmit(.failure(.lost("connection reset"))) }
    }

    private func send(_ request: HTTPRequest, as identity: HTTPIdentity, from client: Machine)
        async throws(HTTPFailure) -> any ServerResponse
    {
        await pass(.microseconds(200 + Scheduler.shared.random.below(10_000)))
        guard server.isOn, client.link != .cut else {
            await pass(request.connectTimeout)
            throw .unreachable(server.address, "no route to host")
        }
        guard let listener, listener.process.state != .dead else { throw .refused(server.address) }
        let connection: LocalConnection = try handshake(identity, listener)
        let head: RequestHead = RequestHead(
            method: request.method,
            target: String(request.address.trimmingPrefix("https://").drop { $0 != "/" }),
            headers: request.headers.map { ($0.name.lowercased(), $0.value) }, version: 2)
        let exchange: Exchange = Exchange(
            client, timeout: request.stallTimeout ?? request.timeout ?? .seconds(60))
        open = open.filter { !$0.isOver } + [exchange]
        Scheduler.shared.spawn(in: listener.process) {
            await exchange.relay(connection.open(head, request.body ?? []))
        }
        _ = try await exchange.next()
        return exchange
    }

    private func handshake(_ identity: HTTPIdentity, _ listener: Listener) throws(HTTPFailure)
        -> LocalConnection
    {
        let trusted: String = String(decoding: identity.authorities ?? [], as: UTF8.self)
        guard identity.trustsAnyone || verify(HostFiles.text(listener.tls.certificate), trusted)
        else { throw .untrusted("no valid chain to a known CA") }
        var connection: LocalConnection = listener.connection
        guard let shown = identity.certificate else { return connection }
        let isValid: Bool = verify(
            String(decoding: shown, as: UTF8.self),
            HostFiles.text(listener.tls.trustedAuthorities ?? ""))
        if decoded[shown] == nil {
            let lines: [ArraySlice<UInt8>] = shown.split(separator: 0x0A).dropFirst().dropLast()
            decoded[shown] = Base64.decode(String(decoding: Bytes(lines.joined()), as: UTF8.self))
        }
        connection.peer = isValid ? (decoded[shown], false) : (nil, true)
        return connection
    }

    private func verify(_ chain: String?, _ authorities: String?) -> Bool {
        let minute: Int64 = Scheduler.shared.wallNanoseconds / 60_000_000_000
        let key: [String] = [chain ?? "", authorities ?? "", "\(minute)"]
        if verdicts[key] == nil { verdicts[key] = unsafe virtual_host_verify(key[0], key[1]) }
        return verdicts[key] == true
    }
}

/// One response on its way. Its first, empty piece stands for the head.
private final class Exchange: ServerResponse, @unchecked Sendable {
    typealias Piece = Result<Bytes?, HTTPFailure>

    private(set) var status: Int = 0
    /// Nothing more is transmitted, be it after the end or after a loss.
    private(set) var isOver: Bool = false
    private let machine: Machine
    private let client: SimulatedProcess = Scheduler.shared.current
    private let timeout: Duration
    private var inFlight: [Piece] = []
    private var arrived: [Piece] = []
    private var reader: CheckedContinuation<Void, Never>?
    private var reads: Int = 0

    init(_ machine: Machine, timeout: Duration) {
        (self.machine, self.timeout) = (machine, timeout)
    }

    /// In the server's process.
    func relay(_ answer: LocalAnswer) async {
        defer { answer.close() }
        do {
            let (code, whole): (Int, Bytes?) = try await answer.head()
            status = code
            transmit(.success([]))
            if let whole { transmit(.success(whole)) }
            while whole == nil, !isOver, let piece = try await answer.next() {
                transmit(.success(piece))
            }
            transmit(.success(nil))
        } catch {
            transmit(.failure(.lost("stream reset")))
        }
    }

    func transmit(_ piece: Piece) {
        if machine.link != .up || client.state == .dead { isOver = true }
        guard !isOver else { return }
        if case .success(let bytes?) = piece {
            Scheduler.shared.trace.combine(bytes)
        } else {
            isOver = true
        }
        inFlight.append(piece)
        Scheduler.shared.add(
            (client, { self.receive(self.inFlight.removeFirst()) }),
            after: Int64(Scheduler.shared.random.below(10_000_000)))
    }

    func next() async throws(HTTPFailure) -> Bytes? {
        if arrived.isEmpty {
            let read: Int = reads
            Scheduler.shared.add(
                (client, { if self.reads == read { self.fail(.timedOut) } }),
                after: timeout.nanoseconds)
            await withTaskCancellationHandler {
                await withCheckedContinuation {
                    if arrived.isEmpty { reader = $0 } else { $0.resume() }
                }
            } onCancel: {
                close()
            }
        }
        reads += 1
        guard let bytes = try arrived[0].get() else { return nil }
        arrived.removeFirst()
        return bytes
    }

    func body(bytesMax: Int) async throws(HTTPFailure) -> Bytes {
        var body: Bytes = []
        while let piece = try await next() { body += piece }
        return body
    }

    func close() { client.post { self.fail(.stopped) } }

    private func fail(_ failure: HTTPFailure) {
        isOver = true
        receive(.failure(failure))
    }

    private func receive(_ piece: Piece) {
        arrived.append(piece)
        reader.take()?.resume()
    }
}
