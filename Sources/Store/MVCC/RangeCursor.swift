package import Primitives
package import StoreModel

/// How far a range has come that is read piece by piece off one revision.
package struct RangeCursor: Sendable {
    /// What is still to be read, with the revision fixed.
    fileprivate var rest: RangeRequest
    fileprivate let point: ReadPoint
    /// Keys that are still to be read, before any filter.
    fileprivate var remaining: Int
    /// Keys in the next piece; it follows their sizes.
    fileprivate var pieceKeys: Int = 16
    /// All keys of the range, whatever the limit and the filters.
    package let count: Int64
    /// Whether the limit cuts the range.
    package fileprivate(set) var hasMore: Bool
    /// Where order or filters decide which keys come first. Nil for a range that is read as it
    /// lies in the index.
    fileprivate var selection: RangeSelection?

    package var revision: Revision { rest.revision }
    package var isComplete: Bool { remaining == 0 && selection?.isComplete != false }
    /// Whether pieces are still empty, since the order is being worked out. A copy of the cursor
    /// is costly meanwhile.
    package var isSelecting: Bool {
        remaining > 0 && selection != nil || selection?.isSorted == false
    }

    /// Whether a request may have a large response.
    package static func canServe(_ request: RangeRequest) -> Bool {
        !request.range.isSingleKey && !request.isCountOnly
    }
}

extension StateMachine {
    /// Begins a range that `RangeCursor.canServe`.
    /// - Throws: `.compacted`, `.futureRevision`.
    package func beginRange(_ request: RangeRequest) throws(StoreError) -> RangeCursor {
        try beginRange(request, laterChanges: 0)
    }

    func beginRange(_ request: RangeRequest, laterChanges: Int32) throws(StoreError) -> RangeCursor
    {
        try checkReadable(request.revision)
        var rest: RangeRequest = request
        if rest.revision <= .zero { rest.revision = revision }
        let point = ReadPoint(rest.revision.rawValue, laterChanges: laterChanges)
        let span: KeySpan = index.span(of: request.range)
        let count: Int =
            rest.revision == revision
            ? index.liveCount(in: span) : index.liveCount(in: span, at: point)
        let wanted: Int = min(count, request.fetchLimit ?? .max)
        let isInIndexOrder: Bool =
            request.isPlain && (request.limit <= 0 || !request.hasRevisionBounds)
        return RangeCursor(
            rest: rest, point: point, remaining: wanted, count: Int64(count),
            hasMore: wanted < count, selection: isInIndexOrder ? nil : RangeSelection(rest))
    }

    /// The next keys, some hundred kilobytes of them. The store may change between pieces, but the
    /// caller must keep `compactSlice` from running while the cursor's revision is compacted.
    package func nextPiece(_ cursor: inout RangeCursor) -> KeyValueList {
        if var selection = cursor.selection.take() {
            defer { cursor.selection = selection }
            return nextPiece(&cursor, of: &selection)
        }
        let rest: RangeRequest = cursor.rest
        let wanted: Int = min(cursor.remaining, cursor.pieceKeys)
        let piece: KeyValueList = fetch(
            RangeRequest(rest.range, limit: Int64(wanted), isKeysOnly: rest.isKeysOnly),
            index.span(of: rest.range), at: cursor.point)
        invariant(wanted > 0 && piece.count == wanted, "keys of a fixed revision are gone")
        cursor.remaining -= wanted
        cursor.rest.range.key = Bytes(piece.slice(at: wanted - 1).key) + [0]
        cursor.follow(piece)
        cursor.rest.bytesMax -= piece.byteCount
        if cursor.rest.bytesMax <= 0, cursor.remaining > 0 {
            (cursor.remaining, cursor.hasMore) = (0, true)
        }
        guard rest.isKeysOnly || rest.hasRevisionBounds else { return piece }
        return stripped(piece.filter(rest.admits), for: rest)
    }

    private func nextPiece(
        _ cursor: inout RangeCursor, of selection: inout RangeSelection
    ) -> KeyValueList {
        if cursor.remaining > 0 {
            select(&cursor, into: &selection)
            cursor.hasMore = cursor.hasMore || selection.hasOverflowed
            return []
        }
        guard selection.isSorted else {
            selection.sortSome(records)
            return []
        }
        let piece: KeyValueList = records.read(selection.next(cursor.pieceKeys))
        cursor.follow(piece)
        return cursor.rest.isKeysOnly ? stripped(Array(piece), for: cursor.rest) : piece
    }

    /// Offers the next keys of the range to the selection.
    private func select(_ cursor: inout RangeCursor, into selection: inout RangeSelection) {
        let rest: RangeRequest = cursor.rest
        var work: Int = 0
        index.visitLeaves(index.span(of: rest.range)) { leaf, positions in
            for position in positions {
                let item: KeyItem = leaf.item(at: position)
                guard let record = wanted(item, at: cursor.point) else { continue }
                let version: KeyValue =
                    record.id == item.id && rest.sortTarget != .value
                    ? item.keyValue(of: []) : records.read(record.id, hash: record.hash)
                work += RangeSelection.stepWork + version.value.count
                if rest.admits(version) { selection.add(version, record, records, &work) }
                cursor.remaining -= 1
                guard cursor.remaining == 0 || work >= RangeSelection.pieceWork else { continue }
                cursor.rest.range.key = leaf.key(at: position) + [0]
                return false
            }
            return true
        }
        invariant(work > 0, "keys of a fixed revision are gone")
    }

    private func stripped(_ versions: consuming [KeyValue], for request: RangeRequest)
        -> KeyValueList
    {
        if request.isKeysOnly {
            for position in versions.indices { versions[position].value = [] }
        }
        return KeyValueList(versions)
    }
}

extension RangeCursor {
    /// Sizes the next piece after this one.
    fileprivate mutating func follow(_ piece: KeyValueList) {
        pieceKeys = max(1, min(128, (256 << 10) * piece.count / max(1, piece.byteCount)))
    }
}
