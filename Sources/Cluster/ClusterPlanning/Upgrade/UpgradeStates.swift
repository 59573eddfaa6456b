package import KeelsonObjectModel
internal import Kinds
package import Messages
internal import Objects
internal import ResourceModel

package enum UpgradePhase: String, Sendable {
    /// Every machine fetches and unpacks its file. Nothing is installed yet.
    case checking = "Checking"
    case upgrading = "Upgrading"
    /// Machines that were off still catch up, here and once it is confirmed.
    case upgraded = "Upgraded"
    case confirmed = "Confirmed"
    case failed = "Failed"
    case rollingBack = "RollingBack"
    case rolledBack = "RolledBack"

    package var isActive: Bool { [.checking, .upgrading, .rollingBack].contains(self) }
}

/// What a machine reports. `MachineReleases` derives it from digests; the names are those of release 0.4.0.
package enum MachineState: String, Sendable {
    case pending = "Pending"
    case staging = "Staging"
    /// The new release is unpacked, and the old one is copied.
    case staged = "Staged"
    case installing = "Installing"
    /// The new release runs, and is reverted unless it reaches the cluster in time.
    case trial = "Trial"
    case installed = "Installed"
    /// It ran this release already.
    case current = "Current"
    /// It runs a later version, and is left alone.
    case newer = "Newer"
    /// The old release is deleted.
    case confirmed = "Confirmed"
    case reverting = "Reverting"
    case reverted = "Reverted"
    /// It runs the old release.
    case failed = "Failed"
    /// After a rollback: it runs the old release, and has deleted its copies.
    case unchanged = "Unchanged"
    case optedOut = "OptedOut"
    case unsupported = "Unsupported"

    /// Whether the machine's guard is at work, and restarts it.
    package var isChanging: Bool { [.installing, .trial, .reverting].contains(self) }
    /// Whether it has copies that a rollback has made useless.
    var hasLeftovers: Bool { [.staging, .staged, .reverted, .failed].contains(self) }
    var isWaiting: Bool { [.pending, .staging, .staged].contains(self) }
}

package enum UpgradeAction: String, Sendable {
    case stage = "Stage"
    case install = "Install"
    case revert = "Revert"
    case discard = "Discard"

}

extension KeelsonV1.Release {
    /// Its state as far as this attempt of this upgrade is concerned.
    package func state(inRun id: String, attempt current: Int) -> MachineState {
        guard run == id, let reported = MachineState(rawValue: state) else { return .pending }
        return attempt != current && [.failed, .newer].contains(reported) ? .pending : reported
    }

    /// What the machine does next; nil for nothing. An order may be outdated, or arrive twice.
    package func step(for order: KeelsonV1.UpgradeOrder) -> UpgradeAction? {
        guard !isOptedOut, obstacle == nil, MachineState(rawValue: state)?.isChanging != true else {
            return nil
        }
        let isNewAttempt: Bool = order.attempt != attempt
        switch (
            UpgradeAction(rawValue: order.action), state(inRun: order.run, attempt: order.attempt)
        ) {
        case (.stage, .pending), (.stage, .staging), (.install, .pending), (.install, .staging):
            return .stage
        case (.install, .staged): return .install
        case (.stage, .installed), (.stage, .current), (.stage, .confirmed):
            return isNewAttempt ? .stage : nil
        // A message says why the way back has failed.
        case (.revert, .installed): return message.isEmpty || isNewAttempt ? .revert : nil
        case (.discard, .installed), (.discard, .current): return .discard
        case (.discard, let state) where state.hasLeftovers: return .discard
        default: return nil
        }
    }
}

extension ClusterV1alpha1.ClusterUpgrade {
    package var phase: UpgradePhase { UpgradePhase(rawValue: status.phase) ?? .checking }

    package func file(for release: KeelsonV1.Release) -> ClusterV1alpha1.ReleaseFile? {
        spec.files.first { $0.architecture == release.architecture && $0.format == release.format }
    }

    package func order(_ action: String, for release: KeelsonV1.Release) -> KeelsonV1.UpgradeOrder?
    {
        guard let file = file(for: release) else { return nil }
        return KeelsonV1.UpgradeOrder(
            run: uid, attempt: status.attempt, action: action, sha256: file.sha256,
            sizeBytes: file.sizeBytes, timeoutSeconds: Int(timeoutSeconds))
    }

