import Primitives
import ResourceModel
import Testing

@testable import APIServer

@Suite(.timeLimit(.minutes(15))) struct BoundTokenTests {
    private static let base = "/api/v1/namespaces/default"
    private static let pod: JSON = [
        "metadata": ["name": "p"], "spec": ["containers": [["name": "c", "image": "i"]]],
    ]

    private static func request(
        _ server: TestServer, _ account: String, _ reference: JSON
    ) async throws -> TestAnswer {
        try await server.send(
            "POST", "\(base)/serviceaccounts/\(account)/token",
            ["spec": ["boundObjectRef": reference]] as JSON)
    }

    @Test func `a token ends with its pod, and is not that of a namesake`() async throws {
        try await TestServer.run { server in
            for name in ["default", "other"] {
                let account: JSON = ["metadata": ["name": .string(name)]]
                _ = try await server.send("POST", Self.base + "/serviceaccounts", account)
            }
            #expect(try await server.send("POST", Self.base + "/pods", Self.pod).status == 201)
            let reference: JSON = ["kind": "Pod", "apiVersion": "v1", "name": "p"]
            #expect(try await Self.request(server, "other", reference).status == 400)
            let stale: JSON = ["kind": "Pod", "name": "p", "uid": "another"]
            #expect(try await Self.request(server, "default", stale).status == 409)
            let absent: JSON = ["kind": "Secret", "name": "p"]
            #expect(try await Self.request(server, "default", absent).status == 404)

            let issued = try await Self.request(server, "default", reference)
            let token = try #require(issued.json["status"]["token"].stringValue, "\(issued.text)")
            func review() async throws -> TestAnswer {
                try await server.send(
                    "POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", Bytes("{}".utf8),
                    token: token)
            }
            let extra = try await review().json["status"]["userInfo"]["extra"]
            #expect(extra["authentication.kubernetes.io/pod-name"] == ["p"])
            #expect(try await server.send("DELETE", Self.base + "/pods/p").status == 200)
            #expect(try await server.send("POST", Self.base + "/pods", Self.pod).status == 201)
            // The watch cache follows the store by a moment.
            while try await review().status != 401 { await Task.yield() }
        }
    }
}
