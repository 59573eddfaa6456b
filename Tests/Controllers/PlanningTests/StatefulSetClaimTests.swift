import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// The storage of a stateful set's pods.
@Suite struct StatefulSetClaimTests {
    private let set = ObjectReference(.statefulSet, "a", "db")

    private func loop(_ policy: String = "Retain") throws -> ControlLoop {
        var loop = ControlLoop([StatefulSetPlanner(), GarbageCollector()])
        try loop.cluster.create(
            Samples.statefulSet([
                "persistentVolumeClaimRetentionPolicy": ["whenDeleted": .string(policy)],
                "volumeClaimTemplates": [
                    [
                        "metadata": ["name": "data", "labels": ["tier": "back"]],
                        "spec": ["accessModes": ["ReadWriteOnce"]],
                    ]
                ],
            ]))
        return loop
    }

    private func claims(_ loop: ControlLoop) -> [Resource] {
        loop.cluster.all(.persistentVolumeClaim)
    }

    private func scale(_ loop: inout ControlLoop, to count: Int64) {
        loop.cluster.edit(set) { $0["spec"]["replicas"] = .integer(count) }
        #expect(loop.run() != nil)
        #expect(loop.cluster.all(.pod).count == Int(count))
    }

    @Test(arguments: [("Retain", "Delete", [String]()), ("Delete", "Retain", ["db"])])
    func `a surplus pod keeps its claim while scaling down is stalled`(whenDeleted: String, whenScaled: String, owners: [String]) throws {
        var loop = try loop()
        #expect(loop.run() != nil)
        let held = ObjectReference(.pod, "a", "db-0")
        loop.cluster.edit(held) { $0["metadata"]["finalizers"] = ["tests/wait"] }
        loop.cluster.delete(held, .background)
        #expect(loop.run() != nil)
        loop.cluster.edit(set) {
            $0["spec"]["replicas"] = 1
            $0["spec"]["persistentVolumeClaimRetentionPolicy"] = ["whenDeleted": .string(whenDeleted), "whenScaled": .string(whenScaled)]
        }
        #expect(loop.run() != nil)
        #expect(claims(loop).map { $0.owners.map(\.name) } == [owners, owners, owners])
    }

