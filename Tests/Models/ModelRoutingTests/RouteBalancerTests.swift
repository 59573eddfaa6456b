import GatewayModel
import ModelRouting
import Testing

@Suite struct RouteBalancerTests {
    private func balancer(_ shares: [String: Int], trial: Bool = false) -> RouteBalancer {
        var route = Route()
        route.shares = shares
        route.replicas = [("a1", "a"), ("a2", "a"), ("b1", "b")].map {
            Replica(address: $0.0, revision: $0.1, ports: ["http": 1, "grpc": 2])
        }
        if trial { route.trial = Trial(id: "1", candidate: "b", stable: "a") }
        var balancer = RouteBalancer()
        balancer.update(route)
        return balancer
    }

    @Test(arguments: [0, 1, 20, 50, 99]) func `shares are exact on each port`(percent: Int) throws {
        var balancer = balancer(["a": 100 - percent, "b": percent])
        var counts: [String: Int] = [:]
        for index in 0..<200 {
            let port = index % 2 == 0 ? "http" : "grpc"
            let chosen = balancer.choose(port: port)
            let choice = try #require(chosen)
            _ = balancer.release(choice)
            if choice.revision == "b" { counts[port, default: 0] += 1 }
        }
        #expect(counts["http", default: 0] == percent && counts["grpc", default: 0] == percent)
    }

    @Test func `a busy replica is passed over`() throws {
        var balancer = balancer(["a": 100])
        let busy = balancer.choose(port: "http")
        for _ in 0..<5 {
            let chosen = balancer.choose(port: "http")
            let choice = try #require(chosen)
            #expect(choice.address != busy?.address)
            _ = balancer.release(choice)
        }
        #expect(balancer.choose(port: "http", avoiding: ["a1", "a2"]) == nil)
    }

    @Test func `a broken candidate fails few requests however many clients there are`() {
        var balancer = balancer(["b": 100], trial: true)
        var open = (0..<500).compactMap { _ in balancer.choose(port: "http") }
        var failed = 0
        for _ in 0..<2_000 {
            let choice = open.removeFirst()
            if choice.revision == "b" { failed += 1 }
            _ = balancer.record(choice.revision, isError: choice.revision == "b", microseconds: 1)
            _ = balancer.release(choice)
            if let next = balancer.choose(port: "http") { open.append(next) }
        }
        #expect((5...20).contains(failed) && open.count == 500)
        #expect(balancer.trialReport?.verdict?.hasPrefix("5 of 5 requests failed") == true)
    }

    @Test func `a candidate that breaks after many successes is noticed at once`() {
        var balancer = balancer(["b": 100], trial: true)
        for _ in 0..<10_000 { _ = balancer.record("b", isError: false, microseconds: 1) }
        let verdicts = (1...20).filter { _ in balancer.record("b", isError: true, microseconds: 1) }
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

    @Test(arguments: [
        ("a.org", "/api", "exact"), ("A.org:80", "/api/v1", "prefix"), ("a.org", "/apis", "root"),
        ("x.a.org", "/", "wildcard"), ("y.x.a.org", "/", "default"),
    ])
    func `the most specific Ingress rule wins`(_ host: String, _ path: String, _ key: String) {
        var table = IngressTable()
        table.rules = [
            ("", "", "default"), ("a.org", "/", "root"), ("a.org", "/api", "prefix"),
            ("a.org", "/api", "exact"), ("*.a.org", "/", "wildcard"),
        ].map {
            .init(
                host: $0.0, path: $0.1, isExact: $0.2 == "exact",
                target: .route(key: $0.2, port: ""))
        }
        #expect(table.target(host: host, path: path[...]) == .route(key: key, port: ""))
    }
}
