internal import Runtimes

/// One run in which two ManifestSets follow a repository.
struct SetTrial: Sendable {
    let seed: UInt64
    let episodes: Int
    var fault: SetFault?
    let showsLogs: Bool

    var arguments: [String] {
        ["--sets", "--seed", "\(seed)", "--episodes", "\(episodes)"]
            + (fault.map { ["--set-fault", $0.rawValue] } ?? []) + (showsLogs ? ["--logs"] : [])
    }

    func runInChild() throws -> Trial.Outcome { try Trial.runInChild(arguments) }

    func runHere() -> Never {
        OpenFiles.allowMany()
        let workstation = Machine("workstation", .workstation, hostNumber: 254)
        let shell = SimulatedProcess(on: workstation)
        (workstation.isOn, shell.hasBlockingTasks) = (true, true)
        Scheduler.shared.run(seed: seed, in: shell) {
            let story = Story(showsLogs: showsLogs)
            do {
                let team = SetOperator(seed: seed, fault: fault, story)
                try team.found()
                for _ in 0..<4 * episodes { team.takeStep() }
                team.recover()
            } catch {
                story.fail("request", "\(error)")
            }
            story.succeed()
        }
    }
}
