import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

@Suite struct NodeLifecyclePlannerTests {
    private let node = ObjectReference(.node, "", "n1")
    private let pod = ObjectReference(.pod, "a", "p")

    /// A node that has just been heard of, with a pod on it.
    private func loop() throws -> ControlLoop {
        var loop = ControlLoop([NodeLifecyclePlanner()])
        var node = Samples.node("n1")
        node["status"]["conditions"] = [["type": "Ready", "status": "True"]]
        try loop.cluster.create(node)
        // Without a ready node nothing is evicted.
        var other = Samples.node("n2")
        other["status"]["conditions"] = [
            ["type": "Ready", "status": "True", "lastHeartbeatTime": "2999-01-01T00:00:00Z"]
        ]
        try loop.cluster.create(other)
        try loop.cluster.create(Samples.pod("p", node: "n1"))
        try loop.cluster.create([
            "apiVersion": "coordination.k8s.io/v1", "kind": "Lease",
            "metadata": ["name": "n1", "namespace": "kube-node-lease"],
            "spec": ["renewTime": loop.cluster.now.json],
        ])
        #expect(loop.run() != nil)
        return loop
    }

    private func taints(_ loop: ControlLoop) -> [String] {
        (loop.cluster[.node, "", "n1"]?.value(at: "spec.taints").arrayValue ?? []).map {
            "\($0["key"].stringValue ?? ""):\($0["effect"].stringValue ?? "")"
        }
    }

    private func ready(_ loop: ControlLoop, _ object: ObjectReference) -> String {
        let list = loop.cluster.objects[object]?.value(at: "status.conditions").arrayValue ?? []
        return list.first { $0["type"] == "Ready" }["status"].stringValue ?? "-"
    }

    private func heartbeat(_ loop: inout ControlLoop, status: String) {
        let now = loop.cluster.now
        loop.cluster.edit(ObjectReference(.leaseResource, "kube-node-lease", "n1")) {
            $0["spec"]["renewTime"] = now.json
        }
        loop.cluster.edit(node) {
            $0["status"]["conditions"] = [["type": "Ready", "status": .string(status)]]
        }
    }

    @Test func `a node that renews its lease is left alone`() throws {
        var loop = try loop()
        loop.cluster.now = loop.cluster.now.adding(seconds: 30)
        let plan = loop.plans()[0].1
        #expect(plan.isSettled && (1...11).contains(plan.requeueAfterSeconds ?? 0))
    }

    /// How many seconds its clock is ahead.
    @Test(arguments: [-1_000, 0, 1_000] as [Int64])
    func `a node is judged by when it was heard of, not by its own clock`(ahead: Int64) {
        let start = WallTime(seconds: 1_800_000_000)
        var observed = Observed()
        func hear(_ object: JSON, version: Int, after seconds: Int64) {
            var object = object
            object["metadata"]["resourceVersion"] = .string("\(version)")
            let change = observed[Resource(object).kind].apply(object)
            observed.heartbeats.note(change, at: start.adding(seconds: seconds))
        }
        func isSilent(after seconds: Int64) -> Bool {
            let now = start.adding(seconds: seconds)
            return !NodeLifecyclePlanner().plan(node, in: observed, at: now).isSettled
        }
        func lease(after seconds: Int64) -> JSON {
            [
                "apiVersion": "coordination.k8s.io/v1", "kind": "Lease",
                "metadata": ["name": "n1", "namespace": "kube-node-lease"],
                "spec": ["renewTime": start.adding(seconds: seconds + ahead).json],
            ]
        }
        var object = Samples.node("n1")
        object["status"]["conditions"] = [
            [
                "type": "Ready", "status": "True",
                "lastHeartbeatTime": start.adding(seconds: ahead).json,
            ]
        ]
        hear(object, version: 1, after: 0)
        hear(lease(after: 0), version: 2, after: 0)
        #expect(!isSilent(after: 30))
        hear(lease(after: 35), version: 3, after: 35)
        #expect(!isSilent(after: 70))
        // A change that says nothing new of the node's life.
        object["metadata"]["labels"] = ["a": "b"]
        hear(object, version: 4, after: 70)
        #expect(isSilent(after: 76))
    }

