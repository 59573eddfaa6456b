internal import Primitives

/// Phase 2 under one proposal number.
struct Ballot {
    struct InFlight {
        let value: PaxosValue
        var learner: Learner
        var sentAt: Int
        /// Acceptors that responded for a later slot first, and were sent this one again.
        var skippers: Set<PeerID> = []
    }

    /// Further commands are dropped; their origin sends them again.
    static let queueMax: Int = 256

    let number: ProposalNumber
    var nextSlot: Slot
    var queue: [Bytes] = []
    /// Queued or proposed, and not delivered yet.
    var commands: Set<Bytes> = []
    var fillThrough: Slot = 0
    var inFlight: [Slot: InFlight] = [:]
    /// The last `chosenThrough` sent to all.
    var announced: Slot = 0

    var hasUnproposed: Bool { !queue.isEmpty || nextSlot <= fillThrough }

    mutating func takeBatch(bytesMax: Int) -> SlotValue {
        var bytes: Int = 0
        let fitting: Int = queue.prefix {
            bytes += $0.count
            return bytes <= bytesMax
        }.count
        let value: PaxosValue = Array(queue.prefix(max(1, fitting)))
        queue.removeFirst(value.count)
        nextSlot += 1
        return (nextSlot - 1, value)
    }
}

extension PaxosNode {
    mutating func enqueue(_ commands: [Bytes], fillThrough: Slot) {
        guard var ballot = ballot.take() else { return }
        for command in commands
        where ballot.queue.count < Ballot.queueMax && !log.delivered.contains(command) {
            if ballot.commands.insert(command).inserted { ballot.queue.append(command) }
        }
        ballot.fillThrough = max(ballot.fillThrough, fillThrough)
        self.ballot = ballot
    }

    /// Fills the pipeline, and tells the others what has been chosen.
    mutating func proposeQueued() {
        guard var next = ballot.take() else { return }
        var values: [SlotValue] = []
        while next.hasUnproposed,
            next.inFlight.count + values.count < configuration.slotsInFlightMax
        {
            values.append(next.takeBatch(bytesMax: configuration.batchBytesMax))
        }
        if values.isEmpty, next.announced < log.through {
            send(.commit(next.number, chosenThrough: log.through), to: others)
            next.announced = log.through
        }
        ballot = next
        propose(values)
    }

    mutating func propose(_ values: [SlotValue]) {
        guard let number = ballot?.number, !values.isEmpty else { return }
        for (slot, value) in values {
            ballot?.inFlight[slot] = Ballot.InFlight(
                value: value, learner: Learner(quorum: configuration.quorum), sentAt: tick)
        }
        ballot?.announced = log.through
        send(.accept(number, values, chosenThrough: log.through), to: configuration.members)
    }

    mutating func receiveAccepted(_ number: ProposalNumber, _ slots: [Slot], from peer: PeerID) {
        guard ballot?.number == number else { return }
        election.responders.insert(peer)
        for slot in slots {
            guard let value = ballot?.inFlight[slot]?.value else { continue }
            ballot?.inFlight[slot]?.learner.receiveAccepted(
                PaxosProposal(number: number, value: value), from: peer)
            if let chosen = ballot?.inFlight[slot]?.learner.chosen { learn(chosen, in: slot) }
        }
        // A response for a later slot suggests that an earlier message was lost.
        let skipped: [Slot] = resend(to: peer) { slot, flight in
            slot < slots.first ?? 0 && !flight.skippers.contains(peer)
        }
        for slot in skipped { ballot?.inFlight[slot]?.skippers.insert(peer) }
    }

    mutating func resendAccepts() {
        let limit: Int = tick - Self.resendTicks
        var late: [Slot] = []
        for peer in others { late += resend(to: peer) { _, flight in flight.sentAt <= limit } }
        for slot in late { ballot?.inFlight[slot]?.sentAt = tick }
    }

    /// Sends an acceptor those of its unacknowledged slots that are due, and returns them.
    private mutating func resend(
        to peer: PeerID, isDue: (Slot, Ballot.InFlight) -> Bool
    ) -> [Slot] {
        guard let ballot, peer != id else { return [] }
        let values: [SlotValue] = ballot.inFlight
            .filter { isDue($0.key, $0.value) }
            .filter { !$0.value.learner.hasHeard(ballot.number, from: peer) }
            .sorted { $0.key < $1.key }.map { ($0.key, $0.value.value) }
        if !values.isEmpty {
            send(.accept(ballot.number, values, chosenThrough: log.through), to: peer)
        }
        return values.map(\.slot)
    }
}
