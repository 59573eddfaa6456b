import Foundation
import TestSupport
import TestThreads
import Testing

/// Runs the scripts in Scenarios. Each has network, mount and PID namespaces of its own, with no
/// route out, so nothing of the machine changes and no process outlives it.
enum Scenario {
    static func run(_ name: String, _ arguments: String...) throws {
        let log = NSTemporaryDirectory() + "keelson-scenario-" + UUID().uuidString
        _ = FileManager.default.createFile(atPath: log, contents: nil)
        defer { try? FileManager.default.removeItem(atPath: log) }
        let output = try FileHandle(forWritingTo: URL(fileURLWithPath: log))
        let process = Process()
        process.executableURL = URL(fileURLWithPath: "/bin/bash")
        process.arguments =
            [
                BuiltPrograms.root + "/Tests/Network/PodNetworkTests/Scenarios/\(name).sh",
                BuiltPrograms.keelson,
            ] + arguments
        process.standardInput = FileHandle.nullDevice
        process.standardOutput = output
        process.standardError = output
        try process.run()
        process.waitUntilExit()
        let text = try String(contentsOfFile: log, encoding: .utf8)
        #expect(process.terminationStatus == 0 && text.contains("scenario passed"), "\(text)")
    }
}

@Suite(.ownThreads, .enabled(if: TestHost.isRoot, "the pod network needs root"))
struct PodNetworkTests {
    @Test(arguments: ["services", "lifecycle", "policies", "tenant", "workloads", "doctor"])
    func `the scenario passes`(name: String) throws { try Scenario.run(name) }

    @Test(arguments: ["resources", "power-cuts", "shutdown", "shims"])
    func `the node keeps its promises`(name: String) throws { try Scenario.run(name) }

    @Test func `what is awkward about a machine works, or is refused with the remedy`() throws {
        try Scenario.run("ordinary-machines")
    }

    @Test func `the archive is a node in a busybox root, and its image runs a store`() throws {
        try Scenario.run("archive")
    }

    @Test func `a running pod is entered, debugged and resized`() throws {
        try Scenario.run("running-pods")
    }

    @Test(arguments: ["process", "containerd"])
    func `a pod gets its token, names, restrictions and probes`(runtime: String) throws {
        try Scenario.run("pods", runtime)
    }
}

@Suite(.ownThreads, .enabled(if: TestHost.isRoot, "containers need root"))
struct FullApplicationTests {
    @Test func `an application is updated, killed and restored`() throws {
        try Scenario.run("application")
    }

    @Test func `the package is installed, restored and removed under systemd`() throws {
        try Scenario.run("systemd")
    }

    @Test func `a node keeps DNS, collects images and survives a reboot`() throws {
        try Scenario.run("node")
    }

    @Test(
        .enabled(
            if: FileManager.default.fileExists(atPath: BuiltPrograms.tools + "/helm/bin/helm"),
            "helm is not installed"))
    func `the chart of helm create installs and passes its test`() throws {
        try Scenario.run("helm")
    }

    @Test func `the end-to-end tests of pods and Services pass on containerd`() throws {
        try Scenario.run("end-to-end", CommandLine.arguments[0])
    }
}
