internal import MVCC
internal import Paxos
internal import Primitives
internal import Raft
internal import ReplicatedStore
internal import StoreModel

/// Paxos members on the simulator's machines, network and clients.
extension Simulation {
    mutating func openPaxos(_ slot: Int, _ common: MemberConfiguration) throws(MemberFailure) {
        let members: [PeerID] = (1...UInt64(knobs.members)).map { PeerID($0) }
        var paxos: PaxosConfiguration = PaxosConfiguration(
            id: common.id, members: members, mode: plan.request.consensus.paxosMode)
        paxos.seed = common.seed
        paxos.electionTicks = knobs.electionTicks
        paxos.batchBytesMax = knobs.appendBytesMax
        paxos.slotsInFlightMax = knobs.inflightAppendsMax
        paxos.mutation = plan.request.paxosMutation
        // Faults ask the shadow log which members the cluster can afford to lose.
        machines[slot].shadow.reset(to: .zero, hash: 0, membership: Membership(voters: members))
        machines[slot].paxos = try PaxosMember(
            paxos, common, disk: machines[slot].disk, backends: machines[slot].backends)
    }

    /// Ends a turn without sending anything.
    mutating func checkTurn(of member: PaxosMember, _ slot: Int) throws(RunFailure)
        -> PaxosMember.Turn
    {
        let turn: PaxosMember.Turn = member.finishTurn()
        for message in turn.messages {
            try ledger.observe(message, run: machines[slot].starts, members: knobs.members)
        }
        try ledger.checkLearned(by: member.node)
        return turn
    }

    mutating func endTurn(of member: PaxosMember, _ slot: Int) throws(RunFailure) {
        let turn: PaxosMember.Turn = try checkTurn(of: member, slot)
        machines[slot].position = member.position
        if machines[slot].isKilled { return try crash(slot, downtime: second / 2) }
        for event in turn.events { observe(event, slot) }
        for (id, bytes, command, outcome) in turn.applied {
            var hasher: StableHasher = StableHasher()
            hasher.combine(bytes)
            hashes.add(hasher.value)
            let isFirst: Bool = try truth.record(
                id, prefixHash: hasher.value,
                outcomeHash: UInt64(outcome.revision.rawValue) << 16 | UInt64(outcome.events.count),
                revision: outcome.revision, outcome.events, by: machines[slot].peer)
            note(slot) { "applies \(id.index): \(describe(command))" }
            if isFirst, case .compact(let revision) = command, case .success = outcome.result {
                watchers.compactions.append(revision)
            }
        }
        for message in turn.messages { route(.paxos(message), from: slot) }
        if let wait = turn.backoffNanoseconds {
            heap.push(.backoff(slot: slot, epoch: machines[slot].epoch), at: now + Int64(wait))
        }
        try dispatch(turn.common, slot)
        try finishTurn(slot, failure: turn.common.failure)
    }

    private mutating func observe(_ event: PaxosEvent, _ slot: Int) {
        note(slot) { "\(event)" }
        switch event {
        case .prepared:
            if let fault = nextFall, case .leaderFalls(let turns, _, _) = fault.kind {
                machines[slot].fall = (turns, fault)
                nextFall = nil
            }
        case .steppedDown: coverage.reach(.proposerPreempted)
        case .adoptedValue: coverage.reach(.valueAdopted)
        case .filledGap: coverage.reach(.gapFilled)
        case .caughtUp: coverage.reach(.learnerCaughtUp)
        case .skippedDuplicate: coverage.reach(.duplicateSkipped)
        }
    }

    /// What keeps these running members from agreeing after the faults; nil if nothing does.
    func paxosProblem(_ members: [Int], leader: Int?) -> String? {
        if plan.request.consensus == .multiPaxos {
            guard let leader else { return "there is no leader" }
            let peer: PeerID = machines[leader].peer
            if let slot = members.first(where: { machines[$0].position.leader != peer }) {
                return "member \(slot + 1) does not follow leader \(peer)"
            }
        }
        return members.first { machines[$0].position.appliedEntry.index != truth.committed.last }
            .map { "member \($0 + 1) has not applied \(truth.committed.last)" }
    }
}
