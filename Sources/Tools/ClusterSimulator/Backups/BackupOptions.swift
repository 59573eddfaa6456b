internal import ArgumentParser
internal import HostSystem
internal import Runtimes

/// `ClusterSimulator --backups`.
struct BackupOptions: ParsableArguments {
    @Flag(help: "Simulate backups, restores and undos, with lost machines and a failing bucket.")
    var backups: Bool = false
    @Option(help: "Plant this fault in them.") var backupFault: BackupFault?
    @Flag(help: "Search --seeds (default 40) for one that each of those faults fails.")
    var exposeBackupFaults: Bool = false

    var isChosen: Bool { backups || backupFault != nil || exposeBackupFaults }

    func run(_ command: SimulateCluster) throws {
        guard command.steps == nil, command.bug == nil, command.expose.isEmpty,
            command.census == nil,
            !command.shrink, !command.full
        else {
            throw ValidationError(
                "--backups takes only --seed, --seeds, --episodes, --twice and --logs")
        }
        if command.child { runHere(command) }
        func trial(_ offset: UInt32, _ fault: BackupFault?) throws -> Trial.Outcome {
            try Trial.runInChild(
                [
                    "--backups", "--seed", "\(UInt64(command.seed) + UInt64(offset))", "--episodes",
                    "\(command.episodes)",
                ]
                    + (fault.map { ["--backup-fault", $0.rawValue] } ?? [])
                    + (command.logs ? ["--logs"] : []))
        }
        var results: [Bool] = []
        if exposeBackupFaults {
            for fault in BackupFault.allCases {
                var verdict: String?
                for offset in 0..<(command.seeds ?? 40) where verdict == nil {
                    let outcome: Trial.Outcome = try trial(offset, fault)
                    guard outcome.invariant != nil, try trial(offset, nil).hasPassed else {
                        continue
                    }
                    verdict = "seed \(command.seed + offset): \(outcome.verdict)"
                }
                Standard.say("\(fault): \(verdict ?? "NOT FOUND")")
                results.append(verdict != nil)
            }
        } else {
            for offset in 0..<(command.seeds ?? 1) {
                let outcome: Trial.Outcome = try trial(offset, backupFault)
                let repeats: Bool = try !command.twice || trial(offset, backupFault) == outcome
                Standard.say(
                    command.seeds == nil
                        ? outcome.story
                        : "seed \(command.seed + offset): \(outcome.verdict)"
                            + (repeats ? "" : "; A SECOND RUN DIFFERS"))
                results.append(outcome.hasPassed && repeats)
            }
        }
        Standard.say("\(results.count { $0 }) passed, \(results.count { !$0 }) failed")
        if results.contains(false) { throw ExitCode.failure }
    }

    private func runHere(_ command: SimulateCluster) -> Never {
        OpenFiles.allowMany()
        let workstation = Machine("workstation", .workstation, hostNumber: 254)
        let shell = SimulatedProcess(on: workstation)
        (workstation.isOn, shell.hasBlockingTasks) = (true, true)
        let (seed, steps, story): (UInt64, Int, Story) = (
            UInt64(command.seed), Int(command.episodes), Story(showsLogs: command.logs)
        )
        Scheduler.shared.run(seed: seed, in: shell) { [backupFault] in
            var setup = Setup(seed: seed, isFull: false)
            setup.serversRunPods = false
            let cluster = Cluster(setup, story)
            if seed % 5 == 0 { cluster.network.volumeWatchLag = .seconds(10) }
            do {
                try BackupLife(BackupTeam(cluster, fault: backupFault)).run(
                    steps: steps)
            } catch {
                story.fail("request", "\(error)")
            }
            story.succeed()
        }
    }
}

extension BackupFault: ExpressibleByArgument {}
