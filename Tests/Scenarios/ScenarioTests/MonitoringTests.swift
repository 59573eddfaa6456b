import Foundation
import TestSupport
import TestThreads
import Testing

@Suite(
    .ownThreads, .enabled(if: TestHost.isRoot, "containers need root"),
    .enabled(
        if: FileManager.default.fileExists(atPath: BuiltPrograms.tools + "/prometheus/bin"),
        "Prometheus is not installed"))
struct FullMonitoringTests {
    @Test func `Prometheus scrapes all nodes and servers with the shipped files`() throws {
        try Scenario.run("Cluster/monitoring")
    }
}
