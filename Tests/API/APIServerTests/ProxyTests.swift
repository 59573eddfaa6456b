import Primitives
import ResourceModel
import Testing

@testable import APIServer

/// The `proxy` subresources, in front of a server on loopback, and `componentstatuses`.
@Suite(.timeLimit(.minutes(15))) struct ProxyTests {
    private static let base = "/api/v1/namespaces/default"

    /// The pod `web` has the address of backend_server.py, and declares its HTTP port.
    private static func run(
        _ body:
            @escaping @Sendable (TestServer, _ plain: Int64, _ secure: Int64) async throws -> Void
    ) async throws {
        try await TestServer.run { server in
            let backend = try ExtensionServer(script: "backend_server.py")
            defer { backend.stop() }
            let container: JSON = [
                "name": "c", "image": "i", "ports": [["containerPort": .integer(backend.port)]],
            ]
            try await server.create(base + "/pods", "web", ["spec": ["containers": [container]]])
            #expect(try await server.send("GET", base + "/pods/web/proxy/").status == 400)
            _ = try await server.merge(
                base + "/pods/web/status", ["status": ["podIP": "127.0.0.1"]])
            try await body(server, backend.ports[0], backend.ports[1])
        }
    }

    @Test func `a request reaches a pod as it was sent, without credentials`() async throws {
        try await Self.run { server, plain, secure in
            let path = "/a%2Fb//c/?watch=often&x=%20"
            for name in ["web", "web:\(plain)", "https:web:\(secure)"] {
                let answer = try await server.send(
                    "PUT", "\(Self.base)/pods/\(name)/proxy\(path)", Bytes("text".utf8),
                    headers: [
                        ("x-own", "1"), ("impersonate-user", "a"),
                        ("impersonate-group", "system:masters"),
                    ])
                #expect(answer.json["path"].stringValue == path, "\(answer.text)")
                #expect(answer.json["method"] == "PUT")
                #expect(answer.json["body"] == "text")
                #expect(answer.json["headers"]["x-own"] == "1")
                #expect(
                    !answer.text.contains("admin-token") && !answer.text.contains("impersonate"))
            }
            let root = Self.base + "/pods/web/proxy"
            #expect(
                try await server.send("GET", root + "?a=b").header("location") == root + "/?a=b")
            #expect(
                try await server.send("GET", root + "/moved").header("location") == root + "/there")
            #expect(try await server.send("GET", root + "/locked").status == 401)
            #expect(try await server.send("HEAD", root + "/").status == 200)
            for name in ["web:http", "web:0", "ftp:web:1", ":1", "a:b:c:d"] {
                #expect(
                    try await server.send("GET", "\(Self.base)/pods/\(name)/proxy/").status == 400)
            }
        }
    }

    @Test func `an upgrade becomes a tunnel`() async throws {
        try await Self.run { server, _, _ in
            let stream = try await server.open(
                "GET", Self.base + "/pods/web/proxy/",
                headers: [("connection", "Upgrade"), ("upgrade", "shout")], version: 1)
            await stream.started()
            try await stream.say(Bytes("hello\n".utf8))
            let answer = try await stream.answer()
            #expect(answer.status == 101 && answer.text == "HELLO\n")
        }
    }

    @Test func `the method is the verb that RBAC must allow`() async throws {
        try await Self.run { server, _, _ in
            let rbac = "/apis/rbac.authorization.k8s.io/v1/namespaces/default"
            let rule: JSON = [
                "apiGroups": [""], "resources": ["pods/proxy"], "verbs": ["get", "update"],
            ]
            try await server.create(rbac + "/roles", "r", ["rules": [rule]])
            try await server.create(
                rbac + "/rolebindings", "r",
                [
                    "roleRef": ["kind": "Role", "name": "r"],
                    "subjects": [["kind": "User", "name": "jane"]],
                ])
            for (method, status) in [
                "GET": 200, "PUT": 200, "POST": 403, "PATCH": 403, "DELETE": 403,
            ] {
                let answer = try await server.send(
                    method, Self.base + "/pods/web/proxy/", token: "user-token")
                #expect(answer.status == status, "\(method): \(answer.text)")
            }
        }
    }

    @Test func `a Service leads to its ready pods only`() async throws {
        try await Self.run { server, plain, _ in
            let slices = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices"
            func status(_ name: String) async throws -> Int {
                try await server.send("GET", "\(Self.base)/services/\(name)/proxy/").status
            }
            try await server.create(
                Self.base + "/services", "s", ["spec": ["ports": [["name": "http", "port": 80]]]])
            var endpoint: JSON = ["addresses": ["127.0.0.1"]]
            try await server.create(
                slices, "s",
                [
                    "metadata": ["labels": ["kubernetes.io/service-name": "s"]],
                    "addressType": "IPv4",
                    "ports": [["name": "http", "port": .integer(plain)]], "endpoints": [endpoint],
                ])
            #expect(try await status("s:http") == 503)
            endpoint["targetRef"] = ["kind": "Pod", "name": "web"]
            _ = try await server.merge(slices + "/s", ["endpoints": [endpoint]])
            for (name, expected) in ["s:http": 200, "s:80": 200, "s": 503, "s:81": 503, "t": 404] {
                #expect(try await status(name) == expected, "\(name)")
            }
            endpoint["conditions"] = ["ready": false]
            _ = try await server.merge(slices + "/s", ["endpoints": [endpoint]])
            #expect(try await status("s:http") == 503)
        }
    }

    @Test func `a node is reached at its kubelet or at a port`() async throws {
        try await Self.run { server, plain, secure in
            let nodes = "/api/v1/nodes"
            try await server.create(
                nodes, "n",
                ["status": ["addresses": [["type": "InternalIP", "address": "127.0.0.1"]]]])
            #expect(
                try await server.send("GET", nodes + "/n/proxy/a").message.contains(
                    "no kubelet API"))
            #expect(
                try await server.send("GET", nodes + "/n:\(plain)/proxy/a").json["path"] == "/a")
            let endpoints: JSON = ["kubeletEndpoint": ["Port": .integer(secure)]]
            _ = try await server.merge(
                nodes + "/n/status", ["status": ["daemonEndpoints": endpoints]])
            #expect(try await server.send("GET", nodes + "/n/proxy/a").json["path"] == "/a")
        }
    }

    @Test func `only unicast addresses beyond the server's own link are allowed`() {
        for host in ["", "localhost", "0.0.0.0", "127.0.0.1", "169.254.1.1", "224.0.0.1", "::1"] {
            #expect(!ProxyRequest.allows(host, isLoopbackMode: false))
        }
        #expect(ProxyRequest.allows("10.244.0.2", isLoopbackMode: false))
        #expect(ProxyRequest.allows("127.64.0.2", isLoopbackMode: true))
    }

    @Test func `a component is healthy while its Lease is renewed`() async throws {
        try await TestServer.run { server in
            let path = "/api/v1/componentstatuses"
            func healthy() async throws -> [String] {
                (try await server.send("GET", path).json["items"].arrayValue ?? [])
                    .filter { $0["conditions"][0]["status"] == "True" }
                    .compactMap { $0["metadata"]["name"].stringValue }
            }
            #expect(try await healthy() == ["etcd-0"])
            let renewal = Timestamp.text(microseconds: server.clock.now * 1_000_000)
            try await server.create(
                "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases", "keelson-controllers",
                [
                    "spec": [
                        "holderIdentity": "a", "leaseDurationSeconds": 15,
                        "renewTime": .string(renewal),
                    ]
                ])
            #expect(try await healthy() == ["controller-manager", "etcd-0", "scheduler"])
            server.clock.now += 16
            #expect(try await healthy() == ["etcd-0"])
            let one = try await server.send("GET", path + "/scheduler")
            #expect(one.json["kind"] == "ComponentStatus" && one.header("warning") != nil)
            #expect(try await server.send("GET", path + "/other").status == 404)
            #expect(try await server.send("DELETE", path + "/scheduler").status == 405)
        }
    }
}
