internal import NIOCore
internal import NIOPosix
internal import Primitives
internal import Transport
internal import VolumeProtocol

/// A port on loopback for one run of restic. Only requests with its password are read.
enum RepositoryListener {
    struct Request: Sendable {
        var method: String
        var path: [String]
        var range: String?
        var body: Bytes = []
    }

    struct Response: Sendable {
        var status: Int = 200
        var headers: [(name: String, value: String)] = []
        var body: Bytes = []
    }

    /// Serves requests while `body` runs, which gets the repository's URL for restic.
    static func serve<Value: Sendable>(
        _ handle: @escaping @Sendable (Request) async -> Response,
        during body: @Sendable (String) async throws -> Value
    ) async throws -> Value {
        let password: String = (0..<4).map { _ in String(UInt64.random(in: 0...(.max)), radix: 16) }
            .joined()
        let threads: MultiThreadedEventLoopGroup = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let loop: any EventLoop = threads.next()
        // Bounded by restic's number of connections.
        let (calls, line): (AsyncStream<Call>, AsyncStream<Call>.Continuation) =
            AsyncStream.makeStream()
        let result: Result<Value, any Error> = await withDiscardingTaskGroup { group in
            group.addTask {
                await withDiscardingTaskGroup { requests in
                    for await call in calls {
                        requests.addTask { call.respond(await handle(call.request), on: loop) }
                    }
                }
            }
            defer { group.cancelAll() }
            var listener: Listener?
            let result: Result<Value, any Error>
            do {
                let made: Listener = try await loop.submit {
                    try Listener(
                        loop: loop, router: Router(password: password, loop: loop, line: line),
                        turn: LoopTurn(loop: loop), tls: nil, connectionsMax: 256)
                }.get()
                listener = made
                let port: Int = try await made.bind(host: "127.0.0.1", port: 0).get()
                result = .success(try await body("rest:http://node:\(password)@127.0.0.1:\(port)/"))
            } catch {
                result = .failure(error)
            }
            // Closing cannot fail.
            try? await loop.flatSubmit { [listener] in
                listener?.close(graceSeconds: 0) ?? loop.makeSucceededVoidFuture()
            }.get()
            return result
        }
        try await threads.shutdownGracefully()
        return try result.get()
    }

    private struct Call: Sendable {
        let request: Request
        let stream: NIOLoopBound<HTTPStream>

        func respond(_ response: Response, on loop: any EventLoop) {
            var headers: [(name: String, value: String)] = response.headers
            if !headers.contains(where: { $0.name == "content-length" }) {
                headers.append(("content-length", "\(response.body.count)"))
            }
            loop.execute { [stream, headers] in
                stream.value.respond(status: response.status, headers: headers, body: response.body)
            }
        }
    }

    private final class Router: StreamRouter {
        private let expected: Bytes
        let loop: any EventLoop
        let line: AsyncStream<Call>.Continuation

        init(password: String, loop: any EventLoop, line: AsyncStream<Call>.Continuation) {
            let header: String = "Basic " + Base64.encode(Bytes("node:\(password)".utf8))
            // Digests are compared, so that the time taken says nothing about the password.
            expected = Digest.sha256(Bytes(header.utf8))
            self.loop = loop
            self.line = line
        }

        func accept(_ stream: HTTPStream) {
            guard Digest.sha256(Bytes((stream.head.header("authorization") ?? "").utf8)) == expected
            else {
                return stream.finishWithoutBody(status: 401, headers: [("content-length", "0")])
            }
            stream.receiver = Receiver(stream, self)
        }
    }

    private final class Receiver: StreamReceiver {
        private let stream: HTTPStream
        private let router: Router
        private var request: Request

        init(_ stream: HTTPStream, _ router: Router) {
            self.stream = stream
            self.router = router
            request = Request(
                method: stream.head.method, path: BytePath(stream.head.path).components,
                range: stream.head.header("range"))
            let announced: Int = stream.head.header("content-length").flatMap { Int($0) } ?? 0
            request.body.reserveCapacity(min(max(0, announced), VolumeKeys.fileBytesMax))
        }

        // SAFETY: the bytes are valid during the call, and copied.
        func received(_ bytes: UnsafeRawBufferPointer) {
            // The server refuses a body beyond the limit; the rest of it is not needed for that.
            guard request.body.count <= VolumeKeys.fileBytesMax else { return }
            unsafe request.body.append(contentsOf: bytes)
        }

        func requestEnded() {
            router.line.yield(
                Call(request: request, stream: NIOLoopBound(stream, eventLoop: router.loop)))
            request.body = []
        }

        func cancelled() {}
        func becameWritable() {}
    }
}
