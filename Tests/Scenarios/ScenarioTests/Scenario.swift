import Foundation
import TestSupport
import Testing

/// Runs a script of Tests/Scenarios. It has network, mount and PID namespaces of its own, with no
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
                BuiltPrograms.root + "/Tests/Scenarios/\(name).sh",
                BuiltPrograms.keelson,
            ] + arguments
        process.standardInput = FileHandle.nullDevice
        process.standardOutput = output
        process.standardError = output
        let start = ContinuousClock.now
        try process.run()
        process.waitUntilExit()
        print("scenario \(name) \(arguments) took \((.now - start).components.seconds) s")
        let text = try String(contentsOfFile: log, encoding: .utf8)
        #expect(process.terminationStatus == 0 && text.contains("scenario passed"), "\(text)")
    }
}