    @Test func `a pod that cannot be written keeps no others on a lost node`() {
        let taints = ["NoSchedule", "NoExecute"].map { effect -> JSON in
            [
                "key": "node.kubernetes.io/unreachable", "effect": .string(effect),
                "timeAdded": "2020-01-01T00:00:00Z",
            ]
        }
        var objects = [Samples.node("n1", taints: .array(taints))]
        objects[0]["status"]["conditions"] = .array(
            ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"].map { ["type": .string($0), "status": "Unknown"] })
        for name in ["a", "b"] {
            var pod = Samples.pod(name, node: "n1")
            pod["status"]["conditions"] = [["type": "Ready", "status": "True"]]
            objects.append(pod)
        }
        var observed = Observed()
        for (index, object) in objects.enumerated() {
            var object = object
            object["metadata"]["resourceVersion"] = .string("\(index + 1)")
            _ = observed[Resource(object).kind].apply(object)
        }
        observed.refused = [ObjectReference(.pod, "a", "a")]
        let now = WallTime(seconds: 1_800_000_000)
        let plan = NodeLifecyclePlanner().plan(node, in: observed, at: now)
        // First its status, then its deletion.
        #expect(plan.writes.map { $0.object?.name } == ["b", "b", "a", "a"])
    }

    @Test func `a silent node becomes unknown, is tainted, and its pods do not count as ready`()
        throws
    {
        var loop = try loop()
        let spoke = loop.cluster.now.json
        loop.cluster.edit(node) { node in
            node["status"]["conditions"] = [
                ["type": "Ready", "status": "True", "lastHeartbeatTime": spoke]
            ]
        }
        loop.cluster.now = loop.cluster.now.adding(seconds: 60)
        #expect(loop.run() != nil)
        #expect(ready(loop, node) == "Unknown" && ready(loop, pod) == "False")
        let conditions = loop.cluster.objects[node]?.value(at: "status.conditions").arrayValue
        #expect(conditions?.first?["lastHeartbeatTime"] == spoke)
        #expect(taints(loop) == [
            "node.kubernetes.io/unreachable:NoSchedule", "node.kubernetes.io/unreachable:NoExecute",
        ])
        let event = "event Node n1 NodeNotReady: Node n1 status is now: NodeNotReady"
        #expect(loop.log.contains(event))

