package import Primitives
internal import Wire

/// A gRPC call to a router of this process on behalf of another request, with that request's flow
/// control. Belongs to the router's event loop.
///
/// SAFETY: request bytes are lent to the call during `send` only.
package final class InProcessCall: StreamCarrier {
    private let origin: HTTPStream
    private weak var receiver: (any GRPCAnswerReceiver)?
    private var stream: HTTPStream?
    private var buffer: Bytes = []
    var peerCertificate: Bytes? { nil }

    /// Prepares a call whose responses go out on `origin`. The receiver is not retained.
    package init(for origin: HTTPStream, receiver: any GRPCAnswerReceiver) {
        self.origin = origin
        self.receiver = receiver
    }

    /// Opens the call; the receiver may be told its end at once.
    package func open(
        _ path: String, metadata: [(name: String, value: String)], at router: GRPCRouter
    ) {
        let head: RequestHead = RequestHead(
            method: "POST", target: path,
            headers: [("content-type", "application/grpc")] + metadata, version: 2)
        let stream: HTTPStream = HTTPStream(id: 1, head: head, carrier: self)
        stream.isPrivileged = origin.isPrivileged
        self.stream = stream
        router.accept(stream)
    }

    /// Sends one encoded message.
    package func send(_ message: Bytes) {
        var bytes: Bytes = Bytes(repeating: 0, count: GRPCCall.prefixBytes) + message
        GRPCCall.writeLength(into: &bytes)
        unsafe bytes.withUnsafeBytes { unsafe stream?.receiver?.received($0) }
    }

    /// No more messages follow.
    package func endRequests() {
        stream?.receiver?.requestEnded()
    }

    /// The origin has room again.
    package func resume() {
        guard let stream, stream.awaitsRoom else { return }
        stream.awaitsRoom = false
        stream.receiver?.becameWritable()
    }

    /// Gives the call up; the receiver is told nothing more.
    package func cancel() {
        receiver = nil
        stream?.vanish()
        stream = nil
    }

    func hasRoom(for stream: HTTPStream) -> Bool { origin.isWritable }
    func remember(waiting stream: HTTPStream) {}
    func start(_ stream: HTTPStream, status: Int, headers: [(name: String, value: String)]) {}

    func startWithoutBody(
        _ stream: HTTPStream, status: Int, headers: [(name: String, value: String)]
    ) {
        end(headers)
    }

    func outgoingChanged(_ stream: HTTPStream) {
        while !stream.isDrained {
            stream.take { bytes, from in
                buffer += bytes[from...]
                return bytes.count - from
            }
        }
        while buffer.count >= GRPCCall.prefixBytes {
            let end: Int = GRPCCall.prefixBytes + buffer[1...4].reduce(0) { $0 << 8 | Int($1) }
            guard buffer.count >= end else { break }
            let message: ProtobufReader = ProtobufReader(
                buffer, from: GRPCCall.prefixBytes, to: end)
            buffer = Bytes(buffer[end...])
            receiver?.received(message)
        }
        if stream.isFinished { end(stream.trailers ?? []) }
    }

    func reset(_ stream: HTTPStream, _ reason: ResetReason) {
        end([])
    }

    private func end(_ trailers: [(name: String, value: String)]) {
        let code: GRPCStatus.Code? = trailers.first { $0.name == "grpc-status" }
            .flatMap { UInt8($0.value) }.flatMap(GRPCStatus.Code.init(rawValue:))
        let text: String = trailers.first { $0.name == "grpc-message" }?.value ?? ""
        let told: (any GRPCAnswerReceiver)? = receiver
        receiver = nil
        told?.ended(
            GRPCEnding(
                GRPCStatus(code ?? .cancelled, GRPCStatus.decodeMessage(text)), mayHaveRun: true))
    }
}
