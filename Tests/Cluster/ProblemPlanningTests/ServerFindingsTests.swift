import ClusterRecords
import Diagnosis
import Messages
import ProblemPlanning
import Testing

private func findings(on server: String, _ problems: [KeelsonV1.Problem]) -> [Finding] {
    var reading = ServerReading(KeelsonV1.Server(node: server))
    reading.status = KeelsonV1.ServerStatus(problems: problems)
    return ServerFindings([reading]).others
}

@Suite struct ServerFindingsTests {
    @Test func `an agent's problem stays the same when it checks in at another server`() {
        let first = ClusterProblem(.componentFailing, "agent a1: it crashes", node: "a1").report
        let second = ClusterProblem(.componentFailing, "agent a2: it crashes", node: "a2").report
        let baseline = HealthBaseline(findings(on: "s1", [first]))
        #expect(baseline.worse(among: findings(on: "s2", [first])).isEmpty)
        #expect(baseline.worse(among: findings(on: "s1", [second])).map(\.object.name) == ["a2"])
    }

    @Test func `a reason of a later release is reported`() {
        let found = findings(on: "s1", [KeelsonV1.Problem(reason: "Novel", message: "it is new")])
        #expect(found.map(\.key) == ["Server//s1/Novel"])
    }
}
