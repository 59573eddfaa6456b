import Foundation
import ResourceModel
import TestThreads
import Testing

/// Extreme values in every field of every kind, through all that reads objects
/// (docs/internals/TESTING.md).
@Suite struct SweepTests {
    @Test func `no value that admission accepts traps or exhausts what reads it`() async throws {
        try await SweepRunner.sweep(isWhole: false)
    }
}

@Suite struct FullSweepTests {
    /// `make test-full` gives each run a new seed, which picks other values.
    @Test func `nor do the values of a new seed`() async throws {
        try await SweepRunner.sweep(isWhole: false)
    }
}

@Suite struct FullReleaseSweepTests {
    @Test func `nor does any value in any place`() async throws {
        try await SweepRunner.sweep(isWhole: true)
    }
}

/// The cases run in a child process, which notes each in a file before it begins. When the child dies,
/// that names the case, and a new child goes on behind it.
enum SweepRunner {
    private static let findingsMax = 30
    private static let memoryBytesMax: UInt = 2 << 30
    /// Of the processor's time, for one case. Only a loop over a user's number takes that long.
    private static let secondsMax = 60

    static var seed: UInt64 {
        ProcessInfo.processInfo.environment["KEELSON_SEED"].flatMap { UInt64($0) } ?? 1
    }

    static func sweep(isWhole: Bool) async throws {
        let file = FileManager.default.temporaryDirectory.appending(path: "keelson-sweep-\(UUID())")
        defer { try? FileManager.default.removeItem(at: file) }
        var start = 0
        for _ in 0..<findingsMax {
            let result = await #expect(
                processExitsWith: .success, observing: [\.standardErrorContent]
            ) {
                [path = file.path as String, start = start as Int, isWhole = isWhole as Bool] in
                try SweepRunner.run(from: start, isWhole: isWhole, notingIn: path)
            }
            let lines = try String(contentsOf: file, encoding: .utf8).split(separator: "\n")
            guard let index = lines.first.flatMap({ Int($0) }) else {
                let errors = String(decoding: result?.standardErrorContent ?? [], as: UTF8.self)
                if lines.first != "done" { Issue.record("the sweep did not begin: \(errors)") }
                return print(lines.dropFirst().prefix(1).joined())
            }
            Issue.record("\(lines[1]) (KEELSON_SEED=\(seed))")
            start = index + 1
        }
    }

    private static func run(from start: Int, isWhole: Bool, notingIn path: String) throws {
        let file = open(path, O_WRONLY | O_CREAT | O_TRUNC, 0o600)
        func note(_ text: String) {
            let bytes = Array((text + "\n").utf8)
            pwrite(file, bytes, bytes.count, 0)
            ftruncate(file, bytes.count)
        }
        var memory = rlimit(rlim_cur: memoryBytesMax, rlim_max: memoryBytesMax)
        setrlimit(.init(RLIMIT_DATA.rawValue), &memory)
        let sweep = try Sweep(seed: seed, isWhole: isWhole)
        var accepted = 0
        for (index, test) in sweep.cases.enumerated().dropFirst(start) {
            var timer = itimerval(
                it_interval: timeval(), it_value: timeval(tv_sec: secondsMax, tv_usec: 0))
            setitimer(.init(ITIMER_VIRTUAL.rawValue), &timer, nil)
            let heading = "\(index)\n\(test.description)"
            note("\(heading): died in admission")
            guard let object = sweep.admitted(test) else { continue }
            accepted += 1
            do {
                try Consumers(of: object, test.resource, in: sweep.world).run {
                    note("\(heading): died in \($0)")
                }
            } catch {
                note("\(heading): \(error)")
                exit(1)
            }
        }
        note(
            "done\nthe sweep had \(sweep.cases.count - start) cases, of which admission accepted \(accepted)"
        )
        // Samples that admission refuses would leave nothing to test.
        if start == 0 { #expect(3 * accepted > sweep.cases.count) }
    }
}
