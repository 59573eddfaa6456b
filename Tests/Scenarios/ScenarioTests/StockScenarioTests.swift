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
    .ownThreads, .serialized,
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
        try Scenario.run("Backup/oracle", "installed", "8")
        try Scenario.run("Backup/volume-oracle", "stock", "40")
        for first in ["1", "11", "21"] {
            try Scenario.run("Backup/team-life", "stock", first, "10")
        }
    }

    @Test func `a recorder takes named backups`() throws {
        try Scenario.run("Backup/commands", "stock")
    }

    @Test func `seeded mistakes are restored from a recording and from a snapshot of etcd`() throws
    {
        try Scenario.run("Backup/oracle", "recording,snapshot", "50")
    }

    @Test func `three members move from etcd and back under kube-apiserver`() throws {
        try Scenario.run("Store/move")
    }

    @Test func `seeded histories of etcd move by hand, with steps out of order`() throws {
        for first in ["1", "26", "51", "76"] { try Scenario.run("Store/histories", first, "25") }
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
