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
    @Test func `so are those of 300 seeds`() throws {
        try Scenario.run("Backup/oracle", "history", "300")
    }

    @Test func `volumes survive 200 seeds of accidents and disturbed restores`() throws {
        try Scenario.run("Backup/volume-oracle", "keelson", "200")
    }

    @Test(arguments: Array(stride(from: 1, to: 300, by: 10)))
    func `ten teams lose no committed row that is not reported`(first: Int) throws {
        try Scenario.run("Backup/team-life", first % 50 == 1 ? "three" : "one", "\(first)", "10")
    }
}
