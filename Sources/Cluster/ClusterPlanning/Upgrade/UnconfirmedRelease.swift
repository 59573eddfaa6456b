internal import KeelsonObjectModel
package import Messages
internal import Objects
internal import ResourceModel

/// What an upgrade does with a release that an earlier one has installed. The way back from that release is
/// on the machines, so it outlasts the earlier ClusterUpgrade, which the next upgrade or a restore deletes.
package enum UnconfirmedRelease: String, Sendable {
    /// The upgrade stands in for the earlier one, and can confirm it or roll it back.
    case adopt = "Adopt"
    /// The upgrade was refused. Its rollback only deletes its files.
    case keep = "Keep"

    package static let annotation: String = "keelson.dev/unconfirmed-release"
}

extension KeelsonV1.Release {
    /// Whether the machine still has the release that it was upgraded from.
    var isUnconfirmed: Bool { MachineState(rawValue: state) == .installed }
}

extension ClusterV1alpha1.ClusterUpgrade {
    var unconfirmedRelease: UnconfirmedRelease? {
        UnconfirmedRelease(rawValue: annotation(UnconfirmedRelease.annotation) ?? "")
    }

    /// Only servers count: they are upgraded first, and an agent may have missed the confirmation.
    package static func isUnconfirmed(on machines: [KeelsonV1.Machine]) -> Bool {
        machines.contains { $0.isServer && $0.release?.isUnconfirmed == true }
    }

    /// An upgrade that stands in for a deleted one.
    package static func adopting(_ spec: ClusterV1alpha1.ClusterUpgradeSpec) -> ClusterUpgrade {
        .with {
            $0.metadata.name = ClusterKinds.objectName
            $0.metadata.annotations[UnconfirmedRelease.annotation] =
                UnconfirmedRelease.adopt.rawValue
            $0.spec = spec
            $0.spec.skipBackup = true
        }
    }

    /// Rolls back an upgrade of which only the machines know. No file is fetched, but the
    /// previous release, which ends the rollback, expects an entry for each platform.
    package static func rollingBack(_ machines: [KeelsonV1.Machine]) -> ClusterUpgrade {
        var upgrade: ClusterUpgrade = adopting(.with { $0.rollBack = true })
        for release in machines.compactMap(\.release)
        where !release.format.isEmpty && upgrade.file(for: release) == nil {
            let file: ClusterV1alpha1.ReleaseFile = .with {
                $0.architecture = release.architecture
                $0.format = release.format
                $0.sha256 = String(repeating: "0", count: 64)
                $0.sizeBytes = 1
            }
            upgrade.spec.files.append(file)
        }
        return upgrade
    }
}
