internal import NIOCore

/// A client's stream under an Ingress's options. It holds the body back until the request is
/// admitted, and ends a request whose body is too large.
final class GuardedStream: MessageStream {
    var onEvent: ((StreamEvent) -> Void)?
    var onInterim: ((MessageHead) -> Void)?

    /// They replace the response's own headers of these names.
    var responseHeaders: [String: String] = [:]
    var addedFields: [HeaderField] = []

    private let client: any MessageStream
    private let request: MessageHead
    private var bytesLeft: Int
    /// Nil once the request is admitted.
    private var held: [StreamEvent]? = []
    private var hasResponse: Bool = false
    private var isOver: Bool = false

    static var tooLarge: Refusal {
        Refusal(status: 413, message: "the request's body exceeds the Ingress's proxy-body-size")
    }

    init(_ client: any MessageStream, request: MessageHead, bodyBytesMax: Int?) {
        self.client = client
        self.request = request
        bytesLeft = bodyBytesMax ?? .max
        client.onEvent = { self.take($0) }
        client.setReading(false)
    }

    /// Calls `serve`, unless the request has ended meanwhile, and then delivers what was held back.
    func resume(_ serve: () -> Void) {
        guard !isOver, let events = held.take() else { return }
        client.setReading(true)
        serve()
        for event in events { onEvent?(event) }
    }

    private func take(_ event: StreamEvent) {
        if case .broken = event { return end()?(event) ?? () }
        if case .body(let piece) = event { bytesLeft -= piece.readableBytes }
        guard bytesLeft >= 0 else {
            end()?(.broken(wasRefused: false))
            return hasResponse
                ? client.abort()
                : client.refuse(request, status: Self.tooLarge.status, Self.tooLarge.message)
        }
        held?.append(event)
        onEvent?(event)
    }

    /// - Returns: the observer that it had.
    @discardableResult
    private func end() -> ((StreamEvent) -> Void)? {
        isOver = true
        held = nil
        client.onEvent = nil
        client.setReading(true)
        return onEvent.take()
    }

    var isWritable: Bool { client.isWritable }

    func send(interim: MessageHead) { client.send(interim: interim) }

    func send(head: MessageHead) {
        hasResponse = true
        // What follows a switch of protocols is no body.
        if head.status == 101 { bytesLeft = .max }
        guard !responseHeaders.isEmpty || !addedFields.isEmpty else {
            return client.send(head: head)
        }
        var edited: MessageHead = head
        edited.replace(responseHeaders)
        edited.fields += addedFields
        client.send(head: edited)
    }

    func send(body: ByteBuffer) { client.send(body: body) }

    func finish(trailers: [HeaderField]) {
        end()
        client.finish(trailers: trailers)
    }

    func abort() {
        end()
        client.abort()
    }

    func setReading(_ isReading: Bool) { client.setReading(isReading) }
}