    /// How long a machine needs to stop a release that hangs, and to start the previous one.
    private static let revertSeconds: Int64 = 180

    /// How long after a machine has reported the end of its restart its node may still need for a first heartbeat.
    private static let heartbeatSeconds: Int64 = 60

    private var timeoutSeconds: Int64 {
        (PolicyDuration.milliseconds(spec.timeout) ?? 300_000) / 1_000
    }

    /// How long a machine may be away while it changes its release.
    package var restartSeconds: Int64 { timeoutSeconds + Self.revertSeconds }

    /// By node, the seconds for which its pods stay in their Services once it is unreachable. They keep running
    /// under a release that hangs, until the machine reverts it.
    package func endpointDelays(at now: WallTime) -> [String: Int64] {
        let away: [ClusterV1alpha1.MachineStatus] = status.machines.filter { machine in
            machine.isRestarting
                || machine.restartTime.map { now.seconds(since: $0) < Self.heartbeatSeconds }
                    == true
        }
        return Dictionary(away.map { ($0.name, restartSeconds) }) { $1 }
    }

    /// The same for the eviction of its pods.
    package var evictionDelays: [String: Int64] {
        let restarting: [ClusterV1alpha1.MachineStatus] = status.machines.filter {
            $0.isRestarting
                // An agent may restart before its report of that has arrived.
                || MachineState(rawValue: $0.state) == .staged
                    && ![.checking, .failed].contains(phase)
        }
        return Dictionary(restarting.map { ($0.name, restartSeconds) }) { $1 }
    }

    /// Why a machine that has not opted out cannot take part.
    package func obstacle(of machine: KeelsonV1.Machine) -> String? {
        guard let release = machine.release else {
            return "it runs a version that can only be upgraded by hand"
        }
        guard !release.isOptedOut else { return nil }
        if let obstacle = release.obstacle { return obstacle }
        guard file(for: release) == nil else { return nil }
        return "it needs the release's \(release.format.lowercased()) for \(release.architecture)"
    }

    /// What `keelson status` says of it.
    package var problem: String? {
        if !status.rollBackCause.isEmpty, !status.held {
            return
                "the upgrade \(phase == .rolledBack ? "was" : "is being") rolled back, because \(status.rollBackCause). "
                + "Run keelson upgrade FILE again, or keep the previous release with: keelson upgrade --roll-back"
        }
        if status.held {
            return
                "the upgrade is held, \(status.message). It goes on once that is repaired; then run keelson upgrade "
                + (spec.rollBack
                    ? "--roll-back" : "FILE again, or now: keelson upgrade --roll-back")
        }
        let hasFailure: Bool =
            phase == .failed
            || status.machines.contains { $0.state == MachineState.failed.rawValue }
        guard hasFailure, !spec.rollBack, !phase.isActive else { return nil }
        return "the upgrade has stopped: \(status.message). Run keelson upgrade FILE again"
            + (spec.confirmed ? "" : ", or: keelson upgrade --roll-back")
    }
}

extension ClusterV1alpha1.MachineStatus {
    var isRestarting: Bool {
        [.install, .revert].contains(UpgradeAction(rawValue: action))
            || MachineState(rawValue: state)?.isChanging == true
    }
}

/// The version of what the servers may write to the store (docs/internals/formats/registry.md).
package enum FormatVersion {
    /// The highest that this release reads. A cluster without a record of it has 1.
    package static let supported: Int = 1

    /// It rises once all servers read the new one, and no upgrade could still be rolled back.
    package static func next(
        after current: Int, machines: [KeelsonV1.Machine], upgrade: ClusterUpgrade?
    ) -> Int {
        if let upgrade, !upgrade.spec.confirmed, upgrade.phase != .rolledBack { return current }
        if upgrade?.spec.confirmed != true, ClusterUpgrade.isUnconfirmed(on: machines) {
            return current
        }
        return max(
            current, machines.filter(\.isServer).map { $0.release?.formatVersion ?? 1 }.min() ?? 1)
    }
}
