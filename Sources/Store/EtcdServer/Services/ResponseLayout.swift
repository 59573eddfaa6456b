internal import EtcdAPI
internal import Primitives
internal import StoreModel
internal import Wire

/// A part of an encoded response.
enum ResponseSegment {
    case bytes(Bytes)
    /// The fields of one of the measured ranges.
    case range(Int, count: Int)

    var count: Int {
        switch self {
        case .bytes(let bytes): bytes.count
        case .range(_, let count): count
        }
    }
}

/// Lays a RangeResponse or TxnResponse out around ranges of which only the size is at hand.
struct ResponseLayout {
    private let header: WireHeader
    /// The places of the measured ranges among all ranges, ascending, and their sizes.
    private let ranges: [(ordinal: Int, count: Int)]
    private var nextOrdinal: Int = 0
    private var nextRange: Int = 0

    init(header: WireHeader, ranges: [(ordinal: Int, count: Int)]) {
        self.header = header
        self.ranges = ranges
    }

    /// The whole message: a RangeResponse of the only range if there is no transaction.
    mutating func segments(of transaction: TransactionResponse?) -> [ResponseSegment] {
        let start: ResponseSegment = Self.encoded { header.encode(into: &$0) }
        guard let transaction else { return [start, .range(0, count: ranges[0].count)] }
        return [start] + fields(of: transaction)
    }

    private mutating func fields(of response: TransactionResponse) -> [ResponseSegment] {
        let revision: Int64 = header.revision
        let inner: ResponseSegment = Self.encoded {
            WireHeader(revision: revision).encode(into: &$0)
        }
        var segments: [ResponseSegment] = [Self.encoded { $0.write(2, response.succeeded) }]
        for part in response.parts {
            if case .transaction(let nested) = part {
                segments += Self.field(3, Self.field(4, [inner] + fields(of: nested)))
            } else if case .range = part, let range = takeRange() {
                segments += Self.field(3, Self.field(1, [inner, range]))
            } else {
                let alone: TransactionResponse = TransactionResponse(
                    succeeded: false, parts: [part])
                segments.append(Self.encoded { alone.encode(into: &$0, revision: revision) })
            }
        }
        return segments
    }

    /// The next range of the response, if it is a measured one.
    private mutating func takeRange() -> ResponseSegment? {
        defer { nextOrdinal += 1 }
        guard nextRange < ranges.count, ranges[nextRange].ordinal == nextOrdinal else { return nil }
        defer { nextRange += 1 }
        return .range(nextRange, count: ranges[nextRange].count)
    }

    private static func encoded(_ body: (inout ProtobufWriter) -> Void) -> ResponseSegment {
        var writer: ProtobufWriter = ProtobufWriter()
        body(&writer)
        return .bytes(writer.takeBytes())
    }

    /// A length-delimited field with this content.
    private static func field(_ number: UInt8, _ content: [ResponseSegment]) -> [ResponseSegment] {
        var prefix: Bytes = [number << 3 | 2]
        var length: Int = content.reduce(0) { $0 + $1.count }
        while length >= 0x80 {
            prefix.append(UInt8(length & 0x7F) | 0x80)
            length >>= 7
        }
        return [.bytes(prefix + [UInt8(length)])] + content
    }
}
