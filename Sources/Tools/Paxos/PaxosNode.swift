package import Primitives

// A replicated log as a sequence of single-decree instances (Lamport, "Paxos Made Simple"). Like
// RaftNode it is a value with no clock, disk or network. docs/internals/CONSENSUS.md compares the
// two.
//
// Safety rests on three rules:
// 1. An acceptor's response leaves only when the state behind it is durable.
// 2. A proposer adopts, in each slot, the highest-numbered proposal that its quorum reports.
// 3. A value counts as chosen only if a quorum accepted it under one number.
// Leaders, timeouts and back-off serve liveness alone.

package struct PaxosNode {
    /// A command of this member that has not been delivered.
    struct Pending {
        let command: Bytes
        var forwardedAt: Int?
    }

    /// Ticks after which a request without a response is sent again: at least one whole tick.
    static let resendTicks: Int = 2

    let configuration: PaxosConfiguration
    var random: SplitMix64
    var output: PaxosOutput = PaxosOutput()
    var tick: Int = 0

    var acceptors: AcceptorLog
    var log: ChosenLog = ChosenLog()
    /// The tick of the fetch that has no response yet.
    var fetchedAt: Int?
    private var syncMark: UInt64 = 0
    private var durableMark: UInt64 = 0
    private var held: [(mark: UInt64, message: PaxosMessage)] = []

    package internal(set) var highestSeen: ProposalNumber
    var candidacy: Candidacy?
    var ballot: Ballot?
    var hasPrepared: Bool = false
    var pending: [Pending] = []
    var reads: [QuorumRead] = []
    var election: Election = Election()
    var backoff: Backoff = Backoff()

    /// - Parameter records: all that earlier runs of this member wrote, in order.
    package init(_ configuration: PaxosConfiguration, records: [PaxosRecord]) {
        self.configuration = configuration
        random = SplitMix64(seed: configuration.seed)
        acceptors = AcceptorLog(mutation: configuration.mutation)
        for record in records {
            switch record {
            case .promised(let number):
                if configuration.mutation != .forgetsPromiseInCrash {
                    _ = acceptors.prepare(number)
                }
            case .accepted(let slot, let proposal): _ = acceptors.accept(proposal, in: slot)
            case .learned(let slot, let value):
                if let value = value ?? acceptors.accepted[slot]?.value {
                    log.insert(value, in: slot)
                }
            }
        }
        highestSeen = acceptors.promised
        resetElectionTimer()
    }

    package var id: PeerID { configuration.id }
    package var promised: ProposalNumber { acceptors.promised }
    package var chosenThrough: Slot { log.through }
    package func accepted(in slot: Slot) -> PaxosProposal? { acceptors.accepted[slot] }
    package func chosen(in slot: Slot) -> PaxosValue? { log.values[slot] }

    package mutating func step(_ input: PaxosInput) -> PaxosOutput {
        switch input {
        case .tick: advanceClock()
        case .message(let message): receive(message.body, from: message.from)
        case .propose(let commands): pending += commands.map { Pending(command: $0) }
        case .withdraw(let command): pending.removeAll { $0.command == command }
        case .read(let id): startRead(id)
        case .cancelRead(let id): reads.removeAll { $0.id == id }
        case .persisted(let mark): release(through: mark)
        case .backoffElapsed: backoff.isWaiting = false
        }
        deliver()
        finishReads()
        proposeQueued()
        switch configuration.mode {
        case .leader: forwardPending()
        case .leaderless: advanceRound()
        }
        defer { output = PaxosOutput() }
        return output
    }

    private mutating func advanceClock() {
        tick += 1
        resendPrepare()
        resendAccepts()
        resendReads()
        switch configuration.mode {
        case .leader: tickElection()
        case .leaderless: gossip()
        }
    }

    private mutating func receive(_ body: PaxosMessage.Body, from peer: PeerID) {
        switch body {
        case .prepare(let number, let first): receivePrepare(number, first: first, from: peer)
        case .promise(let number, let accepted, let chosen):
            receivePromise(number, accepted: accepted, chosen: chosen, from: peer)
        case .accept(let number, let values, let through):
            receiveAccept(number, values, from: peer)
            receiveCommit(number, through: through, from: peer)
        case .accepted(let number, let slots): receiveAccepted(number, slots, from: peer)
        case .rejected(let highest): notice(highest)
        case .commit(let number, let through): receiveCommit(number, through: through, from: peer)
        case .fetch(let first): receiveFetch(first: first, from: peer)
        case .chosen(let values, let through): receiveChosen(values, through: through, from: peer)
        case .readRequest(let id):
            send(.readResponse(id, highest: max(acceptors.highest, log.highest)), to: peer)
        case .readResponse(let id, let highest): receiveRead(id, highest: highest, from: peer)
        case .preVote, .preVoteGranted, .heartbeat, .heartbeatResponse, .forward:
            receiveElection(body, from: peer)
        }
    }

    var others: [PeerID] { configuration.members.filter { $0 != id } }

    mutating func send(_ body: PaxosMessage.Body, to peer: PeerID) {
        output.messages.append(PaxosMessage(from: id, to: peer, body: body))
    }

    mutating func send(_ body: PaxosMessage.Body, to peers: [PeerID]) {
        for peer in peers { send(body, to: peer) }
    }

    mutating func persist(_ record: PaxosRecord) {
        output.records.append(record)
        syncMark += 1
        output.syncMark = syncMark
    }

    /// Also a repeated response waits: the record behind the first may not be durable yet.
    mutating func sendWhenDurable(_ body: PaxosMessage.Body, to peer: PeerID) {
        guard durableMark < syncMark, configuration.mutation != .respondsBeforeSync else {
            return send(body, to: peer)
        }
        held.append((syncMark, PaxosMessage(from: id, to: peer, body: body)))
    }

    private mutating func release(through mark: UInt64) {
        durableMark = max(durableMark, mark)
        let count: Int = held.prefix { $0.mark <= mark }.count
        output.messages += held.prefix(count).map(\.message)
        held.removeFirst(count)
    }
}
