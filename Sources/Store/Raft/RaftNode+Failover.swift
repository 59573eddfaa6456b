internal import Primitives

/// The state of a follower that has evidence of its leader's end, and has no new leader yet.
struct Failover {
    let lostLeader: PeerID
    /// Ticks until this node campaigns; nil if it has done so, or leaves that to another node.
    var ticksUntilTurn: Int?
}

/// Elections that do not wait for the timeout (docs/internals/decisions/0032-failover-on-evidence.md).
///
/// The evidence may be wrong. It only makes this node grant and request pre-votes early, so an
/// election still needs a majority that does not hear the leader.
extension RaftNode {
    /// Whether this node has a leader, or lost it less than an election timeout ago and expects another.
    package var expectsLeader: Bool { leader != .zero || failover != nil }

    mutating func noteEnd(of peer: PeerID) {
        guard peer == leader, !isLeader else { return }
        forgetLeader()
        let order: [PeerID] = membership.everyone.filter { $0 != peer && membership.isVoter($0) }
        let position: Int? = order.firstIndex(of: id)
        // The next tick may come at once, so it does not count.
        failover = Failover(lostLeader: peer, ticksUntilTurn: position.map { $0 + 1 })
        if position == 0 { takeTurn() }
        // The first in the order may have had its evidence a moment earlier.
        if let request = ignoredPreVote.take() { receive(request) }
    }

    mutating func tickFailover() {
        ignoredPreVote = nil
        guard let ticks = failover?.ticksUntilTurn else { return }
        failover?.ticksUntilTurn = ticks - 1
        if ticks <= 1 { takeTurn() }
    }

    /// This node has answered a pre-vote for a later term.
    mutating func notePreVote(isGranted: Bool) {
        // A pre-candidate asks again, since its request may have come before the voter's evidence.
        guard let state = failover, state.ticksUntilTurn != nil || isPreCandidate else { return }
        let quorum = Quorum(of: membership, mutation: configuration.mutation)
        if isGranted {
            failover?.ticksUntilTurn = nil
        } else if quorum.isLost({ [id] in $0 == state.lostLeader || $0 == id }) {
            // This node's log is longer, and no other can win without its vote.
            takeTurn()
        }
    }

    /// The election timer keeps running, so an early attempt that fails delays no later one.
    private mutating func takeTurn() {
        failover?.ticksUntilTurn = nil
        let elapsed: Int = electionElapsed
        campaignIfAllowed(isTransfer: false)
        if !isLeader { electionElapsed = elapsed }
    }
}
