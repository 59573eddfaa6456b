import Foundation
import TestSupport
import Testing

/// Runs a script of Tests/Scenarios. It has network, mount and PID namespaces of its own, with no
/// route out, so nothing of the machine changes and no process outlives it.
enum Scenario {
    private static let environment = ProcessInfo.processInfo.environment

    /// `make test-full` chooses a new one for each run.
    static let seed = environment["KEELSON_SEED"].flatMap { Int($0) } ?? 1

    static func run(_ name: String, _ arguments: String...) throws {
        try unlessPassed(name, arguments) { try launch(name, arguments) }
    }

    /// Runs a seeded script on one batch of seeds after another, until `SEED_SECONDS` are used.
    /// - Parameter arguments: gives the script's arguments for the first seed of a batch.
    static func runSeeded(_ name: String, batch: Int, arguments: (String) -> [String]) throws {
        let budget = Duration.seconds(environment["SEED_SECONDS"].flatMap { Int($0) } ?? 120)
        try unlessPassed(name, arguments("seeded")) {
            let start = ContinuousClock.now
            for first in stride(from: seed, to: .max, by: batch) {
                guard try launch(name, arguments("\(first)")) else { return false }
                if start.duration(to: .now) >= budget { break }
            }
            return true
        }
    }

    /// `make test-full` names a directory with a file for each scenario that has passed on this binary.
    private static func unlessPassed(
        _ name: String, _ arguments: [String], _ body: () throws -> Bool
    )
        throws
    {
        let words = ([name] + arguments).joined(separator: " ").suffix(200)
        let note = environment["KEELSON_PASSED_SCENARIOS"].map {
            $0 + "/" + words.replacing("/", with: "-")
        }
        if let note, FileManager.default.fileExists(atPath: note) {
            return print("scenario \(name) \(arguments) passed in an earlier run")
        }
        let slot = try ScenarioSlot(for: name)
        defer { slot.release() }
        if try body(), let note { try Data().write(to: URL(fileURLWithPath: note)) }
    }

    /// - Returns: whether it has passed.
    private static func launch(_ name: String, _ arguments: [String]) throws -> Bool {
        let log = NSTemporaryDirectory() + "keelson-scenario-" + UUID().uuidString
        _ = FileManager.default.createFile(atPath: log, contents: nil)
        defer { try? FileManager.default.removeItem(atPath: log) }
        let output = try FileHandle(forWritingTo: URL(fileURLWithPath: log))
        let words =
            [BuiltPrograms.root + "/Tests/Scenarios/\(name).sh", BuiltPrograms.keelson] + arguments
        let process = Process()
        // Linux shares the processor between sessions, and each machine of a scenario has one. In the
        // session of the tests, all heavy scenarios' own commands together would get one such share.
        process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
        process.arguments = (ScenarioSlot.isHeavy ? ["setsid", "--wait"] : []) + ["bash"] + words
        process.standardInput = FileHandle.nullDevice
        process.standardOutput = output
        process.standardError = output
        let start = ContinuousClock.now
        try process.run()
        process.waitUntilExit()
        let seconds = (.now - start).components.seconds
        let text = String(decoding: try Data(contentsOf: URL(fileURLWithPath: log)), as: UTF8.self)
        let cost = text.matches(of: /used \d+ s of CPU/).last.map { " and \($0.output)" } ?? ""
        print("scenario \(name) \(arguments) took \(seconds) s\(cost)")
        let hasPassed = process.terminationStatus == 0 && text.contains("scenario passed")
        #expect(hasPassed, "repeat with: bash \(words.joined(separator: " "))\n\(text)")
        return hasPassed
    }
}
