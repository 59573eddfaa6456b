package import HTTPClient
internal import Synchronization

/// Decides what is sent for one request, and whether it is sent again: the policy that the blocking
/// client of the command line and the asynchronous client of the library share.
///
/// It follows client-go, with three differences. Credentials never follow a redirect to another
/// origin. A redirect that would turn a write into a GET, or leave TLS, is an error. A request that
/// got a 401 is sent once more with refreshed credentials. Where the kubeconfig lists several servers,
/// a request that has not reached one goes to the next.
package struct RequestAttempts {
    package struct Attempt {
        package var request: HTTPRequest
        package var identity: HTTPIdentity
    }

    private static let retriesMax: Int = 10
    private static let redirectsMax: Int = 10
    private static let delaySecondsMax: Int = 3_600
    /// By the configured server, the one that this process has failed over to.
    private static let substitutes = Mutex<[String: String]>([:])

    private let endpoint: ClusterEndpoint
    private let proxies: ProxyEnvironment
    private var request: HTTPRequest
    /// The timeout covers all attempts, from the first one on.
    private var deadline: ContinuousClock.Instant?
    private var credential: Credential?
    private var retries: Int = 0
    private var redirects: Int = 0
    private var hasRefreshed: Bool = false
    private var server: String
    private var failovers: Int = 0
    private var isAtServer: Bool = true

    package init(
        _ request: HTTPRequest, to endpoint: ClusterEndpoint, proxies: ProxyEnvironment = .ofProcess
    ) {
        self.request = request
        self.endpoint = endpoint
        self.proxies = proxies
        server = endpoint.server
        guard !endpoint.servers.isEmpty else { return }
        self.request.connectTimeout = min(request.connectTimeout, .seconds(3))
        if case let other = Self.currentServer(of: endpoint), other != server { move(to: other) }
    }

    /// The server that gets this process's next request.
    package static func currentServer(of endpoint: ClusterEndpoint) -> String {
        let substitute: String? = substitutes.withLock { $0[endpoint.server] }
        return endpoint.servers.first { $0 == substitute } ?? endpoint.server
    }

    /// - Parameter credential: the current one of `endpoint.credentials`.
    package mutating func next(_ credential: Credential?) -> Attempt {
        self.credential = credential
        var attempt: Attempt = Attempt(request: request, identity: endpoint.identity)
        attempt.request.proxy = endpoint.proxy ?? proxies.proxy(for: request.address)
        if let deadline {
            attempt.request.timeout = deadline - .now
        } else {
            deadline = request.timeout.map { .now + $0 }
        }
        guard isAtServer else {
            attempt.identity = HTTPIdentity(
                authorities: endpoint.identity.authorities,
                trustsAnyone: endpoint.identity.trustsAnyone)
            return attempt
        }
        var headers: [HTTPHeader] = endpoint.headers
        if let token = credential?.token {
            headers = [.bearer(token)] + headers.filter { $0.name != "Authorization" }
        }
        attempt.request.headers = headers + request.headers
        if let credential, credential.certificate != nil {
            attempt.identity.certificate = credential.certificate
            attempt.identity.key = credential.key
        }
        return attempt
    }

    /// How long to wait before the next attempt; nil if the response is final.
    /// - Parameter header: looks up a response header by its lower-case name.
    package mutating func delay(
        afterStatus status: Int, header: (String) -> String?
    ) throws(HTTPFailure) -> Duration? {
        switch status {
        case 301, 302, 303, 307, 308:
            guard let location = header("location"), !location.isEmpty else { return nil }
            try redirect(to: location, keepsMethod: status >= 307)
            return .zero
        case 401:
            guard isAtServer, let credential else { return nil }
            endpoint.credentials?.reject(credential)
            defer { hasRefreshed = true }
            return hasRefreshed ? nil : .zero
        case 429, 500...:
            return header("retry-after").flatMap { Int($0) }.flatMap { retry(afterSeconds: $0) }
        default: return nil
        }
    }

    /// The same when no response came. A write may have been performed, so only reads are retried.
    package mutating func delay(after failure: HTTPFailure) -> Duration? {
        if failOver(after: failure) { return .zero }
        guard request.method == "GET", case .lost(let reason) = failure else { return nil }
        // A failed handshake is reported in the same way, and would fail again.
        let symptoms: [String] = [
            "reset by peer", "Empty reply", "not closed cleanly", "eof while",
        ]
        return symptoms.contains { reason.contains($0) } ? retry(afterSeconds: 1) : nil
    }

    private mutating func failOver(after failure: HTTPFailure) -> Bool {
        guard redirects == 0, let index = endpoint.servers.firstIndex(of: server),
            failovers < endpoint.servers.count,
            deadline.map({ .now + .milliseconds(100) < $0 }) ?? true
        else { return false }
        switch failure {
        case .refused, .unreachable, .unknownHost: break
        // With time left, only the connection can have timed out.
        case .timedOut where request.stallTimeout == nil: break
        case .timedOut, .lost: guard request.method == "GET" else { return false }
        // A server that was removed may be another cluster's by now.
        case .untrusted where server != endpoint.server: break
        default: return false
        }
        failovers += 1
        // The last attempt is at the first server again, which may be only slow.
        if failovers == endpoint.servers.count { request.connectTimeout = .seconds(10) }
        move(to: endpoint.servers[(index + 1) % endpoint.servers.count])
        Self.substitutes.withLock { $0[endpoint.server] = server }
        return true
    }

    private mutating func move(to other: String) {
        request.address = other + request.address.trimmingPrefix(server)
        server = other
    }

    private mutating func retry(afterSeconds seconds: Int) -> Duration? {
        let delay: Duration = .seconds(min(max(seconds, 0), Self.delaySecondsMax))
        retries += 1
        if let deadline, .now + delay >= deadline { return nil }
        return retries <= Self.retriesMax ? delay : nil
    }

    private mutating func redirect(to location: String, keepsMethod: Bool) throws(HTTPFailure) {
        redirects += 1
        guard redirects <= Self.redirectsMax else { throw .tooManyRedirects }
        let url: String = Self.resolve(location, against: request.address)
        let target: Origin = Origin(url)
        guard keepsMethod || request.method == "GET" else {
            throw .invalid(
                "the server redirected a \(request.method) request to \(target.host) with a status"
                    + " that turns it into a GET: configure the final URL of the server")
        }
        guard target.scheme == "https" || Origin(request.address).scheme != "https" else {
            throw .invalid("the server redirected the request to \(target.host) without TLS")
        }
        request.address = url
        isAtServer = isAtServer && target == Origin(server)
    }

    private static func resolve(_ location: String, against base: String) -> String {
        let first: Substring = location.prefix { !"/?#".contains($0) }
        if first.hasSuffix(":") { return location }
        let parts: [Substring] = base.prefix { $0 != "?" }
            .split(separator: "/", omittingEmptySubsequences: false)
        if location.hasPrefix("//") { return String(parts[0]) + location }
        if location.hasPrefix("/") { return parts.prefix(3).joined(separator: "/") + location }
        if location.hasPrefix("?") { return parts.joined(separator: "/") + location }
        return parts.prefix(max(3, parts.count - 1)).joined(separator: "/") + "/" + location
    }
}

extension HTTPIdentity {
    /// Whether the connections of one may serve the other, within one endpoint.
    package func isSameClient(as other: HTTPIdentity) -> Bool {
        certificate == other.certificate && serverName == other.serverName
    }
}
