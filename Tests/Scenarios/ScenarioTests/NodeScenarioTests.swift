import Foundation
import TestSupport
import TestThreads
import Testing

@Suite(.ownThreads, .enabled(if: TestHost.isRoot, "the pod network needs root"))
struct NodeScenarioTests {
    @Test(arguments: [
        "Network/services", "Network/policies", "API/tenant", "API/workloads", "Node/resources",
    ])
    func `the scenario passes`(name: String) throws { try Scenario.run(name) }

    @Test func `rsyslog collects every line across a rotation`() throws {
        try Scenario.run("Node/logs")
    }

    @Test func `a pod gets its token, names, restrictions and probes`() throws {
        try Scenario.run("Node/pods", "containerd")
    }
}

@Suite(.ownThreads, .enabled(if: TestHost.isRoot, "the pod network needs root"))
struct FullNodeScenarioTests {
    @Test(arguments: ["Cluster/lifecycle", "Node/newer-features", "Node/shims"])
    func `the scenario passes`(name: String) throws { try Scenario.run(name) }

    @Test func `what is awkward about a machine works, or is refused with the remedy`() throws {
        try Scenario.run("Node/ordinary-machines")
    }

    @Test func `a running pod is entered, debugged and resized`() throws {
        try Scenario.run("Node/running-pods")
    }

    /// None of these seeds has a short grace period, which a busy machine could miss.
    @Test(
        .enabled(
            if: FileManager.default.fileExists(
                atPath: BuiltPrograms.tools + "/kubernetes/bin/kubelet"),
            "Kubernetes is not installed"))
    func `a few pods live and end as under a kubelet, and planted differences are found`() throws {
        try Scenario.run("Node/kubelet-comparison", "689", "7")
    }

    @Test func `a process gets its token, names, restrictions and probes`() throws {
        try Scenario.run("Node/pods", "process")
    }
}

@Suite(.ownThreads, .enabled(if: TestHost.isRoot, "containers need root"))
struct FullApplicationTests {
    @Test func `a chart is installed, and an application is updated, killed and restored`() throws {
        try Scenario.run("Shop/operations")
    }

    @Test func `the package is installed, restored and removed under systemd`() throws {
        try Scenario.run("Packaging/systemd")
    }

    @Test func `a node keeps DNS, collects images and survives a reboot`() throws {
        try Scenario.run("Node/node")
    }

    @Test func `the end-to-end tests of pods and Services pass on containerd`() throws {
        try Scenario.run("Node/end-to-end", CommandLine.arguments[0])
    }
}
