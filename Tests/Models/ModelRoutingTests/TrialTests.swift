import GatewayModel
import ModelRouting
import Testing

@Suite struct TrialTests {
    private var balancer = RouteBalancer()
    private var judge = CanaryAnalyzer<Int>(
        Trial(id: "1", candidate: "b", stable: "a"), before: RevisionOutcomes())

    init() {
        var route = Route()
        route.shares = ["b": 100]
        route.replicas = [("a1", "a"), ("a2", "a"), ("b1", "b")].map {
            Replica(address: $0.0, revision: $0.1, ports: ["http": 1])
        }
        balancer.update(route, others: ["a"])
    }

    @Test mutating func `a broken candidate fails few requests however many clients there are`() {
        var open = (0..<500).compactMap { _ in
            balancer.choose(port: "http", judge.steering(balancer))
        }
        var failed = 0
        for _ in 0..<2_000 {
            let choice = open.removeFirst()
            if choice.revision == "b" { failed += 1 }
            if choice.revision == "b" {
                judge.recordCandidate(.write, isFailure: true, microseconds: 1)
            }
            _ = balancer.release(choice)
            if let next = balancer.choose(port: "http", judge.steering(balancer)) {
                open.append(next)
            }
        }
        #expect((5...20).contains(failed) && open.count == 500)
        #expect(judge.verdict?.hasPrefix("6 of 6 requests failed") == true)
    }

    @Test mutating func `a candidate that breaks after many successes is noticed at once`() {
        for _ in 0..<10_000 { judge.recordCandidate(.write, isFailure: false, microseconds: 1) }
        let needed = (1...20).first { _ in
            judge.recordCandidate(.write, isFailure: true, microseconds: 1)
            return judge.verdict != nil
        }
        #expect(needed == RolloutAnalysis.streakMax)
    }

    @Test
    mutating func `bad input holds requests only until the stable revision has failed it too`() {
        judge.tick(hasStable: false, isTimed: false)
        for _ in 0..<15 {
            judge.recordCandidate(.write, isFailure: true, microseconds: 1, request: 0)
        }
        #expect(judge.holdsBack && judge.report.needsStable && judge.verdict == nil)
        while let replay = judge.nextReplay() { judge.finish(replay, stableFailed: true) }
        #expect(
            !judge.holdsBack && judge.report.main.excused == 15 && judge.report.main.telling == 0)
    }

    @Test mutating func `a stable revision that does not come holds requests for a minute`() {
        for _ in 0..<15 {
            judge.recordCandidate(.write, isFailure: true, microseconds: 1, request: 0)
        }
        let seconds = (1...100).first { _ in
            judge.tick(hasStable: false, isTimed: true)
            return !judge.holdsBack
        }
        #expect(seconds == 60 && judge.report.needsStable)
    }

    @Test mutating func `reads do not vouch for a model that gets writes`() {
        judge.recordStable(.write, isFailure: false, microseconds: 1)
        for _ in 0..<100 { judge.recordCandidate(.read, isFailure: false, microseconds: 1) }
        #expect(judge.report.main.telling == 0)
        #expect(!RolloutAnalysis.isCleared(judge.report, RolloutMargins()))
    }

    @Test(arguments: [
        ("GET", "/v2/models/iris/ready", nil), ("GET", "/metrics", nil), ("HEAD", "/health/", nil),
        ("POST", "/grpc.health.v1.Health/Check", nil), ("GET", "/predict", RequestKind.read),
        ("POST", "/v2/models/ready/infer", .write), ("POST", "/ping", .write), ("GET", "/", .read),
    ])
    func `health checks have no kind`(_ method: String, _ path: String, _ kind: RequestKind?) {
        #expect(RequestKind(method: method, path: path[...]) == kind)
    }

    @Test func `sessions follow the share, and never move back`() {
        let moved = [10, 50].map { share in
            Set(
                (0..<2_000).filter {
                    judge.trial.revision(ofSession: "u\($0)", share: share) == "b"
                })
        }
        #expect((140...260).contains(moved[0].count) && (880...1_120).contains(moved[1].count))
        #expect(moved[0].isSubset(of: moved[1]))
    }

    @Test(arguments: [
        // Errors and milliseconds of 200 requests: stable, candidate.
        (0, 10, 4, 10, false), (0, 10, 60, 10, true), (60, 10, 66, 10, false),
        (0, 100, 0, 120, false), (0, 100, 0, 400, true), (0, 1, 0, 3, false),
    ])
    func `only a candidate that is clearly worse is condemned`(_ row: (Int, Int, Int, Int, Bool)) {
        var trial = CanaryReport(id: "")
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
