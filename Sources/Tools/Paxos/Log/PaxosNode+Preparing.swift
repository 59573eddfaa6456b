internal import Primitives

/// Phase 1 in progress.
struct Candidacy {
    let number: ProposalNumber
    let first: Slot
    /// Nil until this member's own promise is durable.
    var sentAt: Int?
    var promises: [PeerID: [Slot: PaxosProposal]] = [:]
}

extension PaxosNode {
    mutating func prepare() {
        let reuses: Bool =
            configuration.mutation == .reusesProposalNumber && !hasPrepared
            && highestSeen.proposer == id
        hasPrepared = true
        highestSeen = ProposalNumber(round: highestSeen.round + (reuses ? 0 : 1), proposer: id)
        candidacy = Candidacy(number: highestSeen, first: log.through + 1)
        send(.prepare(highestSeen, first: log.through + 1), to: id)
    }

    mutating func resendPrepare() {
        if let sentAt = candidacy?.sentAt, tick >= sentAt + Self.resendTicks { sendPrepare() }
    }

    private mutating func sendPrepare() {
        guard let candidacy else { return }
        send(
            .prepare(candidacy.number, first: candidacy.first),
            to: others.filter { candidacy.promises[$0] == nil })
        self.candidacy?.sentAt = tick
    }

    mutating func receivePromise(
        _ number: ProposalNumber, accepted: [Slot: PaxosProposal], chosen: [SlotValue],
        from peer: PeerID
    ) {
        guard candidacy?.number == number else { return }
        for (slot, value) in chosen { learn(value, in: slot) }
        candidacy?.promises[peer] = accepted
        if peer == id { sendPrepare() }
        guard let won = candidacy, won.promises.count >= configuration.quorum else { return }
        candidacy = nil
        output.events.append(.prepared(number))
        recover(won)
        switch configuration.mode {
        case .leader: becomeLeader(number)
        case .leaderless: enqueue(pending.map(\.command), fillThrough: stalledSlot)
        }
    }

    /// Finishes the slots that earlier proposers left open.
    private mutating func recover(_ won: Candidacy) {
        let last: Slot = won.promises.values.flatMap(\.keys).reduce(log.highest, max)
        ballot = Ballot(number: won.number, nextSlot: last + 1)
        var values: [SlotValue] = []
        for slot in stride(from: log.through + 1, through: last, by: 1)
        where log.values[slot] == nil {
            var proposer: Proposer = Proposer(number: won.number, quorum: configuration.quorum)
            for (peer, accepted) in won.promises.sorted(by: { $0.key < $1.key }) {
                let ignores: Bool = configuration.mutation == .ignoresAcceptedValue
                proposer.receivePromise(from: peer, accepted: ignores ? nil : accepted[slot])
            }
            guard let proposal = proposer.proposal(preferring: []),
                proposer.adopted != nil || configuration.mutation != .leavesGaps
            else { continue }
            output.events.append(proposer.adopted == nil ? .filledGap(slot) : .adoptedValue(slot))
            ballot?.commands.formUnion(proposal.value)
            values.append((slot, proposal.value))
        }
        propose(values)
    }

    /// A higher number ends this member's own attempt.
    mutating func notice(_ number: ProposalNumber) {
        guard number > highestSeen else { return }
        highestSeen = number
        stepDown()
    }

    mutating func stepDown() {
        let wasProposing: Bool = candidacy != nil || ballot != nil
        (candidacy, ballot) = (nil, nil)
        if wasProposing { output.events.append(.steppedDown) }
        switch configuration.mode {
        case .leader: forgetLeader()
        case .leaderless: if wasProposing { backOff() }
        }
    }
}
