import ResourceModel
import Testing

@testable import Planning
@testable import PlanningSupport

@Suite struct SchedulingIndexTests {
    private final class Dice {
        private var state: UInt64 = 1
        func callAsFunction(_ count: Int) -> Int {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return Int(state >> 33) % count
        }
    }

    private let random = Dice()

    @Test func `the scan over plain numbers chooses as the general one does`() {
        var observed = Observed()
        for number in 1...12 {
            var node = Samples.node("n\(number)", cpu: "\(1 + random(3))")
            node["metadata"]["resourceVersion"] = .string("\(number)")
            node["spec"]["unschedulable"] = .bool(number == 3)
            if number % 4 == 0 {
                let effect: JSON = number == 4 ? "NoSchedule" : "PreferNoSchedule"
                node["spec"]["taints"] = [["key": "k", "effect": effect]]
            }
            _ = observed[.node].apply(node)
        }
        var (plain, general) = (Placement(observed), Placement(observed))
        var answers: [Placement.Answer] = []
        for number in 0..<120 {
            var pod = Samples.pod("p\(number)", node: nil)
            pod["spec"]["overhead"] = ["cpu": .string("\(100 * random(7))m")]
            if random(3) == 0 { pod["spec"]["tolerations"] = [["operator": "Exists"]] }
            var claims = PodClaims(of: Pod(pod), in: observed)
            answers.append(plain.place(SchedulingPod(Pod(pod)), &claims))
            // An empty selector allows every node, by the general path.
            pod["spec"]["nodeSelector"] = [:]
            #expect(general.place(SchedulingPod(Pod(pod)), &claims) == answers.last)
        }
        #expect(answers.contains(.node("n8")))
        #expect(answers.contains { if case .nowhere = $0 { true } else { false } })
    }

    @Test func `the Services that select a pod are found by their selectors`() {
        func labels() -> JSON {
            var labels = JSON.emptyObject
            for name in ["b", "a", "c"] where random(3) > 0 {
                labels[name] = .string("\(random(2))")
            }
            return labels
        }
        var (services, found) = (ObjectCache(), 0)
        for version in 1...300 {
            var object: JSON = [
                "apiVersion": "v1", "kind": "Service", "spec": ["selector": labels()],
                "metadata": [
                    "name": .string("s\(random(9))"), "namespace": .string("n\(random(2))"),
                    "resourceVersion": .string("\(version)"),
                ],
            ]
            _ = random(4) == 0 ? services.applyDeletion(of: object) : services.apply(object)
            object["metadata"]["labels"] = labels()
            let pod = Resource(object)
            let expected = services.inNamespace(pod.namespace).filter {
                EndpointSlicePlanner.selector(of: $0)?.matches(pod.labels) == true
            }
            #expect(services.selectors.services(selecting: pod) == expected.map(\.reference))
            found += expected.count
        }
        #expect(found > 50)
    }

    @Test func `the index follows changes as if it were built anew`() {
        var (pods, nodes) = (ObjectCache(), ObjectCache())
        for version in 1...400 {
            let host = random(4) == 0 ? nil : "n\(random(3))"
            var pod = Samples.pod("p\(random(12))", node: host)
            pod["status"] = ["phase": random(5) == 0 ? "Failed" : "Running"]
            pod["spec"]["overhead"] = ["cpu": .string("\(version)m")]
            pod["spec"]["priority"] = .integer(Int64(random(3)) - 1)
            var node = Samples.node("n\(random(5))", cpu: "\(version)")
            if random(5) == 0 { node["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z" }
            pod["metadata"]["resourceVersion"] = .string("\(version)")
            node["metadata"]["resourceVersion"] = .string("\(version)")
            _ = random(4) == 0 ? pods.applyDeletion(of: pod) : pods.apply(pod)
            _ = random(4) == 0 ? nodes.applyDeletion(of: node) : nodes.apply(node)

            let present = nodes.all.filter { !$0.isTerminating }
            #expect(nodes.scheduling.nodes.map(\.node) == present)
            let waiting = pods.pods(on: nil).filter(\.isActive).sorted {
                ($1.priority, $0.creation) < ($0.priority, $1.creation)
            }
            #expect(pods.scheduling.waiting.map(\.pod) == waiting)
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
