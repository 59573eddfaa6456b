internal import ClusterConnection
internal import HTTPClient
internal import Primitives
internal import ResourceModel
internal import Synchronization

/// Sends the page's requests to the API server with the user's credentials. It follows no redirect,
/// since a pod behind `pods/proxy` may send one.
final class ClusterRelay: Sendable {
    private static let lineBytesMax: Int = 16 << 20

    private let endpoint: ClusterEndpoint
    private let pool: Mutex<(identity: HTTPIdentity, connections: HTTPConnectionPool)?> = Mutex(nil)

    init(_ endpoint: ClusterEndpoint) {
        self.endpoint = endpoint
    }

    /// Whether a GET of this path only reads: discovery, objects, logs, history and a node's figures. Exec and the
    /// other proxy subresources take a GET too.
    static func onlyReads(_ target: String) -> Bool {
        guard let segments = segments(of: target) else { return false }
        if segments.starts(with: ["keelson", "v1", "history"]) { return true }
        if segments.starts(with: ["api", "v1", "nodes"]),
            [["proxy", "metrics"], ["proxy", "stats", "summary"]].contains(
                Array(segments.dropFirst(4)))
        {
            return true
        }
        guard segments.first == "api" || segments.first == "apis" else { return false }
        var rest: ArraySlice<String> = segments.dropFirst(segments[0] == "api" ? 2 : 3)
        if rest.first == "namespaces", rest.count > 2 { rest = rest.dropFirst(2) }
        return rest.count <= 2 || (rest.count == 3 && rest.last == "log")
    }

    /// Nil for a target that could leave the path to which it is appended.
    static func segments(of target: String) -> [String]? {
        guard target.hasPrefix("/"),
            target.utf8.allSatisfy({ (0x21...0x7E).contains($0) && $0 != UInt8(ascii: "#") })
        else { return nil }
        let segments: [String] = BytePath(target.prefix { $0 != "?" }).components
        let leaves: Bool = segments.map { $0.lowercased() }.contains {
            $0 == "." || $0 == ".." || $0.contains("%2e") || $0.contains("%2f")
        }
        return leaves ? nil : segments
    }

    /// - Throws: 502 if the server cannot be reached.
    func send(
        _ method: String, _ target: String, accept: String = "application/json",
        body: [UInt8]? = nil, headers: [HTTPHeader] = []
    ) async throws(APIFailure) -> HTTPAnswer {
        var request: HTTPRequest = HTTPRequest(
            method, endpoint.server + target,
            headers: [HTTPHeader("Accept", accept), HTTPHeader("User-Agent", "keelson-dashboard")],
            body: body, timeout: nil)
        request.headers += headers
        if body != nil { request.headers.append(HTTPHeader("Content-Type", "application/json")) }
        var attempts: RequestAttempts = RequestAttempts(request, to: endpoint)
        do throws(HTTPFailure) {
            while true {
                let attempt: RequestAttempts.Attempt = attempts.next(
                    try await endpoint.credentials?.awaitCurrent())
                let answer: HTTPAnswer = try await connections(for: attempt.identity)
                    .send(attempt.request)
                guard answer.status == 401,
                    try attempts.delay(afterStatus: 401, header: answer.header) != nil
                else { return answer }
            }
        } catch {
            throw APIFailure(502, .unknown, "cannot reach \(endpoint.place): \(error)")
        }
    }

    /// Several watches in one response, since a browser opens only six connections to a host. Each
    /// line is `INDEX EVENT`. The response ends when any watch does.
    func merge(_ watches: [(target: String, accept: String)], into response: Response) async throws
    {
        try await response.start(type: "text/plain; charset=utf-8")
        try await withThrowingTaskGroup(of: Void.self) { group in
            for (index, watch) in watches.enumerated() {
                group.addTask { try await self.follow(watch, Array("\(index) ".utf8), response) }
            }
            defer { group.cancelAll() }
            try await group.next()
        }
        try await response.finish()
    }

    private func follow(
        _ watch: (target: String, accept: String), _ prefix: [UInt8], _ response: Response
    ) async throws {
        func tell(_ type: JSON, _ object: JSON) async throws {
            let event: JSON = ["type": type, "object": object]
            try await response.write(prefix + event.encoded + [0x0A])
        }
        let answer: HTTPAnswer
        do {
            answer = try await send("GET", watch.target, accept: watch.accept)
        } catch {
            return try await tell("ERROR", error.status)
        }
        guard answer.status == 200 else {
            let status: JSON? = try? JSON(parsing: try await answer.body(bytesMax: 1 << 20))
            return try await tell("ERROR", status ?? ["code": .integer(Int64(answer.status))])
        }
        try await tell("OPEN", .null)
        var pending: [UInt8] = []
        while let piece = try await answer.next(), pending.count <= Self.lineBytesMax {
            guard let end = piece.lastIndex(of: 0x0A) else {
                pending += piece
                continue
            }
            let lines: [ArraySlice<UInt8>] = (pending + piece[..<end]).split(separator: 0x0A)
            pending = Array(piece[(end + 1)...])
            try await response.write(lines.reduce(into: []) { $0 += prefix + $1 + [0x0A] })
        }
    }

    private func connections(for identity: HTTPIdentity) -> HTTPConnectionPool {
        pool.withLock { pool in
            if let pool, pool.identity.isSameClient(as: identity) { return pool.connections }
            let fresh: HTTPConnectionPool = HTTPConnectionPool(identity)
            pool = (identity, fresh)
            return fresh
        }
    }
}
