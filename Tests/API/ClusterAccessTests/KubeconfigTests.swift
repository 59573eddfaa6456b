import ClusterAccess
import HTTPClient
import Primitives
import Testing

/// Configuration files of kubectl.
@Suite struct KubeconfigTests {
    private static let text = """
        apiVersion: v1
        kind: Config
        current-context: one
        clusters:
        - name: c1
          cluster: {server: "https://s1:6443/", certificate-authority-data: Y2E=}
        - name: c2
          cluster: {server: "https://s2", certificate-authority: ca.crt}
        users:
        - name: u1
          user: {client-certificate-data: Y2VydA==, client-key: /keys/u1.key}
        - name: u2
          user: {token: secret}
        - name: u3
          user: {exec: {command: get-token}}
        contexts:
        - name: one
          context: {cluster: c1, user: u1, namespace: shop}
        - name: two
          context: {cluster: c2, user: u2}
        - name: three
          context: {cluster: c1, user: u3}
        - name: four
          context: {cluster: c9, user: u1}
        """

    private func configuration(_ text: String = text) throws -> Kubeconfig {
        var configuration = Kubeconfig()
        try configuration.merge(Bytes(text.utf8), from: "/etc/k/config")
        return configuration
    }

    private func access(_ change: (inout Kubeconfig.Overrides) -> Void = { _ in }) throws
        -> ClusterEndpoint
    {
        var overrides = Kubeconfig.Overrides()
        change(&overrides)
        return try configuration().access(overrides) { Bytes("file \($0)".utf8) }
    }

    @Test func `the current context counts`() throws {
        let endpoint = try access()
        #expect(endpoint.server == "https://s1:6443")
        #expect(endpoint.place == "s1:6443")
        #expect(endpoint.namespace == "shop")
        #expect(endpoint.contextName == "one")
        #expect(endpoint.identity.authorities == Bytes("ca".utf8))
        #expect(endpoint.identity.certificate == Bytes("cert".utf8))
        #expect(endpoint.identity.key == Bytes("file /keys/u1.key".utf8))
    }

    @Test func `files are named from the folder of the configuration`() throws {
        let endpoint = try access { $0.context = "two" }
        #expect(endpoint.identity.authorities == Bytes("file /etc/k/ca.crt".utf8))
        #expect(endpoint.headers == [.bearer("secret")])
        #expect(endpoint.namespace == "default")
    }

