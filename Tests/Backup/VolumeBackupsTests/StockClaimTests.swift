import Objects
import ResourceModel
import Testing
import VolumeBackups

@Suite struct StockClaimTests {
    @Test(
        arguments: [nil, .new, .retained, .claimed, .writing] as [FillPhase?],
        [ClaimFill.Content.files, .partial])
    func `files are replaced only with the flag and a backup`(
        phase: FillPhase?, content: ClaimFill.Content
    ) {
        for (overwrites, canBackUp) in [(false, false), (false, true), (true, false), (true, true)]
        {
            let step = ClaimFill(phase: phase, overwrites: overwrites, canBackUp: canBackUp).step(
                finding: content)
            #expect((step == .write) == (overwrites && canBackUp))
            #expect(!overwrites || step != .keep, "the flag is never ignored")
        }
    }

    @Test(
        arguments: [
            (nil, [.keep, .keep, .keep]), (.claimed, [.keep, .keep, .keep]),
            (.retained, [.write, .keep, .refuse]),
            (.new, [.write, .refuse, .refuse]), (.writing, [.write, .refuse, .refuse]),
        ] as [(FillPhase?, [ClaimFill.Step])])
    func `without the flag, the content of the volume decides`(
        phase: FillPhase?, steps: [ClaimFill.Step]
    ) {
        let fill = ClaimFill(phase: phase, overwrites: false, canBackUp: true)
        #expect([.empty, .files, .partial].map(fill.step) == steps)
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
