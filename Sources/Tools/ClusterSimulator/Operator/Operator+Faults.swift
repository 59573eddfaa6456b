internal import ClusterHost

/// What happens to processes, links, clocks and disks.
extension Operator {
    /// More than the third of a year after which certificates are renewed.
    private static let leapDays: Int64 = 130
    /// Fifty days before the first CA expires.
    private static let lastDay: Int64 = 3_600

    /// - Returns: whether the step was one of these.
    func strike(_ step: Step, _ machine: Machine) throws -> Bool {
        defer {
            // No server can tell a machine that is cut off from one that has moved to its clone.
            for other in cluster.machines
            where other.isOn && !other.isSound && cluster.hasClone(other) {
                other.isUnfenced = true
            }
        }
        return try strikeProcess(step, machine) || strikeLink(step, machine)
            || strikeClock(step, machine) || strikeDisk(step, machine)
    }

    /// SIGTERM, and SIGKILL when the service manager's timeout ends.
    func stop(_ machine: Machine) {
        for process in machine.processes { process.resume() }
        guard let host = machine.host.take() else { return }
        host.terminate()
        if !wait(seconds: 90, for: { host.process.state == .dead }) { host.process.end(code: nil) }
    }

    private func strikeProcess(_ step: Step, _ machine: Machine) -> Bool {
        let name: String = machine.name
        switch step.action {
        case .crash where machine.host != nil:
            story.tell("keelson crashes on \(name)")
            machine.kill()
        case .crashControllers, .crashNodeAgent:
            let isNode: Bool = step.action == .crashNodeAgent
            story.tell(
                "the \(isNode ? "node agents" : "controllers") crash in the middle of their next work"
            )
            for other in cluster.machines {
                other.children[isNode ? .node : .controllers]?.jobsLeft =
                    1 + step.milliseconds % 300
            }
        case .hangControllers:
            story.tell("the controllers of s1 hang")
            cluster.servers[0].children[.controllers]?.pause()
        case .restart where machine.isSound:
            story.tell("restart keelson on \(name)")
            stop(machine)
            cluster.start(machine)
        case .powerOff where machine.isOn:
            story.tell("\(name) loses power")
            machine.powerOff()
        case .pause where machine.host != nil:
            story.tell("keelson is paused on \(name)")
            for process in machine.processes { process.pause() }
        case .start where machine.host?.process.state != .running:
            story.tell(machine.isOn ? "keelson runs again on \(name)" : "\(name) boots")
            cluster.start(machine)
        case .killContainers:
            story.tell("the containers of \(name) are killed")
            machine.runtime.killAll()
        default: return false
        }
        return true
    }

    private func strikeLink(_ step: Step, _ machine: Machine) -> Bool {
        let news: String
        switch step.action {
        case .cut: (machine.link, news) = (.cut, "is cut off")
        case .cutOneWay: (machine.link, news) = (.oneWay, "is heard, but hears nothing")
        case .split where machine.role == .server && setup.servers > 1:
            (machine.link, news) = (.split, "is cut off from the other servers")
        case .mend where machine.link != .up: (machine.link, news) = (.up, "has its link back")
        case .readdress where machine.role == .agent:
            machine.hostNumber = cluster.newHostNumber()
            news = "gets the address \(machine.address)"
        default: return false
        }
        story.tell("\(machine.name) \(news)")
        return true
    }

    private func strikeClock(_ step: Step, _ machine: Machine) throws -> Bool {
        let daysLeft: Int64 = Self.lastDay - Scheduler.shared.skippedDays
        switch step.action {
        case .jumpClock:
            machine.skewSeconds = [90, -90, 7_200, -7_200][step.milliseconds % 4]
            story.tell("the clock of \(machine.name) is off by \(machine.skewSeconds) s")
        case .passMonths where daysLeft > Self.leapDays:
            story.tell("\(Self.leapDays) days pass")
            leap(days: Self.leapDays)
            // A member looks at its certificate once a minute.
            try pass(milliseconds: setup.servers > 1 ? 62_000 : 22_000)
            for other in cluster.machines where other.role == .agent {
                let missed: Int =
                    other.isSound && cluster.hasQuorum
                    ? 0 : missedRenewals[other.name, default: 0] + 1
                missedRenewals[other.name] = missed
                if missed >= 2 { mayRepair = true }
            }
        case .passYears where daysLeft > 1_000:
            let days: Int64 = step.milliseconds.isMultiple(of: 2) ? 730 : daysLeft
            story.tell("all machines are off for \(days) days")
            for other in cluster.machines { other.powerOff() }
            leap(days: days)
            mayRepair = true
            for other in cluster.machines { cluster.start(other) }
        default: return false
        }
        return true
    }

    private func leap(days: Int64) {
        Scheduler.shared.skippedDays += days
        hasVoidedCredentials = true
        monitor.noteStep(intent)
        // A node that is away has been so for all that time.
        cluster.safety.causes.formUnion(cluster.machines.filter { !$0.isSound }.map(\.node))
    }

    private func strikeDisk(_ step: Step, _ machine: Machine) throws -> Bool {
        let isAgent: Bool = machine.role == .agent
        let (group, name): ([Machine], String) =
            isAgent ? ([machine], machine.name) : (cluster.servers, "each server")
        switch step.action {
        case .snapshot where isAgent || cluster.servers.allSatisfy({ $0.clusterID == cluster.id }):
            story.tell("take a snapshot of \(name)")
            for member in group { member.snapshot = try member.image() }
            if !isAgent { snapshot = (intent, cluster.id) }
        case .revert where machine.snapshot != nil:
            story.tell("\(name) is reverted to its snapshot")
            if !isAgent, let snapshot {
                cluster.id = snapshot.id
                fork(to: snapshot.intent)
            }
            for member in group { try boot(member, from: member.snapshot) }
        case .revertMember where !isAgent && machine.snapshot != nil && canSpare(machine):
            // Raft counts on its members' disks, so the others must have all that was committed.
            block(for: .seconds(2))
            story.tell("\(machine.name) alone is reverted to its snapshot")
            try boot(machine, from: machine.snapshot)
            block(for: .seconds(10))
        case .loseDisk where isAgent || canSpare(machine) || setup.servers == 1 && backup != nil:
            story.tell("\(machine.name) loses its disk")
            if isAgent { machine.joinFlags = [] }
            try boot(machine, from: nil)
            machine.isForeign = true
        case .clone where isAgent:
            let clone: Machine = cluster.add(
                "clone\(cluster.newHostNumber())", .agent, node: machine.node)
            story.tell("\(name) is cloned as \(clone.name), which boots at \(clone.address)")
            try boot(clone, from: machine.image())
        default: return false
        }
        return true
    }

    private func boot(_ machine: Machine, from image: Machine.Image?) throws {
        mayRepair = true
        cluster.safety.forgetHistory()
        try machine.replaceDisk(with: image)
        cluster.start(machine)
    }
}
