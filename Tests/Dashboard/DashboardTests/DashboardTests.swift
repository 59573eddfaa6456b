import Foundation
import TestSupport
import TestThreads
import Testing

/// Runs a script of Scenarios, and expects its last words.
private func passes(_ command: String...) throws {
    let log = NSTemporaryDirectory() + "keelson-dashboard-" + UUID().uuidString
    _ = FileManager.default.createFile(atPath: log, contents: nil)
    defer { try? FileManager.default.removeItem(atPath: log) }
    let output = try FileHandle(forWritingTo: URL(filePath: log))
    let process = Process()
    process.executableURL = URL(filePath: "/bin/bash")
    process.arguments =
        [BuiltPrograms.root + "/Tests/Dashboard/DashboardTests/Scenarios/" + command[0]]
        + [BuiltPrograms.keelson] + command.dropFirst()
    process.standardInput = FileHandle.nullDevice
    (process.standardOutput, process.standardError) = (output, output)
    try process.run()
    process.waitUntilExit()
    let text = try String(contentsOfFile: log, encoding: .utf8)
    #expect(process.terminationStatus == 0 && text.contains("scenario passed"), "\(text)")
}

@Suite(.serialized, .ownThreads, .enabled(if: TestHost.isRoot, "network namespaces need root"))
struct DashboardTests {
    @Test func `history is read and restored from the store and from the backup`() throws {
        try passes("history.sh")
    }

    @Test func `the pages work in a browser`() throws { try passes("run.sh", "pages") }
}

@Suite(.serialized, .ownThreads, .enabled(if: TestHost.isRoot, "network namespaces need root"))
struct FullDashboardTests {
    @Test func `each server of a joined cluster has the history`() throws {
        try passes("joined.sh")
    }
}
