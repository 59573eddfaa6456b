internal import Dispatch
package import Primitives
internal import Synchronization

/// Sends requests for tasks: each exchange has a connection and a thread while it lasts, so that
/// no task holds up another. Connections are kept for later exchanges.
package final class HTTPConnectionPool: Sendable {
    /// How many connections wait for later exchanges.
    private static let idleMax = 8

    private let identity: HTTPIdentity
    private let idle = Mutex<[HTTPConnection]>([])
    private let multiplexer: HTTPMultiplexer = HTTPMultiplexer()
    private let sessions = TLSSessionCache()

    /// Nothing is sent yet.
    package init(_ identity: HTTPIdentity = HTTPIdentity()) {
        self.identity = identity
    }

    /// Sends a request and waits for the head of its answer.
    /// - Throws: `.stopped` if the task is cancelled.
    package func send(_ request: HTTPRequest) async throws(HTTPFailure) -> HTTPAnswer {
        let connection = idle.withLock { $0.popLast() } ?? HTTPConnection(identity)
        if connection.sessions == nil { connection.sessions = sessions }
        let transfer = Transfer { connection.wake() }
        DispatchQueue(label: "keelson.http").async {
            let failure: HTTPFailure? = transfer.run(request, on: connection)
            // First, or the caller's next request would open another.
            self.idle.withLock { if $0.count < Self.idleMax { $0.append(connection) } }
            transfer.end(failure)
        }
        return try await Self.begin(transfer)
    }

    /// The same for a response that is read as fast as it comes, such as a watch. All of them
    /// share one thread, and over HTTP/2 one connection to a server.
    package func stream(_ request: HTTPRequest) async throws(HTTPFailure) -> HTTPAnswer {
        guard Dialer.virtual == nil else { return try await send(request) }
        let connection = HTTPConnection(identity, isMultiplexed: true)
        connection.sessions = sessions
        return try await Self.begin(multiplexer.add(request, on: connection))
    }

    private static func begin(_ transfer: Transfer) async throws(HTTPFailure) -> HTTPAnswer {
        let answer = HTTPAnswer(transfer)
        guard case .head(let head)? = try await answer.nextPart() else {
            throw .lost("the response has no headers")
        }
        answer.head.withLock { $0 = head }
        return answer
    }
}

/// An answer whose body comes in pieces, as fast as they are taken. One task reads it. Who drops
/// it ends the exchange.
package final class HTTPAnswer: Sendable {
    fileprivate let head = Mutex(HTTPHead(status: 0, headers: []))
    private let transfer: Transfer

    fileprivate init(_ transfer: Transfer) {
        self.transfer = transfer
    }

    deinit {
        transfer.stop()
    }

    /// The HTTP status.
    package var status: Int { head.withLock { $0.status } }

    /// All headers, with their names in lower case.
    package var headers: [HTTPHeader] { head.withLock { $0.headers } }

    /// The first value of a header, whose name is in small letters.
    package func header(_ name: String) -> String? { head.withLock { $0[name] } }

    /// The next piece of the body; nil at the end.
    /// - Throws: `.stopped` if the task is cancelled or the answer closed.
    package func next() async throws(HTTPFailure) -> Bytes? {
        guard case .piece(let piece)? = try await nextPart() else { return nil }
        return piece
    }

    /// The whole body, or what is left of it.
    /// - Throws: `.tooLarge` if it is longer.
    package func body(bytesMax: Int) async throws(HTTPFailure) -> Bytes {
        var body: Bytes = []
        while let piece = try await next() {
            body += piece
            guard body.count <= bytesMax else { throw .tooLarge(bytesMax: bytesMax) }
        }
        return body
    }

    /// The rest is not wanted.
    package func close() {
        transfer.stop()
    }

    fileprivate func nextPart() async throws(HTTPFailure) -> Transfer.Part? {
        let transfer = transfer
        return try await withTaskCancellationHandler {
            await withCheckedContinuation { transfer.read($0) }
        } onCancel: {
            transfer.stop()
        }.get()
    }
}

/// What goes from the thread of an exchange to the task that reads its answer.
final class Transfer: Sendable {
    enum Part: Sendable {
        case head(HTTPHead)
        case piece(Bytes)
    }

