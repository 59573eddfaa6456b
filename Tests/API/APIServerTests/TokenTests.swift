import Certificates
import Primitives
import ResourceModel
import StoreModel
import Testing

@testable import APIServer

/// Tokens of service accounts: what they open, and for how long.
@Suite(.timeLimit(.minutes(15))) struct TokenTests {
    private static let accounts = "/api/v1/namespaces/default/serviceaccounts"
    private static let maps = "/api/v1/namespaces/default/configmaps"

    /// Makes the account `robot`, which may see what is in its namespace.
    private static func prepare(_ server: TestServer) async throws {
        let account: JSON = ["metadata": ["name": "robot"]]
        #expect(try await server.send("POST", accounts, account).status == 201)
        let binding: JSON = [
            "metadata": ["name": "robots"],
            "roleRef": [
                "apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "view",
            ],
            "subjects": [["kind": "ServiceAccount", "name": "robot", "namespace": "default"]],
        ]
        let bindings = "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings"
        let bound = try await server.send("POST", bindings, binding)
        #expect(bound.status == 201, "\(bound.text)")
    }

    private static func token(_ server: TestServer, _ spec: JSON = [:]) async throws -> String {
        let answer = try await server.send("POST", "\(accounts)/robot/token", ["spec": spec])
        #expect(answer.status == 201, "\(answer.text)")
        return try #require(answer.json["status"]["token"].stringValue)
    }

    private static func status(
        _ server: TestServer, _ token: String, _ target: String = maps
    ) async throws -> Int {
        try await server.send("GET", target, token: token).status
    }

    @Test func `a token is its account until it ends, at every server of the store`() async throws {
        try await TestServer.run { server in
            try await Self.prepare(server)
            let token = try await Self.token(server)
            let who = try await server.send(
                "POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", Bytes("{}".utf8),
                token: token)
            let user = who.json["status"]["userInfo"]
            #expect(user["username"] == "system:serviceaccount:default:robot", "\(who.text)")
            #expect(
                user["groups"] == [
                    "system:serviceaccounts", "system:serviceaccounts:default",
                    "system:authenticated",
                ])
            #expect(try await Self.status(server, token) == 200)
            #expect(try await Self.status(server, token, "/api/v1/nodes") == 403)
            try await TestServer.run(on: server.store, server.parts.service.log) { other in
                let status = try await Self.status(other, token)
                #expect(status == 200)
            }
            let long = try await Self.token(server, ["expirationSeconds": 7_200])
            server.clock.now += 3_600
            #expect(try await Self.status(server, token) == 401)
            #expect(try await Self.status(server, long) == 200)
        }
    }

    @Test func `a token goes with its account, whoever takes its name`() async throws {
        try await TestServer.run { server in
            try await Self.prepare(server)
            let token = try await Self.token(server)
            #expect(try await Self.status(server, token) == 200)
            #expect(try await server.send("DELETE", "\(Self.accounts)/robot").status == 200)
            while try await Self.status(server, token) != 401 {}
            let account: JSON = ["metadata": ["name": "robot"]]
            #expect(try await server.send("POST", Self.accounts, account).status == 201)
            #expect(try await Self.status(server, token) == 401)
            #expect(try await Self.status(server, try await Self.token(server)) == 200)
        }
    }

    @Test func `no account keeps its rights by a finalizer`() async throws {
        try await TestServer.run { server in
            try await Self.prepare(server)
            let token = try await Self.token(server)
            let robot = "\(Self.accounts)/robot"
            let held = try await server.send(
                "PATCH", robot, ["metadata": ["finalizers": ["example.com/robot"]]],
                type: "application/merge-patch+json")
            #expect(held.status == 200, "\(held.text)")
            #expect(try await Self.status(server, token) == 200)
            let marked = try await server.send("DELETE", robot)
            let version = try #require(marked.json["metadata"]["resourceVersion"].stringValue)
            // Answered from the cache, once that has seen it.
            let accounts = "\(Self.accounts)?resourceVersion=\(version)"
            #expect(try await server.send("GET", accounts).status == 200)
            #expect(try await Self.status(server, token) == 401)
        }
    }

    /// As one of a later version that starts on a full store.
    @Test func `a token counts at a server that cannot complete the roles`() async throws {
        try await TestServer.run { server in
            try await Self.prepare(server)
            let token = try await Self.token(server)
            let role = "/apis/rbac.authorization.k8s.io/v1/clusterroles/edit"
            #expect(try await server.send("DELETE", role).status == 200)
            let store = FleetingStore(server.store)
            store.interrupt { throw APIFailure.stopping }
            try await TestServer.run(on: store, server.parts.service.log) { other in
                let status = try await Self.status(other, token)
                #expect(status == 200)
            }
        }
    }

    @Test func `no token is wrong before the key for them is known`() async throws {
        try await TestServer.run { server in
            let key = KeyRange(key: Bytes("/keelson/token-key".utf8))
            _ = try await server.store.transaction(
                TransactionRequest(success: [.deleteRange(DeleteRangeRequest(key))]))
            let store = FleetingStore(server.store)
            @Sendable func refuse() async throws {
                store.interrupt(with: refuse)
                throw APIFailure.stopping
            }
            store.interrupt(with: refuse)
            try await TestServer.run(on: store, server.parts.service.log) { other in
                let answer = try await other.open("GET", Self.maps, token: "somebody's").answer()
                #expect(answer.status == 503, "\(answer.text)")
                #expect(answer.header("retry-after") == "1")
                #expect(try await other.send("GET", Self.maps).status == 200)
            }
        }
    }

    @Test func `what is no token for this server opens nothing`() async throws {
        try await TestServer.run { server in
            try await Self.prepare(server)
            let token = try await Self.token(server)
            let elsewhere = try await Self.token(server, ["audiences": ["vault"]])
            let parts = token.split(separator: ".").map(String.init)
            let bytes = try #require(URLBase64.bytes(parts[0]))
            var unsigned = try JSON(parsing: bytes)
            unsigned["alg"] = "none"
            let head = URLBase64.text(unsigned.encoded)
            for wrong in [
                elsewhere, token + "A", String(token.dropFirst()), "\(parts[0]).\(parts[1]).",
                "\(head).\(parts[1]).", "\(head).\(parts[1]).\(parts[2])",
                "\(parts[0]).\(parts[1])", token + ".x",
            ] {
                #expect(try await Self.status(server, wrong) == 401, "\(wrong)")
            }
            #expect(try await Self.status(server, token) == 200)
        }
    }

    // The signature of each made-up token was looked at.
    @Test func `a token that names another key or algorithm is none, whoever has signed it`()
        throws
    {
        let key = try TokenKey()
        let accounts = AccountTokens(now: { 1_800_000_000 })
        accounts.use(key)
        let robot = try #require(ServiceAccountName(user: "system:serviceaccount:default:robot"))
        let token = try accounts.token(
            of: robot, uid: "1", for: [AccountTokens.issuer], until: 1_800_000_600, id: "a")
        #expect(accounts.user(of: token)?.name == robot.user)
        let claims = token.split(separator: ".")[1]
        for (algorithm, identifier) in [("ES256", "another"), ("none", key.identifier)] {
            let names: JSON = ["alg": .string(algorithm), "kid": .string(identifier)]
            let head = URLBase64.text(names.encoded)
            let signature = try key.signature(of: Bytes("\(head).\(claims)".utf8))
            let made = "\(head).\(claims).\(URLBase64.text(signature))"
            #expect(accounts.user(of: made) == nil, "\(names)")
        }
    }

    @Test func `who is shown a token may ask whose it is`() async throws {
        try await TestServer.run { server in
            try await Self.prepare(server)
            let token = try await Self.token(server)
            let vaults = try await Self.token(server, ["audiences": ["vault"]])
            let rows: [(token: String, audiences: JSON, user: JSON?)] = [
                (token, [], "system:serviceaccount:default:robot"), (token, ["vault"], nil),
                (vaults, ["vault", "safe"], "system:serviceaccount:default:robot"),
                (vaults, [], nil), ("user-token", [], "jane"), ("user-token", ["vault"], nil),
                ("nonsense", [], nil),
            ]
            let reviews = "/apis/authentication.k8s.io/v1/tokenreviews"
            for row in rows {
                let question: JSON = [
                    "spec": ["token": .string(row.token), "audiences": row.audiences]
                ]
                let answer = try await server.send("POST", reviews, question)
                let status = answer.json["status"]
                #expect(answer.status == 201, "\(answer.text)")
                #expect(status["user"]["username"] == row.user, "\(row): \(answer.text)")
                #expect((status["authenticated"] == true) == (row.user != nil))
            }
        }
    }

    @Test(arguments: [
        ("robot", ["spec": ["expirationSeconds": 60]], 422, "less than 10 minutes"),
        ("robot", ["spec": ["expirationSeconds": 9_000_000_000]], 422, "larger than 2^32 seconds"),
        ("robot", ["spec": ["boundObjectRef": ["kind": "Job"]]], 400, "cannot bind token"),
        ("robot", ["kind": "Pod"], 400, "must be a TokenRequest"), ("nobody", [:], 404, "nobody"),
    ] as [(String, JSON, Int, String)])
    func `wrong requests for tokens are refused`(
        name: String, request: JSON, status: Int, message: String
    ) async throws {
        try await TestServer.run { server in
            try await Self.prepare(server)
            let answer = try await server.send("POST", "\(Self.accounts)/\(name)/token", request)
            #expect(answer.status == status, "\(answer.text)")
            #expect(answer.message.contains(message), "\(answer.text)")
        }
    }
}
