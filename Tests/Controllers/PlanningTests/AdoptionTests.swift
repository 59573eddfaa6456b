import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// How owners take pods in and let them go.
@Suite struct AdoptionTests {
    private let set = Samples.replicaSet(replicas: 1)

    private func plan(_ owners: [JSON]) -> Plan {
        let pod = Scene.pod("p").with(["metadata": ["ownerReferences": .array(owners)]])
        return Scene([set, pod]).plan(ReplicaSetPlanner(), set)
    }

    @Test(arguments: [("web", ["web"]), ("other", ["other", "web"])])
    func `an adopted pod names each owner once`(owner: String, owners: [String]) throws {
        let reference: JSON = [
            "apiVersion": "apps/v1", "kind": "ReplicaSet", "name": .string(owner),
            "uid": .string(owner),
        ]
        let patched = Resource(try #require(plan([reference]).patch(of: "p")))
        #expect(patched.owners.map(\.uid) == owners && patched.controller?.uid == "web")
    }

    @Test func `an owner that has changed since it was cached adopts nothing`() {
        let first = plan([]).stages.first?.map(\.write)
        #expect(first == [.patch(Resource(set).reference, ["metadata": ["resourceVersion": "1"]])])
    }

    @Test func `a StatefulSet releases a pod that has none of its names`() {
        let set = Samples.statefulSet()
        let pod = Samples.pod("xdb-0", labels: ["app": "db"]).owned(by: set)
        let plan = Scene([set, pod]).plan(StatefulSetPlanner(), set)
        #expect(plan.patch(of: "xdb-0")["metadata"]["ownerReferences"] == [])
    }

    @Test func `a ReplicationController adopts by its map of labels and deletes the surplus`() {
        let controller = Scene.object(.replicationController, "web").with([
            "spec": [
                "replicas": 1, "selector": ["app": "web"],
                "template": Samples.template(["app": "web"]),
            ]
        ])
        let plan = Scene([controller, Scene.pod("p"), Samples.pod("q")]).plan(
            ReplicationControllerPlanner(), controller)
        #expect(plan.patch(of: "p") != nil && plan.deleted == ["q"])
    }

    @Test func `a cycle of foreground deletions is broken by unblocking an owner`() {
        func deleted(_ pod: JSON) -> JSON {
            pod.terminating.with(["metadata": ["finalizers": ["foregroundDeletion"]]])
        }
        let first = deleted(Scene.pod("p")).owned(by: Scene.pod("q"))
        let second = Scene.pod("q").owned(by: first)
        let patch = Scene([first, second]).plan(GarbageCollector(), second).patch(of: "q")
        #expect(patch["metadata"]["ownerReferences"][0]["blockOwnerDeletion"] == false)
    }
}