    @Test func `each pod has claims of its own, which stay when it goes`() throws {
        var loop = try loop()
        #expect(loop.run() != nil)
        let before = claims(loop)
        #expect(before.map(\.name) == ["data-db-0", "data-db-1", "data-db-2"])
        for claim in before {
            #expect(claim.labels["tier"] == "back" && claim.labels["app"] == "db")
            #expect(claim.json.value(at: "spec.accessModes") == ["ReadWriteOnce"])
            #expect(claim.owners.isEmpty)
        }
        let pod = try #require(loop.cluster[.pod, "a", "db-1"])
        let volume: JSON = [
            "name": "data", "persistentVolumeClaim": ["claimName": "data-db-1"],
        ]
        #expect(pod.value(at: "spec.volumes") == [volume])
        #expect(
            loop.log.contains(
                "event StatefulSet a/db SuccessfulCreate: "
                    + "create Claim data-db-0 Pod db-0 in StatefulSet db success"))
        scale(&loop, to: 1)
        scale(&loop, to: 3)
        #expect(claims(loop).map(\.uid) == before.map(\.uid))
        loop.cluster.delete(set, .background)
        #expect(loop.run() != nil)
        #expect(loop.cluster.all(.pod).isEmpty && claims(loop).count == 3)
    }

    @Test(arguments: ["Delete", "Retain"])
    func `claims go with a surplus pod if the set says so, and not with a replaced one`(
        _ whenDeleted: String
    ) throws {
        var loop = try loop(whenDeleted)
        loop.cluster.edit(set) {
            $0["spec"]["persistentVolumeClaimRetentionPolicy"]["whenScaled"] = "Delete"
        }
        #expect(loop.run() != nil)
        let before = claims(loop).map(\.uid)
        loop.cluster.delete(ObjectReference(.pod, "a", "db-0"), .background)
        scale(&loop, to: 2)
        #expect(claims(loop).map(\.uid) == Array(before.prefix(2)))

        // The pod is wanted again before it has gone.
        let held = ObjectReference(.pod, "a", "db-1")
        loop.cluster.edit(held) { $0["metadata"]["finalizers"] = ["tests/wait"] }
        loop.cluster.edit(set) { $0["spec"]["replicas"] = 1 }
        #expect(loop.run() != nil)
        #expect(claims(loop).last?.owners.map(\.name) == ["db-1"])
        scale(&loop, to: 2)
        loop.cluster.edit(held) { $0["metadata"]["finalizers"] = nil }
        scale(&loop, to: 3)
        #expect(claims(loop).map(\.uid).filter(before.contains) == Array(before.prefix(2)))
    }

    @Test(arguments: [("Pending", 1), ("Running", 0)])
    func `a missing claim is made again for a pod that is pending`(phase: String, count: Int) throws {
        var loop = try loop()
        #expect(loop.run() != nil)
        var pod = try #require(loop.cluster.objects[ObjectReference(.pod, "a", "db-0")])
        pod["status"]["phase"] = .string(phase)
        var observed = Observed()
        _ = observed[.statefulSet].replace(with: loop.cluster.all(.statefulSet).map(\.json), resourceVersion: 100)
        _ = observed[.pod].replace(with: [pod], resourceVersion: 100)
        let plan = StatefulSetPlanner().plan(set, in: observed, at: loop.cluster.now)
        #expect(plan.writes.count { $0.description.contains("PersistentVolumeClaim a/data-db-0") } == count)
    }

    @Test func `a pod does not come back to a claim that is on its way out`() throws {
        var loop = try loop()
        #expect(loop.run() != nil)
        let old = try #require(claims(loop).first)
        loop.cluster.edit(old.reference) { $0["metadata"]["finalizers"] = ["tests/wait"] }
        loop.cluster.delete(old.reference, .background)
        loop.cluster.delete(ObjectReference(.pod, "a", "db-0"), .background)
        #expect(loop.run() != nil)
        #expect(loop.cluster.all(.pod).map(\.name) == ["db-1", "db-2"])
        loop.cluster.edit(old.reference) { $0["metadata"]["finalizers"] = nil }
        #expect(loop.run() != nil)
        #expect(loop.cluster.all(.pod).count == 3 && claims(loop).count == 3)
        #expect(claims(loop).first?.uid != old.uid)
    }

    // `data` of a set `db-x` and `data-db` of a set `x` are claims of the same names. Nothing said
    // why there was no pod.
    @Test func `a set says which other one has the claim of its pod`() throws {
        var loop = try loop()
        var other = Samples.statefulSet()
        other["metadata"]["name"] = "other"
        other["spec"]["replicas"] = 0
        let owner = Resource(try loop.cluster.create(other))
        let reference: JSON = [
            "apiVersion": "apps/v1", "kind": "StatefulSet", "name": "other",
            "uid": .string(owner.uid),
        ]
        try loop.cluster.create([
            "apiVersion": "v1", "kind": "PersistentVolumeClaim",
            "metadata": ["name": "data-db-0", "namespace": "a", "ownerReferences": [reference]],
        ])
        #expect(loop.run() != nil)
        #expect(loop.cluster.all(.pod).isEmpty)
        #expect(
            loop.log.contains(
                "warn StatefulSet a/db FailedCreate: "
                    + "create Pod db-0 in StatefulSet db failed error: "
                    + "persistentvolumeclaim \"data-db-0\" belongs to StatefulSet other"))
    }

    // It was let go, and stayed when the set was deleted.
    @Test func `a claim that others have tied to the set stays tied`() throws {
        var loop = try loop()
        let owner = try #require(loop.cluster[.statefulSet, "a", "db"].map { Resource($0) })
        let reference: JSON = [
            "apiVersion": "apps/v1", "kind": "StatefulSet", "name": "db",
            "uid": .string(owner.uid),
        ]
        try loop.cluster.create([
            "apiVersion": "v1", "kind": "PersistentVolumeClaim",
            "metadata": ["name": "cache", "namespace": "a", "ownerReferences": [reference]],
        ])
        #expect(loop.run() != nil)
        let claim = loop.cluster[.persistentVolumeClaim, "a", "cache"]
        #expect(claim?.value(at: "metadata.ownerReferences") == [reference])
    }

    @Test(arguments: ["Delete", "Retain"])
    func `claims go with the set if it says so at its end`(_ policy: String) throws {
        var loop = try loop(policy == "Delete" ? "Retain" : "Delete")
        #expect(loop.run() != nil)
        loop.cluster.edit(set) {
            $0["spec"]["persistentVolumeClaimRetentionPolicy"] = ["whenDeleted": .string(policy)]
        }
        #expect(loop.run() != nil)
        loop.cluster.delete(set, .background)
        #expect(loop.run() != nil)
        #expect(claims(loop).count == (policy == "Delete" ? 0 : 3))
    }
}
