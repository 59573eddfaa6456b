internal import ArgumentParser
internal import HostSystem

/// The flags of the runs in which ManifestSets follow a simulated git.
struct SetOptions: ParsableArguments {
    @Flag(
        name: .customLong("sets"),
        help: "Two sets follow a repository, in place of the operator's plan.")
    var isChosen: Bool = false
    @Option(help: "Plant this fault around their planner.") var setFault: SetFault?
    @Flag(help: "Search --seeds (default 300) for one that each such fault fails.")
    var exposeSetFaults: Bool = false

    func validate() throws {
        guard isChosen || setFault == nil && !exposeSetFaults else {
            throw ValidationError("--set-fault and --expose-set-faults need --sets")
        }
    }

    func run(_ command: SimulateCluster) throws {
        guard command.steps == nil, command.bug == nil, command.expose.isEmpty, !command.full,
            command.census == nil
        else {
            throw ValidationError(
                "--sets goes only with --seed, --seeds, --episodes, --twice and --logs")
        }
        if command.shrink, !command.child { say("a story of sets is not shrunk") }
        let trials: LazyMapSequence<Range<UInt32>, SetTrial> = (0..<(command.seeds ?? 300)).lazy.map
        {
            SetTrial(
                seed: UInt64(command.seed) + UInt64($0), episodes: Int(command.episodes),
                fault: setFault, showsLogs: command.logs)
        }
        if command.child { trials[0].runHere() }
        var results: [Bool] = []
        if exposeSetFaults {
            results = try SetFault.allCases.map { try find($0, among: trials) }
        } else if command.seeds != nil {
            for trial in trials {
                let outcome: Trial.Outcome = try trial.runInChild()
                let repeats: Bool = try !command.twice || trial.runInChild() == outcome
                say(
                    "seed \(trial.seed): \(outcome.verdict)"
                        + (repeats ? "" : "; A SECOND RUN DIFFERS"))
                results.append(outcome.hasPassed && repeats)
            }
        } else {
            let outcome: Trial.Outcome = try trials[0].runInChild()
            say(outcome.story + "to repeat: " + trials[0].arguments.joined(separator: " "))
            results = [outcome.hasPassed]
        }
        say("\(results.count { $0 }) passed, \(results.count { !$0 }) failed")
        if results.contains(false) { throw ExitCode.failure }
    }

    private func find(_ fault: SetFault, among trials: some Sequence<SetTrial>) throws -> Bool {
        for sound in trials {
            var planted: SetTrial = sound
            planted.fault = fault
            let outcome: Trial.Outcome = try planted.runInChild()
            guard outcome.invariant != nil, try sound.runInChild().hasPassed else { continue }
            say("\(fault): seed \(sound.seed): \(outcome.verdict)")
            return true
        }
        say("\(fault): NOT FOUND")
        return false
    }

    private func say(_ line: String) { StandardStream.output.offer(line + "\n") }
}
