internal import MVCC
internal import Primitives
internal import Raft
internal import StoreModel

/// Commands that this member has passed on to its leader.
extension Member {
    /// Ticks without a loss after which the link to the leader is taken to work again.
    private static let forwardRetryTicks: UInt64 = 5

    /// Keeps what is passed on in this turn, in case it comes back.
    mutating func noteForwarded(_ proposals: [Bytes]) {
        for bytes in proposals {
            // Our own encoding always has an address.
            guard let address = try? Proposal.address(of: bytes) else { continue }
            pending.noteForwarded(address.requestNumber, bytes, in: raft.term)
        }
    }

    /// The leader did not take a command. While it hands leadership over, or leaves the cluster,
    /// the command waits for the next one. It gets a new number, since a leader heeds none twice in
    /// its term.
    mutating func receive(_ refusal: ProposalRefusal, number: UInt64) {
        guard refusal == .transferring || refusal == .notMember,
            let bytes = pending.forwarded(number).flatMap({ renumbered($0) })
        else {
            refuse(number: number, refusal)
            return
        }
        proposalsWithoutLeader.append(bytes)
    }

    /// An entry of this term has been applied. A command that went to an earlier term's leader and
    /// still waits is therefore in no committed entry, and never will be, so it can be proposed
    /// again. That does not hold for the terms of an image, whose entries this member has not seen.
    mutating func proposeLostCommands(before term: Term) {
        for bytes in pending.forwarded(where: { [imageTerm] in $0 < term && $0 > imageTerm }) {
            if let fresh = renumbered(bytes) { proposals.append(fresh) }
        }
    }

    private mutating func renumbered(_ bytes: Bytes) -> Bytes? {
        // It is what this member has encoded.
        guard var proposal = try? Proposal(decoding: bytes) else { return nil }
        let number: UInt64 = proposal.requestNumber
        proposal.requestNumber = nextRequestNumber()
        pending.renumber(number, as: proposal.requestNumber)
        return proposal.encoded()
    }

    /// Passes commands on again once the link to the leader is back: some may have been lost with
    /// it. Only in the term in which they were first passed on: it has one leader, which takes each
    /// number once, and no other leader heeds a message of that term. So none takes place twice.
    mutating func repeatForwarded() {
        guard let lossTick = forwardLossTick, tick >= lossTick + Self.forwardRetryTicks,
            !raft.isLeader, raft.leader != .zero
        else { return }
        forwardLossTick = nil
        let proposals = pending.forwarded { [term = raft.term] in $0 == term }
        guard !proposals.isEmpty else { return }
        absorb(raft.step(.propose(proposals)))
    }

    /// Answers proposals that were meant for this member as the leader of a term that it leads no
    /// more. What it did not take then nobody ever will, so that it may be proposed anew.
    mutating func sendBack(_ proposals: [Bytes]) {
        for bytes in proposals {
            // What was damaged on the way is dropped: its client gets a time-out.
            guard let address = try? Proposal.address(of: bytes), address.requestNumber != 0,
                forwarded.admit(origin: address.origin, number: address.requestNumber)
            else { continue }
            output.messages.append(
                .refusal(
                    from: id, to: address.origin, number: address.requestNumber, .transferring))
        }
    }
}
