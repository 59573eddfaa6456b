internal import Diagnosis
package import KeelsonObjectModel
package import Messages
internal import Objects
internal import ResourceModel

/// Decides an upgrade's next status, and with it what each machine is asked to do. A machine that does not come
/// back reverts itself, and then reports that.
package struct UpgradePlan {
    /// What the planner has to be given, or what has to be done, before it can go on.
    package enum Need: Sendable, Equatable {
        /// Plan again with what `keelson status` finds.
        case health
        /// Take a backup, put its name into the status, and plan again.
        case backup
        /// Run a test pod on the machine, and plan again with the result.
        case testPod(machine: String)
    }

    /// What was found out since the last plan.
    package struct Facts: Sendable {
        package var health: ClusterHealth?
        /// Why the test pod has failed; empty if it has passed.
        package var testPodFailure: String?

        package init() {}
    }

    struct Member {
        let machine: KeelsonV1.Machine
        let state: MachineState
        let message: String
        /// What the last plan asked.
        let asked: UpgradeAction?
        var action: UpgradeAction?

        var name: String { machine.name }
    }

    package internal(set) var status: ClusterV1alpha1.ClusterUpgradeStatus
    package internal(set) var need: Need?
    let upgrade: ClusterUpgrade
    let facts: Facts
    let now: WallTime
    var members: [Member]
    var phase: UpgradePhase
    private let leader: String

    var spec: ClusterV1alpha1.ClusterUpgradeSpec { upgrade.spec }

    package init(
        _ upgrade: ClusterUpgrade, machines: [KeelsonV1.Machine], leader: String, facts: Facts,
        at now: WallTime
    ) {
        let before: [String: ClusterV1alpha1.MachineStatus] = Dictionary(
            upgrade.status.machines.map { ($0.name, $0) }
        ) { $1 }
        members = machines.sorted {
            ($0.isServer ? 0 : 1, $0.name) < ($1.isServer ? 0 : 1, $1.name)
        }.map {
            Self.member(
                $0, of: upgrade, asked: UpgradeAction(rawValue: before[$0.name]?.action ?? ""))
        }
        (self.upgrade, self.facts, self.leader, self.now) = (upgrade, facts, leader, now)
        status = upgrade.status
        let isRetry: Bool = upgrade.spec.attempt != upgrade.status.attempt
        phase = upgrade.spec.confirmed ? .confirmed : isRetry ? .checking : upgrade.phase
        for field in ["waitingFor", "waitingSince", "held"] + (isRetry ? ["rollBackCause"] : []) {
            status.json[field] = nil
        }
        if spec.rollBack || !status.rollBackCause.isEmpty {
            rollBack()
        } else if phase != .failed {
            advance()
        }
        status.phase = phase.rawValue
        status.attempt = spec.attempt
        status.machines = members.map { member in
            .with {
                $0.name = member.name
                $0.version = member.machine.release?.version ?? ""
                $0.state = member.state.rawValue
                if let action = member.action { $0.action = action.rawValue }
                if !member.message.isEmpty { $0.message = member.message }
                if let digest = member.machine.release?.digest, !digest.isEmpty {
                    $0.digest = digest
                }
                let hasEnded: Bool = before[member.name]?.isRestarting == true && !$0.isRestarting
                if let time = hasEnded ? now : before[member.name]?.restartTime {
                    $0.restartTime = time
                }
            }
        }
    }

    private static func member(
        _ machine: KeelsonV1.Machine, of upgrade: ClusterUpgrade, asked: UpgradeAction?
    ) -> Member {
        guard let release = machine.release, upgrade.obstacle(of: machine) == nil else {
            return Member(
                machine: machine, state: .unsupported, message: upgrade.obstacle(of: machine) ?? "",
                asked: nil)
        }
        var state: MachineState =
            release.isOptedOut
            ? .optedOut : release.state(inRun: upgrade.uid, attempt: upgrade.spec.attempt)
        // A repeated command gets a new answer from each machine, and not what it reported long ago.
        let isOutdated: Bool =
            !release.digest.isEmpty && release.attempt != upgrade.spec.attempt
            && [.installed, .current, .confirmed].contains(state)
        if isOutdated, !upgrade.spec.rollBack { state = .pending }
        let message: String =
            !machine.isUp && state.isWaiting
            ? "it is not ready" : state == .pending || isOutdated ? "" : release.message
        return Member(machine: machine, state: state, message: message, asked: asked)
    }

    private mutating func advance() {
        status.message = ""
        let failed: [Member] = members.filter {
            $0.state == .failed
                || phase == .checking && $0.machine.isUp
                    && [.unsupported, .newer].contains($0.state)
        }
        if !failed.isEmpty {
            status.message = Self.listed(failed)
            if phase.isActive { phase = .failed }
            return
        }
        ask(.stage) { $0.state.isWaiting }
        if spec.confirmed { ask(.discard) { [.installed, .current].contains($0.state) } }
        let waiting: [Member] = members.filter { $0.state.isWaiting && $0.machine.isUp }
        // Servers come first, one at a time, and the leader is the last of them.
        let order: [Member] = leaderLast(waiting)
        if phase == .checking {
            guard isOver(waitingFor: waiting.filter { $0.state != .staged }), takeBaseline(order)
            else { return }
            phase = .upgrading
        }
        guard isOver(restarting: .install, from: .staged) else { return }
        // The canary was tested before its upgrade, so it stays the first node whoever leads by now.
        let canary: [Member] = order.filter { $0.name == status.canary && isCanaryPending }
        let servers: [Member] = (canary + order).filter(\.machine.isServer)
        let turn: [Member] = servers.isEmpty ? (canary.isEmpty ? order : canary) : [servers[0]]
        let next: [Member] = Array(turn.filter { $0.state == .staged }.prefix(batchSize))
        guard !next.isEmpty else {
            if isOver(waitingFor: turn), phase == .upgrading, isHealthy() { phase = .upgraded }
            return
        }
        if isHealthy() { begin(.install, on: next) }
    }

    /// Goes the other way, and asks for no health: the new release may be what has broken it.
    private mutating func rollBack() {
        status.message = ""
        phase = .rollingBack
        let unasked: [Member] = members.filter {
            guard $0.state.isWaiting, let release = $0.machine.release else { return false }
            return upgrade.file(for: release)?.sha256 == release.digest
        }
        ask(.stage) { member in unasked.contains { $0.name == member.name } }
        guard isOver(waitingFor: unasked.filter(\.machine.isUp)) else { return }
        let stuck: [Member] = members.filter { $0.state == .installed && !$0.message.isEmpty }
        guard stuck.isEmpty else {
            return wait(for: Self.names(stuck), "waiting for " + Self.listed(stuck), heldAfter: 0)
        }
        guard isOver(restarting: .revert, from: .installed) else { return }
        // An order to install may have arrived, and not have been reported yet.
        guard
            isOver(
                waitingFor: members.filter {
                    $0.asked == .install && $0.state == .staged && $0.machine.isUp
                })
        else {
            return ask(.install) { $0.asked == .install && $0.state == .staged }
        }
        let installed: [Member] = members.filter {
            $0.state == .installed && $0.machine.isUp
        }
        let agents: [Member] = installed.filter { !$0.machine.isServer }
        guard !installed.isEmpty else {
            ask(.discard) { $0.state.hasLeftovers }
            if isOver(waitingFor: members.filter { $0.state.hasLeftovers && $0.machine.isUp }) {
                phase = .rolledBack
            }
            return
        }
        begin(
            .revert,
            on: Array(agents.isEmpty ? leaderLast(installed).prefix(1) : agents.prefix(batchSize)))
    }

    private var batchSize: Int {
        spec.batchSize > 0 ? spec.batchSize : max(1, members.count { !$0.machine.isServer } / 5)
    }

    private func leaderLast(_ members: [Member]) -> [Member] {
        let servers: [Member] = members.filter(\.machine.isServer)
        return servers.filter { $0.name != leader } + servers.filter { $0.name == leader }
            + members.filter { !$0.machine.isServer }
    }

    private mutating func ask(_ action: UpgradeAction, of isMeant: (Member) -> Bool) {
        members = members.map { member in
            var asked: Member = member
            if isMeant(member) { asked.action = action }
            return asked
        }
    }

    private mutating func begin(_ action: UpgradeAction, on chosen: [Member]) {
        let names: Set<String> = Set(chosen.map(\.name))
        ask(action) { names.contains($0.name) }
        wait(
            for: action.rawValue + " " + Self.names(chosen), "waiting for " + Self.listed(chosen),
            heldAfter: upgrade.restartSeconds)
    }

    /// Keeps asking the machines that were asked, until they have finished. An agent that went off before it
    /// began loses its turn.
    private mutating func isOver(restarting action: UpgradeAction, from state: MachineState) -> Bool
    {
        let busy: [Member] = members.filter {
            $0.state.isChanging || $0.asked == action && $0.state == state && $0.machine.isUp
        }
        if !busy.isEmpty { begin(action, on: busy) }
        return busy.isEmpty
    }

    private mutating func isOver(waitingFor late: [Member]) -> Bool {
        guard !late.isEmpty else { return true }
        // A large file takes long on a slow link. An order that a server does not even take up is no such case.
        let isSilent: Bool = late.contains { $0.machine.isServer && $0.state != .staging }
        wait(
            for: Self.names(late), "waiting for " + Self.listed(late),
            heldAfter: isSilent ? Self.graceSeconds : upgrade.restartSeconds)
        return false
    }

    /// - Parameter subject: stays the same while the wait lasts.
    mutating func wait(for subject: String, _ message: String, heldAfter seconds: Int64) {
        let since: WallTime = waitingSince(for: subject)
        (status.message, status.waitingFor, status.waitingSince) = (message, subject, since)
        if now.seconds(since: since) >= seconds { status.held = true }
    }

    func waitingSince(for subject: String) -> WallTime {
        let isSame: Bool =
            upgrade.status.waitingFor == subject && spec.attempt == upgrade.status.attempt
        return min(now, (isSame ? upgrade.status.waitingSince : nil) ?? now)
    }

    private static func names(_ members: [Member]) -> String {
        members.prefix(5).map(\.name).joined(separator: " ") + " (\(members.count))"
    }

    private static func listed(_ members: [Member]) -> String {
        members.prefix(5).map { $0.message.isEmpty ? $0.name : "\($0.name) (\($0.message))" }
            .joined(separator: ", ")
            + (members.count > 5 ? " and \(members.count - 5) more" : "")
    }
}
