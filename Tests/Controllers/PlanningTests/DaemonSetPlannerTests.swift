import Planning
import Primitives
import ResourceModel
import Testing

@testable import PlanningSupport

/// Daemon sets as Kubernetes keeps them; their pods get their nodes from the scheduler.
@Suite struct DaemonSetPlannerTests {
    private let set = ObjectReference(.daemonSet, "a", "log")

    private func loop(
        _ nodes: [JSON], _ spec: JSON = [:], isReal: Bool = false, others: [any Planner] = []
    ) throws -> ControlLoop {
        let planners: [any Planner] = [DaemonSetPlanner(), SchedulerPlanner()]
        var loop = ControlLoop(planners + others)
        loop.cluster.needsBinding = true
        for node in nodes { try loop.cluster.create(node) }
        if isReal { loop.cluster.realKinds = RealKinds() }
        var object: JSON = [
            "apiVersion": "apps/v1", "kind": "DaemonSet",
            "metadata": ["name": "log", "namespace": "a"],
            "spec": [
                "selector": ["matchLabels": ["app": "log"]],
                "template": Samples.template(["app": "log"], image: "log:1"),
            ],
        ]
        object.merge(["spec": spec])
        try loop.cluster.create(object)
        return loop
    }

    private func nodes(_ count: Int) -> [JSON] { (0..<count).map { Samples.node("n\($0)") } }

    private func rolling(_ steps: JSON) -> JSON {
        ["updateStrategy": ["type": "RollingUpdate", "rollingUpdate": steps]]
    }

    private func update(_ loop: inout ControlLoop, to image: String) {
        loop.cluster.edit(set) {
            $0["spec"]["template"] = Samples.template(["app": "log"], image: image)
        }
    }

    private func active(_ loop: ControlLoop) -> [Pod] {
        loop.cluster.all(.pod).map { Pod($0) }.filter(\.isActive)
    }

    /// The nodes that have pods, one for each pod.
    private func places(_ loop: ControlLoop) -> [String] {
        active(loop).compactMap(\.nodeName).sorted()
    }

    private func images(_ loop: ControlLoop) -> [String] {
        active(loop).compactMap { $0.json.value(at: "spec.containers")[0]["image"].stringValue }
            .sorted()
    }

    private func count(_ name: String, _ loop: ControlLoop) -> Int64 {
        loop.cluster[.daemonSet, "a", "log"]?.value(at: "status." + name).integerValue ?? 0
    }

