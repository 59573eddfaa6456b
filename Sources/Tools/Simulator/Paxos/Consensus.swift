internal import Paxos

/// The algorithm that replicates the store in a run.
package enum Consensus: String, CaseIterable, Sendable {
    case raft
    case multiPaxos = "multi-paxos"
    case leaderlessPaxos = "leaderless-paxos"

    var paxosMode: PaxosConfiguration.Mode { self == .multiPaxos ? .leader : .leaderless }

    /// Paxos members have fixed membership, and no leases, quota or users.
    func supports(_ ingredient: Ingredient) -> Bool {
        self == .raft
            || ingredient <= .fallingLeaders
                && ![.membership, .transfer, .leases, .quota].contains(ingredient)
    }

    /// What a thousand seeds must reach.
    package var landmarks: [Landmark] {
        let paxosOnly: [Landmark] = [
            .valueAdopted, .gapFilled, .proposerPreempted, .learnerCaughtUp, .duplicateSkipped,
        ]
        guard self != .raft else { return Landmark.allCases.filter { !paxosOnly.contains($0) } }
        return paxosOnly + [
            .partitionMade, .messageLost, .messageDuplicated, .messageOvertook, .connectionReset,
            .processPaused, .clockChanged, .crashBeforeSync, .crashAfterSync,
            .crashWithinDiskOperations, .failedSyncDeath, .noSpaceHit, .readErrorHit,
            .corruptedDiskRefused, .memberWiped, .requestTimedOut, .unknownWriteTookEffect,
            .compactedReadRefused, .watchResumed, .livenessWithHalfOpenMember,
        ]
    }
}
