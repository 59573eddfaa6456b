import Foundation
import TestSupport
import TestThreads
import Testing

private let hasKubernetes = FileManager.default.isExecutableFile(
    atPath: BuiltPrograms.tools + "/kubernetes/bin/kube-apiserver")

/// Recording, restoring and moving a stock Kubernetes.
@Suite(
    .ownThreads,
    .enabled(
        if: TestHost.isRoot && hasKubernetes, "needs root, and kube-apiserver from `make tools`"))
struct StockScenarioTests {
    @Test func `the guide undoes a mistake`() throws {
        try Scenario.run("Backup/stock", "guide")
    }

    @Test func `a member of etcd moves with its users, leases and history`() throws {
        try Scenario.run("Store/migrate")
    }
}

@Suite(
    .ownThreads,
    .enabled(
        if: TestHost.isRoot && hasKubernetes, "needs root, and kube-apiserver from `make tools`"))
struct FullStockScenarioTests {
    @Test(arguments: [
        "Backup/stock", "Backup/stock-recorder", "Backup/stock-move", "Backup/stock-churn",
        "Backup/stock-faults", "Backup/stock-restore", "Backup/stock-coverage",
        "Backup/stock-volumes", "Backup/stock-postgres", "Backup/buckets",
        "Backup/stock-safety", "Backup/stock-platform",
    ])
    func `the scenario passes`(name: String) throws { try Scenario.run(name) }

    @Test func `a released recorder is upgraded, and its volume backup restores`() throws {
        try Scenario.run("Upgrades/released-recorder", "5a81f3e4")
    }

    @Test func `volumes are restored although the recorder and its workers are killed`() throws {
        try Scenario.runSeeded("Backup/oracle", batch: 8) { ["installed", "8", $0] }
        try Scenario.runSeeded("Backup/volume-oracle", batch: 10) { ["stock", "10", $0] }
        try Scenario.runSeeded("Backup/team-life", batch: 10) { ["stock", $0, "10"] }
    }

    @Test func `a recorder takes named backups`() throws {
        try Scenario.run("Backup/commands", "stock")
    }

    @Test func `seeded mistakes are restored from a recording and from a snapshot of etcd`() throws
    {
        try Scenario.runSeeded("Backup/oracle", batch: 15) { ["recording,snapshot", "15", $0] }
    }

    @Test func `three members move from etcd and back under kube-apiserver`() throws {
        try Scenario.run("Store/move")
    }

    @Test func `seeded histories of etcd move by hand, with steps out of order`() throws {
        try Scenario.runSeeded("Store/histories", batch: 10) { [$0, "10"] }
    }

    @Test(arguments: ["Store/cut-over", "Store/static-pod"])
    func `the command replaces etcd, and brings it back`(name: String) throws {
        try Scenario.run(name)
    }

    @Test(arguments: ["history", "recording"])
    func `a deleted installation comes back with one command`(source: String) throws {
        try Scenario.run(
            "Backup/installs", source, BuiltPrograms.root + "/manifests/recorder/recorder.yaml",
            BuiltPrograms.root + "/manifests/monitoring/rbac.yaml")
    }
}
