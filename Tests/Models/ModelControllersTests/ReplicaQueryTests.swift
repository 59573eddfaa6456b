import APIClient
import ModelKinds
import Reconciliation
import ResourceModel
import Synchronization
import Testing

@testable import ModelControllers

/// A revision's ConfigMap, and a pod that gives prepared responses.
private final class Replica: APITransport {
    let responses: Mutex<[(Int, String)]>
    let patches = Mutex<[JSON]>([])

    init(_ responses: [(Int, String)]) { self.responses = Mutex(responses) }

    func send(_ request: APIRequest) async throws(APIFailure) -> any APIAnswer {
        if request.target.contains("/pods/p:8080/proxy/keelson/") {
            #expect(!request.trustsResponse)
            #expect(request.method == "GET" || request.target.hasSuffix("/baseline?token=u"))
            let (status, body) = responses.withLock { $0.removeFirst() }
            return BufferedResponse(status: status, Array(body.utf8))
        }
        if request.method == "PATCH" {
            patches.withLock { $0.append((try? JSON(parsing: request.body)) ?? .null) }
        }
        let map: JSON = [
            "metadata": [
                "annotations": ["models.keelson.dev/worker-problem": "pod other: stuck"],
                "ownerReferences": [
                    [
                        "apiVersion": "models.keelson.dev/v1alpha1", "kind": "ModelDeployment",
                        "name": "m", "uid": "u", "controller": true,
                    ]
                ],
            ],
            "data": ["KEELSON_TOKEN": "u", "KEELSON_EXAMPLE_100": #"{"data":"[1]"}"#],
        ]
        return BufferedResponse(map.encoded)
    }
}

@Suite struct ReplicaQueryTests {
    /// What is written until the responses are used up.
    private func written(_ type: JSON, _ responses: [(Int, String)], owner: JSON = "u") async throws
        -> [RevisionEnvironment]
    {
        let replica = Replica(responses)
        let query = try #require(
            ReplicaQuery(
                .init(["type": type, "revision": "r", "pod": "p"]),
                of: .init(["metadata": ["namespace": "a", "uid": owner]])))
        var state = ReplicaQuery.State()
        for _ in responses where replica.responses.withLock({ !$0.isEmpty }) {
            try await query.step(&state, replica, .ofMachine)
        }
        return replica.patches.withLock { $0.map(RevisionEnvironment.init) }
    }

    @Test func `a report is recorded, and only for the deployment that asks`() async throws {
        let report = (
            200, #"{"lock": "a==1", "schema": {"layout": "Lists"}, "comparison": {"rows": 3}}"#
        )
        let found = try #require(await written("Report", [(503, ""), report]).first)
        #expect(
            found.lock == "a==1" && found.schema.layout == "Lists" && found.comparison.rows == 3)
        #expect(try await written("Report", [report], owner: "another").isEmpty)
    }

    @Test(arguments: [
        (200, 1, 1, "not a report"), (200, 400_000, 1, "more than"), (503, 1, 6, "status 503"),
    ])
    func `a response that is no report is named`(
        status: Int, bytes: Int, times: Int, problem: String
    ) async throws {
        let found = try await written(
            "Report", Array(repeating: (status, String(repeating: "x", count: bytes)), count: times)
        )
        #expect(
            found.map { $0.lock == nil && $0.reportProblem?.contains(problem) == true } == [true])
    }

    @Test(arguments: [
        (200, #"{"rows":[2.0]}"#, #"{"rows":[2.0]}"#),
        (400, #"{"error":"none"}"#, #"{"problem":"none"}"#),
    ])
    func `a stable revision that refuses the new example is asked for its own`(
        status: Int, body: String, baseline: String
    ) async throws {
        let found = try await written("Baseline", [(400, ""), (status, body)])
        #expect(found.map { $0.json["data"]["KEELSON_BASELINE_100"].stringValue } == [baseline])
    }

    @Test func `a pod that is well does not clear the problem of another`() async throws {
        #expect(
            try await written("Health", [(200, "{}"), (503, ""), (200, #"{"problem": "dead"}"#)])
                .map(\.workerProblem) == ["pod p: dead"])
    }
}
