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
    @Test(arguments: ["configuration"])
    func `works as in etcd`(script: String) throws {
        try runScript(script)
    }
}
