import ClusterConnection
import HTTPClient
import Testing

@Suite struct RequestAttemptsTests {
    private func attempts(_ method: String = "GET", timeout: Duration? = nil) -> RequestAttempts {
        var endpoint = ClusterEndpoint(server: "https://api.test")
        endpoint.headers = [.bearer("secret")]
        endpoint.identity.certificate = [1]
        var attempts = RequestAttempts(
            HTTPRequest(method, "https://api.test/a/b?c=d", timeout: timeout), to: endpoint,
            proxies: ProxyEnvironment([:]))
        _ = attempts.next(nil)
        return attempts
    }

    @Test(arguments: [429, 500, 503])
    func `Retry-After is honoured ten times`(status: Int) throws {
        var attempts = attempts("POST")
        let delays = try (0..<11).map { _ in try attempts.delay(afterStatus: status) { _ in "2" } }
        #expect(delays == Array(repeating: .seconds(2), count: 10) + [nil])
    }

    @Test func `other failures are final, and so is a delay beyond the timeout`() throws {
        var attempts = attempts(timeout: .seconds(500))
        #expect(try attempts.delay(afterStatus: 429) { _ in nil } == nil)
        #expect(try attempts.delay(afterStatus: 429) { _ in "soon" } == nil)
        #expect(try attempts.delay(afterStatus: 409) { _ in "1" } == nil)
        #expect(try attempts.delay(afterStatus: 401) { _ in nil } == nil)
        #expect(try attempts.delay(afterStatus: 429) { _ in "\(Int.max)" } == nil)
    }

    @Test func `only a read is repeated after a reset`() {
        var (read, write) = (attempts(), attempts("POST"))
        #expect(read.delay(after: .lost("Recv failure: Connection reset by peer")) == .seconds(1))
        #expect(read.delay(after: .lost("tlsv1 alert unknown ca")) == nil)
        #expect(write.delay(after: .lost("Recv failure: Connection reset by peer")) == nil)
    }

    @Test(arguments: [
        ("/x", "https://api.test/x", true), ("x?u=a://b", "https://api.test/a/x?u=a://b", true),
        ("https://API.test:443/x", "https://API.test:443/x", true),
        ("//other.test/x", "https://other.test/x", false),
        ("https://api.test:1/x", "https://api.test:1/x", false),
        ("https://api.test@other.test/", "https://api.test@other.test/", false),
    ])
    func `credentials follow a redirect only within the origin`(
        location: String, url: String, isTrusted: Bool
    ) throws {
        var attempts = attempts("PUT")
        #expect(try attempts.delay(afterStatus: 307) { _ in location } == .zero)
        let next = attempts.next(nil)
        #expect(next.request.address == url && next.request.method == "PUT")
        #expect(next.request.headers.isEmpty != isTrusted)
        #expect((next.identity.certificate != nil) == isTrusted)
    }

    @Test func `redirects that lose the write or TLS, or never end, are errors`() throws {
        var (write, read, loop) = (attempts("DELETE"), attempts(), attempts())
        #expect(throws: HTTPFailure.self) { try write.delay(afterStatus: 301) { _ in "/x" } }
        #expect(throws: HTTPFailure.self) {
            try read.delay(afterStatus: 307) { _ in "http://api.test/" }
        }
        for _ in 0..<10 { _ = try loop.delay(afterStatus: 302) { _ in "/x" } }
        #expect(throws: HTTPFailure.tooManyRedirects) {
            try loop.delay(afterStatus: 302) { _ in "/x" }
        }
    }

    @Test(arguments: [
        ("", "a.test", false), ("*", "a.test", true), ("a.test", "x.A.test", true),
        ("a.test", "xa.test", false), (".a.test", "a.test", false), ("*.a.test", "x.a.test", true),
        ("b, a.test:443", "a.test", true), ("a.test:443", "a.test:6443", false),
        ("10.0.0.0/9", "10.127.0.1", true), ("10.0.0.0/9", "10.128.0.1", false),
        ("fd00::/8", "[fd12::1]:6443", true), ("fd00::1", "[fd00:0::1]", true),
        ("0.1", "10.0.0.1", false), ("", "localhost:1", true), ("", "127.3.0.1", true),
        ("", "[::1]:1", true), ("", "0.0.0.0:6443", true),
    ])
    func `NO_PROXY has Go's rules`(list: String, host: String, isDirect: Bool) {
        let proxies = ProxyEnvironment(["HTTPS_PROXY": "p:1", "no_proxy": list])
        #expect(proxies.proxy(for: "https://\(host)/api") == (isDirect ? "" : "http://p:1"))
    }

    @Test func `each scheme has its variable, upper case first`() {
        let proxies = ProxyEnvironment(["HTTP_PROXY": "a", "http_proxy": "b", "ALL_PROXY": "c"])
        #expect(proxies.proxy(for: "http://s") == "http://a")
        #expect(proxies.proxy(for: "https://s") == "")
    }
}
