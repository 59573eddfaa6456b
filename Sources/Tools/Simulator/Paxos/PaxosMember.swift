internal import Environment
internal import MVCC
internal import Paxos
internal import Primitives
internal import Raft
internal import ReplicatedStore
internal import StoreModel
internal import Watching
internal import WriteAheadLog

/// What `Member` is for Raft: Paxos composed with the real log, state machine and watches, behind
/// the same inputs. It takes no snapshots, so a restart replays the whole journal.
final class PaxosMember {
    struct Turn {
        /// Responses, watch deliveries, jobs and the failure.
        var common: MemberOutput = MemberOutput()
        /// Those to the member itself have been handled already.
        var messages: [PaxosMessage] = []
        var events: [PaxosEvent] = []
        var applied: [(id: EntryID, bytes: Bytes, command: Command, outcome: ApplyOutcome)] = []
        var backoffNanoseconds: Int?
    }

    private struct Waiting {
        let id: RequestID
        let request: ClientRequest
        /// The proposal's number, or that of the quorum read that it shares with its turn.
        var number: UInt64?
        var bytes: Bytes?
        let deadline: Int
    }

    private(set) var node: PaxosNode
    private(set) var store: StateMachine
    private var hub: WatchHub
    private var journal: PaxosJournal
    private let configuration: MemberConfiguration

    private var turn: Turn = Turn()
    private var tick: Int = 0
    private var lastNumber: UInt64
    private var waiting: [Waiting] = []
    private var proposals: [Bytes] = []
    private var unwritten: [PaxosRecord] = []
    private var wantedMark: UInt64?
    private var syncingMark: UInt64?

    init(
        _ paxos: PaxosConfiguration, _ configuration: MemberConfiguration, disk: any Disk,
        backends: any BackendProvider
    ) throws(MemberFailure) {
        let records: [PaxosRecord]
        do {
            store = try StateMachine(limits: configuration.limits, backend: try backends.open())
            (journal, records) = try PaxosJournal.open(
                disk: disk,
                options: LogOptions(
                    segmentBytes: configuration.segmentBytes, clusterID: configuration.clusterID,
                    memberID: paxos.id.rawValue))
        } catch {
            throw .refused(reason: "\(error)")
        }
        self.configuration = configuration
        node = PaxosNode(paxos, records: records)
        var watching: WatchConfiguration = WatchConfiguration()
        watching.deliveryBytesMax = configuration.watchDeliveryBytesMax
        watching.progressTicks = configuration.watchProgressTicks
        hub = WatchHub(configuration: watching)
        // Differs at each start, so that no command or read identifier repeats.
        lastNumber = mix64(configuration.seed) >> 1
        step(.propose([]))
    }

    var position: MemberPosition {
        var position: MemberPosition = MemberPosition()
        position.term = Term(node.highestSeen.round << 8 | node.highestSeen.proposer.rawValue)
        position.leader = node.leader
        position.isLeader = node.leader == node.id
        position.appliedEntry = EntryID(index: store.appliedIndex, term: store.appliedTerm)
        position.revision = store.revision
        position.hasWork = hub.hasWork
        return position
    }

    func step(_ input: PaxosInput) {
        var inputs: [PaxosInput] = [input]
        while !inputs.isEmpty {
            let output: PaxosOutput = node.step(inputs.removeFirst())
            turn.messages += output.messages
            turn.events += output.events
            turn.backoffNanoseconds = output.backoffNanoseconds ?? turn.backoffNanoseconds
            unwritten += output.records
            wantedMark = output.syncMark ?? wantedMark
            output.commands.forEach(apply)
            for number in output.readyReads {
                for read in take(where: { $0.number == number }) { serve(read.request, read.id) }
            }
            inputs += output.messages.filter { $0.to == $0.from }.map(PaxosInput.message)
        }
    }

    func receive(_ input: MemberInput) {
        switch input {
        case .tick:
            tick += 1
            for late in withdraw(where: { $0.deadline <= tick }) {
                respond(late.id, .failure(.timedOut))
            }
            step(.tick)
            hub.tick(revision: store.revision, into: &turn.common.deliveries)
        case .request(let id, let request): admit(request, id)
        case .forget(let id): withdraw { $0.id == id }
        case .jobDone: if let mark = syncingMark.take() { step(.persisted(mark)) }
        case .watch(let stream, let request):
            hub.create(
                stream, request, revision: store.revision, compactRevision: store.compactRevision,
                into: &turn.common.deliveries)
        case .cancelWatch(let stream, let id):
            hub.cancel(stream, watchID: id, revision: store.revision, into: &turn.common.deliveries)
        case .requestProgress(let stream):
            hub.requestProgress(stream, revision: store.revision, into: &turn.common.deliveries)
        case .watchOutlet(let stream, let isWritable): hub.setWritable(stream, isWritable)
        case .closeWatchStream(let stream): hub.close(stream)
        case .peerUnreachable: break
        default: invariantBroken("a Paxos member does not take \(input)")
        }
    }

