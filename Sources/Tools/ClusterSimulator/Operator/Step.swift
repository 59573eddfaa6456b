/// One thing that an operator does or that happens to a machine. A step that does not apply is
/// skipped, so any part of a plan is a plan.
struct Step: Sendable {
    enum Action: String, CaseIterable, Sendable {
        // The operator.
        case scale, rollOut, rollOutDatabase, rollOutModel, runJobs, deleteJobs, deletePods,
            forceDelete
        case breakWebhook, drain, uncordon, add, remove, replace, rotate, finishRotation,
            rotateTokenKey
        case backUp, restore, restoreBeside, rehearse, undo
        // Processes.
        case crash, crashControllers, crashNodeAgent, hangControllers, restart, powerOff, pause,
            start, killContainers
        // Links, clocks and disks.
        case cut, cutOneWay, split, mend, readdress
        case jumpClock, passMonths, passYears, wait
        case snapshot, revert, revertMember, loseDisk, clone
        // What the guides do not say.
        case deleteNode, removeTooMany, addKey, cloneServer, snapshotApart, revertApart,
            setClockBack
        case upgrade
    }

    let action: Action
    /// As in `s1` or `a2`.
    let machine: String
    /// Until the next step. Its digits also choose among a step's variants.
    let milliseconds: Int

    /// `ACTION:MACHINE:MILLISECONDS`.
    var text: String { "\(action.rawValue):\(machine):\(milliseconds)" }
}

extension Step {
    init?(text: Substring) {
        let parts: [Substring] = text.split(separator: ":")
        guard parts.count == 3, let action = Action(rawValue: String(parts[0])),
            ["s", "a"].contains(parts[1].first), UInt8(parts[1].dropFirst()) != nil,
            let milliseconds = UInt32(parts[2])
        else { return nil }
        self.init(action: action, machine: String(parts[1]), milliseconds: Int(milliseconds))
    }
}
