internal import MVCC
package import Primitives
package import Raft

/// A summary of the store after one entry. Members with the same history have the same checkpoints.
package struct HistoryCheckpoint: Sendable, Equatable {
    package var entry: EntryID
    package var revision: Revision
    /// Zero if it cannot be compared, as during a compaction.
    package var hash: UInt64

    package init(entry: EntryID, revision: Revision, hash: UInt64) {
        self.entry = entry
        self.revision = revision
        self.hash = hash
    }

    fileprivate func matches(_ other: HistoryCheckpoint) -> Bool {
        entry == other.entry && revision == other.revision
            && (hash == other.hash || hash == 0 || other.hash == 0)
    }
}

/// What a member finds when it looks for a peer's checkpoint in its own history.
package enum HistoryComparison: UInt8, Sendable {
    /// The member has not applied that entry yet, or no longer has its checkpoint.
    case unknown = 0
    case same = 1
    case different = 2
    /// The peer has applied an entry that a quorum has confirmed not to be committed.
    case notCommitted = 3
}

/// The checkpoints of the latest consecutive entries, in a ring of 256 KiB.
struct RecentCheckpoints {
    static let capacity: Int = 8_192

    private var ring: [HistoryCheckpoint] = []
    private var first: UInt64 = 0
    private var next: UInt64 = 0

    mutating func append(_ checkpoint: HistoryCheckpoint) {
        let index: UInt64 = checkpoint.entry.index.rawValue
        if index != next {
            // A snapshot has replaced the store, and with it the history.
            ring = []
            first = index
        }
        next = index + 1
        if ring.count < Self.capacity {
            ring.append(checkpoint)
        } else {
            ring[Int(index - first) % Self.capacity] = checkpoint
        }
    }

    /// - Parameter current: the checkpoint that will be appended next.
    func compare(_ other: HistoryCheckpoint, current: HistoryCheckpoint) -> HistoryComparison {
        let index: UInt64 = other.entry.index.rawValue
        var own: HistoryCheckpoint = current
        if other.entry.index != current.entry.index {
            guard current.entry.index.rawValue == next, index < next,
                next - index <= UInt64(ring.count)
            else { return .unknown }
            own = ring[Int(index - first) % Self.capacity]
        }
        return own.matches(other) ? .same : .different
    }
}

extension Member {
    /// The checkpoint of the last applied entry. It is `mutating` so that the store is not copied.
    mutating func checkpoint() -> HistoryCheckpoint {
        HistoryCheckpoint(
            entry: store.appliedEntry, revision: store.revision,
            hash: store.comparableHistoryHash ?? 0
        )
    }
}

extension MemberService {
    /// The checkpoint of the last applied entry.
    package var checkpoint: HistoryCheckpoint { member.checkpoint() }

    /// See `StateMachine.hasCompactedDeletion`.
    package var hasCompactedDeletion: Bool { member.store.hasCompactedDeletion }

    /// Looks for a peer's checkpoint in this member's history.
    package func compare(_ other: HistoryCheckpoint) -> HistoryComparison {
        let index: LogIndex = other.entry.index
        // Every history begins with the empty one of a new member.
        guard index > .zero else { return .same }
        guard index <= appliedIndex else { return .unknown }
        // The log reaches further back than the checkpoints, and survives a restart.
        if let term = member.raft.term(at: index), term != other.entry.term { return .different }
        return member.checkpoints.compare(other, current: checkpoint)
    }
}