    /// The turn's commands become one batch, its reads one quorum read, its records one write.
    func finishTurn() -> Turn {
        if !proposals.isEmpty { step(.propose(proposals)) }
        proposals = []
        let unstarted: [Int] = waiting.indices.filter { waiting[$0].number == nil }
        if !unstarted.isEmpty {
            lastNumber += 1
            for index in unstarted { waiting[index].number = lastNumber }
            step(.read(lastNumber))
        }
        if syncingMark == nil, let mark = wantedMark.take() {
            do {
                try journal.append(unwritten)
                (unwritten, syncingMark) = ([], mark)
                turn.common.jobs.append(.syncLog)
            } catch {
                turn.common.failure = .refused(reason: "\(error)")
            }
        }
        if hub.hasWork {
            hub.pull(
                history: store, eventsMax: configuration.watchCatchUpEventsMax,
                into: &turn.common.deliveries)
        }
        defer { turn = Turn() }
        return turn
    }

    /// Its only kind of job.
    func sync() throws(MemberFailure) -> MemberJobResult {
        do {
            try journal.sync()
        } catch {
            throw .refused(reason: "\(error)")
        }
        return .logSynced
    }

    private func admit(_ request: ClientRequest, _ id: RequestID) {
        var entry: Waiting = Waiting(
            id: id, request: request, deadline: tick + configuration.requestTimeoutTicks)
        switch request {
        case .range(_, isSerializable: true), .readTransaction(_, isSerializable: true):
            return serve(request, id)
        case .command(let command):
            do {
                try store.validate(command)
            } catch {
                return respond(id, .failure(.store(error)))
            }
            lastNumber += 1
            let bytes: Bytes = Proposal(
                origin: node.id, requestNumber: lastNumber, command: command
            )
            .encoded()
            (entry.number, entry.bytes) = (lastNumber, bytes)
            proposals.append(bytes)
        default: break
        }
        waiting.append(entry)
    }

    private func serve(_ request: ClientRequest, _ id: RequestID) {
        do throws(StoreError) {
            switch request {
            case .range(let range, _): respond(id, .success(.range(try store.range(range))))
            case .readTransaction(let transaction, _):
                respond(id, .success(.transaction(try store.read(transaction))))
            case .readBarrier: respond(id, .success(.readBarrier))
            default: invariantBroken("a Paxos member does not serve \(request)")
            }
        } catch {
            respond(id, .failure(.store(error)))
        }
    }

    private func apply(_ bytes: Bytes) {
        guard let proposal = try? Proposal(decoding: bytes) else {
            invariantBroken("a chosen command does not decode")
        }
        let id: EntryID = EntryID(index: store.appliedIndex.next, term: Term(1))
        store.recordsPreviousVersions = hub.wantsPreviousVersions
        let outcome: ApplyOutcome = store.apply(proposal.command, at: id.index, term: id.term)
        while store.isCompacting, store.compactSlice(recordsMax: 10_000) {}
        turn.applied.append((id, bytes, proposal.command, outcome))
        if !outcome.events.isEmpty {
            hub.publish(outcome.events, revision: outcome.revision)
        }
        for write in take(where: { $0.bytes == bytes }) {
            respond(write.id, outcome.result.map { .command($0) }.mapError { .store($0) })
        }
    }

    private func take(where matches: (Waiting) -> Bool) -> [Waiting] {
        let taken: [Waiting] = waiting.filter(matches)
        if !taken.isEmpty { waiting.removeAll(where: matches) }
        return taken
    }

    @discardableResult
    private func withdraw(where matches: (Waiting) -> Bool) -> [Waiting] {
        let taken: [Waiting] = take(where: matches)
        for request in taken {
            if let bytes = request.bytes {
                proposals.removeAll { $0 == bytes }
                step(.withdraw(bytes))
            } else if let number = request.number, !waiting.contains(where: { $0.number == number })
            {
                step(.cancelRead(number))
            }
        }
        return taken
    }

    private func respond(_ id: RequestID, _ result: Result<ClientResponse.Body, RequestError>) {
        let header: ResponseHeader = ResponseHeader(
            clusterID: configuration.clusterID, memberID: node.id, revision: store.revision,
            term: Term(1))
        turn.common.responses.append((id, result.map { ClientResponse(header: header, body: $0) }))
    }
}
