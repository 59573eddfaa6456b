package import Primitives
package import StoreModel

/// How far a range has come that is read piece by piece off one revision.
package struct RangeCursor: Sendable {
    /// What is still to be read, with the revision fixed.
    fileprivate var rest: RangeRequest
    /// Keys that are still to be read, before any filter.
    fileprivate var remaining: Int
    /// Keys in the next piece; it follows their sizes.
    fileprivate var pieceKeys: Int = 16
    /// All keys of the range, whatever the limit and the filters.
    package let count: Int64
    /// Whether the limit cuts the range.
    package let hasMore: Bool

    package var revision: Revision { rest.revision }
    package var isComplete: Bool { remaining == 0 }

    /// Whether the answer to a request is in key order and ends where that is known beforehand.
    package static func canServe(_ request: RangeRequest) -> Bool {
        !request.range.isSingleKey && !request.isCountOnly && request.isPlain
            && (request.limit <= 0 || !request.hasRevisionBounds)
    }
}

extension StateMachine {
    /// Begins a range that `RangeCursor.canServe`.
    /// - Throws: `.compacted`, `.futureRevision`.
    package func beginRange(_ request: RangeRequest) throws(StoreError) -> RangeCursor {
        try checkReadable(request.revision)
        var rest: RangeRequest = request
        if rest.revision <= .zero { rest.revision = revision }
        let span: KeySpan = index.span(of: request.range)
        let count: Int =
            rest.revision == revision
            ? index.liveCount(in: span) : index.liveCount(in: span, at: rest.revision.rawValue)
        let wanted: Int = request.limit > 0 ? min(count, Int(request.limit)) : count
        return RangeCursor(
            rest: rest, remaining: wanted, count: Int64(count), hasMore: wanted < count)
    }

    /// The next keys, some hundred kilobytes of them. The store may change between pieces, but the
    /// caller must keep `compactSlice` from running while the cursor's revision is compacted.
    package func nextPiece(_ cursor: inout RangeCursor) -> KeyValueList {
        let rest: RangeRequest = cursor.rest
        let wanted: Int = min(cursor.remaining, cursor.pieceKeys)
        let piece: KeyValueList = fetch(
            RangeRequest(rest.range, limit: Int64(wanted), isKeysOnly: rest.isKeysOnly),
            index.span(of: rest.range), at: rest.revision.rawValue)
        invariant(wanted > 0 && piece.count == wanted, "keys of a fixed revision are gone")
        cursor.remaining -= wanted
        cursor.rest.range.key = Bytes(piece.slice(at: wanted - 1).key) + [0]
        cursor.pieceKeys = max(1, min(128, (256 << 10) * wanted / max(1, piece.byteCount)))
        guard rest.isKeysOnly || rest.hasRevisionBounds else { return piece }
        var kept: [KeyValue] = piece.filter(rest.admits)
        if rest.isKeysOnly {
            for position in kept.indices { kept[position].value = [] }
        }
        return KeyValueList(kept)
    }
}
