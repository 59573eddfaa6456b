import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

@Suite struct EvictionRateLimiterTests {
    /// The nodes that get a NoExecute taint within so many seconds.
    private func tainted(
        _ zones: [(ready: Int, silent: Int)], within seconds: Int64, delays: [String: Int64] = [:]
    ) throws -> Int {
        var planner = NodeLifecyclePlanner()
        planner.evictionDelays = { _ in delays }
        var loop = ControlLoop([planner])
        for (zone, counts) in zones.enumerated() {
            for index in 0..<counts.ready + counts.silent {
                var node = Samples.node("n\(zone)-\(index)")
                node["metadata"]["labels"] = ["topology.kubernetes.io/zone": .string("z\(zone)")]
                node["status"]["conditions"] = [
                    [
                        "type": "Ready", "status": index < counts.ready ? "True" : "Unknown",
                        "lastHeartbeatTime": "2999-01-01T00:00:00Z",
                        "lastTransitionTime": loop.cluster.now.json,
                    ]
                ]
                try loop.cluster.create(node)
            }
        }
        // This gives them their NoSchedule taints.
        _ = loop.run(roundsMax: 1)
        let start = loop.cluster.now
        for second in stride(from: 0, to: seconds, by: 5) {
            loop.cluster.now = start.adding(seconds: second)
            _ = loop.run(roundsMax: 1)
        }
        return loop.cluster.all(.node).count { $0.json.encodedText.contains("NoExecute") }
    }

    @Test func `one node in ten seconds loses its pods`() throws {
        #expect(try tainted([(10, 5)], within: 30) == 3)
        #expect(try tainted([(1, 2)], within: 30) == 2)
    }

    @Test func `a node that is expected to be away is tainted only after its delay`() throws {
        #expect(try tainted([(3, 2)], within: 150, delays: ["n0-3": 200]) == 1)
        #expect(try tainted([(3, 2)], within: 220, delays: ["n0-3": 200]) == 2)
    }

    @Test func `none does in a small cluster of which most are silent`() throws {
        #expect(try tainted([(1, 4)], within: 300) == 0)
        #expect(try tainted([(2, 3)], within: 300) == 0)
        #expect(try tainted([(0, 1)], within: 300) == 0)
        #expect(try tainted([(0, 2), (0, 2)], within: 300) == 0)
    }

    @Test func `a large one goes on at a tenth of the rate`() throws {
        #expect(try tainted([(10, 41)], within: 120) == 2)
    }

    @Test func `a zone that is down is drained while another is up`() throws {
        #expect(try tainted([(0, 4), (1, 0)], within: 60) == 4)
    }

    @Test(arguments: [("True", 0, 40), ("Unknown", 0, 40), ("True", 1_000, 90)])
    func `after the control plane was away a node gets a new grace period`(
        status: String, others: Int, grace: Int
    ) {
        let start = WallTime(seconds: 1_800_000_000)
        var (observed, version) = (Observed(), 0)
        func hear(_ object: JSON, at second: Int64) {
            var object = object
            version += 1
            object["metadata"]["resourceVersion"] = .string("\(version)")
            let change = observed[Resource(object).kind].apply(object)
            observed.heartbeats.note(change, at: start.adding(seconds: second))
        }
        func writes(at second: Int64) -> Bool {
            let key = ObjectReference(.node, "", "n1")
            let now = start.adding(seconds: second)
            return !NodeLifecyclePlanner().plan(key, in: observed, at: now).isSettled
        }
        let lease: JSON = [
            "apiVersion": "coordination.k8s.io/v1", "kind": "Lease",
            "metadata": ["name": "keelson-controllers", "namespace": "kube-system"],
        ]
        let taints = ["NoSchedule", "NoExecute"].map { effect -> JSON in
            [
                "key": "node.kubernetes.io/unreachable", "effect": .string(effect),
                "timeAdded": start.json,
            ]
        }
        var node = Samples.node("n1", taints: .array(status == "True" ? [] : taints))
        node["status"]["conditions"] = [["type": "Ready", "status": .string(status)]]
        var pod = Samples.pod("p", node: "n1")
        pod["spec"]["tolerations"] = [["operator": "Exists", "tolerationSeconds": 30]]
        for object in [node, pod, lease] { hear(object, at: 0) }
        for number in 0..<others { hear(Samples.node("other-\(number)"), at: 0) }
        #expect(!writes(at: 600))
        for second in stride(from: Int64(600), through: 598 + Int64(grace), by: 2) {
            hear(lease, at: second)
            #expect(!writes(at: second))
        }
        #expect(writes(at: 602 + Int64(grace)))
    }
}