    @Test func `each node has one pod, unless it has a taint that daemons do not tolerate`()
        throws
    {
        func tainted(_ name: String, _ key: String, _ effect: String) -> JSON {
            Samples.node(name, taints: [["key": .string(key), "effect": .string(effect)]])
        }
        var cordoned = Samples.node("cordoned")
        cordoned["spec"]["unschedulable"] = true
        var loop = try loop([
            Samples.node("plain"), cordoned, tainted("gpu", "gpu", "NoSchedule"),
            tainted("full", "node.kubernetes.io/disk-pressure", "NoSchedule"),
            tainted("silent", "node.kubernetes.io/unreachable", "NoExecute"),
            tainted("new", "node.kubernetes.io/not-ready", "NoSchedule"),
        ])
        #expect(loop.run() != nil)
        #expect(places(loop) == ["cordoned", "full", "plain", "silent"])
        #expect(
            loop.cluster[.daemonSet, "a", "log"]?["status"] == [
                "desiredNumberScheduled": 4, "currentNumberScheduled": 4, "numberMisscheduled": 0,
                "numberReady": 4, "updatedNumberScheduled": 4, "numberAvailable": 4,
                "observedGeneration": 1,
            ])
        #expect(loop.log.count { $0.contains("SuccessfulCreate: Created pod: log-") } == 4)
    }

    @Test func `pods follow the labels of nodes`() throws {
        var template = Samples.template(["app": "log"])
        template["spec"]["nodeSelector"] = ["disk": "ssd"]
        var loop = try loop(
            [Samples.node("a", labels: ["disk": "ssd"]), Samples.node("b")],
            ["template": template])
        #expect(loop.run() != nil)
        #expect(places(loop) == ["a"])
        for (name, labels) in [("a", [:]), ("b", ["disk": "ssd"])] as [(String, JSON)] {
            loop.cluster.edit(ObjectReference(.node, "", name)) {
                $0["metadata"]["labels"] = labels
            }
        }
        #expect(loop.run() != nil)
        #expect(places(loop) == ["b"])
    }

    @Test func `a taint against new pods lets the old one stay, one against all does not`() throws {
        var loop = try loop(nodes(2))
        #expect(loop.run() != nil)
        for (effect, left) in [("NoSchedule", ["n0", "n1"]), ("NoExecute", ["n1"])] {
            loop.cluster.edit(ObjectReference(.node, "", "n0")) {
                $0["spec"]["taints"] = [["key": "gpu", "effect": .string(effect)]]
            }
            #expect(loop.run() != nil)
            #expect(places(loop) == left)
            #expect(count("desiredNumberScheduled", loop) == 1)
            #expect(count("numberMisscheduled", loop) == Int64(left.count - 1))
        }
    }

    @Test func `an update leaves no old pod on a tainted node`() throws {
        var loop = try loop(nodes(2))
        #expect(loop.run() != nil)
        loop.cluster.edit(ObjectReference(.node, "", "n0")) { $0["spec"]["taints"] = [["key": "gpu", "effect": "NoSchedule"]] }
        loop.cluster.edit(ObjectReference(.daemonSet, "a", "log")) { $0["spec"]["template"]["spec"]["hostname"] = "new" }
        #expect(loop.run() != nil)
        #expect(places(loop) == ["n1"])
    }

    @Test func `a pod without room waits for its node, and goes with it`() throws {
        var loop = try loop([Samples.node("full", pods: 0), Samples.node("n")])
        #expect(loop.run() != nil)
        #expect(places(loop) == ["n"] && active(loop).count == 2)
        #expect(count("desiredNumberScheduled", loop) == 2)
        #expect(count("numberUnavailable", loop) == 1)
        loop.cluster.delete(ObjectReference(.node, "", "full"), .background)
        #expect(loop.run() != nil)
        #expect(active(loop).count == 1 && count("numberUnavailable", loop) == 0)
    }

    @Test func `an update leaves no more nodes without a pod than it may`() throws {
        var loop = try loop(nodes(5), rolling(["maxUnavailable": "40%"]))
        #expect(loop.run() != nil)
        update(&loop, to: "log:2")
        var least = 5
        for _ in 0..<100 where loop.run(roundsMax: 1) == nil {
            least = min(least, active(loop).count(where: \.isReady))
        }
        #expect(least == 3)
        #expect(images(loop) == Array(repeating: "log:2", count: 5))
        #expect(count("updatedNumberScheduled", loop) == 5)
        #expect(count("observedGeneration", loop) == 2)
    }

    @Test func `a version that does not become ready stops the update`() throws {
        var loop = try loop(nodes(4))
        #expect(loop.run() != nil)
        loop.cluster.edit(set) {
            $0["spec"]["template"] = Samples.template(
                ["app": "log"], image: "log:2", behaviour: "never-ready")
        }
        #expect(loop.run() != nil)
        #expect(images(loop) == ["log:1", "log:1", "log:1", "log:2"])
        let node = ObjectReference(.node, "", active(loop).first { !$0.isReady }?.nodeName ?? "")
        for taints: JSON in [[["key": "gpu", "effect": "NoSchedule"]], []] {
            loop.cluster.edit(node) { $0["spec"]["taints"] = taints }
            #expect(loop.run() != nil)
            #expect(images(loop) == ["log:1", "log:1", "log:1", "log:2"])
        }
        update(&loop, to: "log:3")
        #expect(loop.run() != nil)
        #expect(images(loop) == Array(repeating: "log:3", count: 4))
    }

    @Test func `with a surge the new pod comes before the old one goes`() throws {
        var loop = try loop(nodes(3), rolling(["maxSurge": 1, "maxUnavailable": 0]))
        #expect(loop.run() != nil)
        update(&loop, to: "log:2")
        var (least, most) = (3, 3)
        for _ in 0..<100 where loop.run(roundsMax: 1) == nil {
            least = min(least, active(loop).count(where: \.isReady))
            most = max(most, active(loop).count)
        }
        #expect(least == 3 && most == 4)
        #expect(images(loop) == Array(repeating: "log:2", count: 3))
        #expect(places(loop) == ["n0", "n1", "n2"])
    }

    @Test(arguments: ["0%", "many"])
    func `an update goes on whatever its limits say`(limit: String) throws {
        var loop = try loop(
            nodes(2), rolling(["maxSurge": .string(limit), "maxUnavailable": .string(limit)]))
        #expect(loop.run() != nil)
        update(&loop, to: "log:2")
        #expect(loop.run() != nil)
        #expect(images(loop) == ["log:2", "log:2"])
    }

    @Test func `with OnDelete pods are of the new template once somebody deletes them`() throws {
        var loop = try loop(nodes(2), ["updateStrategy": ["type": "OnDelete"]])
        #expect(loop.run() != nil)
        update(&loop, to: "log:2")
        #expect(loop.run() != nil)
        #expect(images(loop) == ["log:1", "log:1"])
        #expect(count("updatedNumberScheduled", loop) == 0)
        loop.cluster.delete(active(loop)[0].reference, .background)
        #expect(loop.run() != nil)
        #expect(images(loop) == ["log:1", "log:2"])
    }

    @Test func `a pod that has failed is made anew, after a while`() throws {
        var loop = try loop(nodes(1))
        #expect(loop.run() != nil)
        let pod = try #require(active(loop).first)
        loop.cluster.edit(pod.reference) { $0["status"]["phase"] = "Failed" }
        #expect(loop.run() != nil)
        #expect(places(loop) == ["n0"] && loop.cluster.all(.pod).count == 1)
        let next = try #require(active(loop).first)
        #expect(next.uid != pod.uid && next.creation.seconds(since: pod.creation) >= 10)
        #expect(loop.log.contains { $0.contains("FailedDaemonPod: Found failed daemon pod") })
    }

    @Test func `a pod that it selects is adopted, and released when it no longer does`() throws {
        var loop = try loop(nodes(1), ["updateStrategy": ["type": "OnDelete"]])
        try loop.cluster.create(Samples.pod("mine", labels: ["app": "log"], node: "n0"))
        #expect(loop.run() != nil)
        #expect(loop.cluster.all(.pod).map(\.name) == ["mine"])
        #expect(loop.cluster.all(.pod)[0].controller?.name == "log")
        loop.cluster.edit(ObjectReference(.pod, "a", "mine")) {
            $0["metadata"]["labels"] = ["app": "debug"]
        }
        #expect(loop.run() != nil)
        #expect(places(loop) == ["n0", "n0"])
        #expect(loop.cluster[.pod, "a", "mine"].map(Resource.init)?.owners.isEmpty == true)
    }

    @Test func `a pod that runs stays, and an older one that waits for room goes`() throws {
        var loop = try loop(
            [Samples.node("full", pods: 0)], ["updateStrategy": ["type": "OnDelete"]])
        #expect(loop.run() != nil)
        #expect(active(loop).count == 1 && places(loop).isEmpty)
        try loop.cluster.create(Samples.pod("mine", labels: ["app": "log"], node: "full"))
        #expect(loop.run() != nil)
        #expect(loop.cluster.all(.pod).map(\.name) == ["mine"])
        #expect(places(loop) == ["full"])
    }

    @Test func `a deletion in the foreground takes the pods along`() throws {
        var loop = try loop(nodes(3), others: [GarbageCollector()])
        #expect(loop.run() != nil)
        loop.cluster.delete(set, .foreground)
        #expect(loop.run() != nil)
        #expect(loop.cluster.all(.pod).isEmpty && loop.cluster.all(.daemonSet).isEmpty)
    }

    @Test func `what it makes is valid, and stays on its node whatever the template says`() throws {
        var template = Samples.template(["app": "log"])
        template["spec"]["tolerations"] = [
            [
                "key": "node.kubernetes.io/not-ready", "operator": "Exists", "effect": "NoExecute",
                "tolerationSeconds": 5,
            ],
            ["key": "gpu", "operator": "Exists"],
        ]
        var loop = try loop(nodes(2), ["template": template], isReal: true)
        #expect(loop.run() != nil)
        #expect(loop.cluster.refusals.isEmpty)
        #expect(places(loop) == ["n0", "n1"])
        let tolerations = active(loop)[0].json.value(at: "spec.tolerations").arrayValue ?? []
        #expect(tolerations.count == 7)
        #expect(!tolerations.contains { $0["tolerationSeconds"] != nil })
    }

    @Test func `a refused pod is told of`() throws {
        var loop = try loop(nodes(2))
        loop.cluster.podsMax = 1
        for _ in 0..<10 { _ = loop.run(roundsMax: 1) }
        #expect(active(loop).count == 1)
        #expect(loop.log.contains { $0.contains("FailedCreate: Error creating: ") })
        loop.cluster.podsMax = 2
        #expect(loop.run() != nil)
        #expect(places(loop) == ["n0", "n1"])
    }

    @Test func `who knows an old template alone deletes nothing`() throws {
        var loop = try loop(nodes(2))
        #expect(loop.run() != nil)
        let old = try #require(loop.cluster[.daemonSet, "a", "log"])
        update(&loop, to: "log:2")
        #expect(loop.run() != nil)
        var observed = Observed()
        _ = observed[.daemonSet].apply(old)
        for kind in [GroupVersionKind.pod, .node, .controllerRevision] {
            _ = observed[kind].replace(
                with: loop.cluster.all(kind).map(\.json), resourceVersion: loop.cluster.version)
        }
        let plan = DaemonSetPlanner().plan(set, in: observed, at: loop.cluster.now)
        #expect(plan.writes.last?.description.hasPrefix("delete Pod") == true)
        // To be refused is what is expected.
        let answer = try? loop.cluster.perform(plan.writes[0])
        #expect(answer == nil)
    }

    @Test func `whatever dies or lags, no node ever has two, and all get the last template`()
        throws
    {
        for seed in 0..<60 {
            var random = SplitMix64(seed: UInt64(seed))
            let count = 1 + random.below(5)
            var loop = try loop(nodes(count))
            loop.lag = random.split()
            loop.writesBeforeCrash = random.below(30)
            for version in 2..<5 {
                update(&loop, to: "log:\(version)")
                for pod in loop.cluster.all(.pod) where random.chance(0.2) {
                    loop.cluster.delete(pod.reference, .background)
                }
                #expect(loop.run(roundsMax: 400) != nil, "seed \(seed): no end")
                #expect(Set(images(loop)) == ["log:\(version)"], "seed \(seed)")
                #expect(places(loop).count == count, "seed \(seed)")
            }
            // A node's pods have one slot, so that there cannot be two of them.
            let pods = loop.cluster.history.map(\.object).filter { $0["kind"] == "Pod" }
            #expect(Set(pods.map { PodSlot.identity(of: $0["metadata"]) }).count == count, "seed \(seed)")
            // And no name comes back.
            #expect(Set(pods.map { Resource($0).name }).count == Set(pods.map { Resource($0).uid }).count)
        }
    }

    @Test func `a pod that has succeeded is replaced too`() {
        let set = Samples.replicaSet(replicas: 1).with(["kind": "DaemonSet"])
        let pod = Scene.pod("p").owned(by: set).with(["status": ["phase": "Succeeded"]])
        let plan = Scene([set, pod, Samples.node("n1")]).plan(DaemonSetPlanner(), set)
        #expect(plan.deleted == ["p"] && plan.reasons.first == "SucceededDaemonPod")
    }
}
