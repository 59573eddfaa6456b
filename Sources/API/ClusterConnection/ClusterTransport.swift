public import APIClient
package import HTTPClient
internal import HostSystem
internal import Primitives
public import ResourceModel
internal import Synchronization

/// A connection to Keelson or any Kubernetes API server, from a kubeconfig or from inside a pod.
public final class ClusterTransport: APITransport {
    /// Above the API server's own limit of 60 seconds.
    private static let requestTimeout: Duration = .seconds(90)

    private let endpoint: ClusterEndpoint
    private let accept: String
    private let timeout: Duration
    private let onWarning: @Sendable (String) -> Void
    private let pool: Mutex<(identity: HTTPIdentity, connections: HTTPConnectionPool)?> = Mutex(nil)

    /// Uses `kubeconfig`, else `KUBECONFIG`, else the pod's service account, else the default files
    /// of the command line. Nothing is sent yet.
    /// - Parameter onWarning: receives the server's `Warning` headers, and the client's warnings.
    public init(
        kubeconfig: String? = nil, context: String? = nil,
        onWarning: @escaping @Sendable (String) -> Void = { _ in }
    ) throws {
        var overrides: Kubeconfig.Overrides = Kubeconfig.Overrides()
        overrides.context = context
        endpoint = try Kubeconfig.load(kubeconfig, inCluster: .first, context: context)
            .access(overrides, readFile: Kubeconfig.read)
        self.onWarning = onWarning
        accept = "application/json"
        timeout = Self.requestTimeout
        if endpoint.withholdsCredentials {
            onWarning("credentials are not sent to \(endpoint.server): no TLS")
        }
    }

    /// For a command, whose flags have chosen the endpoint. Warnings are dropped.
    package init(
        _ endpoint: ClusterEndpoint, accept: String = "application/json", timeout: Duration? = nil
    ) {
        self.timeout = timeout ?? Self.requestTimeout
        (self.endpoint, self.accept) = (endpoint, accept)
        onWarning = { _ in }
    }

    /// The namespace of the context, or of the pod.
    public var namespace: String { endpoint.namespace }
    public var server: String { endpoint.server }

    public func send(_ request: APIRequest) async throws(APIFailure) -> any APIAnswer {
        do {
            let answer: HTTPAnswer = try await perform(
                httpRequest(request), trustsResponse: request.trustsResponse)
            if let warning = answer.header("warning") { onWarning(warning) }
            return response(answer)
        } catch {
            throw failure(error)
        }
    }

    /// After a timeout, the idle connections may be as dead as the one that was used.
    fileprivate func failure(_ error: HTTPFailure) -> APIFailure {
        if case .timedOut = error { pool.withLock { $0 = nil } }
        return .serviceUnavailable(error.description)
    }

    package func response(_ answer: HTTPAnswer) -> any APIAnswer {
        Response(answer: answer, transport: self)
    }

    /// Sends a request with the endpoint's credentials, and repeats it as `RequestAttempts` decides.
    package func perform(_ request: HTTPRequest, trustsResponse: Bool) async throws(HTTPFailure)
        -> HTTPAnswer
    {
        var attempts = RequestAttempts(request, to: endpoint)
        while !Task.isCancelled {
            let attempt: RequestAttempts.Attempt =
                attempts.next(try await endpoint.credentials?.awaitCurrent())
            let answer: HTTPAnswer
            let start: ContinuousClock.Instant = .now
            do {
                answer = try await connections(for: attempt.identity).send(attempt.request)
            } catch {
                guard let delay = attempts.delay(after: error) else { throw error }
                try? await Task.sleep(for: delay)
                continue
            }
            if endpoint.isVerbose { Self.log(attempt.request, answer.status, took: .now - start) }
            guard trustsResponse,
                let delay = try attempts.delay(afterStatus: answer.status, header: answer.header)
            else { return answer }
            answer.close()
            try? await Task.sleep(for: delay)
        }
        throw .stopped
    }

    private static func log(_ request: HTTPRequest, _ status: Int, took: Duration) {
        let url = RedactedURL(request.address)
        let target: String =
            url.scheme + url.authority + url.path + (url.query.map { "?" + $0 } ?? "")
        Standard.complain(
            "\(request.method) \(target) \(status) in \(Int(took / .milliseconds(1))) ms")
    }

    private func httpRequest(_ request: APIRequest) -> HTTPRequest {
        var sent: HTTPRequest = HTTPRequest(
            request.method, endpoint.server + request.target,
            headers: [
                HTTPHeader("Accept", request.headers["accept"] ?? accept),
                HTTPHeader("User-Agent", "keelson"),
            ],
            timeout: timeout)
        sent.headers += request.headers.filter { $0.key != "accept" }.map {
            HTTPHeader($0.key, $0.value)
        }
        if !request.contentType.isEmpty {
            sent.headers.append(HTTPHeader("Content-Type", request.contentType))
            sent.body = request.body
        }
        let query: [Substring] = request.target.drop { $0 != "?" }.dropFirst().split(separator: "&")
        if query.contains("watch=true") || query.contains("follow=true") { sent.timeout = nil }
        if let given = query.first(where: { $0.hasPrefix("timeoutSeconds=") }) {
            if let seconds = Int32(given.trimmingPrefix("timeoutSeconds=")), seconds > 0 {
                sent.timeout = .seconds(seconds) + .seconds(10)
            }
        } else if query.contains("watch=true") {
            let timeout: WatchTimeout = WatchTimeout()
            sent.address += "&timeoutSeconds=\(timeout.seconds)"
            sent.timeout = timeout.onClient
        }
        return sent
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

private struct Response: APIAnswer {
    let answer: HTTPAnswer
    let transport: ClusterTransport

    var status: Int { answer.status }

    func next() async throws(APIFailure) -> Bytes? {
        do {
            return try await answer.next()
        } catch {
            throw transport.failure(error)
        }
    }

    func close() { answer.close() }
}
