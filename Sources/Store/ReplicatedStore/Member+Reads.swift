internal import MVCC
internal import Primitives
internal import Raft
internal import StoreModel

/// Linearizable reads through read indexes (thesis §6.4), and serializable ones.
extension Member {
    /// Ticks after which an unanswered read request is repeated at the earliest.
    private static let readRetryTicksMin: UInt64 = 5

    /// Ticks after which the next read request is repeated. Where the leader is far away, an answer
    /// takes long: what was asked again too early would be asked again for ever. With a round trip
    /// above an election timeout there is no leader, and an answer takes two.
    private var readRetryTicks: UInt64 {
        let longest = UInt64(3 * configuration.raft.electionTicks)
        return max(Self.readRetryTicksMin, min(2 * reads.lastTicks, longest))
    }

    /// Whether the request in flight may never have arrived, but another one would: messages to the
    /// leader were lost since, and none for a while now. As long as some are, the request is given
    /// its time: a busy link loses some messages and delivers others late.
    private var isReadLost: Bool {
        guard let lossTick = reads.lossTick else { return false }
        return tick >= lossTick + Self.readRetryTicksMin
    }

    /// Lets a read wait for the next read index.
    mutating func awaitIndex(_ kind: PendingRead.Kind) {
        reads.waiting.append(PendingRead(kind: kind, deadlineTick: requestDeadline))
    }

    /// Asks for an index for all reads that wait, unless a request is in flight.
    mutating func startReads() {
        guard reads.request == nil, !reads.waiting.isEmpty else { return }
        reads.inFlight = reads.waiting
        reads.waiting = []
        sendReadRequest(ReadRequestID(peer: id, number: nextRequestNumber()))
    }

    private mutating func sendReadRequest(_ request: ReadRequestID) {
        reads.request = request
        reads.sentTick = tick
        reads.retryTick = tick + readRetryTicks
        reads.lossTick = nil
        absorb(raft.step(.readIndex(request)))
    }

    /// Repeats an unanswered request under a new name: a late answer to the old one carries an
    /// index from before reads that have joined since (etcd #20418).
    mutating func retryReads() {
        guard let request = reads.request, tick >= reads.retryTick || isReadLost else { return }
        counts.slowReadIndexes += 1
        reads.lastTicks = tick - reads.sentTick
        if configuration.mutation.isActive(.reusesReadContext) {
            reads.inFlight += reads.waiting
            reads.waiting = []
            sendReadRequest(request)
            return
        }
        reads.request = nil
        reads.waiting = reads.inFlight + reads.waiting
        reads.inFlight = []
    }

    /// Read indexes came, or were refused.
    mutating func confirm(_ permits: [ReadPermit], refused: [ReadRequestID]) {
        for permit in permits { noteCommitted(permit.index) }
        for permit in permits where permit.id == reads.request {
            reads.confirmed.append((permit.index, reads.inFlight))
            reads.inFlight = []
            reads.request = nil
            reads.lastTicks = tick - reads.sentTick
        }
        if let request = reads.request, refused.contains(request) {
            counts.failedReadIndexes += 1
            // The next try comes with the next tick: at once would spin without a leader.
            reads.retryTick = tick + 1
        }
    }

    /// Answers the reads whose index is applied.
    mutating func serveConfirmedReads() {
        guard !snapshots.isInstalling else { return }
        let ignoresApplied = configuration.mutation.isActive(.readsBeforeApplied)
        while !reads.confirmed.isEmpty, reads.confirmed[0].index <= store.appliedIndex || ignoresApplied {
            var served: [PendingRead] = reads.confirmed.removeFirst().reads
            for position in served.indices { serve(served[position]) }
            if reads.waiting.isEmpty, served.capacity <= 1_024 {
                served.removeAll(keepingCapacity: true)
                reads.waiting = served
            }
        }
    }

    private mutating func serve(_ read: PendingRead) {
        switch read.kind {
        case .range(let id, let range): answer(id, range)
        case .transaction(let id, let transaction): answer(id, transaction)
        case .leases(let id): respond(id, .success(.leases(store.leaseIDs)))
        case .members(let id): respond(id, .success(.members(memberList())))
        case .barrier(let id): respond(id, .success(.readBarrier))
        case .hash(let id, let revision): answerHash(revision, id)
        case .lease(let renewal): carryOut(renewal)
        }
    }

    /// Gives a read up.
    mutating func expire(_ read: PendingRead) {
        let error: RequestError = raft.leader == .zero ? .noLeader : .timedOut
        switch read.kind {
        case .lease(let renewal): refuse(renewal, error)
        default:
            if let id = read.requestID { respond(id, .failure(error)) }
        }
    }

    /// Lets a serializable read wait for nothing but an installation under way.
    mutating func serveSerializable(_ kind: PendingRead.Kind) {
        let read = PendingRead(kind: kind, deadlineTick: requestDeadline)
        if snapshots.isInstalling {
            // Before those whose index may not be applied for long, or without a leader never.
            reads.confirmed.insert((.zero, [read]), at: 0)
        } else {
            serve(read)
        }
    }

    /// Answers a range from the present state.
    mutating func answer(_ id: RequestID, _ range: RangeRequest) {
        do {
            respond(id, .success(.range(try store.range(range))))
        } catch {
            respond(id, .failure(.store(error)))
        }
    }

    /// Answers a transaction without effects from the present state.
    mutating func answer(_ id: RequestID, _ transaction: TransactionRequest) {
        do {
            guard configuration.defersRanges else {
                return respond(id, .success(.transaction(try store.read(transaction))))
            }
            let (response, deferred) = try store.readDeferringRanges(transaction)
            respond(id, .transaction(response), deferred)
        } catch {
            respond(id, .failure(.store(error)))
        }
    }
}