        heartbeat(&loop, status: "True")
        #expect(loop.run() != nil)
        #expect(taints(loop).isEmpty && loop.cluster[.pod, "a", "p"] != nil)
    }

    @Test func `a node that says that it is not ready is tainted so, other taints stay`() throws {
        var loop = try loop()
        loop.cluster.edit(node) {
            $0["spec"]["taints"] = [["key": "own", "effect": "NoSchedule"]]
        }
        heartbeat(&loop, status: "False")
        #expect(loop.run() != nil)
        #expect(taints(loop) == [
            "own:NoSchedule", "node.kubernetes.io/not-ready:NoSchedule",
            "node.kubernetes.io/not-ready:NoExecute",
        ])
    }

    private static let tolerations: [(JSON, Int64?)] = [
        ([], 300),
        ([["operator": "Exists"]], nil),
        ([["key": "node.kubernetes.io/unreachable", "operator": "Exists",
            "effect": "NoExecute", "tolerationSeconds": 20]], 20),
        ([["key": "node.kubernetes.io/unreachable", "operator": "Exists",
            "effect": "NoSchedule"]], 300),
    ]

    @Test(arguments: tolerations.indices)
    func `a pod leaves a silent node when it no longer puts up with it`(index: Int) throws {
        let (tolerations, seconds) = Self.tolerations[index]
        var loop = try loop()
        loop.cluster.edit(pod) { $0["spec"]["tolerations"] = tolerations }
        loop.cluster.now = loop.cluster.now.adding(seconds: 60)
        for _ in 0..<3 { _ = loop.run(roundsMax: 1) }
        let start = loop.cluster.now
        while loop.cluster[.pod, "a", "p"] != nil, loop.cluster.now.seconds(since: start) < 1000 {
            _ = loop.run(roundsMax: 1)
            loop.cluster.now = loop.cluster.now.adding(seconds: 5)
        }
        let taken = loop.cluster.now.seconds(since: start)
        if let seconds {
            #expect((seconds - 35...seconds + 35).contains(taken))
        } else {
            #expect(taken >= 1000)
        }
    }

    @Test func `a taint that a user sets drives pods away at once`() throws {
        var loop = try loop()
        loop.cluster.edit(node) {
            $0["spec"]["taints"] = [["key": "drain", "effect": "NoExecute"]]
        }
        #expect(loop.run() != nil)
        #expect(loop.cluster[.pod, "a", "p"] == nil)
        #expect(loop.log.contains("delete Pod a/p"))
    }

    @Test func `a pod leaves when it no longer puts up with a taint that a user has set`() throws {
        var loop = try loop()
        loop.cluster.edit(pod) {
            $0["spec"]["tolerations"] = [
                ["key": "drain", "operator": "Exists", "tolerationSeconds": 20]
            ]
        }
        loop.cluster.edit(node) {
            $0["spec"]["taints"] = [["key": "drain", "effect": "NoExecute"]]
        }
        let start = loop.cluster.now
        #expect(loop.run() != nil)
        #expect(loop.cluster[.pod, "a", "p"] == nil)
        // Long before it would have left because the node is silent.
        #expect(loop.cluster.now.seconds(since: start) < 100)
    }

    @Test func `a pod that came after a taint stays as long as it puts up with it`() throws {
        var loop = try loop()
        let start = loop.cluster.now
        loop.cluster.edit(node) {
            $0["spec"]["taints"] = [
                ["key": "drain", "effect": "NoExecute", "timeAdded": start.json]
            ]
        }
        loop.cluster.now = start.adding(seconds: 25)
        var late = Samples.pod("late", node: "n1")
        late["spec"]["tolerations"] = [
            ["key": "drain", "operator": "Exists", "tolerationSeconds": 20]
        ]
        try loop.cluster.create(late)
        _ = loop.run(roundsMax: 1)
        #expect(loop.cluster.all(.pod).map(\.name) == ["late"])
        #expect(loop.run() != nil)
        #expect(loop.cluster.all(.pod).isEmpty)
    }

    // The API server lists what is no JSON as an object with nothing in it.
    @Test func `a node that cannot be read is not taken for gone`() throws {
        let loop = try loop()
        let object = try #require(loop.cluster.objects[pod])
        let unreadable: JSON = ["apiVersion": "v1", "kind": "Node"]
        var observed = Observed()
        _ = observed[.pod].replace(with: [object], resourceVersion: 100)
        _ = observed[.node].replace(with: [unreadable], resourceVersion: 100)
        let plan = NodeLifecyclePlanner().plan(node, in: observed, at: loop.cluster.now)
        #expect(plan.description == "requeue 1s")
    }

    @Test func `a pod of a deleted node fails as disrupted before it is removed`() throws {
        let loop = try loop()
        var observed = Observed()
        _ = observed[.pod].replace(with: [try #require(loop.cluster.objects[pod])], resourceVersion: 100)
        _ = observed[.node].replace(with: [], resourceVersion: 100)
        let plan = NodeLifecyclePlanner().plan(node, in: observed, at: loop.cluster.now.adding(seconds: 40))
        guard case .updateStatus(_, let status, _)? = plan.writes.first else {
            Issue.record("\(plan)")
            return
        }
        #expect(status["phase"] == "Failed" && Conditions(of: ["status": status]).isTrue("DisruptionTarget"))
    }

    @Test func `pods of a node that is no more go once they are 40 seconds old`() throws {
        var loop = try loop()
        loop.cluster.delete(node, .background)
        loop.cluster.needsBinding = true
        #expect(loop.run() != nil)
        // The node of a new pod may be about to register.
        #expect(loop.log == [])
        loop.cluster.now = loop.cluster.now.adding(seconds: 40)
        #expect(loop.run() != nil)
        #expect(loop.log.count == 2 && loop.log.last == "remove Pod a/p")
        #expect(loop.cluster[.pod, "a", "p"] == nil)
    }
}
