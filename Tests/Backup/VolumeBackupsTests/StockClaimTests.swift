import Objects
import ResourceModel
import Testing
import VolumeBackups

@Suite struct StockClaimTests {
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
