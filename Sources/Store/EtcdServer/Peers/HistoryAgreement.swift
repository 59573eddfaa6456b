internal import Primitives
internal import Raft
internal import ReplicatedStore

/// Decides, for one connection, whether the peer has this member's history, and so which messages
/// it may get.
///
/// Raft assumes that two entries with the same index and term are the same entry. Disks that were
/// reverted to different moments break that, and Raft alone would never notice.
struct HistoryAgreement {
    enum State {
        /// The peer has not responded yet. It gets no message.
        case unchecked
        /// One member must catch up before the two can compare. The log is replicated, but no
        /// client's request goes to the peer.
        case catchingUp
        case agreed
        /// The peer gets no message again on this connection.
        case diverged
    }

    private(set) var state: State = .unchecked
    /// Whether the peer, as leader, has confirmed with a quorum that this member is the wrong one.
    private(set) var isOutvoted: Bool = false
    /// The peer's checkpoint of an entry that this member has yet to apply.
    private(set) var awaited: HistoryCheckpoint?

    /// A peer of an earlier release cannot compare, and is trusted.
    static var assumed: HistoryAgreement { HistoryAgreement(state: .agreed) }

    func allows(_ message: PeerMessage) -> Bool {
        switch state {
        case .agreed: return true
        case .unchecked, .diverged: return false
        case .catchingUp:
            guard case .raft(let message) = message else { return true }
            switch message.body {
            case .forwardProposals, .forwardMembershipChange, .readIndexRequest: return false
            default: return true
            }
        }
    }

    /// - Parameters:
    ///   - sentIndex: the entry of the checkpoint that the probe had.
    ///   - own: what this member finds about the response's checkpoint.
    mutating func receive(
        _ response: HistoryProbe, sentIndex: LogIndex, appliedIndex: LogIndex,
        own: HistoryComparison
    ) {
        if state == .unchecked { state = .catchingUp }
        isOutvoted = isOutvoted || response.finding == .notCommitted
        let index: LogIndex = response.checkpoint.entry.index
        // A member that is behind may have other entries in the rest of its log, so a match of its
        // older checkpoint is not enough.
        if response.finding != .same || index <= sentIndex { record(response.finding) }
        record(own)
        if index > appliedIndex, awaited == nil { awaited = response.checkpoint }
    }

    /// This member has applied the entry of `awaited`, and has compared that checkpoint.
    mutating func reachedAwaited(_ own: HistoryComparison) {
        awaited = nil
        record(own)
    }

    private mutating func record(_ comparison: HistoryComparison) {
        switch comparison {
        case .unknown: break
        case .same: if state != .diverged { state = .agreed }
        case .different, .notCommitted: state = .diverged
        }
    }

    /// Whether this member is the one that must stop. Without a majority against it, it may be right.
    static func isInMinority(_ agreements: [PeerID: HistoryAgreement], voters: [PeerID]) -> Bool {
        voters.contains { agreements[$0]?.isOutvoted == true }
            || voters.count { agreements[$0]?.state == .diverged } > voters.count / 2
    }
}
