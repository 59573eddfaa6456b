package import Primitives

/// The server's end of a WebSocket on which only the server has something to say. Belongs to the stream's event loop.
package struct WebSocketFeed {
    private let stream: HTTPStream
    private let handshake: WebSocketHandshake
    private var decoder = WebSocketDecoder()

    package init(granting handshake: WebSocketHandshake, on stream: HTTPStream) {
        self.stream = stream
        self.handshake = handshake
    }

    package func begin(headers: [(name: String, value: String)]) {
        stream.start(status: 101, headers: handshake.headers + headers)
    }

    package static func message(_ text: Bytes) -> Bytes { WebSocketFrame.bytes(.text, text) }

    /// Answers pings, as long as the client reads, and drops messages.
    /// - Returns: false once the client has closed the socket or broken the protocol.
    package mutating func take(_ bytes: Bytes) -> Bool {
        guard let events = try? decoder.take(bytes[...]) else { return false }
        for event in events {
            if case .close = event { return false }
            if case .ping(let payload) = event, stream.isWritable {
                stream.send(WebSocketFrame.bytes(.pong, payload))
            }
        }
        return true
    }

    package func close() { stream.send(WebSocketFrame.close(WebSocketCloseCode.normal.rawValue)) }
}
