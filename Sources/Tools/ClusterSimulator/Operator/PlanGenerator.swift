internal import Primitives

/// Makes a seed's plan of episodes: a fault, changes around it, and mostly its end. Two episodes at a
/// time are interleaved.
final class PlanGenerator {
    private let setup: Setup
    private var random: SplitMix64

    init(seed: UInt64, _ setup: Setup) { (self.setup, random) = (setup, SplitMix64(seed: ~seed)) }

    func plan(episodes: Int) -> [Step] {
        var queues: [[Step]] = (0..<episodes).map { _ in episode() }
        var steps: [Step] = []
        while !queues.isEmpty {
            steps.append(queues[queues.count > 1 && random.chance(0.25) ? 1 : 0].removeFirst())
            queues.removeAll(where: \.isEmpty)
        }
        if random.chance(0.6) {
            steps.insert(contentsOf: improvisation(), at: random.below(steps.count + 1))
        }
        return steps
    }

    /// An upgrade, or what people do without a guide.
    private func improvisation() -> [Step] {
        let agent: String = "a\(1 + random.below(setup.agents))"
        let server: String = "s\(1 + random.below(setup.servers))"
        switch random.below(setup.servers > 1 ? 10 : 6) {
        case 0: return [step(.upgrade, pick([agent, server]))]
        case 1: return [step(.backUp, server), step(.upgrade, pick([agent, server]))]
        case 2: return outage(agent, around: rest(pick([0, 50])) + [step(.upgrade, server)])
        case 3: return [step(.deleteNode, agent)]
        case 4: return [step(.backUp, server), step(.setClockBack, server)]
        case 5, 6: return [step(.addKey, server)]
        case 7: return [step(.cloneServer, server)]
        case 8: return [step(.powerOff, "s3"), step(.removeTooMany, "s2"), step(.start, "s3")]
        default:
            return [step(.snapshotApart, server)] + change(agent) + [step(.revertApart, server)]
        }
    }

    private func episode() -> [Step] {
        let agent: String = "a\(1 + random.below(setup.agents))"
        // The first server leads at first, and has the agents.
        let server: String = "s\(random.chance(0.4) ? 1 : 1 + random.below(setup.servers))"
        let any: String = pick([agent, server])
        switch random.below(setup.servers > 1 ? 20 : 15) {
        case 0, 1:
            return change(agent)
                + outage(
                    any,
                    around: change(agent)
                        + rest(pick([0, 0, 90, 90, random.chance(0.3) ? 420 : 0])))
        case 2:
            return [
                step(
                    pick([.crashControllers, .crashControllers, .crashNodeAgent, .hangControllers]),
                    any, within: 1_000)
            ] + change(agent) + change(agent)
        case 3:
            return [step(pick([.jumpClock, .readdress, .restart, .breakWebhook]), any)]
                + change(agent)
        case 4: return [step(.drain, agent)] + maybe(outage(any)) + [step(.uncordon, agent)]
        case 5: return [step(pick([.clone, .clone, .loseDisk, .replace]), agent)] + change(agent)
        case 6:
            let removal: [Step] = [
                step(pick([.powerOff, .powerOff, .wait]), agent), step(.remove, agent),
            ]
            return removal + maybe([step(.cut, agent)]) + [step(.start, agent)] + rest(10)
        case 7:
            return pick([rotation, outage(any, around: rotation)])
                + maybe([step(.rotateTokenKey, any)]) + outage(any)
        case 8:
            return [step(.snapshot, agent)] + pick([change(agent), rotation]) + [
                step(.revert, agent)
            ]
        case 9, 10:
            let revert: [Step] = [step(.revert, server)] + maybe(change(agent))
            return [step(.snapshot, server)] + lostHistory(agent)
                + pick([revert, outage(agent, around: revert)])
        case 11, 15:
            let loss: [Step] = random.chance(0.3) ? [step(.loseDisk, server)] : []
            return change(agent) + [step(.backUp, server)] + lostHistory(agent) + loss + [
                step(pick([.restore, .restoreBeside]), server)
            ]
        case 12:
            return change(agent) + [step(.backUp, server)] + change(agent) + [
                step(pick([.rehearse, .undo]), server)
            ]
        case 13:
            let year: [Step] = (0..<3).map { _ in step(.passMonths, any, within: 1) }
            return pick([year + outage(server), outage(any, around: year), [step(.passYears, any)]])
        case 14:
            return (0..<4).map { _ in
                step(
                    pick(Array(Step.Action.allCases.prefix { $0 != .deleteNode })),
                    pick([agent, server]))
            }
        case 16: return [step(pick([.replace, .loseDisk]), server)] + change(agent)
        case 17: return outage(server, around: change(agent) + rest(110))
        case 18: return [step(.snapshot, server)] + change(agent) + [step(.revertMember, server)]
        default:
            return change(agent)
                + outage("s1", around: outage(pick(["s2", "s3"]), around: rest(pick([0, 60]))))
        }
    }

    private var rotation: [Step] {
        [step(.rotate, "s1")] + rest(pick([0, 25, 25])) + [step(.finishRotation, "s1")]
    }

    /// What a revert or a restore takes back.
    private func lostHistory(_ agent: String) -> [Step] {
        change(agent)
            + pick([
                change(agent), [step(.rollOut, agent)] + rest(5), rotation,
                [step(pick([.add, .remove, .replace]), agent)],
            ])
    }

    private func change(_ agent: String) -> [Step] {
        let actions: [Step.Action] = [
            .scale, .rollOut, .rollOutDatabase, .runJobs, .deletePods, .forceDelete,
            .killContainers,
        ]
        let action: Step.Action =
            setup.hasModel && random.chance(0.25) ? .rollOutModel : pick(actions)
        return [step(action, agent)] + (action == .runJobs ? maybe([step(.deleteJobs, agent)]) : [])
    }

    private func outage(_ machine: String, around steps: [Step] = []) -> [Step] {
        let cut: Step.Action =
            machine.hasPrefix("s") && setup.servers > 1 ? pick([.cut, .split]) : .cut
        let (fault, end): (Step.Action, Step.Action) = pick([
            (.crash, .start), (.crash, .start), (.powerOff, .start), (.pause, .start), (cut, .mend),
            (.cutOneWay, .mend),
        ])
        return [step(fault, machine)] + steps + [step(end, machine)]
    }

    private func rest(_ seconds: Int) -> [Step] {
        seconds == 0 ? [] : [Step(action: .wait, machine: "s1", milliseconds: seconds * 1_000)]
    }

    private func step(_ action: Step.Action, _ machine: String, within bound: Int? = nil) -> Step {
        let bound: Int = bound ?? pick([30, 300, 3_000, 10_000, 25_000])
        return Step(action: action, machine: machine, milliseconds: random.below(bound))
    }

    private func maybe(_ steps: [Step]) -> [Step] { random.chance(0.5) ? steps : [] }
    private func pick<Choice>(_ choices: [Choice]) -> Choice {
        choices[random.below(choices.count)]
    }
}
