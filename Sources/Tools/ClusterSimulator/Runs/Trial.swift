internal import CVirtualHost
internal import FoundationEssentials
internal import HostSystem
internal import Runtimes

/// One run. It needs a process of its own, whose clocks and executor it replaces.
struct Trial: Sendable {
    struct Outcome: Equatable {
        let hasPassed: Bool
        let story: String

        var verdict: Substring { story.split(separator: "\n").last ?? "no output" }
        /// Nil for a crash too.
        var invariant: Substring? {
            verdict.hasPrefix("FAILED") ? verdict.prefix { $0 != ":" } : nil
        }
    }

    let seed: UInt64
    let isFull: Bool
    var steps: [Step]
    var bug: PlantedBug?
    var showsLogs: Bool = false
    /// The number of agents of a `Census`, which takes the place of the steps.
    var census: UInt16?

    var arguments: [String] {
        let own: [String] = ["--seed", "\(seed)"] + (census.map { ["--census", "\($0)"] } ?? [])
        return own + (isFull ? ["--full"] : [])
            + ["--steps", steps.isEmpty ? "," : steps.map(\.text).joined(separator: ",")]
            + (bug.map { ["--bug", $0.rawValue] } ?? []) + (showsLogs ? ["--logs"] : [])
    }

    func runInChild() throws -> Outcome { try Self.runInChild(arguments) }

    static func runInChild(_ arguments: [String]) throws -> Outcome {
        guard let env = HostProgram("env"), let program = HostFiles.link("/proc/self/exe") else {
            throw RuntimeFailure.unsupported("the simulator needs env and /proc")
        }
        virtual_host_fix_addresses()
        let isInMemory: Bool = FileManager.default.isWritableFile(atPath: "/dev/shm")
        let directory: String =
            (isInMemory ? "/dev/shm" : URL.temporaryDirectory.path) + "/keelson-simulated-\(UUID())"
        try HostFiles.makeFolder(directory)
        // Only litter is left.
        defer { try? HostFiles.removeTree(directory) }
        let (code, output): (Int32, String) = try env.run(
            [
                "--ignore-environment", "--chdir", directory, "TMPDIR=" + Machine.root,
                "HOME=" + Machine.root, "SWIFT_DETERMINISTIC_HASHING=1", "OPENSSL_CONF=/dev/null",
                program, "--child",
            ] + arguments)
        return Outcome(hasPassed: code == 0, story: output)
    }

    func runHere() -> Never {
        bug?.plant()
        OpenFiles.allowMany()
        let workstation = Machine("workstation", .workstation, hostNumber: 254)
        let shell = SimulatedProcess(on: workstation)
        (workstation.isOn, shell.hasBlockingTasks) = (true, true)
        Scheduler.shared.run(seed: seed, in: shell) {
            let story = Story(showsLogs: showsLogs)
            var setup = Setup(seed: seed, isFull: isFull)
            if steps.contains(where: { $0.action == .backUp }) { setup.hasBackups = true }
            do {
                if let census {
                    setup.serversRunPods = false
                    try Census(agents: Int(census)).take(in: Cluster(setup, story))
                    story.succeed()
                }
                let admin = Operator(Cluster(setup, story))
                try admin.found()
                for step in steps { try admin.perform(step) }
                try admin.recover()
            } catch {
                story.fail("request", "\(error)")
            }
            story.succeed()
        }
    }

    /// Leaves out ever smaller runs of steps for as long as the same invariant fails.
    func shrunk(from failure: Outcome) throws -> (Trial, Outcome) {
        var (best, outcome): (Trial, Outcome) = (self, failure)
        var size: Int = (steps.count + 1) / 2
        while size > 0 {
            var start: Int = 0
            while start < best.steps.count {
                var smaller: Trial = best
                smaller.steps.removeSubrange(start..<min(start + size, best.steps.count))
                let result: Outcome = try smaller.runInChild()
                if !result.hasPassed, result.invariant == failure.invariant {
                    (best, outcome) = (smaller, result)
                } else {
                    start += size
                }
            }
            size /= 2
        }
        return (best, outcome)
    }
}
