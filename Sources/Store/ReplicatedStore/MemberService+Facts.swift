internal import MVCC
package import Primitives
package import Raft
package import StoreModel

/// What the service around the member wants to know at any time, read in place.
extension MemberService {
    /// Which member this is.
    package var id: PeerID { member.id }

    /// The cluster that it belongs to.
    package var clusterID: UInt64 { member.configuration.clusterID }

    /// Who leads as far as this member knows; zero for nobody.
    package var leader: PeerID { member.raft.leader }

    /// Whether it has a leader, or expects the next one so soon that requests should wait for it.
    package var expectsLeader: Bool { look { $0.raft.expectsLeader } }

    /// Whether this member leads.
    package var isLeader: Bool { look { $0.raft.isLeader } }

    /// The present term.
    package var term: Term { member.raft.term }

    /// The store's revision.
    package var revision: Revision { look { $0.store.revision } }

    /// Reads below it are refused.
    package var compactRevision: Revision { look { $0.store.compactRevision } }

    /// A compaction has records left to delete.
    package var isCompacting: Bool { member.isCompacting }

    /// The last entry applied.
    package var appliedIndex: LogIndex { look { $0.store.appliedIndex } }

    /// The last entry that the backend durably includes.
    package var durableIndex: LogIndex { member.commits.durable.index }

    /// The backend found no room on the disk for what is applied, and tries again.
    package var waitsForSpace: Bool { member.commits.refused != nil }

    /// The last entry known to be committed.
    package var commitIndex: LogIndex { member.raft.commitIndex }

    /// Who takes part, as of the newest entry of this member's log.
    package var membership: Membership { member.raft.membership }

    /// Whether the entry that brought `membership` about is durable here.
    package var isMembershipDurable: Bool {
        member.raft.membershipIndex <= member.raft.stableIndex
    }

    /// Who takes part, as of the applied state.
    package var appliedMembership: Membership { member.committedMembership() }

    /// The members as of the applied state of this member.
    package var memberList: [MemberDescription] { member.memberList() }

    /// The members as of the newest entry of this member's log, committed or not: who is being
    /// added must be reachable before the entry that adds it can be committed.
    package var latestMembers: [MemberDescription] { member.latestMembers() }

    /// What is known of members, sorted by member.
    package var roster: [(PeerID, MemberAttributes)] { member.store.roster }

    /// What is known of one member.
    package func attributes(of peer: PeerID) -> MemberAttributes? {
        member.store.attributes(of: peer)
    }

    /// As leader, how many committed entries each other voter lacks, by member name.
    package var followerLags: [String: UInt64] {
        let committed: UInt64 = member.raft.commitIndex.rawValue
        var lags: [String: UInt64] = [:]
        for peer in membership.voters where peer != member.id {
            guard let match = member.raft.progress(of: peer)?.match.rawValue else { continue }
            lags[attributes(of: peer)?.name ?? ""] = committed - min(committed, match)
        }
        return lags
    }

    /// The alarms raised, sorted.
    package var alarms: [Alarm] { member.store.alarms }

    /// Keys that exist.
    package var keyCount: Int { member.store.keyCount }

    /// What this member knows of itself.
    package var status: MemberStatus { member.status() }

    /// How many watches there are, and how many of them need history.
    package var watchCounts: (all: Int, unsynced: Int) {
        (member.hub.watchCount, member.hub.unsyncedCount)
    }

    /// How many proposals of clients were given up.
    package var failedProposalCount: UInt64 { member.failedProposalCount }

    /// How many requests wait for an answer.
    package var waitingCount: Int { member.waitingCount }

    /// What the store would refuse about a command, without proposing it.
    package func objection(to command: Command) -> StoreError? {
        do {
            try member.store.validate(command)
            return nil
        } catch {
            return error
        }
    }
}

/// A hash of a member's history on its way.
package struct MemberHash: Sendable {
    var history: HistoryHash
}

/// Hashes of history that leave time for others: a long one takes seconds.
extension MemberService {
    /// Bytes of history that are hashed at once: the work of some milliseconds.
    private static let hashedBytesMax = 1 << 20

    /// Begins a hash of history up to a revision, zero for the newest.
    /// - Throws: `.compacted`, `.futureRevision`.
    package func beginHash(through revision: Revision) throws(StoreError) -> MemberHash {
        MemberHash(history: try member.store.beginHash(through: revision))
    }

    /// Takes the next part of history into a hash.
    /// - Returns: what came of it at the end, nil before.
    /// - Throws: `.compacted` if the revision was compacted meanwhile.
    package func advance(
        _ hash: inout MemberHash
    ) throws(StoreError) -> (hash: UInt32, revision: Revision, compactRevision: Revision)? {
        // Another store is about to take the place of this one.
        guard !member.snapshots.isInstalling else { return nil }
        try member.store.advance(&hash.history, bytesMax: Self.hashedBytesMax)
        let history = hash.history
        guard history.isComplete else { return nil }
        return (history.value, history.revision, history.compactRevision)
    }
}
