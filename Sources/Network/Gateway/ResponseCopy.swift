package import NIOCore
internal import Transport

/// The body of a response as a client would read it, for observers. Of a large one only the end is
/// kept, where a stream says how it ended.
package struct ResponseCopy {
    private static let endBytes: Int = 64 << 10
    /// Decompressing runs on the event loop.
    private static let decodedBytesMax: Int = 32 << 20

    /// Nil if its encoding is unknown or damaged, or it expands beyond the limit.
    package private(set) var bytes: [UInt8]? = []
    /// Otherwise `bytes` are its end.
    package private(set) var isWhole: Bool = true
    private var decoder: GZIP.Decoder?

    package init() {}

    /// Leaves a replica only those of the client's encodings that can be read here.
    static func narrowEncodings(of request: inout MessageHead) {
        guard let accepted = request["accept-encoding"] else { return }
        let gzip: Substring? = accepted.lowercased().split(separator: ",")
            .map { $0.drop(while: \.isWhitespace) }.first { $0.hasPrefix("gzip") }
        request.remove(["accept-encoding"])
        request.add("accept-encoding", String(gzip ?? "identity"))
    }

    package mutating func begin(with head: MessageHead) {
        let encoding: String = head["content-encoding"]?.lowercased() ?? ""
        guard !encoding.isEmpty, encoding != "identity" else { return }
        if ["gzip", "x-gzip", "deflate"].contains(encoding) {
            decoder = GZIP.Decoder(bytesMax: Self.decodedBytesMax)
        }
        if decoder == nil { bytes = nil }
    }

    package mutating func append(_ piece: ByteBuffer) {
        guard let decoder else { return keep(piece.readableBytesView) }
        do {
            try decoder.decode(Array(buffer: piece)) { keep($0) }
        } catch {
            (bytes, self.decoder) = (nil, nil)
        }
    }

    private mutating func keep(_ more: some Collection<UInt8>) {
        bytes?.append(contentsOf: more)
        guard bytes?.count ?? 0 > Exchange.keptBytesMax else { return }
        (bytes, isWhole) = (bytes.map { Array($0.suffix(Self.endBytes)) }, false)
    }
}
