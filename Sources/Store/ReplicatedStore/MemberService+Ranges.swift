internal import MVCC
package import Primitives
package import StoreModel

/// A range that is read piece by piece off one revision. A copy goes on from the same place.
package struct MemberRange: Sendable {
    fileprivate var cursor: RangeCursor
    fileprivate let generation: Int

    package var revision: Revision { cursor.revision }
    package var count: Int64 { cursor.count }
    package var hasMore: Bool { cursor.hasMore }
    package var isComplete: Bool { cursor.isComplete }
    /// Whether pieces are still empty, since the order is being worked out. Do not copy it then.
    package var isSelecting: Bool { cursor.isSelecting }

    /// Whether a request can be answered in pieces.
    package static func canServe(_ request: RangeRequest) -> Bool { RangeCursor.canServe(request) }
}

extension MemberService {
    /// An image is about to replace the store, which cannot be read meanwhile.
    package var isInstalling: Bool { member.snapshots.isInstalling }

    /// Keeps compaction from freeing what a range at this revision, or a later one, reads.
    package func pin(_ revision: Revision?) {
        member.pinnedRevision = revision
    }

    /// Begins a range from the applied state. Its revision must be pinned before the next turn.
    /// - Throws: `.compacted`, `.futureRevision`.
    package func beginRange(_ request: RangeRequest) throws(StoreError) -> MemberRange {
        MemberRange(
            cursor: try member.store.beginRange(request), generation: member.storeGeneration)
    }

    /// The next keys of a range that is not complete.
    /// - Throws: `.compacted` if an image without that revision has replaced the store.
    package func nextPiece(_ range: inout MemberRange) throws(StoreError) -> KeyValueList {
        guard range.generation == member.storeGeneration || range.revision >= compactRevision
        else { throw .compacted(floor: compactRevision) }
        return look { $0.store.nextPiece(&range.cursor) }
    }
}

extension Member {
    /// Answers with a transaction's response, whose deferred ranges begin at the present state.
    mutating func respond(_ id: RequestID, _ body: ClientResponse.Body, _ deferred: [DeferredRange])
    {
        var response: ClientResponse = ClientResponse(header: header, body: body)
        for range in deferred {
            do {
                response.ranges[range.ordinal] = MemberRange(
                    cursor: try store.beginRange(range), generation: storeGeneration)
            } catch {
                invariantBroken("a transaction's range was checked, but is refused: \(error)")
            }
            hasUnpinnedRanges = true
        }
        output.responses.append((id, .success(response)))
    }
}
