import Foundation
import TestSupport
import TestThreads
import Testing

@Suite(.serialized, .ownThreads, .enabled(if: TestHost.isRoot, "network namespaces need root"))
struct DashboardTests {
    @Test func `the pages work in a browser`() throws { try Scenario.run("Dashboard/run", "pages") }
}

@Suite(.ownThreads, .enabled(if: TestHost.isRoot, "network namespaces need root"))
struct FullDashboardTests {
    @Test func `history is read and restored from the store and from the backup`() throws {
        try Scenario.run("Dashboard/history")
    }

    @Test func `an outage is plotted, silenced and undone`() throws {
        try Scenario.run("Dashboard/hosts")
    }

    @Test func `each server of a joined cluster has the history`() throws {
        try Scenario.run("Dashboard/joined")
    }
}
