internal import NIOCore
internal import NIOPosix
internal import Transport
package import Wire

/// gRPC calls with one request, for tasks, over one plain-text connection that is made again when it is lost.
///
/// SAFETY: `connection` and `waiting` are touched on `loop` alone.
package final class GRPCChannel: @unchecked Sendable {
    package enum Target: Sendable {
        case socket(path: String)
        case tcp(host: String, port: Int)
    }

    /// One call; belongs to the loop once its continuation is set.
    private final class Call: GRPCAnswerReceiver, @unchecked Sendable {
        var continuation: CheckedContinuation<Result<ProtobufReader, GRPCStatus>, Never>?
        var running: GRPCClientCall?
        var response: ProtobufReader = ProtobufReader([])
        var isCancelled: Bool = false
        var stream: AsyncStream<ProtobufReader>.Continuation?

        func received(_ message: ProtobufReader) {
            response = message
            stream?.yield(message)
        }

        func ended(_ ending: GRPCEnding) { finish(ending.status) }

        func finish(_ status: GRPCStatus) {
            running?.cancel()
            running = nil
            continuation.take()?
                .resume(returning: status.code == .ok ? .success(response) : .failure(status))
        }
    }

    private let target: Target
    private let loop: any EventLoop = MultiThreadedEventLoopGroup.singleton.next()
    private var connection: GRPCClientConnection?
    private var waiting: [(Result<GRPCClientConnection, GRPCConnectFailure>) -> Void] = []

    package init(_ target: Target) {
        self.target = target
    }

    /// Hangs up once the calls under way are over.
    package func close() {
        loop.execute {
            if self.waiting.isEmpty {
                self.connection?.retire()
            } else {
                self.waiting.append { if case .success(let made) = $0 { made.retire() } }
            }
        }
    }

    /// - Parameter timeout: nil for a call that may take any time.
    /// - Parameter stream: gets each response of a method that streams them.
    /// - Throws: `.unavailable` without a connection, `.cancelled` if the task is.
    package func call(
        _ path: String, timeout: Duration?, stream: AsyncStream<ProtobufReader>.Continuation? = nil,
        _ request: (inout ProtobufWriter) -> Void
    ) async throws(GRPCStatus) -> ProtobufReader {
        var writer: ProtobufWriter = GRPCCall.messageWriter()
        request(&writer)
        let message: ProtobufWriter = writer
        let call: Call = Call()
        call.stream = stream
        let result: Result<ProtobufReader, GRPCStatus> = await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                loop.execute {
                    call.continuation = continuation
                    if call.isCancelled { return call.finish(GRPCStatus(.cancelled)) }
                    self.start(call, path, message, timeout.map { TimeAmount($0) })
                }
            }
        } onCancel: {
            loop.execute {
                call.isCancelled = true
                call.finish(GRPCStatus(.cancelled))
            }
        }
        return try result.get()
    }

    private func start(
        _ call: Call, _ path: String, _ message: ProtobufWriter, _ timeout: TimeAmount?
    ) {
        withConnection { result in
            guard !call.isCancelled else { return }
            switch result {
            case .failure(let failure): call.finish(GRPCStatus(.unavailable, failure.problem))
            case .success(let connection):
                let running: GRPCClientCall = connection.start(
                    path, metadata: [], timeout: timeout, call)
                if !running.isOver { call.running = running }
                running.send(message)
                running.endRequests()
            }
        }
    }

    private func withConnection(
        _ use: @escaping (Result<GRPCClientConnection, GRPCConnectFailure>) -> Void
    ) {
        if let connection, connection.isUsable { return use(.success(connection)) }
        waiting.append(use)
        guard waiting.count == 1 else { return }
        func done(_ result: Result<GRPCClientConnection, GRPCConnectFailure>) {
            if case .success(let made) = result { connection = made }
            defer { waiting = [] }
            for waiter in waiting { waiter(result) }
        }
        switch target {
        case .socket(let path):
            GRPCConnector.connect(unixPath: path, tls: nil, timeout: .seconds(20), loop: loop, done)
        case .tcp(let host, let port):
            GRPCConnector.connect(
                host: host, port: port, tls: nil, timeout: .seconds(20), loop: loop, done)
        }
    }
}
