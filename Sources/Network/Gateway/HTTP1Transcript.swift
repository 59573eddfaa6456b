internal import NIOCore

/// What the parser reads from a connection, as text that does not depend on how the bytes arrived.
/// `make fuzz` compares it between deliveries, and so `PlainHead` with the general parser.
package func http1Transcript(of pieces: [ArraySlice<UInt8>], readsRequests: Bool) -> [UInt8] {
    var parser: HTTP1Parser = HTTP1Parser(readsRequests: readsRequests)
    var (input, text): (ByteBuffer, [UInt8]) = (ByteBuffer(), [])
    func note(_ line: String, _ fields: [HeaderField]) {
        text += "\n\(line)\n".utf8
        for field in fields {
            text += Array("\(field.name): ".utf8) + field.value.readableBytesView + [0x0A]
        }
    }
    do {
        for piece in pieces {
            input.writeBytes(piece)
            while let event = try parser.next(&input) {
                switch event {
                case .head(let head):
                    note(
                        "\(head.method) \(head.target) \(head.status) \(head.hasBody)",
                        head.allFields)
                case .body(let bytes): text += bytes.readableBytesView
                case .end(let trailers):
                    note("end \(parser.keepsAlive)", trailers)
                    parser.state = .head
                case .writable, .broken: break
                }
            }
        }
    } catch {
        note("\(error.status) \(error.message)", [])
    }
    return text
}
