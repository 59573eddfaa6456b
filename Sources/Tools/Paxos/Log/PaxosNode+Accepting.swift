internal import Primitives

/// The acceptors of all slots. They share one promise, so one prepare covers all later slots.
struct AcceptorLog {
    let mutation: PaxosMutation?
    private(set) var promised: ProposalNumber = .zero
    private(set) var accepted: [Slot: PaxosProposal] = [:]
    private(set) var highest: Slot = 0

    init(mutation: PaxosMutation?) {
        self.mutation = mutation
    }

    mutating func prepare(_ number: ProposalNumber) -> Bool {
        var acceptor: Acceptor = Acceptor(promised: promised)
        defer { promised = acceptor.promised }
        return acceptor.prepare(number)
    }

    mutating func accept(_ proposal: PaxosProposal, in slot: Slot) -> Bool {
        var acceptor: Acceptor = Acceptor(promised: promised, mutation: mutation)
        guard acceptor.accept(proposal) else { return false }
        promised = acceptor.promised
        accepted[slot] = acceptor.accepted
        highest = max(highest, slot)
        return true
    }
}

extension PaxosNode {
    mutating func receivePrepare(_ number: ProposalNumber, first: Slot, from peer: PeerID) {
        let before: ProposalNumber = acceptors.promised
        guard acceptors.prepare(number) else {
            return send(.rejected(highest: highestSeen), to: peer)
        }
        if number > before { persist(.promised(number)) }
        notice(number)
        var accepted: [Slot: PaxosProposal] = [:]
        var chosen: [SlotValue] = []
        for slot in stride(from: first, through: max(acceptors.highest, log.highest), by: 1) {
            if let value = log.values[slot] {
                chosen.append((slot, value))
            } else {
                accepted[slot] = acceptors.accepted[slot]
            }
        }
        sendWhenDurable(.promise(number, accepted: accepted, chosen: chosen), to: peer)
    }

    mutating func receiveAccept(_ number: ProposalNumber, _ values: [SlotValue], from peer: PeerID)
    {
        for (slot, value) in values {
            let proposal: PaxosProposal = PaxosProposal(number: number, value: value)
            let isNew: Bool = acceptors.accepted[slot]?.number != number
            guard acceptors.accept(proposal, in: slot) else {
                return send(.rejected(highest: highestSeen), to: peer)
            }
            if isNew { persist(.accepted(slot, proposal)) }
        }
        notice(number)
        if configuration.mode == .leader { follow(number) }
        sendWhenDurable(.accepted(number, values.map(\.slot)), to: peer)
    }
}
