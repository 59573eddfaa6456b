import BackupPlan
import BackupVolumes
import Objects
import ResourceModel
import Testing

@Suite struct StockClaimTests {
    @Test func `a workload that was saved during a restore comes back scaled up`() {
        let saved: JSON = [
            "metadata": ["annotations": ["backup.keelson.dev/paused-replicas": "3"]],
            "spec": ["replicas": 0],
        ]
        let name = ObjectName(kind: "deployments.apps", namespace: "shop", name: "web")
        #expect(AssignedFields.requestBody(saved, name, over: nil) == ["spec": ["replicas": 3]])
    }

    @Test(arguments: [
        ("keelson-backup-x", true, "pvc-1", true), ("keelson-backup-store", false, "pvc-1", false),
        ("copy", true, "pvc-1", false), ("keelson-backup-x", true, "static", false),
    ])
    func `only the storage of a backup's own clone is released`(
        name: String, isLabelled: Bool, volume: String, isOurs: Bool
    ) {
        var claim: JSON = ["metadata": ["name": .string(name), "uid": "1"]]
        if isLabelled { claim["metadata"]["labels"] = ["backup.keelson.dev/worker": "backup-2"] }
        let storage: JSON = [
            "metadata": ["name": .string(volume)], "spec": ["claimRef": ["uid": "1"]],
        ]
        #expect(WorkerMark.isProvisioned(Resource(storage), for: Resource(claim)) == isOurs)
    }
}
