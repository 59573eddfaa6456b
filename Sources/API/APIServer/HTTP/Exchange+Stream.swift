internal import NIOCore
internal import Primitives
package import ResourceModel
internal import Transport

extension Exchange {
    /// Answers with the pieces that `body` gives.
    package func stream(
        status: Int, headers: [(name: String, value: String)],
        _ body: @escaping @Sendable (_ give: ([UInt8]) async throws -> Void) async throws -> Void
    ) async throws(APIFailure) {
        let writer: NIOLoopBound<StreamWriter>?
        do {
            writer = try await loop.submit { [loop] () -> NIOLoopBound<StreamWriter>? in
                let writer = StreamWriter(stream: inlet.value.stream, loop: loop)
                writer.head = (status, headers)
                guard inlet.value.handOver(to: writer) else {
                    // Nobody will tell it: what it promises must not be left open.
                    writer.cancelled()
                    return nil
                }
                return NIOLoopBound(writer, eventLoop: loop)
            }.get()
        } catch {
            throw .stopping
        }
        guard let writer else { return }
        await write(to: writer, body)
    }

    /// Has an answer written in pieces; who writes is cancelled when the client goes, and waits for
    /// no client any more when the task is cancelled.
    private func write(
        to writer: NIOLoopBound<StreamWriter>,
        _ body: @escaping @Sendable (_ give: ([UInt8]) async throws -> Void) async throws -> Void
    ) async {
        await withTaskCancellationHandler {
            await withTaskGroup { group in
                group.addTask { [loop] in
                    do {
                        try await body { bytes in
                            try await loop.flatSubmit { writer.value.write(bytes) }.get()
                        }
                        loop.execute { writer.value.finish() }
                    } catch {
                        let failure = error as? APIFailure ?? .internalError("\(error)")
                        loop.execute { writer.value.fail(Answer(failure)) }
                    }
                }
                group.addTask { [loop] in
                    // It ends, one way or the other.
                    try? await loop.flatSubmit { writer.value.end }.get()
                }
                await group.next()
                group.cancelAll()
            }
        } onCancel: {
            loop.execute { writer.value.stopWaiting() }
        }
    }
}

/// Writes an answer in pieces, each when the client has room for it. Belongs to the event loop.
final class StreamWriter: StreamReceiver {
    private let stream: HTTPStream
    private let loop: any EventLoop
    private var waiting: EventLoopPromise<Void>?
    /// The server stops: nobody may wait for the client.
    private var isStopping = false
    private let ended: EventLoopPromise<Void>
    var head: (status: Int, headers: [(name: String, value: String)]) = (200, [])

    init(stream: HTTPStream, loop: any EventLoop) {
        self.stream = stream
        self.loop = loop
        ended = loop.makePromise()
    }

    /// Done when the answer is complete or its client gone.
    var end: EventLoopFuture<Void> { ended.futureResult }

    /// Sends a piece; done once there is room for more. Fails when the client has gone, and where
    /// there is no room after `stopWaiting`.
    func write(_ bytes: Bytes) -> EventLoopFuture<Void> {
        start()
        stream.send(bytes)
        // Over HTTP/1.1 a write that fails ends the stream at once: nobody would tell of room.
        if stream.isGone { return loop.makeFailedFuture(StreamGone()) }
        if stream.isWritable { return loop.makeSucceededVoidFuture() }
        if isStopping { return loop.makeFailedFuture(CancellationError()) }
        let promise = loop.makePromise(of: Void.self)
        waiting = promise
        return promise.futureResult
    }

    /// Fails who waits for room, and all who would.
    func stopWaiting() {
        isStopping = true
        waiting?.fail(CancellationError())
        waiting = nil
    }

    /// Ends the answer.
    func finish() {
        start()
        stream.finish()
        ended.succeed(())
    }

    /// Ends the answer with a failure; once something was sent it can only be cut off.
    func fail(_ answer: Answer) {
        ended.succeed(())
        guard !stream.isStarted else { return stream.reset() }
        stream.start(status: answer.status, headers: [("content-type", answer.contentType)])
        stream.send(answer.body)
        stream.finish()
    }

    private func start() {
        if !stream.isStarted {
            stream.start(status: head.status, headers: head.headers)
        }
    }

    func received(_ bytes: UnsafeRawBufferPointer) {}
    func requestEnded() {}

    func cancelled() {
        waiting?.fail(StreamGone())
        waiting = nil
        ended.succeed(())
    }

    func becameWritable() {
        waiting?.succeed(())
        waiting = nil
    }
}

/// The client has gone.
struct StreamGone: Error {}
