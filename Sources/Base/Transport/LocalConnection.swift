package import NIOCore
package import Primitives

/// Requests from within the process to a router, without a socket: they take the same path as
/// all others from `StreamRouter.accept` on.
package struct LocalConnection: Sendable {
    private let loop: any EventLoop
    private let router: NIOLoopBound<any StreamRouter>
    /// What a TLS handshake would have found: the client's verified certificate in DER, or that it
    /// showed an invalid one.
    package var peer: (certificate: Bytes?, isInvalid: Bool) = (nil, false)

    /// Leads to a router, which belongs to the loop.
    package init(loop: any EventLoop, router: NIOLoopBound<any StreamRouter>) {
        self.loop = loop
        self.router = router
    }

    /// Sends a request.
    package func open(_ head: RequestHead, _ body: Bytes) -> CachedResponse {
        let box: NIOLoopBoundBox<LocalCarrier?> = .makeEmptyBox(eventLoop: loop)
        loop.execute {
            let carrier = LocalCarrier(loop: loop)
            (carrier.peerCertificate, carrier.hasInvalidPeerCertificate) = peer
            let stream = HTTPStream(id: 1, head: head, carrier: carrier)
            (carrier.stream, box.value) = (stream, carrier)
            router.value.accept(stream)
            // SAFETY: the receiver copies the bytes during the call.
            unsafe body.withUnsafeBytes { unsafe stream.receiver?.received($0) }
            stream.receiver?.requestEnded()
        }
        return CachedResponse(loop: loop, box: box)
    }
}

/// The answer to a local request.
package struct CachedResponse: Sendable {
    fileprivate let loop: any EventLoop
    /// Filled by the first task that the request gives the loop.
    fileprivate let box: NIOLoopBoundBox<LocalCarrier?>

    /// The HTTP status, once it is known, and the body if that is complete by then. Such a response
    /// takes one round trip to the loop.
    /// - Throws: `LocalStreamGone` if the server gives the request up, or the task is cancelled.
    package func head() async throws -> (status: Int, wholeBody: Bytes?) {
        try await ask { carrier in
            carrier.head().assumeIsolated().map { ($0, carrier.wholeBody()) }.nonisolated()
        }
    }

    private func ask<Value: Sendable>(
        _ question: @escaping @Sendable (LocalCarrier) -> EventLoopFuture<Value>
    ) async throws -> Value {
        try await withTaskCancellationHandler {
            try await loop.flatSubmit {
                box.value.map(question) ?? loop.makeFailedFuture(LocalStreamGone())
            }.get()
        } onCancel: {
            close()
        }
    }

    /// What has come of the body since the last call; waits if that is nothing, and answers nil
    /// at the end. What is not fetched waits at the server, within its bounds.
    /// - Throws: `LocalStreamGone` if the server gives the request up, or the task is cancelled.
    package func next() async throws -> Bytes? {
        try await ask { $0.more() }
    }

    /// Hangs up.
    package func close() {
        loop.execute { box.value?.close() }
    }
}

/// The server has given a local request up.
package struct LocalStreamGone: Error {
    /// Says no more than that.
    package init() {}
}

/// The connection under a local stream. Belongs to the loop.
private final class LocalCarrier: StreamCarrier {
    var peerCertificate: Bytes?
    var hasInvalidPeerCertificate: Bool = false
    var stream: HTTPStream?
    private let loop: any EventLoop
    private var status: Int?
    private var headWaiter: EventLoopPromise<Int>?
    private var bodyWaiter: EventLoopPromise<Bytes?>?
    private var isGone = false

    init(loop: any EventLoop) {
        self.loop = loop
    }

    func head() -> EventLoopFuture<Int> {
        if let status { return loop.makeSucceededFuture(status) }
        if isGone { return loop.makeFailedFuture(LocalStreamGone()) }
        let promise = loop.makePromise(of: Int.self)
        headWaiter = promise
        return promise.futureResult
    }

    func more() -> EventLoopFuture<Bytes?> {
        if isGone { return loop.makeFailedFuture(LocalStreamGone()) }
        if let bytes = taken() { return loop.makeSucceededFuture(bytes) }
        if stream?.isFinished ?? true { return loop.makeSucceededFuture(nil) }
        let promise = loop.makePromise(of: Bytes?.self)
        bodyWaiter = promise
        return promise.futureResult
    }

    func wholeBody() -> Bytes? { stream?.isFinished == true && !isGone ? taken() ?? [] : nil }

    /// Everything that waits; nil if that is nothing.
    private func taken() -> Bytes? {
        guard let stream, !stream.isDrained else { return nil }
        var taken: Bytes = []
        while !stream.isDrained {
            stream.take { bytes, from in
                if taken.isEmpty, from == 0 { taken = bytes } else { taken += bytes[from...] }
                return bytes.count - from
            }
        }
        if stream.mayBeRelieved {
            stream.awaitsRoom = false
            stream.receiver?.becameWritable()
        }
        return taken
    }

    func close() {
        stream?.vanish()
        end()
    }

    private func end() {
        isGone = true
        headWaiter?.fail(LocalStreamGone())
        bodyWaiter?.fail(LocalStreamGone())
        (headWaiter, bodyWaiter) = (nil, nil)
    }

    func start(_ stream: HTTPStream, status: Int, headers: [(name: String, value: String)]) {
        self.status = status
        headWaiter?.succeed(status)
        headWaiter = nil
    }

    func startWithoutBody(
        _ stream: HTTPStream, status: Int, headers: [(name: String, value: String)]
    ) {
        start(stream, status: status, headers: headers)
        outgoingChanged(stream)
    }

    func outgoingChanged(_ stream: HTTPStream) {
        guard let waiter = bodyWaiter else { return }
        // Taking makes room, and whoever gets it may send at once.
        bodyWaiter = nil
        if let bytes = taken() {
            waiter.succeed(bytes)
        } else if stream.isFinished {
            waiter.succeed(nil)
        } else {
            bodyWaiter = waiter
        }
    }

    func hasRoom(for stream: HTTPStream) -> Bool {
        stream.bufferedBytes < HTTPStream.bufferedBytesMax
    }

    func remember(waiting stream: HTTPStream) {}

    func reset(_ stream: HTTPStream, _ reason: ResetReason) {
        end()
    }
}
