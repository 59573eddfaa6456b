package import APIClient
package import NIOCore
internal import NIOPosix
internal import Primitives
package import ResourceModel
internal import Synchronization

/// Carries API requests both ways between a process and its child, any number at a time, over one
/// socket pair. Both run the same binary, so the frames need no version.
package final class ProcessLink: APITransport {
    private typealias Pieces = AsyncStream<LinkFrame>

    private struct State {
        var lastID: UInt32 = 0
        var isOpen: Bool = true
        /// This side's requests.
        var asked: [UInt32: Pieces.Continuation] = [:]
        /// The other side's, with their answers once those have begun.
        var answering: [UInt32: (any APIAnswer)?] = [:]
        /// Those of them that wait for their readers.
        var paused: [UInt32: Pieces.Continuation] = [:]
    }

    /// The body of any other request than a watch is sent in frames of about this size. A sender gets no
    /// further ahead of its reader.
    private static let frameBytes: Int = 1 << 20
    private static let lost: APIFailure = .serviceUnavailable("the other process has ended")

    private let channel: any Channel
    private let state: Mutex<State> = Mutex(State())
    private let requests: Pieces
    private let request: Pieces.Continuation

    /// - Parameter socket: belongs to the link from now on.
    package convenience init(socket: Int32) async throws {
        try await self.init(
            ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton).channelOption(
                .autoRead, value: false
            ).withConnectedSocket(socket).get())
    }

    /// - Parameter channel: one that does not read yet.
    package init(_ channel: any Channel) async throws {
        (requests, request) = Pieces.makeStream()
        self.channel = channel
        try await channel.eventLoop.submit { [self] in
            try channel.pipeline.syncOperations.addHandlers(
                ByteToMessageHandler(LinkFrame.Decoder()), Receiver<LinkFrame>(self.receive))
            try channel.syncOptions?.setOption(.autoRead, value: true)
        }.get()
        channel.closeFuture.whenComplete { _ in self.closed() }
    }

    package func close() { channel.close(promise: nil) }

    package func send(_ request: APIRequest) async throws(APIFailure) -> any APIAnswer {
        let (pieces, piece): (Pieces, Pieces.Continuation) = Pieces.makeStream()
        let id: UInt32? = state.withLock { state in
            guard state.isOpen, !Task.isCancelled else { return nil }
            state.lastID &+= 1
            state.asked[state.lastID] = piece
            return state.lastID
        }
        guard let id else { throw Self.lost }
        write(LinkFrame(id, request))
        let answer: Answer = Answer(self, id, pieces)
        try await answer.begin()
        return answer
    }

    /// Answers the other side's requests, until it is gone or the task is cancelled.
    package func serve(
        _ respond: @escaping @Sendable (APIRequest) async throws(APIFailure) -> any APIAnswer
    ) async {
        await withDiscardingTaskGroup { group in
            for await frame in requests {
                group.addTask { await self.answer(frame, respond) }
            }
            group.cancelAll()
        }
    }

    private func answer(
        _ frame: LinkFrame, _ respond: (APIRequest) async throws(APIFailure) -> any APIAnswer
    ) async {
        defer { state.withLock { $0.answering.removeValue(forKey: frame.id) }??.close() }
        do throws(APIFailure) {
            let request: APIRequest = frame.request
            let answer: any APIAnswer = try await respond(request)
            guard state.withLock({ $0.answering.updateValue(answer, forKey: frame.id) != nil })
            else {
                return
            }
            let isWatch: Bool =
                request.method == "GET" && request.target.firstRange(of: "watch=true") != nil
            var pending: LinkFrame = LinkFrame(.piece, frame.id, status: answer.status)
            if isWatch { write(pending) }
            var unread: Int = 0
            while let piece = try await answer.next() {
                pending.payload += piece
                guard isWatch || pending.payload.count >= Self.frameBytes else { continue }
                unread += pending.payload.count
                if unread < Self.frameBytes {
                    write(pending)
                } else {
                    unread = 0
                    await writeAndAwaitReader(pending)
                }
                pending.payload = []
            }
            pending.kind = .last
            write(pending)
        } catch {
            write(LinkFrame(.failure, frame.id, payload: Bytes(error.message.utf8)))
        }
    }

    /// Waiting leaves what a slow reader has not taken to the server and its bounds.
    private func writeAndAwaitReader(_ frame: LinkFrame) async {
        let (wait, end): (Pieces, Pieces.Continuation) = Pieces.makeStream()
        state.withLock {
            if $0.answering[frame.id] == nil { end.finish() } else { $0.paused[frame.id] = end }
        }
        write(LinkFrame(.pause, frame.id, status: frame.status, payload: frame.payload))
        for await _ in wait {}
    }

    private func write(_ frame: LinkFrame) { channel.writeAndFlush(frame.encoded, promise: nil) }

    private func receive(_ frame: LinkFrame) {
        switch frame.kind {
        case .request:
            state.withLock { $0.answering[frame.id] = .some(nil) }
            request.yield(frame)
        case .cancel, .resume:
            if frame.kind == .cancel {
                state.withLock { $0.answering.removeValue(forKey: frame.id) }??.close()
            }
            state.withLock { $0.paused.removeValue(forKey: frame.id) }?.finish()
        case .piece, .pause: state.withLock { $0.asked[frame.id] }?.yield(frame)
        case .last, .failure:
            state.withLock { $0.asked.removeValue(forKey: frame.id) }?.yield(frame)
        }
    }

    private func closed() {
        let asked: [UInt32: Pieces.Continuation] = state.withLock { state in
            state.isOpen = false
            return exchange(&state.asked, with: [:])
        }
        for piece in asked.values { piece.finish() }
        request.finish()
    }

    private func cancel(_ id: UInt32) {
        guard let piece = state.withLock({ $0.asked.removeValue(forKey: id) }) else { return }
        piece.finish()
        write(LinkFrame(.cancel, id))
    }

    private final class Answer: APIAnswer {
        private let link: ProcessLink
        private let id: UInt32
        private let pieces: Pieces
        private let progress: Mutex<(status: Int, unread: Bytes, isOver: Bool)> = Mutex(
            (0, [], false))

        init(_ link: ProcessLink, _ id: UInt32, _ pieces: Pieces) {
            (self.link, self.id, self.pieces) = (link, id, pieces)
        }

        deinit { close() }

        var status: Int { progress.withLock { $0.status } }

        func begin() async throws(APIFailure) {
            var iterator: Pieces.Iterator = pieces.makeAsyncIterator()
            guard let frame = await iterator.next() else { throw ProcessLink.lost }
            guard frame.kind != .failure else {
                throw .serviceUnavailable(String(decoding: frame.payload, as: UTF8.self))
            }
            if frame.kind == .pause { link.write(LinkFrame(.resume, id)) }
            progress.withLock { $0 = (frame.status, frame.payload, frame.kind == .last) }
        }

        func next() async throws(APIFailure) -> Bytes? {
            while true {
                let (unread, isOver): (Bytes, Bool) = progress.withLock {
                    (exchange(&$0.unread, with: []), $0.isOver)
                }
                if !unread.isEmpty { return unread }
                if isOver { return nil }
                try await begin()
            }
        }

        func close() {
            if !progress.withLock({ exchange(&$0.isOver, with: true) }) { link.cancel(id) }
        }
    }
}

/// The end of a pipeline, which hands each message to a closure.
final class Receiver<Message>: ChannelInboundHandler {
    typealias InboundIn = Message

    private let receive: (Message) -> Void

    init(_ receive: @escaping (Message) -> Void) { self.receive = receive }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        receive(unwrapInboundIn(data))
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }
}
