import TestSupport
import TestThreads
import Testing

@Suite(.ownThreads, .enabled(if: TestHost.isRoot, "containers need root"))
struct FullProgramTests {
    @Test(arguments: ["keelson", "kubernetes"])
    func `Spark, Dagster Pipes and Patroni run unchanged`(cluster: String) throws {
        try Scenario.run("Programs/programs", cluster)
    }

    @Test func `the guide's controller in Go runs`() throws {
        try Scenario.run("Programs/go-controller")
    }

    @Test func `logs have the kubelet's bytes`() throws { try Scenario.run("Node/log-bytes") }
}
