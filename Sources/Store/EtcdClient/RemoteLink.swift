internal import EtcdAPI
internal import NIOCore
internal import Primitives
internal import StoreModel
internal import Transport
internal import Wire

/// The one connection to a store with several members: made when it is needed, to the first
/// member that answers, and to the next one when that fails. Belongs to the event loop.
///
/// SAFETY: `@unchecked Sendable` because everything but the `async` functions runs on the one
/// event loop that is given to it.
final class RemoteLink: @unchecked Sendable {
    typealias Connected = Result<GRPCClientConnection, GRPCEnding>

    let loop: any EventLoop
    /// Where calls from other threads come in.
    let gate: LoopGate
    let settings: RemoteSettings
    private var position = 0
    private var connection: GRPCClientConnection?
    private var waiting: [(Connected) -> Void] = []
    private(set) var isClosed = false
    /// Nil until the user has logged in; empty where the store needs no token.
    private var token: String?
    /// Who wants to know that the client was closed.
    var dependents: [ObjectIdentifier: WatchSession] = [:]

    init(_ settings: RemoteSettings, loop: any EventLoop) {
        invariant(!settings.endpoints.isEmpty, "a store without endpoints")
        self.settings = settings
        self.loop = loop
        gate = LoopGate(loop)
        gate.open()
    }

    /// What is sent with every call.
    var metadata: [(name: String, value: String)] {
        var metadata: [(name: String, value: String)] = []
        if settings.requiresLeader { metadata.append(("hasleader", "true")) }
        if let token, !token.isEmpty { metadata.append(("token", token)) }
        return metadata
    }

    private var needsToken: Bool { settings.login != nil && token == nil }

    /// Whether an error asks for a new login. Watches report it inside another text.
    func wantsNewToken(_ message: String) -> Bool {
        settings.login != nil
            && ["invalid auth token", "user name is empty", "revision of auth store is old"]
                .contains { message.hasSuffix("etcdserver: " + $0) }
    }

    /// The next call logs in again if this error asks for it.
    func noteRefusal(_ message: String) {
        if wantsNewToken(message) { token = nil }
    }

    /// Logs in if that is due, and then hands the connection to those who wait.
    private func logIn(on connection: GRPCClientConnection) {
        guard needsToken, !isClosed, let login = settings.login else {
            return answer(.success(connection))
        }
        let receiver: OneAnswer = OneAnswer { [self] result in
            switch result {
            case .success(let message):
                // A response that cannot be read has no token, and the next call says so.
                token = String(decoding: (try? WireFields(decoding: message))?[2] ?? [], as: UTF8.self)
            case .failure(let ending) where ending.status == AuthError.notEnabled.status: token = ""
            case .failure(let ending):
                if ending.status.code == .unavailable { leave(connection) }
                return answer(.failure(GRPCEnding(ending.status, mayHaveRun: false)))
            }
            answer(.success(connection))
        }
        var writer: ProtobufWriter = GRPCCall.messageWriter()
        writer.write(1, login.user)
        writer.write(2, login.password)
        let call: GRPCClientCall = connection.start(
            "/etcdserverpb.Auth/Authenticate", metadata: metadata, timeout: settings.callTimeout,
            receiver)
        call.send(writer)
        call.endRequests()
    }

    /// Hands out the connection, or why no member can be reached.
    func connect(_ done: @escaping (Connected) -> Void) {
        if isClosed {
            done(.failure(Self.closed))
        } else if let connection, connection.isUsable {
            guard needsToken else { return done(.success(connection)) }
            waiting.append(done)
            if waiting.count == 1 { logIn(on: connection) }
        } else {
            waiting.append(done)
            if waiting.count == 1 { dial(attempt: 0) }
        }
    }

    /// The member behind the connection is of no use now: new calls go to the next one.
    func leave(_ connection: GRPCClientConnection) {
        if settings.endpoints.count > 1 { connection.retire() }
    }

    /// Ends everything; `done` is called when the loop may go.
    func close(_ done: @escaping @Sendable () -> Void) {
        isClosed = true
        connection?.close()
        for session in dependents.values { session.clientClosed() }
        // A name that is looked up comes back to the loop.
        if waiting.isEmpty { done() } else { waiting.append { _ in done() } }
    }

    private func dial(attempt: Int) {
        let endpoints = settings.endpoints
        let place = (position + attempt) % endpoints.count
        let endpoint = endpoints[place]
        let done: (Result<GRPCClientConnection, GRPCConnectFailure>) -> Void = { [self] result in
            switch result {
            case .success(let connection):
                position = place
                adopt(connection)
                logIn(on: connection)
            case .failure where attempt + 1 < endpoints.count && !isClosed:
                dial(attempt: attempt + 1)
            case .failure(let failure):
                answer(.failure(Self.unreached("\(endpoint): \(failure.problem)")))
            }
        }
        let tls: ClientTLSFiles? = settings.tls(for: endpoint)
        if let path = endpoint.socketPath {
            GRPCConnector.connect(
                unixPath: path, tls: tls, timeout: settings.dialTimeout, loop: loop, done)
        } else {
            GRPCConnector.connect(
                host: endpoint.host, port: endpoint.port, tls: tls, timeout: settings.dialTimeout,
                loop: loop, done)
        }
    }

