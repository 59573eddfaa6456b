import BackupPlan
import ResourceModel
import Testing

@Suite struct RestoreSafetyTests {
    private func name(_ kind: String) -> ObjectName {
        ObjectName(kind: kind, namespace: kind == "namespaces" ? nil : "shop", name: "shop")
    }

    @Test(
        arguments: [
            (0, ["startTime": "2026-01-31T12:00:00Z"], 1),
            (6, ["startTime": "2026-01-31T12:00:00Z"], 0), (0, [:], 0),
            (
                0,
                [
                    "startTime": "2026-01-31T12:00:00Z",
                    "conditions": [["type": "Complete", "status": "True"]],
                ], 0
            ),
        ] as [(JSON, JSON, Int)])
    func `the plan warns of a Job that would repeat its only attempt`(
        limit: JSON, status: JSON, warnings: Int
    ) {
        let job: JSON = ["spec": ["backoffLimit": limit], "status": status]
        #expect(
            RestoreSelection().adjusted(job, name("jobs.batch"), over: nil).caveats.count
                == warnings)
    }

    @Test func `nothing is deleted that would take a protected claim along`() {
        var plan = PrunePlan(live: [
            name("namespaces"): ["metadata": ["uid": "n"]],
            name("statefulsets.apps"): ["metadata": ["uid": "s"]],
            name("secrets"): ["metadata": ["uid": "p"]],
            name(ObjectName.claims): ["metadata": ["uid": "c", "ownerReferences": [["uid": "s"]]]],
        ])
        let candidates = ["statefulsets.apps", "secrets", "namespaces"].map(name)
        #expect(plan.decide(candidates).deleted.count == 4)
        #expect(plan.decide([name("namespaces")]).deleted.isEmpty)
        plan.protected[name(ObjectName.claims)] = "it has data"
        #expect(plan.decide(candidates).records.map(\.action) == [.skip, .delete, .skip])
    }

    @Test(
        arguments: [
            ("persistentvolumes", "persistentVolumeReclaimPolicy", "Delete", "Retain"),
            ("statefulsets.apps", "replicas", 1, 3),
        ] as [(String, String, JSON, JSON)])
    func `a field whose saved value would delete data stays, with a warning`(
        kind: String, field: String, old: JSON, new: JSON
    ) {
        var saved: JSON = [
            "spec": ["persistentVolumeClaimRetentionPolicy": ["whenScaled": "Delete"]]
        ]
        var present = saved
        saved["spec"][field] = old
        present["spec"][field] = new
        let result = RestoreSelection().adjusted(saved, name(kind), over: present)
        #expect(result.object == present && result.caveats.count == 1)
    }
}
