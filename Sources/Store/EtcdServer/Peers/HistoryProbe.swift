internal import Primitives
internal import Raft
internal import ReplicatedStore

/// The frame with which two members compare their histories, as request and as response
/// (docs/internals/formats/peer.md).
struct HistoryProbe: Equatable {
    /// The first byte, which no Raft message has.
    static let kind: UInt8 = 23
    /// A dialer lists this among its peer URLs. Earlier releases ignore a URL that they cannot parse.
    static let feature: String = "feature:history-probe"

    /// The sender's latest checkpoint.
    var checkpoint: HistoryCheckpoint
    /// What the sender has found about the receiver's history.
    var finding: HistoryComparison

    var encoded: Bytes {
        var writer = ByteWriter(capacity: 34)
        writer.write(Self.kind)
        writer.write(checkpoint.entry.index.rawValue)
        writer.write(checkpoint.entry.term.rawValue)
        writer.write(checkpoint.revision.rawValue)
        writer.write(checkpoint.hash)
        writer.write(finding.rawValue)
        return writer.bytes
    }
}

extension HistoryProbe {
    init(decoding bytes: Bytes) throws(DecodingError) {
        var reader = ByteReader(bytes)
        guard try reader.read(UInt8.self) == Self.kind else {
            throw .invalid(field: "kind", offset: 0)
        }
        let entry = EntryID(index: LogIndex(try reader.read()), term: Term(try reader.read()))
        checkpoint = HistoryCheckpoint(
            entry: entry, revision: Revision(try reader.read()), hash: try reader.read())
        guard let finding = HistoryComparison(rawValue: try reader.read()) else {
            throw .invalid(field: "finding", offset: 33)
        }
        self.finding = finding
        try reader.finish()
    }
}
