import Foundation
import TestSupport
import Testing

/// The right to run one scenario. Lock files share the slots between all test processes.
/// With too many scenarios at once, a joined cluster gets so little CPU that its own timeouts expire.
struct ScenarioSlot {
    private static let processors = ProcessInfo.processInfo.activeProcessorCount

    /// Whether the scenario belongs to a suite named Full...
    static var isHeavy: Bool { Test.current?.id.nameComponents.first?.hasPrefix("Full") == true }

    /// Each of these runs dozens of pods or several machines under load, and takes all processors at times.
    /// Two of them together would miss their deadlines, so they run one after the other.
    private static let demanding: Set<String> = [
        "Diagnosis/run", "Diagnosis/stock", "Node/kubelet-comparison", "Shop/outages",
        "Upgrades/rolling",
    ]

    private let descriptors: [Int32]

    /// Waits for a slot. There are three for each processor. The scenarios of the suites named Full... differ
    /// much in their load, so they get four, but all beyond the first only while a processor has idle time.
    init(for scenario: String) throws {
        let isHeavy = Self.isHeavy
        let isDemanding = isHeavy && Self.demanding.contains(scenario)
        let turns = isDemanding ? [try Self.open("scenario-demanding.lock")] : []
        for turn in turns { flock(turn, LOCK_EX) }
        // One scenario is admitted at a time, so that the next measurement includes it.
        let queue = try Self.open("scenario-queue.lock")
        defer { Self.release(queue) }
        flock(queue, LOCK_EX)
        while true {
            let isBusy = try isHeavy && Self.idleProcessors(during: 3) < 0.25
            let slots = try (0..<4 * Self.processors).map { try Self.open("scenario-\($0).lock") }
            let free = slots.filter { flock($0, LOCK_EX | LOCK_NB) == 0 }
            let limit = Self.processors * (isBusy ? 1 : isHeavy ? 4 : 3)
            let taken = slots.count - free.count < limit ? free.first : nil
            for slot in slots where slot != taken { Self.release(slot) }
            if let taken {
                descriptors = turns + [taken]
                return
            }
            Thread.sleep(forTimeInterval: 0.2)
        }
    }

    func release() { for descriptor in descriptors { Self.release(descriptor) } }

    /// Closing is not enough, because a child process that is just starting may have a copy of the descriptor.
    private static func release(_ descriptor: Int32) {
        flock(descriptor, LOCK_UN)
        close(descriptor)
    }

    private static func open(_ name: String) throws -> Int32 {
        let path = BuiltPrograms.besideTests(name)
        let descriptor = Glibc.open(path, O_CREAT | O_RDONLY | O_CLOEXEC, 0o644)
        try #require(descriptor >= 0, "cannot open \(path)")
        return descriptor
    }

    private static func idleProcessors(during seconds: Double) throws -> Double {
        // The first line has the user, nice, system and idle ticks of all processors. Niced work is not idle
        // time, because it yields only to its own session.
        func idleSeconds() throws -> Double {
            let text = try String(contentsOfFile: "/proc/stat", encoding: .utf8)
            let ticks = text.prefix { $0 != "\n" }.split(separator: " ").compactMap { Double($0) }
            try #require(ticks.count >= 4)
            return ticks[3] / Double(sysconf(Int32(_SC_CLK_TCK)))
        }
        let before = try idleSeconds()
        Thread.sleep(forTimeInterval: seconds)
        return try (idleSeconds() - before) / seconds
    }
}
