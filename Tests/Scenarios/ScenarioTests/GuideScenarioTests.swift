import Foundation
import TestSupport
import TestThreads
import Testing

@Suite(.ownThreads, .enabled(if: TestHost.isRoot, "containers need root"))
struct GuideScenarioTests {
    @Test func `the guides run as printed`() throws { try Scenario.run("Packaging/guides") }

    @Test func `up adds a context, and down takes it back`() throws {
        try Scenario.run("Cluster/contexts")
    }

    @Test(
        .enabled(
            if: ["fish", "zsh"].allSatisfy {
                FileManager.default.isExecutableFile(atPath: "/usr/bin/" + $0)
            },
            "needs fish and zsh"))
    func `each shell completes, also through an alias`() throws {
        try Scenario.run("Packaging/completion")
    }
}
