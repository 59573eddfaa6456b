import APIClient
import APITestSupport
import ClusterPlanning
import Messages
import Objects
import ResourceModel
import Testing

@testable import ClusterHost

/// No ClusterUpgrade is stored here, so a plan is current if it has no resource version.
@Suite(.apiServer) struct UpgradeCanaryTests {
    private static let name = "keelson-upgrade-u-0-d"
    private let api = ObservedAPI()
    private let job = "\(TestPod.jobs)/\(name)"
    private let service = "\(TestPod.core)/services/\(name)"

    private func failure(plannedAt version: String = "") async throws -> String? {
        await api.putNamespace("kube-system")
        await api.put("nodes", ["apiVersion": "v1", "kind": "Node", "metadata": ["name": "s1"]])
        let upgrade = ClusterUpgrade([
            "metadata": ["uid": "u", "resourceVersion": .string(version)]
        ])
        let release = KeelsonV1.Release(["digest": "d", "programFiles": ["/keelson=/bin/keelson"]])
        let canary = UpgradeCanary(
            of: upgrade, on: KeelsonV1.Machine(name: "s1", release: release),
            ObjectClient(api, manager: "test"))
        return try await canary.failure(at: WallTime(seconds: 0))
    }

    private func startAndRemoveJob() async throws {
        #expect(try await failure() == nil)
        try #require(await api.get(job) != nil)
        await api.delete(job + "?propagationPolicy=Background")
        try #require(await api.get(job) == nil)
    }

    @Test func `a server with an outdated plan does not start the test again`() async throws {
        try await startAndRemoveJob()
        let writes = api.writes
        #expect(try await failure(plannedAt: "7") == nil)
        #expect(api.writes == writes)
    }

    @Test(arguments: [409, 503])
    func `the Service stays if the Job may exist`(code: Int) async throws {
        try await startAndRemoveJob()
        refuseCreation(
            APIFailure(code, code == 409 ? .alreadyExists : .serviceUnavailable, "not now"))
        await #expect(throws: APIFailure.self) { try await failure() }
        #expect(await api.get(service) != nil)
    }

    @Test func `a refused Job leaves no Service`() async throws {
        try await startAndRemoveJob()
        refuseCreation(.badRequest("denied"))
        #expect(try await failure() == "cannot be created: denied")
        #expect(await api.get(service) == nil)
    }

    private func refuseCreation(_ failure: APIFailure) {
        api.refuse { $0.hasPrefix("POST ") ? failure : nil }
    }
}