    @Test func `what is asked for counts before what is written`() throws {
        let endpoint = try access {
            $0.cluster = "c2"
            $0.user = "u2"
            $0.namespace = "other"
            $0.token = "mine"
            $0.server = "s3:1"
            $0.trustsAnyone = true
            $0.impersonatedUser = "jane"
            $0.impersonatedGroups = ["readers"]
        }
        #expect(endpoint.server == "https://s3:1")
        #expect(endpoint.namespace == "other")
        #expect(endpoint.identity.trustsAnyone)
        #expect(
            endpoint.headers == [
                .bearer("mine"), HTTPHeader("Impersonate-User", "jane"),
                HTTPHeader("Impersonate-Group", "readers"),
            ])
    }

    // `delete pods --all -n "$NAMESPACE"` would else delete those of all namespaces.
    @Test func `what is empty counts as not given`() throws {
        let endpoint = try access {
            $0.namespace = ""
            $0.user = "u2"
            $0.token = ""
        }
        #expect(endpoint.namespace == "shop")
        #expect(endpoint.headers == [.bearer("secret")])
        let text = """
            current-context: one
            clusters:
            - {name: c1, cluster: {server: s1}}
            users:
            - {name: u1, user: {token: ""}}
            contexts:
            - {name: one, context: {cluster: c1, user: u1, namespace: ""}}
            """
        let other = try configuration(text).access { _ in [] }
        #expect(other.namespace == "default")
        #expect(other.headers.isEmpty)
    }

    // Who was to have few rights had all of those behind the token.
    @Test func `a file may say whom to act as`() throws {
        let text = """
            current-context: one
            clusters:
            - {name: c1, cluster: {server: s1}}
            users:
            - {name: u1, user: {token: secret, as: jane, as-groups: [readers, writers]}}
            contexts:
            - {name: one, context: {cluster: c1, user: u1}}
            """
        var overrides = Kubeconfig.Overrides()
        func headers() throws -> [HTTPHeader] {
            try configuration(text).access(overrides) { _ in [] }.headers
        }
        let jane: [HTTPHeader] = [
            .bearer("secret"), HTTPHeader("Impersonate-User", "jane"),
            HTTPHeader("Impersonate-Group", "readers"), HTTPHeader("Impersonate-Group", "writers"),
        ]
        #expect(try headers() == jane)
        overrides.impersonatedUser = "joe"
        overrides.impersonatedGroups = ["others"]
        let joe: [HTTPHeader] = [
            .bearer("secret"), HTTPHeader("Impersonate-User", "joe"),
            HTTPHeader("Impersonate-Group", "others"),
        ]
        #expect(try headers() == joe)
    }

    @Test func `a cluster may have its certificate for another name`() throws {
        let text = """
            clusters:
            - {name: c1, cluster: {server: "https://10.0.0.1", tls-server-name: api.internal}}
            """
        var overrides = Kubeconfig.Overrides()
        overrides.cluster = "c1"
        func name() throws -> String? {
            try configuration(text).access(overrides) { _ in [] }.identity.serverName
        }
        #expect(try name() == "api.internal")
        overrides.server = "https://10.0.0.2"
        #expect(try name() == nil)
    }

    @Test func `a file may say more of whom to act as`() throws {
        let text = """
            current-context: one
            clusters:
            - {name: c1, cluster: {server: s1}}
            users:
            - name: u1
              user: {as: jane, as-uid: "7", as-user-extra: {a.io/scopes: [read, write]}}
            - name: u2
              user: {as-uid: "7"}
            contexts:
            - {name: one, context: {cluster: c1, user: u1}}
            """
        let headers: [HTTPHeader] = [
            HTTPHeader("Impersonate-User", "jane"), HTTPHeader("Impersonate-Uid", "7"),
            HTTPHeader("Impersonate-Extra-a.io%2Fscopes", "read"),
            HTTPHeader("Impersonate-Extra-a.io%2Fscopes", "write"),
        ]
        #expect(try configuration(text).access { _ in [] }.headers == headers)
        var overrides = Kubeconfig.Overrides()
        overrides.user = "u2"
        #expect(throws: Kubeconfig.Failure.self) {
            try configuration(text).access(overrides) { _ in [] }
        }
    }

    // What is written down beside a file is the token of the day when that was done.
    @Test func `a token in a file counts before one beside it`() throws {
        let text = """
            clusters:
            - {name: c1, cluster: {server: s1}}
            users:
            - {name: u1, user: {token: old, tokenFile: /token}}
            """
        var overrides = Kubeconfig.Overrides()
        overrides.cluster = "c1"
        overrides.user = "u1"
        func headers(_ readFile: Kubeconfig.FileReader) throws -> [HTTPHeader] {
            try configuration(text).access(overrides, readFile: readFile).headers
        }
        #expect(try headers { _ in Bytes("new\n".utf8) } == [.bearer("new")])
        #expect(try headers { _ in [] } == [.bearer("old")])
        #expect(try headers { _ in throw HTTPFailure.timedOut } == [.bearer("old")])
    }

    @Test func `a cluster may have a proxy of its own`() throws {
        let text = """
            clusters:
            - {name: c1, cluster: {server: s1, proxy-url: "http://gate:3128"}}
            - {name: c2, cluster: {server: s2, proxy-url: "socks5://gate:1080"}}
            - {name: c3, cluster: {server: s3, proxy-url: ""}}
            """
        func proxy(_ cluster: String) throws -> String? {
            var overrides = Kubeconfig.Overrides()
            overrides.cluster = cluster
            return try configuration(text).access(overrides) { _ in [] }.proxy
        }
        #expect(try proxy("c1") == "http://gate:3128")
        #expect(try proxy("c2") == "socks5h://gate:1080")
        #expect(try proxy("c3") == nil)
    }

    @Test func `of several files the first that knows a name counts`() throws {
        var configuration = try configuration()
        let other = """
            current-context: two
            clusters:
            - {name: c1, cluster: {server: "https://wrong"}}
            - {name: c9, cluster: {server: s9}}
            """
        try configuration.merge(Bytes(other.utf8), from: "b")
        var overrides = Kubeconfig.Overrides()
        #expect(try configuration.access(overrides) { _ in [] }.server == "https://s1:6443")
        overrides.context = "four"
        #expect(try configuration.access(overrides) { _ in [] }.server == "https://s9")
    }

    @Test func `what makes no sense is refused in words`() throws {
        func failure(_ change: (inout Kubeconfig.Overrides) -> Void) -> String {
            do {
                _ = try access(change)
                return ""
            } catch {
                return "\(error)"
            }
        }
        #expect(failure { $0.context = "nine" } == "context \"nine\" does not exist")
        #expect(failure { $0.context = "four" } == "cluster \"c9\" does not exist")
        #expect(failure { $0.user = "u9" } == "auth info \"u9\" does not exist")
        #expect(failure { $0.context = "three" }.contains("apiVersion"))
        #expect(failure { $0.impersonatedGroups = ["g"] }.contains("without impersonating"))
        #expect(throws: Kubeconfig.Failure.self) {
            try Kubeconfig().access { _ in [] }
        }
        #expect(throws: Kubeconfig.Failure.self) { try configuration("a: [") }
        #expect(throws: Kubeconfig.Failure.self) { try configuration("[]") }
    }

    @Test func `a name that is nearly right is suggested`() {
        let names = ["pods", "deployments", "services", "no"]
        #expect(Suggestion.nearest(to: "pdos", among: names) == "pods")
        #expect(Suggestion.nearest(to: "deploymnets", among: names) == "deployments")
        #expect(Suggestion.nearest(to: "Service", among: names) == "services")
        #expect(Suggestion.nearest(to: "something", among: names) == nil)
    }
}
