internal import Primitives
internal import ResourceModel
internal import Transport

/// The client's end of an exec or attach session, in whatever protocol it speaks.
protocol ExecConnection: Sendable {
    var socket: WebSocket { get }

    /// Passes on what the client sends, until it sends no more.
    func listen(_ take: (CommandInput) async -> Void) async
    func send(_ bytes: Bytes, on channel: CommandChannel) async throws
    /// Reports how the command has ended, and closes the connection.
    func finish(_ status: JSON) async
}

enum CommandInput: Sendable {
    case bytes(Bytes)
    case end
    /// A JSON object with `Width` and `Height`.
    case terminalSize(Bytes)
}

extension ExecConnection {
    /// A longer message about the terminal is dropped.
    static var sizeBytesMax: Int { 1_024 }

    /// From v4 on the status is a Status object. Before, it is the text of a failure, or nothing.
    func encode(_ status: JSON) -> Bytes {
        if socket.subprotocol.hasPrefix("v4.") || socket.subprotocol.hasPrefix("v5.") {
            return status.encoded
        }
        return status["status"] == "Success"
            ? [] : Bytes((status["message"].stringValue ?? "").utf8)
    }
}

/// Channels over a WebSocket: the first byte of a message names its channel. In the base64 forms
/// that byte is a digit, and the rest is encoded.
struct WebSocketExecConnection: ExecConnection {
    static let subprotocols: [String] =
        CommandChannel.subprotocols + [
            "channel.k8s.io", "v4.base64.channel.k8s.io", "base64.channel.k8s.io", "",
        ]

    let socket: WebSocket

    private var isBase64: Bool { socket.subprotocol.contains("base64") }

    func send(_ bytes: Bytes, on channel: CommandChannel) async throws {
        guard isBase64 else { return try await socket.send(channel.message(bytes)) }
        let digit: UInt8 = UInt8(ascii: "0") + channel.rawValue
        try await socket.send([digit] + Base64.encode(bytes).utf8, isText: true)
    }

    func finish(_ status: JSON) async {
        let message: Bytes = encode(status)
        // A client that has gone does not mind.
        if !message.isEmpty { try? await send(message, on: .status) }
        socket.close(.normal)
    }

    func listen(_ take: (CommandInput) async -> Void) async {
        var channel: CommandChannel?
        var gathered: Bytes = []
        var undecoded: Bytes = []
        // A failure is the cancellation that ends the session.
        while var piece = try? await socket.next() {
            if piece.begins { (channel, gathered, undecoded) = (nil, [], []) }
            // A message may begin with an empty piece.
            if channel == nil, !piece.bytes.isEmpty {
                let number: UInt8 = piece.bytes.removeFirst() &- (isBase64 ? UInt8(ascii: "0") : 0)
                channel = CommandChannel(rawValue: number) ?? .status
            }
            if isBase64 {
                undecoded += piece.bytes
                let whole: Int = undecoded.count - undecoded.count % 4
                guard
                    let bytes = Base64.decode(String(decoding: undecoded[..<whole], as: UTF8.self))
                else { return socket.close(.protocolError) }
                undecoded.removeFirst(whole)
                piece.bytes = bytes
            }
            if channel == .input {
                await take(.bytes(piece.bytes))
                continue
            }
            gathered += piece.bytes.prefix(Self.sizeBytesMax - gathered.count)
            guard piece.ends else { continue }
            if channel == .terminalSize { await take(.terminalSize(gathered)) }
            if channel == .end, gathered == [CommandChannel.input.rawValue] { await take(.end) }
        }
    }
}
