internal import APIClient
internal import NIOCore
internal import Primitives

/// A message of a `ProcessLink`: its kind (1 byte), the request's number (4), an HTTP status (2),
/// the payload's length (4) and the payload.
struct LinkFrame: Sendable {
    enum Kind: UInt8 {
        /// Method, target, content type, the names and values of headers, and an empty name, each
        /// ended by a zero byte, and then the body.
        case request
        /// The answer is no longer wanted.
        case cancel
        /// A part of an answer's body, and its last part.
        case piece, last
        /// A piece after which the sender waits, and the word that it has been read.
        case pause, resume
        /// Why there is no answer, or no more of it.
        case failure
    }

    var kind: Kind
    let id: UInt32
    let status: Int
    var payload: Bytes

    init(_ kind: Kind, _ id: UInt32, status: Int = 0, payload: Bytes = []) {
        (self.kind, self.id, self.status, self.payload) = (kind, id, status, payload)
    }

    init(_ id: UInt32, _ request: APIRequest) {
        let headers: String = request.headers.map { "\($0.key)\0\($0.value)\0" }.joined()
        let head: String =
            "\(request.method)\0\(request.target)\0\(request.contentType)\0\(headers)\0"
        self.init(.request, id, payload: Bytes(head.utf8) + request.body)
    }

    var request: APIRequest {
        var rest: ArraySlice<UInt8> = payload[...]
        func text() -> String {
            let bytes: ArraySlice<UInt8> = rest.prefix { $0 != 0 }
            rest = rest.dropFirst(bytes.count + 1)
            return String(decoding: bytes, as: UTF8.self)
        }
        var request = APIRequest(text(), text(), contentType: text())
        while case let name = text(), !name.isEmpty { request.headers[name] = text() }
        request.body = Bytes(rest)
        return request
    }

    var encoded: ByteBuffer {
        var buffer: ByteBuffer = ByteBufferAllocator().buffer(capacity: 11 + payload.count)
        buffer.writeMultipleIntegers(
            kind.rawValue, id, UInt16(clamping: status), UInt32(payload.count))
        buffer.writeBytes(payload)
        return buffer
    }

    struct Decoder: NIOSingleStepByteToMessageDecoder {
        func decode(buffer: inout ByteBuffer) throws -> LinkFrame? {
            var rest: ByteBuffer = buffer
            guard
                let (code, id, status, length) = rest.readMultipleIntegers(
                    as: (UInt8, UInt32, UInt16, UInt32).self),
                let payload = rest.readBytes(length: Int(length))
            else { return nil }
            guard let kind = Kind(rawValue: code) else { throw ChannelError.operationUnsupported }
            buffer = rest
            return LinkFrame(kind, id, status: Int(status), payload: payload)
        }

        func decodeLast(buffer: inout ByteBuffer, seenEOF: Bool) throws -> LinkFrame? {
            try decode(buffer: &buffer)
        }
    }
}
