package import Primitives

/// Multi-Paxos keeps one proposer in office, with the same pre-vote and quorum check as Raft.
struct Election {
    var leader: PeerID = .zero
    var heardAt: Int = 0
    /// When a follower campaigns, or a leader checks that it still reaches a quorum.
    var deadline: Int = 0
    /// The pre-vote in progress, named by its tick.
    var preVote: UInt64?
    /// Members that granted the pre-vote, or responded to the leader since its last check.
    var responders: Set<PeerID> = []
}

extension PaxosNode {
    /// Zero if none is known, and always in leaderless mode.
    package var leader: PeerID { election.leader }

    mutating func tickElection() {
        if tick >= election.deadline {
            if ballot != nil, election.responders.union([id]).count >= configuration.quorum {
                election.deadline = tick + configuration.electionTicks
            } else {
                stepDown()
                election.preVote = UInt64(tick)
            }
            election.responders = []
        }
        if let preVote = election.preVote { send(.preVote(preVote), to: configuration.members) }
        if let number = ballot?.number {
            send(.heartbeat(number, chosenThrough: log.through), to: others)
        }
        if leader != .zero, stalledSlot > 0 {
            send(.forward([], fillThrough: stalledSlot), to: leader)
        }
    }

    mutating func receiveElection(_ body: PaxosMessage.Body, from peer: PeerID) {
        switch body {
        case .preVote(let preVote):
            let isLeaderAlive: Bool =
                leader == id
                || leader != .zero && tick < election.heardAt + configuration.electionTicks
            if !isLeaderAlive { send(.preVoteGranted(preVote), to: peer) }
        case .preVoteGranted(let preVote) where preVote == election.preVote:
            election.responders.insert(peer)
            guard election.responders.count >= configuration.quorum else { return }
            resetElectionTimer()
            prepare()
        case .heartbeat(let number, let through):
            notice(number)
            follow(number)
            receiveCommit(number, through: through, from: peer)
            send(
                number == highestSeen
                    ? .heartbeatResponse(number) : .rejected(highest: highestSeen),
                to: peer)
        case .heartbeatResponse(let number) where number == ballot?.number:
            election.responders.insert(peer)
        case .forward(let commands, let fillThrough): enqueue(commands, fillThrough: fillThrough)
        default: break
        }
    }

    mutating func becomeLeader(_ number: ProposalNumber) {
        setLeader(id)
        election.responders = []
        election.deadline = tick + configuration.electionTicks
        send(.heartbeat(number, chosenThrough: log.through), to: others)
    }

    mutating func follow(_ number: ProposalNumber) {
        guard number == highestSeen, number.proposer != id else { return }
        setLeader(number.proposer)
        election.heardAt = tick
        resetElectionTimer()
    }

    mutating func forgetLeader() {
        setLeader(.zero)
        resetElectionTimer()
    }

    private mutating func setLeader(_ peer: PeerID) {
        guard peer != leader else { return }
        election.leader = peer
        for index in pending.indices { pending[index].forwardedAt = nil }
    }

    mutating func resetElectionTimer() {
        election.preVote = nil
        election.deadline =
            tick + configuration.electionTicks + random.below(configuration.electionTicks)
    }

    mutating func forwardPending() {
        guard leader != .zero else { return }
        var commands: [Bytes] = []
        for index in pending.indices
        where pending[index].forwardedAt.map({ tick >= $0 + Self.resendTicks }) ?? true {
            pending[index].forwardedAt = tick
            commands.append(pending[index].command)
        }
        if !commands.isEmpty { send(.forward(commands, fillThrough: 0), to: leader) }
    }
}
