import HostSystem
import Logging
import Testing

@Suite struct SupervisorTests {
    private actor Fake: SupervisedProcess {
        nonisolated let name: String
        nonisolated let probeTimeout = Duration.milliseconds(50)
        nonisolated let probeRequests = Wakeups()
        /// How it is after each start; then it is fine.
        var lives: [ProcessHealth]
        var health = ProcessHealth.absent(nil)
        var story: [String] = []

        init(_ name: String, lives: [ProcessHealth]) { (self.name, self.lives) = (name, lives) }

        func probe() -> ProcessHealth {
            defer { if health == .unneeded { health = .absent(nil) } }
            return health
        }

        func start() {
            story.append("start")
            health = lives.isEmpty ? .fine : lives.removeFirst()
        }

        func kill() {
            story.append("kill")
            health = .absent(nil)
        }
    }

    private func supervise(_ fake: Fake, until isDone: () async -> Bool) async throws {
        let log = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        async let _ = Supervisor.run(fake, interval: .milliseconds(10), log: log)
        for _ in 0..<12_000 {
            if await isDone() { return }
            try await Task.sleep(for: .milliseconds(10))
        }
        Issue.record("not in time: \(await fake.story)")
    }

    @Test func `one that hangs is killed and started again`() async throws {
        let fake = Fake("hangs", lives: [.silent])
        try await supervise(fake) { await fake.health == .fine }
        #expect(await fake.story == ["start", "kill", "start"])
    }

    @Test func `one that keeps ending is a problem, with its reason`() async throws {
        let fake = Fake("ends", lives: Array(repeating: .absent("port in use"), count: 100))
        try await supervise(fake) {
            Supervisor.problems.contains { $0.hasPrefix("ends ") && $0.hasSuffix(": port in use") }
        }
    }

    @Test func `deaths that are laid to objects are not`() async throws {
        let fake = Fake("interrupted", lives: Array(repeating: .interrupted("trap"), count: 50))
        try await supervise(fake) { await fake.health == .fine }
        #expect(!Supervisor.problems.contains { $0.hasPrefix("interrupted") })
    }

    @Test func `nor is one that is needed now and then`() async throws {
        let fake = Fake("idle", lives: Array(repeating: .unneeded, count: 6))
        try await supervise(fake) {
            #expect(!Supervisor.problems.contains { $0.hasPrefix("idle") })
            return await fake.health == .fine
        }
    }
}
