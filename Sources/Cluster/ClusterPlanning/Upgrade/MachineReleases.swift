internal import KeelsonObjectModel
package import Messages
internal import Objects
internal import ResourceModel

/// The releases of one machine, each known by the digest of its binary. Its state in an upgrade follows from them.
package struct MachineReleases: Sendable, Equatable {
    /// How many earlier releases a machine keeps while no upgrade is confirmed.
    private static let historyMax: Int = 3
    /// It is stored while the wanted release runs, for whichever binary takes its place.
    package static let replacedMessage: String = "its release was replaced by hand"

    package let running: String
    /// Of the last upgrade's file; empty if there is none.
    package var wanted: String
    /// Those that ran before, the oldest first. The last one may be running again.
    package var history: [String]

    package init(running: String, wanted: String, history: [String]) {
        (self.running, self.wanted, self.history) = (running, wanted, history)
    }

    /// The history without the release that runs.
    package var earlier: [String] { history.last == running ? history.dropLast() : history }
    /// The history before another release is installed.
    package var extended: [String] { (earlier + [running]).suffix(Self.historyMax) }
    /// Those of which a copy is needed.
    package var kept: Set<String> { history.isEmpty ? [] : Set(history + [running, wanted]) }

    /// - Parameter stored: what the last step has noted. It holds only while the wanted release does not run.
    package func state(stored: MachineState) -> MachineState {
        guard !stored.isChanging, stored != .staging else { return stored }
        guard running != wanted else {
            return !earlier.isEmpty ? .installed : stored == .newer ? .confirmed : .current
        }
        switch stored {
        case .installed, .current: return .failed
        // Another release was installed by hand, and is copied first.
        case .staged where history.last != running: return .staging
        default: return stored
        }
    }
}

extension KeelsonV1.Release {
    /// Whether the machine still has the release that it was upgraded from. 0.4.0 reports no digests.
    var isUnconfirmed: Bool {
        digest.isEmpty ? MachineState(rawValue: state) == .installed : !previousDigest.isEmpty
    }
}

extension ClusterV1alpha1.ClusterUpgrade {
    /// Only servers count: they are upgraded first, and an agent may have missed the confirmation.
    package static func isUnconfirmed(on machines: [KeelsonV1.Machine]) -> Bool {
        machines.contains { $0.isServer && $0.release?.isUnconfirmed == true }
    }

    /// Rolls back an upgrade of which only the machines know, as after a restore. In place of a file it names
    /// the binary that is given up, which a machine that runs it need not fetch.
    /// - Returns: nil if there is no such upgrade.
    package static func rollingBack(_ machines: [KeelsonV1.Machine]) -> ClusterUpgrade? {
        let releases: [KeelsonV1.Release] = machines.compactMap(\.release).filter {
            !$0.format.isEmpty
        }
        let left: Set<String> = Set(releases.map(\.previousDigest))
        let newest: [KeelsonV1.Release] = releases.filter {
            !$0.previousDigest.isEmpty
                && (!left.contains($0.digest) || $0.state == MachineState.installed.rawValue)
        }.sorted { !left.contains($0.digest) && left.contains($1.digest) }
        guard let version = newest.first?.version else { return nil }
        var upgrade: ClusterUpgrade = .with {
            $0.metadata.name = ClusterKinds.objectName
            $0.spec.rollBack = true
        }
        // The previous release, which ends the rollback, expects an entry for each platform.
        for release in newest.filter({ $0.version == version }) + releases
        where upgrade.file(for: release) == nil {
            let file: ClusterV1alpha1.ReleaseFile = .with {
                $0.architecture = release.architecture
                $0.format = release.format
                $0.sha256 =
                    newest.contains(release) && release.version == version
                    ? release.digest : String(repeating: "0", count: 64)
                $0.sizeBytes = 1
            }
            upgrade.spec.files.append(file)
        }
        return upgrade
    }

}
