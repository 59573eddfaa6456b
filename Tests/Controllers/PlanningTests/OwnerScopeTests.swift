import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// How the garbage collector treats the scope of an owner and the finalizers of a dependent.
@Suite struct OwnerScopeTests {
    private let role = GroupVersionKind(
        group: "rbac.authorization.k8s.io", version: "v1", kind: "ClusterRole")

    @Test(arguments: [
        ("example.org/keep", ""), ("orphan", " Orphan"), ("foregroundDeletion", " Foreground"),
    ])
    func `a dependent's own finalizer decides what becomes of its dependents`(
        finalizer: String, policy: String
    ) {
        let set = Scene.object(.replicaSet, "web").owned(by: Scene.object(.deployment, "gone"))
            .with(["metadata": ["finalizers": [.string(finalizer)]]])
        let plan = Scene([set, Scene.object(.deployment, "other")]).plan(GarbageCollector(), set)
        #expect(plan.description == "delete ReplicaSet a/web" + policy)
    }

    @Test(arguments: [
        ("scheduling.k8s.io", "PriorityClass"), ("storage.k8s.io", "CSIDriver"), ("", "Namespace"),
    ])
    func `a cluster-scoped object goes with any cluster-scoped owner`(group: String, name: String) {
        let kind = GroupVersionKind(group: group, version: "v1", kind: name)
        let dependent = Scene.object(role, "reader", in: "").owned(
            by: Scene.object(kind, "gone", in: ""))
        let scene = Scene([dependent, Scene.object(kind, "other", in: "")])
        #expect(scene.plan(GarbageCollector(), dependent).deleted == ["reader"])
    }

    @Test func `an owner in another namespace is reported`() {
        let owner = Scene.object(.deployment, "web", in: "b")
        for (object, deleted) in [
            (Scene.pod("p"), ["p"]), (Scene.object(role, "reader", in: ""), []),
        ] {
            let plan = Scene([owner, object.owned(by: owner)]).plan(GarbageCollector(), object)
            #expect(plan.reasons == ["OwnerRefInvalidNamespace"] && plan.deleted == deleted)
        }
    }
}
