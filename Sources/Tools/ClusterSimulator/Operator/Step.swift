internal import Primitives

/// One thing that an operator does or that happens to a machine. A step that does not apply is
/// skipped, so any part of a plan is a plan.
struct Step: Sendable {
    enum Action: String, CaseIterable, Sendable {
        case scale, rollOut, runJob, deletePods, forceDelete, drain, remove, rotate, finishRotation
        case crash, powerOff, pause, start, killContainers, cut, cutOneWay, mend, readdress
        case jumpClock, snapshot, revert, loseDisk, clone
    }

    let action: Action
    /// 0 is the server.
    let machine: Int
    /// Until the next step.
    let milliseconds: Int

    /// `ACTION:MACHINE:MILLISECONDS`.
    var text: String { "\(action.rawValue):\(machine):\(milliseconds)" }

    /// Episodes, of which two at a time are interleaved.
    static func plan(seed: UInt64, episodes: Int, agents: Int) -> [Step] {
        var random: SplitMix64 = SplitMix64(seed: ~seed)
        var queues: [[Step]] = (0..<episodes).map { _ in episode(agents, &random) }
        var steps: [Step] = []
        while !queues.isEmpty {
            let index: Int = queues.count > 1 && random.chance(0.25) ? 1 : 0
            steps.append(queues[index].removeFirst())
            queues.removeAll(where: \.isEmpty)
        }
        return steps
    }

    private static func episode(_ agents: Int, _ random: inout SplitMix64) -> [Step] {
        let (agent, any): (Int, Int) = (1 + random.below(max(1, agents)), random.below(agents + 1))
        let changes: [Action] = [
            .scale, .rollOut, .runJob, .deletePods, .forceDelete, .drain, .killContainers,
        ]
        let first: (Action, Int) = (changes[random.below(changes.count)], agent)
        let second: (Action, Int) = (changes[random.below(changes.count)], agent)
        let ofServer: [[(Action, Int)]] = [
            [first, (.crash, any), second, (.start, any)],
            [first, (.powerOff, any), second, (.start, any)],
            [first, (.pause, any), second, (.start, any)],
            [(.jumpClock, any), first],
            [(.snapshot, 0), first, (.revert, 0), second],
            [(.snapshot, 0), (.rotate, 0), first, (.finishRotation, 0), (.revert, 0)],
        ]
        let ofAgents: [[(Action, Int)]] = [
            [first, (.cut, agent), second, (.mend, agent)],
            [first, (.cutOneWay, agent), second, (.mend, agent)],
            [(.snapshot, agent), first, (.revert, agent)],
            [(.snapshot, 0), first, (.cut, agent), (.revert, 0), second, (.mend, agent)],
            [(.rotate, 0), (.crash, agent), (.finishRotation, 0), (.start, agent)],
            [(.powerOff, agent), (.rotate, 0), (.finishRotation, 0), (.start, agent)],
            [(.powerOff, agent), (.remove, agent), (.cut, agent), (.start, agent)],
            [(.powerOff, agent), (.readdress, agent), (.start, agent)],
            [(.readdress, agent), first],
            [(.clone, agent), first],
            [(.loseDisk, agent), first],
            [first, (.remove, agent)],
        ]
        let all: [[(Action, Int)]] = ofServer + (agents > 0 ? ofAgents : [])
        return all[random.below(all.count)].map { action, machine in
            let scales: [Int] = [30, 1_000, 15_000, 30_000, random.chance(0.1) ? 500_000 : 60_000]
            let scale: Int = scales[random.below(agents > 0 ? scales.count : 3)]
            return Step(action: action, machine: machine, milliseconds: random.below(scale))
        }
    }
}

extension Step {
    init?(text: Substring) {
        let parts: [Substring] = text.split(separator: ":")
        guard parts.count == 3, let action = Action(rawValue: String(parts[0])),
            let machine = UInt8(parts[1]), let milliseconds = UInt32(parts[2])
        else { return nil }
        self.init(action: action, machine: Int(machine), milliseconds: Int(milliseconds))
    }
}
