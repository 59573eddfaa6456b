import Planning
import ResourceModel
import Testing

@testable import PlanningSupport

/// Who owns the claims of a StatefulSet, and how much history it keeps.
@Suite struct ClaimRetentionTests {
    private func set(replicas: JSON = 1, deleted: JSON = "Delete", scaled: JSON = "Delete") -> JSON
    {
        Samples.statefulSet([
            "replicas": replicas,
            "persistentVolumeClaimRetentionPolicy": ["whenDeleted": deleted, "whenScaled": scaled],
            "volumeClaimTemplates": [
                ["metadata": ["name": "data", "finalizers": ["example.org/keep"]]]
            ],
        ])
    }

    private var pod: JSON {
        Scene.pod("db-0").owned(by: set()).with(["metadata": ["labels": ["app": "db"]]])
    }
    private let claim = Scene.object(.persistentVolumeClaim, "data-db-0")

    /// The owners after the first write; a controller has a star.
    private func owners(of claim: JSON, under set: JSON) -> [String] {
        let patch = Scene([set, pod, claim]).plan(StatefulSetPlanner(), set).patch(of: "data-db-0")
        return Resource(claim.with(patch ?? [:])).owners.map {
            $0.name + ($0.isController ? "*" : "")
        }
    }

    @Test(
        arguments: [
            (1, "Retain", "Retain", []), (1, "Delete", "Retain", ["db*"]),
            (1, "Retain", "Delete", []),
            (0, "Retain", "Delete", ["db-0*"]), (1, "Delete", "Delete", ["db*"]),
            (0, "Delete", "Delete", ["db-0*"]), (0, "Delete", "Retain", ["db*"]),
        ] as [(JSON, JSON, JSON, [String])])
    func `the policy decides who controls a claim`(
        replicas: JSON, deleted: JSON, scaled: JSON, wanted: [String]
    ) {
        let set = set(replicas: replicas, deleted: deleted, scaled: scaled)
        for before in [claim, claim.owned(by: pod)] {
            #expect(owners(of: before, under: set) == wanted)
        }
    }

    @Test(arguments: [0, 1] as [JSON])
    func `the policy is ignored for a claim that has another controller`(replicas: JSON) {
        let claim = claim.owned(by: Scene.object(.service, "other"))
        let set = set(replicas: replicas)
        #expect(owners(of: claim, under: set) == ["other*"])
        #expect(
            Scene([set, pod, claim]).plan(StatefulSetPlanner(), set).reasons.contains(
                "ConflictingController"))
    }

    @Test func `a reference that is no controller becomes one`() {
        var claim = claim.owned(by: set())
        let reference = Resource(claim).owners[0].json.with(["controller": .null])
        claim["metadata"]["ownerReferences"] = [reference]
        #expect(owners(of: claim, under: set()) == ["db*"])
    }

    @Test func `a claim has the finalizers of its template`() {
        let created = Scene([set()]).plan(StatefulSetPlanner(), set()).created.map { Resource($0) }
        #expect(created.first { $0.name == "data-db-0" }?.finalizers == ["example.org/keep"])
    }

    @Test(arguments: [(0, 1), (-1, 3)] as [(JSON, Int)])
    func `a negative revisionHistoryLimit keeps all revisions`(limit: JSON, count: Int) throws {
        var loop = ControlLoop([StatefulSetPlanner()])
        let set = Resource(
            try loop.cluster.create(Samples.statefulSet(["revisionHistoryLimit": limit])))
        for version in 1...3 {
            loop.cluster.edit(set.reference) {
                $0["spec"]["template"] = Samples.template(["app": "db"], image: "db:\(version)")
            }
            #expect(loop.run() != nil)
        }
        #expect(loop.cluster.all(.controllerRevision).count == count)
    }
}
