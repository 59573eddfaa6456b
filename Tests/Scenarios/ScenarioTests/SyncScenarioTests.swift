import Foundation
import TestSupport
import Testing

private func areInstalled(_ tools: String...) -> Bool {
    tools.allSatisfy { FileManager.default.fileExists(atPath: "\(BuiltPrograms.tools)/\($0)/bin") }
}

@Suite(.ownThreads, .enabled(if: TestHost.isRoot, "network namespaces need root"))
struct SyncScenarioTests {
    @Test func `sets correct drift, prune and roll back`() throws {
        try Scenario.run("Sync/run", "sets")
    }

    @Test(.enabled(if: areInstalled("helm"), "helm is not installed"))
    func `charts behave as under Helm`() throws { try Scenario.run("Sync/run", "charts") }

    @Test(.enabled(if: areInstalled("helm"), "helm is not installed"))
    func `a repository of Flux is followed`() throws { try Scenario.run("Sync/run", "flux") }
}

@Suite(.ownThreads, .enabled(if: TestHost.isRoot, "network namespaces need root"))
struct FullSyncScenarioTests {
    @Test func `seeded commits give the objects that kubectl apply gives`() throws {
        try Scenario.runSeeded("Sync/run", batch: 60) { ["oracle", "--first=\($0)", "--seeds=60"] }
    }

    @Test(.enabled(if: areInstalled("postgresql"), "PostgreSQL is not installed"))
    func `a commit waits for its backup, and goes back with its data`() throws {
        try Scenario.run("Sync/data")
    }

    @Test(.enabled(if: areInstalled("postgresql"), "PostgreSQL is not installed"))
    func `the reference application follows git`() throws { try Scenario.run("Sync/shop") }

    @Test(.enabled(if: areInstalled("helm"), "helm is not installed"))
    func `a silent aggregated API gets no request`() throws {
        try Scenario.run("Sync/run", "aggregated")
    }

    @Test func `a model goes through its own rollout`() throws { try Scenario.run("Sync/models") }

    @Test func `a set survives the loss of the leader`() throws { try Scenario.run("Sync/servers") }

    @Test(.enabled(if: areInstalled("kubernetes"), "Kubernetes is not installed"))
    func `sets work on a stock Kubernetes`() throws {
        try Scenario.runSeeded("Sync/run", batch: 20) {
            ["oracle", "--stock", "--first=\($0)", "--seeds=20", "--width=10"]
        }
        try Scenario.run("Sync/run", "sets", "--stock")
    }

    @Test(
        .enabled(if: areInstalled("helm", "sops", "openssh"), "helm, sops or sshd is not installed")
    )
    func `every source is fetched and rendered`() throws { try Scenario.run("Sync/run", "sources") }
}
