package import Environment
internal import HostSystem
internal import MVCC
internal import Primitives
package import Raft
package import StoreModel

/// What a `MemberService` gives its outputs to. Called on the service's loop, synchronously.
package protocol MemberServiceDelegate: AnyObject {
    /// Sends messages to other members; may drop them.
    func send(_ messages: [PeerMessage])
    /// Hands watch deliveries to their streams.
    func deliver(_ deliveries: [WatchDelivery])
    /// Raft events, for logs and metrics.
    func note(_ events: [RaftEvent])
    /// The member has ended; the process must end or replace it.
    func failed(_ failure: MemberFailure)
    /// Runs the work on another thread and calls `completion` back on the service's loop.
    func run(
        _ work: @escaping @Sendable () -> Result<MemberJobResult, MemberFailure>,
        completion: @escaping (Result<MemberJobResult, MemberFailure>) -> Void)
}

/// The loop's body around a `Member`: collects what has arrived, runs one turn, syncs the log
/// inline (DESIGN 3.2: a hop to another thread costs more than most syncs) and hands out what came
/// of it. Not thread-safe: it belongs to one event loop or thread, which calls `turn` after each
/// batch of inputs and `tick` at every tick.
package final class MemberService {
    /// Answers one request.
    package typealias Completion = (Result<ClientResponse, RequestError>) -> Void

    /// A list of responses up to this size is used again for the next turn.
    private static let reusedCountMax: Int = 1_024

    /// Read through `MemberService+Facts.swift`, which copies nothing.
    var member: Member
    /// It owns the service. A weak reference would send each retain of it through a side table.
    private unowned let delegate: any MemberServiceDelegate
    private var completions: [CounterKey: Completion] = [:]
    private var lastRequestID: UInt64 = 0
    private var hasFailed = false
    /// Is told how long each step took that applied entries, or else swept a compaction's records.
    package var measured: (_ hasApplied: Bool, _ nanoseconds: Int64) -> Void = { _, _ in }

    /// Gets the responses to the requests that have no completion.
    package var respond: (RequestID, Result<ClientResponse, RequestError>) -> Void = { _, _ in }

    /// Wraps an opened member.
    package init(member: consuming Member, delegate: any MemberServiceDelegate) {
        self.member = member
        self.delegate = delegate
    }

    /// Reads the member in place. Through `member` itself the compiler copies the whole state
    /// machine for each computed property.
    @inline(__always)
    func look<Value>(_ body: (inout Member) -> Value) -> Value { body(&member) }

    /// Whether another turn would do something without any new input (lagging watches).
    package var hasWork: Bool { !hasFailed && look { $0.hasWork } }

    /// Takes a client's request into the present turn; `completion` is called exactly once, in
    /// this or a later turn. The member answers overload with `.tooManyRequests`.
    /// - Returns: a name with which the request can be forgotten.
    @discardableResult
    package func submit(
        _ request: ClientRequest, completion: @escaping Completion
    ) -> RequestID {
        let id: RequestID = submit(request)
        completions[CounterKey(id.rawValue)] = completion
        return id
    }

    /// The same for a request whose response goes to `respond`, which spares it a closure.
    package func submit(_ request: ClientRequest) -> RequestID {
        lastRequestID += 1
        let id = RequestID(lastRequestID)
        member.receive(.request(id, request))
        return id
    }

    /// Nobody waits for this answer any more.
    package func forget(_ id: RequestID) {
        completions[CounterKey(id.rawValue)] = nil
        member.receive(.forget(id))
    }

    /// Takes any other input into the present turn.
    package func receive(_ input: MemberInput) {
        measuring { $0.receive(input) }
    }

    /// Has the next turn deliver this behind the member's earlier deliveries. Clients match the answers to their watch
    /// requests by order.
    package func enqueue(_ delivery: WatchDelivery) {
        member.output.deliveries.append(delivery)
    }

    @inline(__always)
    private func measuring<Value>(_ step: (inout Member) -> Value) -> Value {
        let (applied, swept): (LogIndex, UInt64) = look {
            ($0.store.appliedIndex, $0.store.compactedRecordCount)
        }
        let began: MonotonicInstant = HostClock.instant
        let value: Value = step(&member)
        let hasApplied: Bool = appliedIndex != applied
        if hasApplied || look({ $0.store.compactedRecordCount }) != swept {
            measured(hasApplied, HostClock.instant.nanoseconds(since: began))
        }
        return value
    }

    /// One tick of the clock; runs a turn.
    package func tick(_ now: MonotonicInstant) {
        member.receive(.tick(now))
        turn()
    }

    /// Ends the turn: proposes, writes, syncs, applies and answers.
    package func turn() {
        var output = measuring { $0.finishTurn() }
        while true {
            let needsSync = handOut(&output)
            guard needsSync else { return }
            do {
                let began: MonotonicInstant = HostClock.instant
                let result: MemberJobResult = try member.perform(.syncLog)
                member.noteSync(nanoseconds: HostClock.instant.nanoseconds(since: began))
                output = measuring { $0.step(.jobDone(result)) }
            } catch {
                fail(error)
                return
            }
        }
    }

    /// Closes the member's files and answers who still waits with `.stopped`. The service must not
    /// be used again.
    package func close() {
        member.close()
        let waiting = completions.values
        completions = [:]
        for completion in waiting { completion(.failure(.stopped)) }
    }

    /// Passes a turn's output on; answers whether the log waits for a sync.
    private func handOut(_ output: inout MemberOutput) -> Bool {
        if !output.messages.isEmpty { delegate.send(output.messages) }
        if !output.events.isEmpty { delegate.note(output.events) }
        complete(output.responses)
        if member.output.responses.isEmpty, (1...Self.reusedCountMax).contains(output.responses.capacity) {
            output.responses.removeAll(keepingCapacity: true)
            swap(&member.output.responses, &output.responses)
        }
        if !output.deliveries.isEmpty { delegate.deliver(output.deliveries) }
        var needsSync = false
        for job in output.jobs {
            if case .syncLog = job {
                needsSync = true
            } else {
                start(job)
            }
        }
        if let failure = output.failure { fail(failure) }
        return needsSync && !hasFailed
    }

    private func complete(_ responses: [(RequestID, Result<ClientResponse, RequestError>)]) {
        for position in responses.indices {
            let id: RequestID = responses[position].0
            if !completions.isEmpty, let completion = completions.removeValue(forKey: CounterKey(id.rawValue)) {
                completion(responses[position].1)
            } else {
                respond(id, responses[position].1)
            }
        }
    }

    private func start(_ job: MemberJob) {
        let runner = member.runner(for: job)
        delegate.run(
            {
                do throws(MemberFailure) {
                    return .success(try runner.run())
                } catch {
                    return .failure(error)
                }
            },
            completion: { result in
                switch result {
                case .success(let result):
                    self.member.receive(.jobDone(result))
                    self.turn()
                case .failure(let failure): self.fail(failure)
                }
            })
    }

    private func fail(_ failure: MemberFailure) {
        guard !hasFailed else { return }
        hasFailed = true
        member.fail(failure)
        complete(member.finishTurn().responses)
        delegate.failed(failure)
    }
}
