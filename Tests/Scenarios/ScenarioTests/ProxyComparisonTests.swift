import Foundation
import TestSupport
import TestThreads
import Testing

private let hasKubeProxy = FileManager.default.fileExists(
    atPath: BuiltPrograms.tools + "/kubernetes/bin/kube-proxy")

@Suite(
    .ownThreads, .enabled(if: TestHost.isRoot, "the pod network needs root"),
    .enabled(if: hasKubeProxy, "Kubernetes is not installed"))
struct ProxyComparisonTests {
    @Test func `a few Services behave as under kube-proxy`() throws {
        try Scenario.run("Network/proxy-comparison", "1", "12")
    }
}

@Suite(
    .ownThreads, .enabled(if: TestHost.isRoot, "the pod network needs root"),
    .enabled(if: hasKubeProxy, "Kubernetes is not installed"))
struct FullAddOnTests {
    @Test func `seeded Services behave as under kube-proxy, and planted differences are found`()
        throws
    {
        try Scenario.runSeeded("Network/proxy-comparison", batch: 200) { [$0, "200", "long"] }
    }

    @Test func `add-ons replace the built-in parts`() throws { try Scenario.run("Network/add-ons") }
}
