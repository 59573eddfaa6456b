package import APIClient
internal import HTTPClient
internal import HostSystem
internal import Primitives
package import ResourceModel
internal import Synchronization
internal import VolumeProtocol

/// Talks to one server of a cluster at a time, and moves to the next when that one fails.
package final class FailoverTransport: APITransport {
    private struct State {
        var servers: [String]
        var current: String
        var authority: String
        var identity: HTTPIdentity
        var pool: HTTPConnectionPool
        /// Open watches. They end with a failover: their server may have lost its quorum.
        var watches: [Int: HTTPAnswer] = [:]
        var watchCount: Int = 0
        var hasMetUnknownCA: Bool = false
        var outage: Outage?
        /// The earliest time at which a 401 replaces the pool.
        var nextRenewal: ContinuousClock.Instant = .now
    }

    /// While no server can be reached, a request tries now and then, and the others fail at once.
    private struct Outage {
        static let backoff = Backoff(firstMilliseconds: 250, longestMilliseconds: 2_000)

        var failure: APIFailure
        var attempts: Int = 0
        var nextAttempt: ContinuousClock.Instant = .now

        mutating func admit() throws(APIFailure) {
            guard nextAttempt <= .now else { throw failure }
            nextAttempt = .now + Self.backoff.delay(retry: attempts, jitter: .random(in: 0...1))
            attempts += 1
        }
    }

    private let onFailover: @Sendable (_ server: String, _ reason: String) -> Void
    private let state: Mutex<State>
    private let watchSilenceMax: Duration

    /// - Parameters:
    ///   - servers: URLs; at least one.
    ///   - watchSilenceMax: longer than the time between the servers' bookmarks.
    package init(
        servers: [String], authority: String, certificate: String, key: String,
        watchSilenceMax: Duration = .seconds(60),
        onFailover: @escaping @Sendable (_ server: String, _ reason: String) -> Void = { _, _ in }
    ) {
        (self.onFailover, self.watchSilenceMax) = (onFailover, watchSilenceMax)
        let identity: HTTPIdentity = Self.identity(authority, certificate, key)
        state = Mutex(
            State(
                servers: servers, current: servers[0], authority: authority, identity: identity,
                pool: HTTPConnectionPool(identity)))
    }

    package func use(servers: [String]) {
        if !servers.isEmpty { state.withLock { $0.servers = servers } }
    }

    /// The CAs by which it verifies servers, in PEM.
    package var authority: String { state.withLock { $0.authority } }

    package func use(authority: String, certificate: String, key: String) {
        let identity: HTTPIdentity = Self.identity(authority, certificate, key)
        state.withLock {
            ($0.authority, $0.identity, $0.pool) = (
                authority, identity, HTTPConnectionPool(identity)
            )
        }
    }

    /// Whether a server has shown an untrusted certificate since the last call.
    package func takeDistrust() -> Bool {
        state.withLock { exchange(&$0.hasMetUnknownCA, with: false) }
    }

    /// Gives up all connections and ends the watches.
    /// - Parameter server: the one to try next; nil for the same.
    package func reconnect(to server: String? = nil) {
        let watches: [HTTPAnswer] = state.withLock { state in
            state.current = server ?? state.current
            (state.pool, state.outage) = (HTTPConnectionPool(state.identity), nil)
            defer { state.watches = [:] }
            return Array(state.watches.values)
        }
        for watch in watches { watch.close() }
    }

    /// Sends a request with a JSON body, and reads the response.
    package func post(_ path: String, _ body: JSON) async throws(APIFailure) -> JSON {
        try await json(
            APIRequest("POST", path, contentType: "application/json", body: body.encoded))
    }

    package func get(_ path: String) async throws(APIFailure) -> JSON {
        try await json(APIRequest("GET", path))
    }

    private func json(_ request: APIRequest) async throws(APIFailure) -> JSON {
        let answer: any APIAnswer = try await send(request)
        let json: JSON = (try? JSON(parsing: try await answer.body())) ?? .null
        guard answer.status != 200 || json == .null else { return json }
        throw APIFailure(status: json)
            ?? .serviceUnavailable("HTTP \(answer.status) without a body")
    }

    package func send(_ request: APIRequest) async throws(APIFailure) -> any APIAnswer {
        let isWatch: Bool = request.target.firstRange(of: "watch=true") != nil
        try state.withLock { (state) throws(APIFailure) in try state.outage?.admit() }
        var attemptsLeft: Int = state.withLock { $0.servers.count }
        while true {
            attemptsLeft -= 1
            let (server, pool): (String, HTTPConnectionPool) = state.withLock {
                ($0.current, $0.pool)
            }
            var sent: HTTPRequest = HTTPRequest(
                request.method, server + request.target,
                headers: [
                    HTTPHeader("Accept", "application/json"), HTTPHeader("User-Agent", "keelson"),
                ],
                connectTimeout: .seconds(3), timeout: isWatch ? nil : .seconds(60))
            sent.proxy = ""
            // A list may wait 15 s for its turn.
            let isList: Bool = request.target.utf8.drop { $0 != UInt8(ascii: "?") }.starts(
                with: "?limit=".utf8)
            sent.stallTimeout = isWatch ? watchSilenceMax : .seconds(isList ? 18 : 12)
            // The server responds only once its bucket has, which may be over a slow link.
            if request.target.hasPrefix(VolumeKeys.route + "/node/"),
                !request.target.hasSuffix("/order")
            {
                (sent.timeout, sent.stallTimeout) = (.seconds(900), .seconds(150))
            }
            if !request.contentType.isEmpty {
                sent.headers.append(HTTPHeader("Content-Type", request.contentType))
                sent.body = request.body
            }
            // A write is repeated only if it cannot have arrived.
            var mayRepeat: Bool = request.method == "GET"
            do throws(HTTPFailure) {
                let answer: HTTPAnswer =
                    try await Self.isMultiplexed(request) ? pool.stream(sent) : pool.send(sent)
                state.withLock { $0.outage = nil }
                if answer.status == 401 { renewConnections() }
                if [503, 504].contains(answer.status) {
                    leave(server, "HTTP \(answer.status)")
                    if mayRepeat, attemptsLeft > 0 { continue }
                }
                return Response(answer, watch: isWatch ? track(answer) : nil, self)
            } catch {
                switch error {
                case .stopped: throw .serviceUnavailable(error.description)
                case .refused, .unreachable, .unknownHost, .untrusted: mayRepeat = true
                default: break
                }
                if case .untrusted = error { state.withLock { $0.hasMetUnknownCA = true } }
                leave(server, error.description)
                guard mayRepeat, attemptsLeft > 0 else {
                    let failure: APIFailure = .serviceUnavailable("\(server): \(error)")
                    if attemptsLeft == 0 {
                        state.withLock {
                            $0.outage = $0.outage ?? Outage(failure: failure)
                            $0.outage?.failure = failure
                        }
                    }
                    throw failure
                }
            }
        }
    }

    /// Routine requests share one connection, so a server's restart costs one handshake. Bulk transfers would delay heartbeats there.
    private static func isMultiplexed(_ request: APIRequest) -> Bool {
        request.body.count <= 32 << 10
            && (request.target.hasPrefix("/api")
                || ["node", "time", "epochs"].contains { request.target == "/keelson/v1/" + $0 })
    }

    /// A server verifies a certificate once for each connection, and may have learnt of its CA since.
    private func renewConnections() {
        state.withLock { state in
            guard state.nextRenewal <= .now else { return }
            state.nextRenewal = .now + .seconds(5)
            state.pool = HTTPConnectionPool(state.identity)
        }
    }

    private func leave(_ failed: String, _ reason: String) {
        let moved: (server: String, watches: [HTTPAnswer])? = state.withLock { state in
            let next: Int = state.servers.firstIndex(of: failed).map { $0 + 1 } ?? 0
            let server: String = state.servers[next % state.servers.count]
            guard state.current == failed, server != failed, !PlantedBug.neverFailsOver.isActive
            else { return nil }
            state.current = server
            defer { state.watches = [:] }
            return (server, Array(state.watches.values))
        }
        guard let moved else { return }
        for watch in moved.watches { watch.close() }
        onFailover(moved.server, "\(failed): \(reason)")
    }

    private func track(_ watch: HTTPAnswer) -> Int {
        state.withLock { state in
            state.watchCount += 1
            state.watches[state.watchCount] = watch
            return state.watchCount
        }
    }

    private static func identity(_ authority: String, _ certificate: String, _ key: String)
        -> HTTPIdentity
    {
        HTTPIdentity(
            authorities: Bytes(authority.utf8), certificate: Bytes(certificate.utf8),
            key: Bytes(key.utf8))
    }

    private final class Response: APIAnswer {
        private let answer: HTTPAnswer
        private let watch: Int?
        private let transport: FailoverTransport

        init(_ answer: HTTPAnswer, watch: Int?, _ transport: FailoverTransport) {
            self.answer = answer
            self.watch = watch
            self.transport = transport
        }

        deinit {
            if let watch { transport.state.withLock { $0.watches[watch] = nil } }
        }

        var status: Int { answer.status }

        func next() async throws(APIFailure) -> Bytes? {
            do {
                return try await answer.next()
            } catch {
                throw .serviceUnavailable(error.description)
            }
        }

        func close() { answer.close() }
    }
}