    private func adopt(_ connection: GRPCClientConnection) {
        guard !isClosed else {
            connection.close()
            return
        }
        self.connection = connection
        connection.retired = { [weak self, weak connection] in
            guard let self, self.connection === connection else { return }
            self.connection = nil
            self.position = (self.position + 1) % self.settings.endpoints.count
        }
    }

    private func answer(_ result: Connected) {
        let waiting = waiting
        self.waiting = []
        for done in waiting { done(result) }
    }

    /// Nothing was done since the client is closed.
    static var closed: GRPCEnding { unreached("the client is closed") }

    private static func unreached(_ problem: String) -> GRPCEnding {
        GRPCEnding(GRPCStatus(.unavailable, problem), mayHaveRun: false)
    }
}

/// Calls with one request and one answer.
extension RemoteLink {
    static func pause(retry: Int) -> TimeAmount {
        let backoff = Backoff(firstMilliseconds: 20, longestMilliseconds: 1_000)
        return .milliseconds(backoff.milliseconds(retry: retry, jitter: .random(in: 0...1)))
    }

    typealias Answer = Result<ProtobufReader, GRPCEnding>

    /// Makes one attempt; `done` is called once.
    func attempt(
        _ method: String, _ message: ProtobufWriter, timeout: TimeAmount,
        _ done: @escaping (Answer) -> Void
    ) {
        connect { [self] connected in
            switch connected {
            case .failure(let ending): done(.failure(ending))
            case .success(let connection):
                let receiver = OneAnswer { [self] answer in
                    if case .failure(let ending) = answer, ending.status.code == .unavailable {
                        leave(connection)
                    }
                    if case .failure(let ending) = answer { noteRefusal(ending.status.message) }
                    done(answer)
                }
                let call = connection.start(
                    method, metadata: metadata, timeout: timeout, receiver)
                call.send(message)
                call.endRequests()
            }
        }
    }

    /// Calls, and calls again as long as there is time, where that is safe: if the store has
    /// certainly not acted on the call, or acting twice does no harm.
    func call(
        _ method: String, _ message: ProtobufWriter, isRepeatable: Bool
    ) async throws(GRPCEnding) -> ProtobufReader {
        if let relay = settings.relay { return try await call(method, message, through: relay) }
        let deadline = NIODeadline.now() + settings.callTimeout
        var retries: Int = 0
        var logins: Int = 0
        while true {
            let pause: TimeAmount = Self.pause(retry: retries)
            let timeout = max(.milliseconds(1), deadline - NIODeadline.now())
            let answer: Answer = await withCheckedContinuation { continuation in
                let isIn = gate.enter {
                    self.attempt(method, message, timeout: timeout) {
                        continuation.resume(returning: $0)
                    }
                }
                if !isIn { continuation.resume(returning: .failure(Self.closed)) }
            }
            switch answer {
            case .success(let reader): return reader
            case .failure(let ending) where logins < 3 && wantsNewToken(ending.status.message):
                logins += 1
            case .failure(let ending):
                guard ending.status.code == .unavailable, isRepeatable || !ending.hasRun,
                    NIODeadline.now() + pause < deadline, !Task.isCancelled, ending != Self.closed
                else { throw ending }
            }
            // A cancelled task gets the answer of its last attempt, at once.
            try? await Task.sleep(for: .nanoseconds(pause.nanoseconds))
            retries += 1
        }
    }
}

extension GRPCEnding {
    /// Whether the store may have acted on the call. A member without a leader says so before it
    /// does anything.
    var hasRun: Bool { mayHaveRun && status.message != "etcdserver: no leader" }
}

/// Waits for the one answer of a call.
private final class OneAnswer: GRPCAnswerReceiver {
    private let done: (RemoteLink.Answer) -> Void
    private var message: ProtobufReader?

    init(_ done: @escaping (RemoteLink.Answer) -> Void) {
        self.done = done
    }

    func received(_ message: ProtobufReader) {
        self.message = message
    }

    func ended(_ ending: GRPCEnding) {
        if ending.status.code != .ok {
            done(.failure(ending))
        } else if let message {
            done(.success(message))
        } else {
            done(.failure(GRPCEnding(GRPCStatus(.internal, "no response"), mayHaveRun: true)))
        }
    }
}
