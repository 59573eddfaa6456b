import ResourceModel
import Testing

@testable import Planning
@testable import PlanningSupport

@Suite struct SchedulingIndexTests {
    @Test func `the index follows changes as if it were built anew`() {
        var (pods, nodes) = (ObjectCache(), ObjectCache())
        var state: UInt64 = 1
        func random(_ count: Int) -> Int {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return Int(state >> 33) % count
        }
        for version in 1...400 {
            let host = random(4) == 0 ? nil : "n\(random(3))"
            var pod = Samples.pod("p\(random(12))", node: host)
            pod["status"] = ["phase": random(5) == 0 ? "Failed" : "Running"]
            pod["spec"]["overhead"] = ["cpu": .string("\(version)m")]
            var node = Samples.node("n\(random(5))", cpu: "\(version)")
            if random(5) == 0 { node["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z" }
            pod["metadata"]["resourceVersion"] = .string("\(version)")
            node["metadata"]["resourceVersion"] = .string("\(version)")
            _ = random(4) == 0 ? pods.applyDeletion(of: pod) : pods.apply(pod)
            _ = random(4) == 0 ? nodes.applyDeletion(of: node) : nodes.apply(node)

            let present = nodes.all.filter { !$0.isTerminating }
            #expect(nodes.scheduling.nodes.map(\.node) == present)
            for name in [nil, "n0", "n1", "n2"] {
                let expected = pods.all.map { Pod($0) }.filter { $0.nodeName == name }
                #expect(pods.pods(on: name) == expected)
                guard let name else { continue }
                let load = pods.scheduling.loads[name] ?? .empty
                let active = expected.filter { !$0.isFinished }
                #expect(load.residents.map(\.pod) == active)
                #expect(load.used.cpu == active.map(\.requests.cpu).reduce(0, +))
            }
        }
    }
}
