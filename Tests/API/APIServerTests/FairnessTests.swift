import Authorization
import NIOCore
import Primitives
import ResourceModel
import Testing

@testable import APIServer

@Suite(.timeLimit(.minutes(15))) struct FairnessTests {
    private static let group = "/apis/flowcontrol.apiserver.k8s.io/v1"
    private static let jane = UserInfo(name: "jane", groups: ["readers", "system:authenticated"])

    /// Gives jane one seat, and takes it.
    private static func occupy(_ server: TestServer, _ response: JSON) async throws
        -> RequestLimiter.Seat
    {
        let limits: JSON = [
            "nominalConcurrencyShares": 0, "borrowingLimitPercent": 0, "limitResponse": response,
        ]
        let rule: JSON = [
            "subjects": [["kind": "User", "user": ["name": "jane"]]],
            "nonResourceRules": [["verbs": ["*"], "nonResourceURLs": ["/apis"]]],
        ]
        let schema = try await server.send(
            "POST", group + "/flowschemas",
            [
                "metadata": ["name": "jane"],
                "spec": ["priorityLevelConfiguration": ["name": "narrow"], "rules": [rule]],
            ] as JSON)
        #expect(schema.header("warning")?.contains("matches no request until") == true)
        let level = try await server.send(
            "POST", group + "/prioritylevelconfigurations",
            ["metadata": ["name": "narrow"], "spec": ["type": "Limited", "limited": limits]] as JSON
        )
        try #require(level.status == 201, "\(level.text)")
        return try #require(
            try await server.parts.service.limiter.admit(
                AccessAttributes(verb: "get", path: "/apis"), of: jane, bodyBytes: 0))
    }

    private static func metrics(_ server: TestServer, say text: String) async throws {
        while try await !server.send("GET", "/metrics").text.contains(text) {
            try await Task.sleep(for: .milliseconds(20))
        }
    }

    @Test func `a request waits for a seat, and beyond its queue gets 429`() async throws {
        try await TestServer.run { server in
            let seat = try await Self.occupy(
                server,
                ["type": "Queue", "queuing": ["queues": 1, "handSize": 1, "queueLengthLimit": 1]])
            let waiting = try await server.open("GET", "/apis", token: "user-token")
            try await Self.metrics(server, say: #"inqueue_requests{priority_level="narrow"} 1"#)
            let excess = try await server.send("GET", "/apis", token: "user-token")
            #expect(excess.status == 429 && excess.header("retry-after") == "1")
            #expect(try await server.send("GET", "/api", token: "user-token").status == 200)
            #expect(try await server.send("GET", "/apis").status == 200)
            seat.release()
            #expect(try await waiting.answer().status == 200)
            try await Self.metrics(server, say: #"priority_level="narrow",reason="queue-full"} 1"#)
            try await Self.metrics(server, say: #"executing_seats{priority_level="narrow"} 0"#)
        }
    }

    @Test func `a response names its FlowSchema and priority level by UID`() async throws {
        try await TestServer.run { server in
            let seat = try await Self.occupy(server, ["type": "Reject"])
            defer { seat.release() }
            for (path, token, status, schema, level) in [
                ("/apis", "user-token", 429, "jane", "narrow"),
                ("/api", "user-token", 200, "global-default", "global-default"),
                ("/api/v1/secrets", "user-token", 403, "global-default", "global-default"),
                ("/api/v1/secrets", nil, 200, "exempt", "exempt"),
                ("/api/v1/secrets?watch=1&timeoutSeconds=1", nil, 200, "exempt", "exempt"),
            ] {
                let answer =
                    if let token {
                        try await server.send("GET", path, token: token)
                    } else {
                        try await server.send("GET", path)
                    }
                #expect(answer.status == status, "\(path)")
                for (header, object) in [
                    ("x-kubernetes-pf-flowschema-uid", "/flowschemas/" + schema),
                    ("x-kubernetes-pf-prioritylevel-uid", "/prioritylevelconfigurations/" + level),
                ] {
                    let uid = try await server.send("GET", Self.group + object).json["metadata"][
                        "uid"]
                    #expect(uid != nil && answer.header(header) == uid.stringValue, "\(path)")
                }
            }
        }
    }

    @Test func `a FlowSchema is Dangling while its level does not exist`() async throws {
        try await TestServer.run { server in
            func wait(for schema: String, _ status: JSON, _ reason: JSON) async throws {
                while true {
                    let conditions = try await server.send(
                        "GET", "\(Self.group)/flowschemas/\(schema)"
                    )
                    .json["status"]["conditions"]
                    if conditions[0]["status"] == status {
                        #expect(
                            conditions[0]["type"] == "Dangling" && conditions[0]["reason"] == reason
                        )
                        return
                    }
                    try await Task.sleep(for: .milliseconds(20))
                }
            }
            try await wait(for: "catch-all", "False", "Found")
            try await Self.occupy(server, ["type": "Reject"]).release()
            try await wait(for: "jane", "False", "Found")
            _ = try await server.send("DELETE", Self.group + "/prioritylevelconfigurations/narrow")
            try await wait(for: "jane", "True", "NotFound")
        }
    }

    @Test func `a server stops while a request waits`() async throws {
        try await TestServer.run { server in
            _ = try await Self.occupy(server, ["type": "Queue", "queuing": [:]])
            _ = try await server.open("GET", "/apis", token: "user-token")
            try await Self.metrics(server, say: #"inqueue_requests{priority_level="narrow"} 1"#)
        }
    }

    @Test(arguments: [
        ("flowschemas/catch-all", #"{"spec":{"matchingPrecedence":5}}"#, 422),
        ("flowschemas/exempt", #"{"metadata":{"labels":{"a":"b"}}}"#, 200),
        ("prioritylevelconfigurations/catch-all", #"{"metadata":{"labels":{"a":"b"}}}"#, 200),
        ("prioritylevelconfigurations/exempt", #"{"metadata":{"labels":{"a":"b"}}}"#, 200),
        ("flowschemas/global-default", #"{"spec":{"matchingPrecedence":5}}"#, 200),
    ])
    func `only the mandatory objects keep their spec`(path: String, patch: String, status: Int)
        async throws
    {
        try await TestServer.run { server in
            let answer = try await server.send(
                "PATCH", "\(Self.group)/\(path)", Bytes(patch.utf8),
                headers: [("content-type", "application/merge-patch+json")])
            #expect(answer.status == status, "\(answer.text)")
        }
    }

    /// One object comes as a whole, and the list of two in parts.
    @Test(arguments: ["/a", ""])
    func `responses that a user does not read take only that user's memory`(name: String)
        async throws
    {
        try await TestServer.run { server in
            let value = JSON.string(String(repeating: "x", count: 1_000_000))
            for name in ["a", "b"] as [JSON] {
                let map: JSON = ["metadata": ["name": name], "data": ["key": value]]
                try #require(
                    try await server.send("POST", ObjectTests.configMaps, map).status == 201)
            }
            let binding: JSON = [
                "metadata": ["name": "readers"],
                "roleRef": ["kind": "ClusterRole", "name": "view"],
                "subjects": [["kind": "Group", "name": "readers"]],
            ]
            _ = try await server.send(
                "POST", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", binding)
            let path = ObjectTests.configMaps + name
            try #require(try await server.send("GET", path, token: "user-token").status == 200)
            func used() async throws -> Int {
                try await server.loop.submit { server.parts.router.value.memory.usedBytes }.get()
            }
            var streams: [TestStream] = []
            for _ in 0..<150 {
                streams.append(
                    try await server.open("GET", path, token: "user-token", isReading: false))
                await streams.last?.started()
            }
            #expect(try await used() <= RequestMemory.bytesMax / 8 * 3)
            #expect(try await server.send("GET", path).status == 200)
            var statuses: Set<Int> = []
            for stream in streams {
                try await stream.setReading(true)
                // One that was unread for a minute has been reset.
                statuses.insert(try await stream.answer().status)
            }
            #expect(statuses.isSubset(of: [200, 429]) && statuses.contains(200))
            while try await used() > 0 { try await Task.sleep(for: .milliseconds(50)) }
        }
    }
}
