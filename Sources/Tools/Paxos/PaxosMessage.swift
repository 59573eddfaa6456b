package import Primitives

/// A position in the log, from 1. Each is one decree.
package typealias Slot = Int
package typealias SlotValue = (slot: Slot, value: PaxosValue)

package struct PaxosMessage: Sendable {
    package enum Body: Sendable {
        /// Phase 1a, for all slots from `first` on.
        case prepare(ProposalNumber, first: Slot)
        /// Phase 1b. A slot that the acceptor knows to be chosen is only in `chosen`.
        case promise(ProposalNumber, accepted: [Slot: PaxosProposal], chosen: [SlotValue])
        /// Phase 2a, with a `commit`.
        case accept(ProposalNumber, [SlotValue], chosenThrough: Slot)
        /// Phase 2b.
        case accepted(ProposalNumber, [Slot])
        case rejected(highest: ProposalNumber)
        /// Whatever was proposed under the number in these slots is chosen.
        case commit(ProposalNumber, chosenThrough: Slot)
        case fetch(first: Slot)
        case chosen([SlotValue], chosenThrough: Slot)
        case readRequest(UInt64)
        case readResponse(UInt64, highest: Slot)

        // Only with a leader.
        case preVote(UInt64)
        case preVoteGranted(UInt64)
        case heartbeat(ProposalNumber, chosenThrough: Slot)
        case heartbeatResponse(ProposalNumber)
        /// Commands to propose, and a slot that a read waits for.
        case forward([Bytes], fillThrough: Slot)
    }

    package let from: PeerID
    /// May be the sender: every member is its own acceptor too.
    package let to: PeerID
    package let body: Body
}
