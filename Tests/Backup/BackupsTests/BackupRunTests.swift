import BackupCatalog
import Messages
import Testing

@testable import BackupScheduling

struct BackupRunTests {
    @Test(
        arguments: [
            (false, nil, 0, .save), (true, nil, 0, .askVolumes),
            (true, 0, 5, .wait(["claim shop/data", "model shop/m"])),
            (true, 0, 10, .wait(["claim shop/data"])), (true, 0, 100, .save), (true, 500, 0, .save),
        ] as [(Bool, Int64?, Int64, BackupRun.Step)])
    func `the volumes go first, and what is late is not waited for beyond its limit`(
        savesVolumes: Bool, since: Int64?, now: Int64, step: BackupRun.Step
    ) {
        let run = BackupRun(
            purpose: .scheduled, savesVolumes: savesVolumes, sinceMilliseconds: since,
            volumeWaitMilliseconds: 100, fileWaitMilliseconds: 10)
        let contents = BackupRecord(
            claims: [
                .init(namespace: "shop", name: "data", isPending: true),
                .init(namespace: "shop", name: "failed", hasFailed: true),
            ], files: [.init(name: "model shop/m", isPending: true)])
        #expect(run.next(nowMilliseconds: now) { contents } == step)
    }

    @Test(
        arguments: [
            (["shop/saved"], .save), (["shop/saved", "shop/data"], .wait(["claim shop/data"])),
            (["shop/saved", "shop/failed"], .fail(["claim shop/failed: its node is not ready"])),
        ] as [(Set<String>, BackupRun.Step)])
    func `a run for some claims needs the data of each, and waits for no model`(
        claims: Set<String>, step: BackupRun.Step
    ) {
        let run = BackupRun(
            purpose: .beforeCommit, savesVolumes: true, claims: claims, sinceMilliseconds: 0)
        let contents = BackupRecord(
            claims: [
                .init(namespace: "shop", name: "saved", backup: "1"),
                .init(namespace: "shop", name: "data", isPending: claims.contains("shop/data")),
                .init(namespace: "shop", name: "failed", missing: "its node is not ready"),
            ], files: [.init(name: "model shop/m", isPending: true)])
        #expect(run.next(nowMilliseconds: 1) { contents } == step)
    }
}
