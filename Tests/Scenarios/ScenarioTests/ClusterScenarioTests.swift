import Foundation
import Primitives
import TestSupport
import TestThreads
import Testing

@testable import history

/// Clusters of several machines, each a network namespace.
@Suite(
    .ownThreads, .serialized,
    .enabled(if: TestHost.isRoot, "network namespaces need root"))
struct ClusterScenarioTests {
    @Test(arguments: [
        "Cluster/cluster", "Cluster/outage", "Cluster/failover", "API/guards", "API/node-powers",
        "Harness/harness-checks",
    ])
    func `the scenario passes`(name: String) throws { try Scenario.run(name) }

    @Test func `a public site has passwords, rewrites and a certificate from ACME`() throws {
        try Scenario.run("Network/public-site")
    }

    @Test func `an agent behind NAT has logs, exec and an encrypted pod network`() throws {
        try Scenario.run("Network/rented", "nat")
    }

    @Test func `a node repairs its network after a firewall's reload`() throws {
        try Scenario.run("Network/breakage", "1", "flush_ruleset")
    }

    @Test func `two machines revert a broken release, and are upgraded under load`() throws {
        try Scenario.run("Upgrades/rolling", "package", "short", "s1", "a1")
    }

    @Test func `the history leaves out the revisions of other clients`() {
        let numbering = Numbering(revisions: [Revision(7), Revision(9)])
        #expect([6, 7, 8, 9, 10].map { numbering[Revision($0)].rawValue } == [1, 2, 2, 3, 3])
    }
}

@Suite(.ownThreads, .enabled(if: TestHost.isRoot, "network namespaces need root"))
struct FullClusterScenarioTests {
    @Test(arguments: [
        "API/external-store", "Node/pressure", "Backup/backup-policy", "Backup/volume-failures",
        "Backup/backup-damage", "Backup/records", "Backup/files", "API/envtest-exit",
        "Backup/rehearsal", "Backup/mounted-backups", "Backup/undo", "Cluster/lost-servers",
        "Node/pulls", "Cluster/certificates", "Node/machine-checks", "Cluster/stuck-log",
        "Cluster/components", "Cluster/rotation", "Network/routing",
        "Node/doctor", "Node/power-cuts", "Node/shutdown", "Backup/commands", "Packaging/archive",
        "Cluster/identity", "Cluster/large-transfers", "Backup/every-file",
        "Backup/volume-server", "Backup/bucket-key",
    ])
    func `the scenario passes`(name: String) throws { try Scenario.run(name) }

    @Test(arguments: ["cloud", "router"])
    func `pods reach each other on rented machines`(network: String) throws {
        try Scenario.run("Network/rented", network)
    }

    @Test(
        .enabled(
            if: ["seaweedfs/bin/weed", "postgresql/bin/postgres"].allSatisfy {
                FileManager.default.isExecutableFile(atPath: BuiltPrograms.tools + "/" + $0)
            }, "needs `make application-tools`"))
    func `PostgreSQL outlives its namespace, its node and every disk`() throws {
        try Scenario.run("Backup/volume-postgres")
    }

    @Test(
        .enabled(
            if: FileManager.default.isExecutableFile(
                atPath: BuiltPrograms.tools + "/postgresql/bin/postgres"),
            "needs `make application-tools`"))
    func `the reference application survives the loss of its machine`() throws {
        try Scenario.run("Shop/recovery")
    }

    @Test(arguments: [
        "Cluster/joining", "Cluster/restart", "Cluster/settings", "API/roles",
        "API/store-overrides",
    ])
    func `servers join, restart and share their settings`(name: String) throws {
        try Scenario.run(name)
    }

    @Test(arguments: [
        "Backup/restore", "Backup/defaults", "Backup/followed-data", "Backup/recovery-names",
    ])
    func `a cluster and its data are restored`(name: String) throws { try Scenario.run(name) }

    @Test func `a minute of faults loses nothing`() throws {
        try Scenario.run("Cluster/faults", BuiltPrograms.besideTests("history"))
    }
}
