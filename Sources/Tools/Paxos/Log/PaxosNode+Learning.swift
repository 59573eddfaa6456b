internal import Primitives

/// The values known to be chosen. Unlike a Raft log it may have holes.
struct ChosenLog {
    private(set) var values: [Slot: PaxosValue] = [:]
    /// There is no hole up to here.
    private(set) var through: Slot = 0
    private(set) var highest: Slot = 0
    var deliveredThrough: Slot = 0
    var delivered: Set<Bytes> = []

    mutating func insert(_ value: PaxosValue, in slot: Slot) {
        values[slot] = value
        highest = max(highest, slot)
        while values[through + 1] != nil { through += 1 }
    }
}

extension PaxosNode {
    private static let fetchSlotsMax: Int = 500

    mutating func learn(_ value: PaxosValue, in slot: Slot) {
        guard log.values[slot] == nil else { return }
        log.insert(value, in: slot)
        output.records.append(
            .learned(slot, acceptors.accepted[slot]?.value == value ? nil : value))
        // Only a higher number can have chosen another value, and a commit under this member's
        // number would now vouch for the wrong one.
        if ballot != nil, ballot?.inFlight.removeValue(forKey: slot)?.value != value { stepDown() }
    }

    mutating func receiveCommit(_ number: ProposalNumber, through: Slot, from peer: PeerID) {
        while log.through < through, let proposal = acceptors.accepted[log.through + 1],
            proposal.number == number || configuration.mutation == .learnsOlderProposal
        {
            learn(proposal.value, in: log.through + 1)
        }
        guard log.through < through, fetchedAt.map({ tick > $0 }) ?? true else { return }
        fetch(from: peer)
    }

    private mutating func fetch(from peer: PeerID) {
        fetchedAt = tick
        send(.fetch(first: log.through + 1), to: peer)
    }

    mutating func receiveFetch(first: Slot, from peer: PeerID) {
        let values: [SlotValue] = stride(from: first, through: log.through, by: 1)
            .prefix(Self.fetchSlotsMax).compactMap { slot in log.values[slot].map { (slot, $0) } }
        send(.chosen(values, chosenThrough: log.through), to: peer)
    }

    mutating func receiveChosen(_ values: [SlotValue], through: Slot, from peer: PeerID) {
        let before: Slot = log.through
        for (slot, value) in values { learn(value, in: slot) }
        fetchedAt = nil
        guard log.through > before else { return }
        output.events.append(.caughtUp(through: log.through))
        if log.through < through { fetch(from: peer) }
    }

    /// A retried command can be chosen in two slots. All members skip the second alike.
    mutating func deliver() {
        guard log.deliveredThrough < log.through else { return }
        for slot in log.deliveredThrough + 1...log.through {
            for command in log.values[slot] ?? [] {
                ballot?.commands.remove(command)
                if log.delivered.insert(command).inserted
                    || configuration.mutation == .deliversDuplicates
                {
                    output.commands.append(command)
                } else {
                    output.events.append(.skippedDuplicate)
                }
            }
        }
        log.deliveredThrough = log.through
        pending = pending.filter { !log.delivered.contains($0.command) }
    }
}
