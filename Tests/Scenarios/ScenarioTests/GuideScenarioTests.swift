import TestSupport
import TestThreads
import Testing

@Suite(.ownThreads, .enabled(if: TestHost.isRoot, "containers need root"))
struct GuideScenarioTests {
    @Test func `the guides run as printed`() throws { try Scenario.run("Packaging/guides") }
}
