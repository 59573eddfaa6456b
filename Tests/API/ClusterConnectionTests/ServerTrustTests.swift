import ClusterConnection
import HTTPClient
import Primitives
import Testing

/// Credentials go only where kubectl would send them.
@Suite struct ServerTrustTests {
    private func access(
        _ cluster: String, user: String = "token: secret",
        _ change: (inout Kubeconfig.Overrides) -> Void = { _ in }
    ) throws -> ClusterEndpoint {
        let text = """
            current-context: a
            clusters: [{name: a, cluster: {\(cluster)}}]
            users: [{name: a, user: {\(user)}}]
            contexts: [{name: a, context: {cluster: a, user: a}}]
            """
        var configuration = Kubeconfig()
        try configuration.merge(Bytes(text.utf8), from: "/config")
        var overrides = Kubeconfig.Overrides()
        change(&overrides)
        return try configuration.access(overrides) { Bytes($0.utf8) }
    }

    @Test func `a CA flag turns verification on`() throws {
        let identity = try access("server: s, insecure-skip-tls-verify: true") {
            $0.authorityFile = "ca"
        }.identity
        #expect(!identity.trustsAnyone && identity.authorities == Bytes("ca".utf8))
    }

    @Test func `the insecure flag replaces the file's CA`() throws {
        let identity = try access("server: s, certificate-authority: /ca") {
            $0.trustsAnyone = true
        }.identity
        #expect(identity.trustsAnyone && identity.authorities == nil)
    }

    @Test func `a CA beside the insecure setting is refused`() {
        #expect(throws: Kubeconfig.Failure.self) {
            try access("server: s, certificate-authority: /ca, insecure-skip-tls-verify: true")
        }
        #expect(throws: Kubeconfig.Failure.self) {
            try access("server: s") { ($0.authorityFile, $0.trustsAnyone) = ("ca", true) }
        }
    }

    @Test(arguments: ["token: a", "tokenFile: /a", "username: a, password: b"])
    func `no credentials are sent without TLS`(user: String) throws {
        for server in ["http://s", "HTTP://s"] {
            let endpoint = try access("server: '\(server)'", user: user)
            #expect(endpoint.headers.isEmpty && endpoint.withholdsCredentials)
        }
        #expect(try access("server: s", user: user) { $0.server = "http://s" }.headers.isEmpty)
        #expect(try access("server: 'http://s'", user: "") { $0.token = "a" }.headers.isEmpty)
        #expect(try access("server: 'https://s'", user: user).headers.count == 1)
    }

    @Test func `flags replace the client certificate and the server name`() throws {
        let identity = try access(
            "server: s, tls-server-name: a", user: "client-certificate-data: Y2E=, exec: null"
        ) { ($0.certificateFile, $0.keyFile, $0.serverName) = ("crt", "key", "b") }.identity
        #expect(identity.certificate == Bytes("crt".utf8) && identity.key == Bytes("key".utf8))
        #expect(identity.serverName == "b")
    }
}
