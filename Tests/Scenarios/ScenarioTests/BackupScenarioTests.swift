import Foundation
import TestSupport
import TestThreads
import Testing

/// Backups, volumes, and the data of earlier releases.
@Suite(.ownThreads, .serialized, .enabled(if: TestHost.isRoot, "network namespaces need root"))
struct BackupScenarioTests {
    @Test(arguments: [
        "Backup/recovery", "Backup/volumes", "Backup/recovery-file", "Backup/schedule",
    ])
    func `the scenario passes`(name: String) throws { try Scenario.run(name) }

    @Test func `teams lose no committed row that is not reported`() throws {
        try Scenario.run("Backup/team-life", "one", "1", "2")
    }

    @Test(arguments: ["Node/csi", "Node/nfs"])
    func `storage outside the node is mounted`(name: String) throws { try Scenario.run(name) }

    @Test func `a released cluster comes back with its workloads, volumes and canary`() throws {
        try Scenario.run("Upgrades/released", "959ea89")
    }

    @Test func `a released volume backup restores`() throws {
        try Scenario.run("Upgrades/released-volumes", "a6afa5f")
    }

    @Test func `a released upload is served`() throws {
        try Scenario.run("Upgrades/released-uploads", "7364003")
    }

    @Test func `a released model keeps its lock, and a released restore point applies`() throws {
        try Scenario.run("Upgrades/released-revisions", "5a81f3e4")
    }

    @Test(arguments: ["cbfe913c", "4a1a3ae6"])
    func `a released server keeps its set, settings, upgrade and named backup`(commit: String)
        throws
    {
        try Scenario.run("Upgrades/released-server", commit)
    }

    @Test(
        .enabled(
            if: ["kubernetes/bin/kubelet", "seaweedfs/bin/weed"].allSatisfy {
                FileManager.default.isExecutableFile(atPath: BuiltPrograms.tools + "/" + $0)
            }, "needs Kubernetes and SeaweedFS from `make tools`"))
    func `a volume of a stock Kubernetes is backed up between hooks, and copied`() throws {
        try Scenario.run("Backup/stock-volumes", "short")
    }
}
