package import APIClient
@_exported public import ClusterConnection
package import HTTPClient
package import Primitives
package import ResourceModel

/// The blocking calls of commands, on top of `ClusterTransport`.
package final class ClusterClient {
    /// Where it asks.
    package let endpoint: ClusterEndpoint
    private let transport: ClusterTransport
    /// How long an answer may take; nil for ever. Watches and logs are not bound by it.
    package let requestTimeout: Duration?
    /// Told what the server warns of.
    package var onWarning: (String) -> Void
    /// Asked for the response to a request under `/keelson/` that the server has refused; nil leaves it at that.
    package var detour: ((Request, ClusterClient) throws -> Bytes?)?

    /// Nothing is sent yet.
    /// - Parameter onWarning: told what the server warns of.
    package init(
        _ endpoint: ClusterEndpoint, requestTimeout: Duration? = nil,
        onWarning: @escaping (String) -> Void
    ) {
        self.endpoint = endpoint
        self.requestTimeout = requestTimeout
        self.onWarning = onWarning
        transport = ClusterTransport(endpoint)
    }

    /// What is asked of the server.
    package struct Request: Sendable {
        /// In capitals.
        package var method: String
        /// Beginning with `/`, escaped.
        package var path: String
        /// Not escaped; what is empty is left out.
        package var query: [(name: String, value: String)] = []
        /// What is wanted.
        package var accept = "application/json"
        /// What `body` is.
        package var contentType = "application/json"
        /// Nothing for methods without one.
        package var body: Bytes?
        /// Further headers.
        package var headers: [HTTPHeader] = []
        /// False for a request that a pod answers: its redirects and `Retry-After` are not followed.
        package var trustsResponse: Bool = true

        /// Asks for JSON, with nothing but a path.
        package init(_ method: String, _ path: String) {
            self.method = method
            self.path = path
        }
    }

    /// Sends a request and waits for its whole answer.
    /// - Throws: `APIFailure` if the server refuses, `HTTPFailure` if it cannot be asked.
    package func bytes(_ request: Request) throws -> Bytes {
        do {
            return try wholeBody(request)
        } catch let failure as APIFailure where [403, 404].contains(failure.code) && request.path.hasPrefix("/keelson/") {
            guard let body = try detour?(request, self) else { throw failure }
            return body
        }
    }

    private func wholeBody(_ request: Request) throws -> Bytes {
        let bytesMax: Int = 1 << 30
        var body: Bytes = []
        try stream(request, timeout: requestTimeout, reportsWarnings: true) {
            body += $0
            return body.count <= bytesMax
        }
        guard body.count <= bytesMax else { throw HTTPFailure.tooLarge(bytesMax: bytesMax) }
        return body
    }

    /// The same for an answer in JSON.
    @discardableResult
    package func json(_ request: Request) throws -> JSON {
        let body = try bytes(request)
        do {
            return try JSON(parsing: body)
        } catch {
            throw HTTPFailure.lost("the response of \(request.path) is not valid JSON: \(error)")
        }
    }

    /// Sends a request and hands on its answer as it comes, until the receiver wants no more.
    /// - Parameters:
    ///   - timeout: how long it may take; nil for ever.
    /// - Throws: `HTTPFailure.timedOut` when the time is over.
    package func stream(
        _ request: Request, timeout: Duration? = nil, reportsWarnings: Bool = false,
        onPiece: @escaping (Bytes) -> Bool
    ) throws {
        try CallerThread.run {
            let answer: HTTPAnswer = try await self.open(request, timeout, reportsWarnings: reportsWarnings)
            defer { answer.close() }
            while let piece = try await answer.next(), onPiece(piece) {}
        }
    }

    /// Opens a watch that lasts for at most `timeout`.
    package func watch(_ given: Request, timeout: Duration?) async throws -> ObjectWatch {
        var request: Request = given
        let limit = WatchTimeout()
        request.query.append(("timeoutSeconds", String(limit.seconds)))
        let answer: HTTPAnswer = try await open(
            request, min(timeout ?? limit.onClient, limit.onClient), reportsWarnings: false)
        return ObjectWatch(transport.response(answer))
    }

    private func open(_ request: Request, _ timeout: Duration?, reportsWarnings: Bool) async throws -> HTTPAnswer {
        let answer: HTTPAnswer = try await transport.perform(
            httpRequest(request, timeout), trustsResponse: request.trustsResponse)
        if reportsWarnings { warn(answer.headers) }
        if (200..<300).contains(answer.status) { return answer }
        var refusal: Bytes = []
        while refusal.count < 1 << 20, let piece = try await answer.next() { refusal += piece }
        throw Self.failure(answer.status, refusal)
    }

    /// Asks for a connection of its own on which something else than HTTP is spoken.
    /// - Parameters:
    ///   - path: with its query, escaped.
    ///   - headers: that ask for it.
    /// - Throws: as `bytes` does.
    package func upgrade(_ path: String, headers: [HTTPHeader]) throws -> UpgradedConnection {
        var opening = Request("GET", path)
        // kube-apiserver passes the header on, and a kubelet refuses any media type.
        opening.accept = "*/*"
        var request = httpRequest(opening, nil)
        request.headers += headers
        var attempts: RequestAttempts = RequestAttempts(request, to: endpoint)
        let attempt: RequestAttempts.Attempt = try attempts.next(endpoint.credentials?.current())
        var sent: HTTPRequest = attempt.request
        // Here it also bounds the wait for the response.
        sent.connectTimeout = request.connectTimeout
        let connection = try UpgradedConnection(attempt.identity, sent)
        guard connection.head.status == 101 else {
            throw Self.failure(connection.head.status, connection.refusal)
        }
        return connection
    }

    private func httpRequest(_ request: Request, _ timeout: Duration?) -> HTTPRequest {
        let pairs = request.query.filter { !$0.value.isEmpty }.map {
            $0.name + "=" + ObjectClient.escaped($0.value)
        }
        var address = endpoint.server + request.path
        if !pairs.isEmpty {
            address += (request.path.contains("?") ? "&" : "?") + pairs.joined(separator: "&")
        }
        var headers = [HTTPHeader("Accept", request.accept)] + request.headers
        if request.body != nil { headers.append(HTTPHeader("Content-Type", request.contentType)) }
        return HTTPRequest(
            request.method, address, headers: headers, body: request.body, timeout: timeout)
    }

    private func warn(_ headers: [HTTPHeader]) {
        for header in headers where header.name == "warning" {
            // As in `299 - "text"`, with quotes and backslashes inside escaped.
            let parts = header.value.split(separator: " ", maxSplits: 2)
            guard parts.count == 3, parts[2].hasPrefix("\"") else { continue }
            var text = ""
            var isEscaped = false
            for character in parts[2].dropFirst() {
                if !isEscaped, character == "\"" { break }
                isEscaped = !isEscaped && character == "\\"
                if !isEscaped { text.append(character) }
            }
            onWarning(text)
        }
    }

    /// What the server says of a failure; a proxy may say something else than a `Status`.
    private static func failure(_ status: Int, _ body: Bytes) -> APIFailure {
        // Whatever it is, it is shown.
        if let json = try? JSON(parsing: body), let failure = APIFailure(status: json) {
            return failure
        }
        let text = String(decoding: body.prefix(2_000), as: UTF8.self)
        let said = text.isEmpty ? "the server returned HTTP \(status)" : text
        return APIFailure(status, status == 404 ? .notFound : .unknown, said)
    }
}
