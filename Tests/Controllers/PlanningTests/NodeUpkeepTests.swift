import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// A node's labels and conditions, and the pods of a deleted node.
@Suite struct NodeUpkeepTests {
    @Test func `a node that never reported gets four unknown conditions`() {
        let node = Samples.node("n1")
        let conditions =
            Scene([node]).plan(NodeLifecyclePlanner(), node).status["conditions"].arrayValue ?? []
        #expect(conditions.count { $0["reason"] == "NodeStatusNeverUpdated" } == 4)
    }

    @Test(
        arguments: [(0, false, 40), (39, false, 1), (40, false, nil), (0, true, nil)]
            as [(Int64, Bool, Int64?)])
    func `running pods wait 40 seconds for a deleted node to register again`(
        seconds: Int64, isTerminating: Bool, wait: Int64?
    ) {
        let node = Samples.node("n1")
        let pod = Scene.pod("p").with(["status": ["startTime": Scene.ago(600)]])
        var scene = Scene([Samples.node("n2"), isTerminating ? pod.terminating : pod])
        scene.observed.heartbeats.note(
            .removed(Resource(node)), at: Scene.now.adding(seconds: -seconds))
        let plan = scene.plan(NodeLifecyclePlanner(), node)
        #expect(plan.requeueAfterSeconds == wait && plan.isSettled == (wait != nil))
    }
}
