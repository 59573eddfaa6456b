import Foundation
import TestSupport
import Testing

/// Runs a script of Tests/Scenarios. It has network, mount and PID namespaces of its own, with no
/// route out, so nothing of the machine changes and no process outlives it.
enum Scenario {
    static func run(_ name: String, _ arguments: String...) throws {
        let slot = try takeSlot()
        defer {
            flock(slot, LOCK_UN)
            close(slot)
        }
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

    /// Waits until fewer than three scenarios for each processor run, in all test processes together.
    /// With more, a joined cluster gets so little of the processor that its own timeouts expire.
    private static func takeSlot() throws -> Int32 {
        while true {
            for number in 0..<3 * ProcessInfo.processInfo.activeProcessorCount {
                let path = BuiltPrograms.besideTests("scenario-\(number).lock")
                let slot = open(path, O_CREAT | O_RDONLY | O_CLOEXEC, 0o644)
                try #require(slot >= 0, "cannot open \(path)")
                if flock(slot, LOCK_EX | LOCK_NB) == 0 { return slot }
                close(slot)
            }
            Thread.sleep(forTimeInterval: 0.2)
        }
    }
}
