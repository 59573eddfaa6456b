import Foundation
import TestSupport
import TestThreads
import Testing

/// Runs one file of Scripts, which drives `keelson store` with etcd's own tools.
func runScript(_ name: String) throws {
    let scripts = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
        .appendingPathComponent("Scripts")
    let process = Process()
    process.executableURL = URL(fileURLWithPath: "/usr/bin/python3")
    process.arguments = ["-B", scripts.appendingPathComponent(name + ".py").path]
    process.environment = ProcessInfo.processInfo.environment.merging([
        "KEELSON": BuiltPrograms.keelson, "TOOLS": BuiltPrograms.tools,
    ]) { $1 }
    let pipe = Pipe()
    process.standardOutput = pipe
    process.standardError = pipe
    try process.run()
    let output = String(decoding: pipe.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
    process.waitUntilExit()
    #expect(process.terminationStatus == 0, "\(output)")
    #expect(output.contains(#/Ran [1-9]/#), "\(output)")
}

@Suite(.ownThreads) struct `What an etcd operator meets` {
    @Test(arguments: [
        "configuration", "authentication", "gateway", "differential", "ranges", "migration",
        "space", "operation",
    ])
    func `works as in etcd`(script: String) throws {
        try runScript(script)
    }

    @Test(.enabled(if: TestHost.isRoot, "mounts file systems"))
    func `a full disk stops neither the majority nor deletions`() throws {
        try runScript("full_disks")
    }
}

private func hasTool(_ path: String) -> Bool {
    FileManager.default.fileExists(atPath: BuiltPrograms.tools + "/" + path)
}

@Suite(.ownThreads, .serialized) struct FullEtcdUsersTests {
    @Test(
        .enabled(
            if: hasTool("patroni") && hasTool("postgresql/bin"), "needs Patroni and PostgreSQL"))
    func `Patroni fails over`() throws {
        try runScript("patroni_failover")
    }

    @Test(.enabled(if: hasTool("kubernetes/bin"), "needs kube-apiserver"))
    func `Kubernetes moves in and back`() throws {
        try runScript("kubernetes_move")
    }
}