    typealias Reader = CheckedContinuation<Result<Part?, HTTPFailure>, Never>

    /// Parts that wait for the reader; the thread waits while there are so many.
    private static let partsMax = 8
    private static let offeredPartsMax: Int = 2_048

    private struct State {
        var parts: [Part] = []
        var ending: HTTPFailure??
        var reader: Reader?
        var isStopped = false
        var isFull = false
    }

    private let state = Mutex(State())
    private let room = DispatchSemaphore(value: 0)
    private let wake: @Sendable () -> Void

    init(wake: @escaping @Sendable () -> Void) {
        self.wake = wake
    }

    /// Performs the exchange on this thread.
    func run(_ request: HTTPRequest, on connection: HTTPConnection) -> HTTPFailure? {
        // A large body of known length would wake its reader for each TLS record.
        var (batch, batchBytes, lastPut): (Bytes, Int, ContinuousClock.Instant) = ([], 0, .now)
        func flush() -> Bool {
            lastPut = .now
            return batch.isEmpty || put(.piece(exchange(&batch, with: [])))
        }
        defer { _ = flush() }
        do {
            try connection.perform(
                request,
                isStopped: { self.isStopped || (lastPut.duration(to: .now) > .milliseconds(10) && !flush()) }
            ) { head in
                if Int(head["content-length"] ?? "") ?? 0 > 1 << 20 { batchBytes = 96 << 10 }
                _ = self.put(.head(head))
            } onPiece: { piece in
                guard batchBytes > 0 else { return self.put(.piece(piece)) }
                batch.reserveCapacity(batchBytes + piece.count)
                batch += piece
                return batch.count < batchBytes || flush()
            }
            return nil
        } catch {
            return error
        }
    }

    var isStopped: Bool { state.withLock { $0.isStopped } }

    /// Takes a part without waiting for the reader. Answers whether more is wanted.
    func offer(_ part: Part) -> Bool {
        deliver(part) { !$0.isStopped && $0.parts.count < Self.offeredPartsMax }
    }

    /// Resumes the reader outside the lock, on which it would spin.
    private func deliver(_ part: Part, then check: (inout State) -> Bool) -> Bool {
        let (reader, result): (Reader?, Bool) = state.withLock { state in
            if state.reader == nil { state.parts.append(part) }
            return (state.reader.take(), check(&state))
        }
        reader?.resume(returning: .success(part))
        return result
    }

    func end(_ failure: HTTPFailure?) {
        state.withLock { state in
            state.ending = .some(failure)
            if let reader = state.reader.take() {
                reader.resume(returning: Self.ended(failure))
            }
        }
    }

    /// Answers whether more is wanted, once there is room for more.
    private func put(_ part: Part) -> Bool {
        let isFull = deliver(part) { state in
            state.isFull = state.parts.count >= Self.partsMax && !state.isStopped
            return state.isFull
        }
        if isFull { room.wait() }
        return state.withLock { !$0.isStopped }
    }

    func read(_ reader: Reader) {
        let mustSignal = state.withLock { state in
            invariant(state.reader == nil, "two tasks read one answer")
            if state.isStopped {
                reader.resume(returning: .failure(.stopped))
            } else if !state.parts.isEmpty {
                reader.resume(returning: .success(state.parts.removeFirst()))
            } else if let failure = state.ending {
                reader.resume(returning: Self.ended(failure))
            } else {
                state.reader = reader
            }
            return Self.leaveFullness(&state)
        }
        if mustSignal { room.signal() }
    }

    func stop() {
        let mustSignal = state.withLock { state in
            state.isStopped = true
            if let reader = state.reader.take() { reader.resume(returning: .failure(.stopped)) }
            return Self.leaveFullness(&state)
        }
        if mustSignal { room.signal() }
        wake()
    }

    private static func leaveFullness(_ state: inout State) -> Bool {
        defer { state.isFull = false }
        return state.isFull
    }

    private static func ended(_ failure: HTTPFailure?) -> Result<Part?, HTTPFailure> {
        failure.map { .failure($0) } ?? .success(nil)
    }
}
