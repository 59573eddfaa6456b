package import Primitives

package enum PaxosInput: Sendable {
    case tick
    case message(PaxosMessage)
    /// Commands must differ from all others: one that is chosen twice is delivered once.
    case propose([Bytes])
    /// Stops retrying a command. It may still be chosen.
    case withdraw(Bytes)
    /// Starts a linearizable read. Identifiers must not repeat, even after a restart.
    case read(UInt64)
    case cancelRead(UInt64)
    /// The records of the output with this `syncMark`, and all before them, are durable.
    case persisted(UInt64)
    case backoffElapsed
}

/// What a member keeps on disk, and restarts from.
package enum PaxosRecord: Equatable, Sendable {
    case promised(ProposalNumber)
    case accepted(Slot, PaxosProposal)
    /// Without a value, the slot's last accepted one. Needs no sync, since it can be learned again.
    case learned(Slot, PaxosValue?)
}

package enum PaxosEvent: Equatable, Sendable {
    /// Phase 1 has succeeded.
    case prepared(ProposalNumber)
    case steppedDown
    case adoptedValue(Slot)
    case filledGap(Slot)
    case caughtUp(through: Slot)
    case skippedDuplicate
}

package struct PaxosOutput: Sendable {
    /// They may be lost, but for those to the member itself.
    package var messages: [PaxosMessage] = []
    package var records: [PaxosRecord] = []
    /// Set if responses wait for the records to be durable.
    package var syncMark: UInt64?
    /// Chosen commands, in log order. A restarted member delivers them again from the first.
    package var commands: [Bytes] = []
    /// Reads that may be served once `commands` are applied.
    package var readyReads: [UInt64] = []
    /// Asks for `backoffElapsed` after this time, which is usually far shorter than a tick.
    package var backoffNanoseconds: Int?
    package var events: [PaxosEvent] = []
}
