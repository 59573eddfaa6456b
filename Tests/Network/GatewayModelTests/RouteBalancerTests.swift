import GatewayModel
import Testing

@Suite struct RouteBalancerTests {
    private func balancer(_ shares: [String: Int]) -> RouteBalancer {
        var route = Route()
        route.shares = shares
        route.replicas = [("a1", "a"), ("a2", "a"), ("b1", "b")].map {
            Replica(address: $0.0, revision: $0.1, ports: ["http": 1, "grpc": 2])
        }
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

    private func serve(_ balancer: inout RouteBalancer, failing: Set<String>) -> [String] {
        (0..<100).compactMap { _ in
            guard let choice = balancer.choose(port: "http") else { return nil }
            balancer.record(choice, isError: failing.contains(choice.address), microseconds: 1)
            _ = balancer.release(choice)
            return choice.address
        }
    }

    @Test func `a failing replica is ejected, and tried again later`() {
        var balancer = balancer(["a": 100])
        #expect(serve(&balancer, failing: ["a1"]).count { $0 == "a1" } == 5)
        for _ in 0..<30 { balancer.tick() }
        #expect(serve(&balancer, failing: ["a1"]).count { $0 == "a1" } == 1)
        for _ in 0..<60 { balancer.tick() }
        #expect(serve(&balancer, failing: []).count { $0 == "a1" } == 50)
    }

    @Test func `replicas that all fail or are all unreachable stay in use`() {
        var balancer = balancer(["a": 100])
        #expect(serve(&balancer, failing: ["a1", "a2"]).count { $0 == "a1" } == 50)
        balancer.noteUnreachable("a1")
        #expect(Set(serve(&balancer, failing: [])) == ["a2"])
        balancer.noteUnreachable("a2")
        #expect(serve(&balancer, failing: []).count == 100)
    }

    @Test func `no replica gets more than the concurrency limit`() {
        var balancer = balancer(["a": 100])
        var route = balancer.route
        route.concurrencyLimit = 2
        balancer.update(route)
        let taken = (0..<10).compactMap { _ in balancer.choose(port: "http") }
        #expect(taken.map(\.address).sorted() == ["a1", "a1", "a2", "a2"])
        _ = balancer.release(taken[0])
        #expect(balancer.choose(port: "http") == taken[0])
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
        let rule = (try? RequestPath(path)).flatMap {
            IngressMatcher(table).rule(host: host, path: $0)
        }
        #expect(rule?.target == .route(key: key, port: ""))
    }
}
