package import Diagnosis
internal import KeelsonObjectModel
package import Messages
internal import Objects
internal import ResourceModel

/// What `keelson status` has found.
package struct ClusterHealth: Sendable {
    /// No server is restarted while the store has any.
    let storeProblems: [String]
    let problems: [Finding]

    package init(storeProblems: [String], problems: [Finding]) {
        self.storeProblems = storeProblems
        self.problems = problems
    }
}

/// Decides an upgrade's next status, and with it what each machine is asked to do. It has no clock: a machine
/// that does not come back reverts itself, and then reports that.
package struct UpgradePlan {
    package enum Need: Sendable {
        /// Plan again with what `keelson status` finds.
        case health
        /// Take a backup, put its name into the status, and plan again.
        case backup
    }

    private struct Member {
        let machine: KeelsonV1.Machine
        let state: MachineState
        let message: String
        /// What the last plan asked.
        let asked: UpgradeAction?
        var action: UpgradeAction?

        var name: String { machine.name }
        /// Whether another upgrade has installed its release, and is not confirmed.
        var hasEarlierRelease: Bool { state == .pending && machine.release?.isUnconfirmed == true }
    }

    package private(set) var status: ClusterV1alpha1.ClusterUpgradeStatus
    package private(set) var need: Need?
    private let spec: ClusterV1alpha1.ClusterUpgradeSpec
    private let health: ClusterHealth?
    private let leader: String
    private var members: [Member]
    private var phase: UpgradePhase

    package init(
        _ upgrade: ClusterUpgrade, machines: [KeelsonV1.Machine], leader: String,
        health: ClusterHealth?
    ) {
        let asked: [String: String] = Dictionary(
            upgrade.status.machines.map { ($0.name, $0.action) }
        ) { $1 }
        members = machines.sorted {
            ($0.isServer ? 0 : 1, $0.name) < ($1.isServer ? 0 : 1, $1.name)
        }.map {
            Self.member($0, of: upgrade, asked: UpgradeAction(rawValue: asked[$0.name] ?? ""))
        }
        spec = upgrade.spec
        status = upgrade.status
        self.health = health
        self.leader = leader
        let isRetry: Bool = upgrade.spec.attempt != upgrade.status.attempt
        phase = upgrade.spec.confirmed ? .confirmed : isRetry ? .checking : upgrade.phase
        let adopts: Bool = upgrade.unconfirmedRelease == .adopt
        let unadopted: [Member] = members.filter {
            adopts && $0.hasEarlierRelease && $0.machine.isUp
        }
        if phase == .checking, !unadopted.isEmpty {
            status.message = "waiting for " + Self.listed(unadopted)
        } else if spec.rollBack {
            rollBack(reverts: upgrade.unconfirmedRelease != .keep)
        } else if phase != .failed {
            advance()
        }
        if adopts { ask(.adopt) { $0.hasEarlierRelease } }
        status.phase = phase.rawValue
        status.attempt = spec.attempt
        status.machines = members.map { member in
            .with {
                $0.name = member.name
                $0.version = member.machine.release?.version ?? ""
                $0.state = member.state.rawValue
                if let action = member.action { $0.action = action.rawValue }
                if !member.message.isEmpty { $0.message = member.message }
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
        let state: MachineState =
            release.isOptedOut
            ? .optedOut : release.state(inRun: upgrade.uid, attempt: upgrade.spec.attempt)
        let message: String =
            !machine.isUp && state.isWaiting
            ? "it is not ready" : state == .pending ? "" : release.message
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
        if phase == .checking {
            guard isOver(waitingFor: waiting.filter { $0.state != .staged }),
                let health = clearHealth()
            else { return }
            guard spec.skipBackup || !status.backup.isEmpty else {
                need = .backup
                return
            }
            status.knownProblems = HealthBaseline(health.problems).entries
            phase = .upgrading
        }
        guard isOver(restarting: .install, from: .staged) else { return }
        // Servers come first, one at a time, and the leader is the last of them.
        let servers: [Member] = waiting.filter(\.machine.isServer)
        let turn: [Member] = servers.isEmpty ? waiting : leaderLast(servers)
        let next: [Member] = Array(turn.filter { $0.state == .staged }.prefix(batchSize))
        guard !next.isEmpty else {
            if isOver(waitingFor: turn), phase == .upgrading, clearHealth() != nil {
                phase = .upgraded
            }
            return
        }
        if clearHealth() != nil { begin(.install, on: next) }
    }

    /// Goes the other way, and asks for no health: the new release may be what has broken it.
    private mutating func rollBack(reverts: Bool) {
        status.message = ""
        phase = .rollingBack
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
            reverts && $0.state == .installed && $0.machine.isUp
        }
        let agents: [Member] = installed.filter { !$0.machine.isServer }
        guard !installed.isEmpty else {
            ask(.discard) { $0.state.hasLeftovers }
            if isOver(waitingFor: members.filter { $0.state.hasLeftovers && $0.machine.isUp }) {
                phase = .rolledBack
            }
            return
        }
        begin(.revert, on: agents.isEmpty ? leaderLast(installed) : Array(agents.prefix(batchSize)))
    }

    private var batchSize: Int {
        spec.batchSize > 0 ? spec.batchSize : max(1, members.count { !$0.machine.isServer } / 5)
    }

    private func leaderLast(_ servers: [Member]) -> [Member] {
        [servers.first { $0.name != leader } ?? servers[0]]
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
        status.message = "waiting for " + Self.listed(chosen)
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
        if !late.isEmpty { status.message = "waiting for " + Self.listed(late) }
        return late.isEmpty
    }

    /// Nil unless the health is known, and has nothing that holds up the next restart.
    private mutating func clearHealth() -> ClusterHealth? {
        guard let health else {
            need = .health
            return nil
        }
        let known = HealthBaseline(entries: status.knownProblems)
        let new: [String] =
            phase == .upgrading && !spec.ignoreStatus
            ? known.worse(among: health.problems).map(\.headline) : []
        guard let problem = (health.storeProblems + new).first else { return health }
        status.message = "waiting for keelson status: " + problem
        return nil
    }

    private static func listed(_ members: [Member]) -> String {
        members.prefix(5).map { $0.message.isEmpty ? $0.name : "\($0.name) (\($0.message))" }
            .joined(separator: ", ")
            + (members.count > 5 ? " and \(members.count - 5) more" : "")
    }
}
