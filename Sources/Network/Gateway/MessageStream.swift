internal import JSONModel
package import NIOCore

/// A header or trailer. Values stay bytes, so that they pass through unchanged.
package struct HeaderField: Sendable {
    /// In lower case.
    var name: String
    var value: ByteBuffer
    /// The name as an HTTP/1.1 peer wrote it.
    var spelling: ByteBuffer?

    var text: String { String(buffer: value) }

    /// The items of a comma-separated value, in lower case.
    var tokens: [String] {
        text.lowercased().split { $0 == "," || $0 == " " || $0 == "\t" }.map(String.init)
    }
}

extension HeaderField {
    package init(_ name: String, _ text: String) {
        self.init(name: name, value: ByteBuffer(string: text))
    }
}

/// The head of a request or response of either HTTP version, without hop-by-hop headers.
package struct MessageHead {
    package var method: String = ""
    package var target: String = ""
    package var status: Int = 0
    /// `:authority` is kept as `host`.
    package var fields: [HeaderField] = []
    /// Further headers, which come before `fields`.
    var lines: HeaderLines?
    var hasBody: Bool = true
    var isHTTP2: Bool = false
    var isVersion10: Bool = false
    /// Nil for a response.
    package var origin: RequestOrigin?
    /// The protocol that an HTTP/1.1 peer asks to switch to, such as `websocket`.
    package var upgrade: String?
    /// The connection does not speak HTTP: all its bytes are the body.
    package var isOpaque: Bool = false

    var allFields: [HeaderField] { lines.map { $0.fields + fields } ?? fields }

    var hasHost: Bool { lines?.hasHost == true || fields.contains { $0.name == "host" } }

    var hasDate: Bool { lines?.hasDate == true || fields.contains { $0.name == "date" } }

    /// A response that another follows (RFC 9110 §15.2).
    var isInterim: Bool { (100..<200).contains(status) && status != 101 }

    var hasLength: Bool {
        lines?.hasLength == true || fields.contains { $0.name == "content-length" }
    }

    package var path: Substring { Substring(target.utf8.prefix { $0 != UInt8(ascii: "?") }) }

    package internal(set) var isGRPC: Bool = false
}

extension MessageHead {
    package static func request(_ method: String, _ target: String) -> MessageHead {
        MessageHead(method: method, target: target, fields: [HeaderField("host", "localhost")])
    }
}

/// Why the gateway responds to a request itself, or gives up a message.
struct Refusal: Error {
    var status: Int = 400
    var message: String
    /// Set for a redirect.
    var location: String?
}

package enum StreamEvent {
    /// Boxed, so that copying an event takes one retain.
    indirect case head(MessageHead)
    case body(ByteBuffer)
    case end(trailers: [HeaderField])
    /// `isWritable` has become true again.
    case writable
    /// The stream ended early. `wasRefused` if the peer guarantees that it processed nothing.
    case broken(wasRefused: Bool)
}

/// One request and its response, towards a client or a replica. Calls never report events before
/// they return. Like everything in this module it belongs to the gateway's one event loop.
package protocol MessageStream: AnyObject {
    var onEvent: ((StreamEvent) -> Void)? { get set }
    /// Takes a replica's interim responses; without it they are dropped.
    var onInterim: ((MessageHead) -> Void)? { get set }
    /// A sender that sees false pauses its source until `.writable`.
    var isWritable: Bool { get }
    /// Drops it if the client cannot take it.
    func send(interim: MessageHead)
    func send(head: MessageHead)
    func send(body: ByteBuffer)
    func finish(trailers: [HeaderField])
    func abort()
    /// Events for bytes that were already read still arrive after a pause.
    func setReading(_ isReading: Bool)
}

extension MessageStream {
    package func respond(status: Int, type: String, _ text: String, fields: [HeaderField] = []) {
        onEvent = nil
        var head: MessageHead = MessageHead(status: status, fields: fields)
        head.fields.append(HeaderField("content-type", type))
        head.fields.append(HeaderField("content-length", String(text.utf8.count)))
        send(head: head)
        send(body: ByteBuffer(string: text))
        finish(trailers: [])
    }

    /// An error of the gateway's own, in the form that the request's client understands.
    package func refuse(_ request: MessageHead, status: Int, _ message: String) {
        onEvent = nil
        guard !request.isOpaque else { return abort() }
        guard request.isGRPC else {
            return respond(
                status: status, type: "application/json",
                "{\"error\":\(JSON.string(message).encodedText)}\n",
                fields: status == 503 ? [HeaderField("retry-after", "1")] : [])
        }
        let fields: [HeaderField] =
            [HeaderField("content-type", "application/grpc")] + grpcStatus(status, message)
        send(head: MessageHead(status: 200, fields: fields, hasBody: false))
        finish(trailers: [])
    }
}

/// The gateway's own errors as gRPC's; UNAVAILABLE for those that may pass.
func grpcStatus(_ status: Int, _ message: String) -> [HeaderField] {
    let codes: [Int: String] = [
        400: "13", 401: "16", 403: "7", 404: "12", 413: "8", 429: "8", 504: "4",
    ]
    return [
        HeaderField("grpc-status", codes[status] ?? "14"), HeaderField("grpc-message", message),
    ]
}

/// A connection of either HTTP version.
protocol GatewayConnection: AnyObject {
    func flush()
    /// Called every second, to close what has been idle for too long.
    func sweep(at now: NIODeadline)
    /// Finishes what is under way, then closes.
    func drain()
}

/// The open connections. Their output is written once for each turn of the loop, so that a head
/// and its body share one system call.
final class ConnectionSet {
    let loop: any EventLoop
    private(set) var all: [ObjectIdentifier: any GatewayConnection] = [:]
    private var dirty: [any GatewayConnection] = []
    private var lastDate: (seconds: Int, field: HeaderField) = (0, .date(secondsSince1970: 0))
    /// The address from which replicas in the pod network are connected to, under NetworkPolicies.
    var sourceAddress: (_ replica: String) -> String? = { _ in nil }
    private var batch: [any GatewayConnection] = []

    init(loop: any EventLoop) {
        self.loop = loop
    }

    /// For responses that have none (RFC 9110 §6.6.1).
    var date: HeaderField {
        let now: Int = HeaderField.secondsSince1970
        if now != lastDate.seconds { lastDate = (now, .date(secondsSince1970: now)) }
        return lastDate.field
    }

    func add(_ connection: any GatewayConnection) { all[ObjectIdentifier(connection)] = connection }

    func remove(_ connection: any GatewayConnection) { all[ObjectIdentifier(connection)] = nil }

    func scheduleFlush(of connection: any GatewayConnection) {
        dirty.append(connection)
        guard dirty.count == 1 else { return }
        loop.assumeIsolated().execute {
            swap(&self.dirty, &self.batch)
            for connection in self.batch { connection.flush() }
            self.batch.removeAll(keepingCapacity: true)
        }
    }
}

extension ChannelHandlerContext {
    /// A plain close would drop what the kernel has not taken yet.
    func closeOnceWritten() {
        writeAndFlush(NIOAny(ByteBuffer())).assumeIsolated().whenComplete { _ in
            self.close(promise: nil)
        }
    }
}
