import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// What becomes of pods that are evicted, or whose end no node reports.
@Suite struct PodDisruptionTests {
    private func target(since seconds: Int64, reason: JSON = "EvictionByEvictionAPI") -> JSON {
        let condition: JSON = [
            "type": "DisruptionTarget", "status": "True", "reason": reason,
            "lastTransitionTime": Scene.ago(seconds),
        ]
        return Scene.pod("p").with(["status": ["conditions": [condition]]])
    }

    /// The plan for a pod, if its change is noticed.
    private func plan(_ planner: some Planner, _ pod: JSON) -> String? {
        let scene = Scene([pod])
        let keys = planner.keys(affectedBy: Resource(pod), in: scene.observed)
        return keys.contains(Resource(pod).reference) ? scene.plan(planner, pod).description : nil
    }

    @Test func `a DisruptionTarget that no deletion follows is withdrawn after two minutes`() {
        #expect(plan(DisruptionPlanner(), target(since: 119)) == "requeue 1s")
        #expect(
            plan(DisruptionPlanner(), target(since: 120))
                == "status Pod a/p phase=Running DisruptionTarget=False")
    }

    @Test func `a DisruptionTarget stays on a pod that is ending`() {
        let failed = target(since: 500).with(["status": ["phase": "Failed"]])
        for pod in [
            failed, target(since: 500).terminating,
            target(since: 500, reason: "TerminationByKubelet"),
        ] {
            #expect(plan(DisruptionPlanner(), pod) == nil)
        }
    }

    private let budget = Scene.object(.disruptionBudget, "web").with([
        "spec": ["minAvailable": 0, "selector": ["matchLabels": ["app": "web"]]]
    ])

    @Test(arguments: [(60, 0, []), (130, 1, ["NotDeleted"])] as [(Int64, JSON, [String])])
    func `an evicted pod that stays counts as healthy again`(
        seconds: Int64, healthy: JSON, reasons: [String]
    ) {
        let budget = budget.with(["status": ["disruptedPods": ["p": Scene.ago(seconds)]]])
        let plan = Scene([budget, Scene.pod("p")]).plan(DisruptionPlanner(), budget)
        #expect(plan.status["currentHealthy"] == healthy && plan.reasons == reasons)
    }

    @Test func `a budget says that it selects no pods`() {
        #expect(Scene([budget]).plan(DisruptionPlanner(), budget).reasons == ["NoPods"])
    }

    @Test func `a deleted pod without a node fails, so that its finalizers can finish`() {
        let pod = Samples.pod("p").with(["status": ["phase": "Pending"]])
        let deleted = pod.with(["metadata": ["deletionTimestamp": Scene.ago(20)]])
        #expect(plan(PodCollector(), pod) == nil)
        #expect(plan(PodCollector(), pod.terminating) == "requeue 20s")
        #expect(plan(PodCollector(), deleted) == "status Pod a/p phase=Failed")
        #expect(plan(PodCollector(), deleted.with(["spec": ["nodeName": "n1"]])) == nil)
    }

    @Test func `evicted pods are collected before older ones`() throws {
        let old = Scene.pod("old").with(["status": ["phase": "Succeeded"]])
        let evicted = Scene.pod("evicted").with([
            "metadata": ["creationTimestamp": Scene.ago(5)],
            "status": ["phase": "Failed", "reason": "Evicted"],
        ])
        let observed = Scene([old, evicted]).observed
        let collector = PodCollector(finishedMax: 1)
        let key = try #require(collector.keys(affectedBy: Resource(old), in: observed).first)
        #expect(collector.plan(key, in: observed, at: Scene.now).deleted == ["evicted"])
    }

    private func node(ready: JSON, taint: JSON) -> JSON {
        Samples.node(
            "n1", taints: [["key": taint, "effect": "NoExecute", "timeAdded": Scene.ago(30)]]
        ).with([
            "status": [
                "conditions": [
                    ["type": "Ready", "status": ready, "lastHeartbeatTime": Scene.ago(0)]
                ]
            ]
        ])
    }

    @Test(arguments: [("Running", "Failed"), ("Succeeded", nil)] as [(JSON, JSON?)])
    func `a terminating pod on a node that is out of service fails and is removed`(
        phase: JSON, written: JSON?
    ) {
        let node = node(ready: "False", taint: "node.kubernetes.io/out-of-service")
        let pod = Scene.pod("p").terminating.with(["status": ["phase": phase]])
        let plan = Scene([node, pod, Scene.pod("q")]).plan(AttachmentPlanner(), node)
        #expect(plan.status["phase"] == written)
        #expect(plan.writes.last?.description == "remove Pod a/p")
    }

    @Test(
        arguments: [([nil, 10], false), ([60, 10], false), ([10, nil], true), ([], true)]
            as [([JSON?], Bool)])
    func `the first toleration that matches a taint decides`(seconds: [JSON?], isEvicted: Bool) {
        let node = node(ready: "True", taint: "repair")
        let tolerations = seconds.map { seconds in
            var toleration: JSON = ["key": "repair", "operator": "Exists", "effect": "NoExecute"]
            toleration["tolerationSeconds"] = seconds
            return toleration
        }
        let pod = Scene.pod("p").with(["spec": ["tolerations": .array(tolerations)]])
        #expect(
            Scene([node, pod]).plan(NodeLifecyclePlanner(), node).deleted
                == (isEvicted ? ["p"] : []))
    }

    @Test func `a pod has an Event when its node is not ready`() {
        let node = node(ready: "False", taint: "node.kubernetes.io/not-ready")
        let plan = Scene([node, Scene.pod("p")]).plan(NodeLifecyclePlanner(), node)
        #expect(plan.description.contains("warn Pod a/p NodeNotReady"))
    }
}
