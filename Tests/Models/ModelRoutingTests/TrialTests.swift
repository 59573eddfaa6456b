import GatewayModel
import ModelRouting
import Testing

@Suite struct TrialTests {
    private var balancer = RouteBalancer()
    private var judge = TrialJudge(Trial(id: "1", candidate: "b", stable: "a"))

    init() {
        var route = Route()
        route.shares = ["b": 100]
        route.replicas = [("a1", "a"), ("a2", "a"), ("b1", "b")].map {
            Replica(address: $0.0, revision: $0.1, ports: ["http": 1])
        }
        balancer.update(route, others: ["a"])
    }

    @Test mutating func `a broken candidate fails few requests however many clients there are`() {
        var open = (0..<500).compactMap { _ in balancer.choose(port: "http", judge.steering(balancer)) }
        var failed = 0
        for _ in 0..<2_000 {
            let choice = open.removeFirst()
            if choice.revision == "b" { failed += 1 }
            _ = judge.record(choice.revision, isError: choice.revision == "b", microseconds: 1, balancer)
            _ = balancer.release(choice)
            if let next = balancer.choose(port: "http", judge.steering(balancer)) { open.append(next) }
        }
        #expect((5...20).contains(failed) && open.count == 500)
        #expect(judge.report(balancer).verdict?.hasPrefix("5 of 5 requests failed") == true)
    }

    @Test mutating func `a candidate that breaks after many successes is noticed at once`() {
        for _ in 0..<10_000 { _ = judge.record("b", isError: false, microseconds: 1, balancer) }
        let verdicts = (1...20).filter { _ in judge.record("b", isError: true, microseconds: 1, balancer) }
        #expect(verdicts == [15])
    }

    @Test(arguments: [
        // Errors and milliseconds of 200 requests: stable, candidate.
        (0, 10, 4, 10, false), (0, 10, 60, 10, true), (60, 10, 66, 10, false),
        (0, 100, 0, 120, false), (0, 100, 0, 400, true), (0, 1, 0, 3, false),
    ])
    func `only a candidate that is clearly worse is condemned`(_ row: (Int, Int, Int, Int, Bool)) {
        var trial = TrialReport(id: "")
        for index in 0..<200 {
            trial.stable.record(isError: index < row.0, microseconds: row.1 * 1_000)
            trial.candidate.record(isError: index < row.2, microseconds: row.3 * 1_000)
        }
        var margins = RolloutMargins()
        margins.latencyPercent = 50
        #expect((RolloutAnalysis.verdict(on: trial, margins) != nil) == row.4)
    }

    @Test(arguments: [
        (#"{"a": {"model": 1}, "b": "\"model\": 2", "model" : "x" }"#, #""x""#),
        (#"{"model":[1,{"a":2}],"z":0}"#, #"[1,{"a":2}]"#), (#"["model"]"#, nil),
        (#"{"model":"#, nil),
    ])
    func `a top-level member is found`(_ text: String, _ value: String?) {
        let found = JSONMembers.value(of: "model", in: Array(text.utf8))
        #expect(found.map { String(decoding: $0, as: UTF8.self) } == value)
    }
}
