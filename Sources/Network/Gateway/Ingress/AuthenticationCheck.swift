internal import GatewayModel
internal import NIOCore

/// The request of forward authentication. It stands where a client would, and keeps only the head of the response.
final class AuthenticationCheck: MessageStream {
    private static let timeout: TimeAmount = .seconds(60)

    var onEvent: ((StreamEvent) -> Void)?
    var onInterim: ((MessageHead) -> Void)?
    var isWritable: Bool { true }

    private var response: MessageHead?
    private var timer: Scheduled<Void>?
    /// Gets nil if the service has not responded.
    private var done: ((MessageHead?) -> Void)?

    /// The client's headers, without its body, and with what ingress-nginx adds.
    static func request(
        about original: MessageHead, _ settings: IngressOptions.Delegation,
        _ variables: IngressVariables
    ) -> MessageHead {
        var request = MessageHead(
            method: settings.method, target: variables.expand(settings.target),
            fields: original.allFields, hasBody: false)
        request.origin = original.origin
        request.origin?.backend = nil
        request.origin?.host = nil
        request.remove(["content-length", "expect", "te"])
        let added: [String: String] = [
            "host": settings.host ?? "$http_host", "x-original-method": "$request_method",
            "x-original-url": "$scheme://$http_host$request_uri",
            "x-auth-request-redirect": "$request_uri",
        ]
        request.replace(added.merging(settings.requestHeaders) { $1 }.mapValues(variables.expand))
        return request
    }

    /// - Parameter forward: starts the exchange, with this as its client.
    func run(
        on loop: any EventLoop, forward: () -> Void, done: @escaping (MessageHead?) -> Void
    ) {
        self.done = done
        timer = loop.assumeIsolated().scheduleTask(in: Self.timeout) {
            self.onEvent?(.broken(wasRefused: false))
            self.abort()
        }
        forward()
        onEvent?(.end(trailers: []))
    }

    func send(interim: MessageHead) {}
    func send(head: MessageHead) { response = head }
    func send(body: ByteBuffer) {}
    func setReading(_ isReading: Bool) {}

    func finish(trailers: [HeaderField]) {
        timer.take()?.cancel()
        onEvent = nil
        done.take()?(response)
    }

    func abort() {
        response = nil
        finish(trailers: [])
    }
}

extension MessageHead {
    /// Drops the headers of these names, also those spelled with underscores, which CGI and WSGI servers read alike.
    /// Then adds those that have a value.
    mutating func replace(_ headers: [String: String]) {
        func plain(_ name: String) -> [UInt8] { name.utf8.map { $0 == 0x5F ? 0x2D : $0 } }
        let names = Set(headers.keys.map(plain))
        (fields, lines) = (allFields.filter { !names.contains(plain($0.name)) }, nil)
        for (name, value) in headers.sorted(by: <) where !value.isEmpty { add(name, value) }
    }
}
