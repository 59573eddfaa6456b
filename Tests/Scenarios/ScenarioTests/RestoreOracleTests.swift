import TestSupport
import TestThreads
import Testing

@Suite(.ownThreads, .enabled(if: TestHost.isRoot, "network namespaces need root"))
struct RestoreOracleTests {
    @Test func `seeded mistakes are restored, and the restores undone`() throws {
        try Scenario.run("Backup/oracle", "history", "12")
    }
}

@Suite(.ownThreads, .enabled(if: TestHost.isRoot, "network namespaces need root"))
struct FullRestoreOracleTests {
    @Test func `so are those of new seeds`() throws {
        try Scenario.runSeeded("Backup/oracle", batch: 30) { ["history", "30", $0] }
    }

    @Test func `volumes survive seeded accidents and disturbed restores`() throws {
        try Scenario.runSeeded("Backup/volume-oracle", batch: 20) { ["keelson", "20", $0] }
    }

    @Test(arguments: ["one", "three"])
    func `teams lose no committed row that is not reported`(servers: String) throws {
        try Scenario.runSeeded("Backup/team-life", batch: 10) { [servers, $0, "10"] }
    }
}
