internal import ArgumentParser
internal import HostSystem

@main
struct SimulateCluster: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "ClusterSimulator",
        abstract: "Run servers and agents under faults, from a seed and in virtual time.")

    @OptionGroup(title: "Backups") var backups: BackupOptions
    @Option(help: "The first seed.") var seed: UInt32 = 1
    @Option(help: "Run this many seeds and print verdicts, instead of one story.") var seeds:
        UInt32?
    @Flag(help: "Three servers and three agents, with backups and all workloads.") var full: Bool =
        false
    @Option(help: "Number of fault episodes in a plan.") var episodes: UInt16 = 2
    @Option(help: "ACTION:MACHINE:MILLISECONDS,... in place of the seed's plan.") var steps: String?
    @Option(help: "Plant this bug.", transform: Self.bug(named:)) var bug: PlantedBug?
    @Option(
        parsing: .upToNextOption,
        help: "Search --seeds (default 300) for one that each of these bugs fails; or: all.")
    var expose: [String] = []
    @Flag(help: "Run each of --seeds twice, and compare the traces.") var twice: Bool = false
    @Flag(help: "Shrink a story that fails.") var shrink: Bool = false
    @Flag(help: "Show the machines' logs in a story.") var logs: Bool = false
    @Option(help: "Count the work after a restart and a mass flap of so many agents.") var census:
        UInt16?
    @OptionGroup(title: "ManifestSets") var sets: SetOptions
    @Flag(help: .hidden) var child: Bool = false

    func validate() throws {
        #if !SIMULATION
        guard bug == nil, expose.isEmpty else {
            throw ValidationError("this build has no planted bugs; use make cluster-mutants")
        }
        #endif
        guard census ?? 2 >= 2 else { throw ValidationError("--census needs at least 2 agents") }
        guard seeds == nil ? !twice : seeds != 0 && !shrink && !logs else {
            throw ValidationError(
                "--twice needs --seeds above 0; --shrink and --logs, a single story")
        }
    }

    func run() throws {
        if backups.isChosen { return try backups.run(self) }
        if sets.isChosen { return try sets.run(self) }
        if child { try trial(0).runHere() }
        let results: [Bool]
        if !expose.isEmpty {
            results = try (expose == ["all"] ? PlantedBug.allCases.map(\.rawValue) : expose).map(
                find)
        } else if let seeds {
            results = try (0..<seeds).map { try check(trial($0)) }
        } else {
            return try narrate(trial(0))
        }
        say("\(results.count { $0 }) passed, \(results.count { !$0 }) failed")
        if results.contains(false) { throw ExitCode.failure }
    }

    private func trial(_ offset: UInt32) throws -> Trial {
        let seed: UInt64 = UInt64(seed) + UInt64(offset)
        let given: [Step]? = try steps?.split(separator: ",").map {
            guard let step = Step(text: $0) else {
                let actions: String = Step.Action.allCases.map(\.rawValue).joined(separator: ", ")
                throw ValidationError(
                    "\($0) is not ACTION:MACHINE:MILLISECONDS, with one of \(actions)")
            }
            return step
        }
        return Trial(
            seed: seed, isFull: full,
            steps: given
                ?? PlanGenerator(seed: seed, Setup(seed: seed, isFull: full)).plan(
                    episodes: Int(episodes)),
            bug: bug, showsLogs: logs, census: census)
    }

    private func check(_ trial: Trial) throws -> Bool {
        let outcome: Trial.Outcome = try trial.runInChild()
        let repeats: Bool = try !twice || trial.runInChild() == outcome
        say("seed \(trial.seed): \(outcome.verdict)" + (repeats ? "" : "; A SECOND RUN DIFFERS"))
        return outcome.hasPassed && repeats
    }

    private static func bug(named name: String) throws -> PlantedBug {
        guard let bug = PlantedBug(rawValue: name) else {
            let names: String = PlantedBug.allCases.map(\.rawValue).joined(separator: ", ")
            throw ValidationError("no bug is named \(name); there are \(names)")
        }
        return bug
    }

    private func find(_ name: String) throws -> Bool {
        let bug: PlantedBug = try Self.bug(named: name)
        for offset in 0..<(seeds ?? 300) {
            let sound: Trial = try trial(offset)
            guard bug.mayShow(in: sound) else { continue }
            var planted: Trial = sound
            planted.bug = bug
            let outcome: Trial.Outcome = try planted.runInChild()
            guard outcome.invariant != nil, try sound.runInChild().hasPassed else { continue }
            say("\(name): seed \(sound.seed): \(outcome.verdict)")
            return true
        }
        say("\(name): NOT FOUND")
        return false
    }

    private func narrate(_ whole: Trial) throws {
        var (trial, outcome): (Trial, Trial.Outcome) = (whole, try whole.runInChild())
        if shrink, !outcome.hasPassed {
            say("\(outcome.verdict)\nshrinking \(whole.steps.count) steps")
            (trial, outcome) = try whole.shrunk(from: outcome)
        }
        say(outcome.story + "to repeat: " + trial.arguments.joined(separator: " "))
        if !outcome.hasPassed { throw ExitCode.failure }
    }

    private func say(_ line: String) { StandardStream.output.offer(line + "\n") }
}
