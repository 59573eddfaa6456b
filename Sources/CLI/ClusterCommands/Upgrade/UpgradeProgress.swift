internal import ClusterAccess
internal import ClusterPlanning
internal import CommandSupport
internal import HostSystem
internal import Messages
internal import Objects
internal import ResourceModel

/// Prints the steps of the ClusterUpgrade until it has a result. The upgrade goes on if this is interrupted.
struct UpgradeProgress {
    private static let path: String = KindDefinition.clusterUpgrade.singletonPath
    /// A message is printed once it has lasted so many looks.
    private static let quietLooks: Int = 20

    let client: ClusterClient
    /// Whether an upgrade that fails before its first installation is rolled back, which removes its files, and deleted.
    let withdrawsIfRefused: Bool
    /// False for a rollback.
    let wantsRelease: Bool
    /// The upgrade before this one.
    let replaced: ClusterUpgrade?

    /// - Throws: unless every machine that takes part and runs has got there.
    func follow() throws {
        var states: [String: String] = [:]
        var backup: String = ""
        var (canary, answered): (String, ContinuousClock.Instant) = ("", .now)
        var (timeout, heldLooks): (Duration, Int) = (.seconds(480), 0)
        var waiting: (message: String, looks: Int) = ("", 0)
        while true {
            Standard.pause(.seconds(1))
            var message: String
            do {
                let upgrade = ClusterUpgrade(try client.call("GET", Self.path))
                if exchange(&backup, with: upgrade.status.backup) != upgrade.status.backup {
                    Standard.say("backup \(backup) taken")
                }
                for machine in upgrade.status.machines
                where states.updateValue(machine.state, forKey: machine.name) != machine.state
                    && machine.state != MachineState.pending.rawValue
                {
                    Standard.say(PlainText.line("\(machine.name): \(machine.state)"))
                }
                if exchange(&canary, with: upgrade.status.canaryResult) != canary,
                    canary != "Pending", !canary.isEmpty
                {
                    let subject: String = "a test pod on " + upgrade.status.canary
                    Standard.say(
                        PlainText.line(
                            canary == UpgradePlan.canaryPassed
                                ? subject + " has reached its Service"
                                : "pods are not tested, because before the upgrade \(subject) \(canary)"
                        ))
                }
                (answered, timeout) = (.now, .seconds(upgrade.restartSeconds))
                // The cause may have been repaired just before this command.
                heldLooks = upgrade.status.held ? heldLooks + 1 : 0
                if heldLooks > 5, let problem = upgrade.problem {
                    throw CommandFailure(PlainText.line(problem))
                }
                if try hasEnded(upgrade) { return }
                message = upgrade.status.message
            } catch let failure as APIFailure where [403, 404].contains(failure.code) {
                throw failure
            } catch let error where !(error is CommandFailure) {
                message = "waiting for a server: \(error)"
                guard answered.duration(to: .now) < timeout else {
                    throw CommandFailure(
                        "no server answers: \(error). See journalctl -u keelson-server and -u keelson-server-upgrade "
                            + "on the servers. The upgrade goes on once they are back; then repeat this command"
                    )
                }
            }
            waiting = (message, message == waiting.message ? waiting.looks + 1 : 0)
            // Release 0.4.0 never calls an upgrade held.
            guard message.isEmpty || .seconds(waiting.looks) < timeout + .seconds(30) else {
                throw CommandFailure(
                    PlainText.line(
                        "the upgrade is held, \(message). It goes on once that is repaired; then repeat this command"
                    ))
            }
            if waiting.looks == Self.quietLooks, !message.isEmpty {
                Standard.say(PlainText.line(message))
            }
        }
    }

    /// Deletes a refused upgrade with its files, and puts a finished one back in its place. One that
    /// had stopped would start again, so that is left to `--roll-back`, which asks the machines.
    private func withdraw(_ upgrade: ClusterUpgrade) throws {
        // A machine that an earlier upgrade has given the same release must keep it.
        let mayKeep: [MachineState?] = [.installed, .pending, .staging]
        let isShared: Bool =
            try isUnconfirmed()
            && upgrade.status.machines.contains {
                mayKeep.contains(MachineState(rawValue: $0.state))
            }
        if !isShared {
            try client.patch(upgrade) { $0.rollBack = true }
            try wait(for: .rolledBack)
        }
        _ = try client.callIfFound("DELETE", Self.path)
        guard let replaced, replaced.phase == .upgraded, !replaced.spec.confirmed,
            try isUnconfirmed()
        else { return }
        try client.create(
            upgrade: .with {
                $0.metadata.name = ClusterKinds.objectName
                $0.spec = replaced.spec
                $0.spec.skipBackup = true
            })
        try wait(for: .upgraded)
    }

    private func wait(for phase: UpgradePhase) throws {
        for _ in 0..<60 {
            if ClusterUpgrade(try client.call("GET", Self.path)).phase == phase { return }
            Standard.pause(.seconds(1))
        }
    }

    private func isUnconfirmed() throws -> Bool {
        ClusterUpgrade.isUnconfirmed(
            on: KeelsonV1.MachineList(try client.call("GET", "/keelson/v1/releases")).items)
    }

    private func hasEnded(_ upgrade: ClusterUpgrade) throws -> Bool {
        guard upgrade.status.attempt == upgrade.spec.attempt, !upgrade.phase.isActive else {
            return false
        }
        func names(_ states: MachineState...) -> [String] {
            upgrade.status.machines.filter { states.map(\.rawValue).contains($0.state) }.map(\.name)
        }
        func mention(_ names: [String], _ remark: String) {
            if !names.isEmpty {
                Standard.say(PlainText.line(remark + ": " + names.joined(separator: ", ")))
            }
        }
        if upgrade.spec.rollBack {
            guard upgrade.phase == .rolledBack else { return false }
            if let problem = upgrade.problem { throw CommandFailure(PlainText.line(problem)) }
            guard !wantsRelease else {
                throw CommandFailure("the upgrade was rolled back by another command")
            }
            let hasEarlier: Bool = try isUnconfirmed()
            mention(names(.installed), "These machines go back when they return")
            mention(names(.current), "These machines have no earlier release, and keep this one")
            Standard.say("The upgrade is rolled back.")
            if hasEarlier {
                Standard.say(
                    "The upgrade before it is not confirmed. To roll that back too, run: keelson delete clusterupgrade default && keelson upgrade --roll-back"
                )
            }
            return true
        }
        if let problem = upgrade.problem {
            // The known problems are noted just before the first installation.
            guard withdrawsIfRefused, upgrade.status[raw: \.knownProblems] == nil else {
                throw CommandFailure(PlainText.line(problem))
            }
            try withdraw(upgrade)
            throw CommandFailure(
                PlainText.line(
                    "the upgrade cannot start, and nothing was installed: " + upgrade.status.message
                ))
        }
        guard upgrade.phase == (upgrade.spec.confirmed ? .confirmed : .upgraded),
            upgrade.status.message.isEmpty
        else { return false }
        mention(names(.pending, .staging, .staged), "These machines catch up when they return")
        mention(names(.optedOut, .unsupported, .newer), "These machines were left out")
        Standard.say(
            upgrade.spec.confirmed
                ? "The upgrade is confirmed."
                : "The cluster is upgraded. Keep it with keelson upgrade --confirm, or undo it with keelson upgrade --roll-back."
        )
        return true
    }
}
