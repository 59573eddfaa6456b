internal import Primitives
package import StoreModel

/// What becomes of the reads in a command: its ranges, and the previous versions that it asks for.
/// They never decide what the command writes.
package enum ReadMode: Sendable {
    /// No client waits for the response here, so they are left empty. An entry then costs what its
    /// writes cost, on every member and at every replay of the log.
    case skipped
    /// They are in the response.
    case inline
    /// Those that may be large are left to `takeDeferredRanges`.
    case deferred
}

/// A range of a transaction that was answered as empty, and is to be read in pieces instead.
package struct DeferredRange: Sendable {
    /// Which of the response's ranges it is, counted from 0 through nested transactions.
    package let ordinal: Int
    /// The operation, with its revision fixed.
    let request: RangeRequest
    /// How many of the transaction's own changes it sees.
    let laterChanges: Int32
}

/// Answers the ranges of one transaction, in their order.
struct TransactionReads {
    /// Single keys are read at once until the response holds this much.
    private static let inlineBytesMax: Int = 1 << 20

    private let mode: ReadMode
    private var count: Int = 0
    private var inlineBytes: Int = 0
    private(set) var deferred: [DeferredRange] = []

    init(_ mode: ReadMode) {
        self.mode = mode
    }

    /// - Parameter changeCount: the changes that the transaction has made so far.
    mutating func answer(
        _ request: RangeRequest, from store: borrowing StateMachine, after changeCount: Int
    ) -> RangeResponse {
        defer { count += 1 }
        if mode == .skipped { return RangeResponse() }
        guard mode == .deferred, mayBeLarge(request) else {
            let response: RangeResponse = store.collect(request)
            inlineBytes += response.keyValues.byteCount
            return response
        }
        var fixed: RangeRequest = request
        var laterChanges: Int32 = 0
        if request.revision <= .zero {
            fixed.revision = store.revision
            laterChanges = Int32(changeCount)
        }
        deferred.append(DeferredRange(ordinal: count, request: fixed, laterChanges: laterChanges))
        return RangeResponse()
    }

    private func mayBeLarge(_ request: RangeRequest) -> Bool {
        RangeCursor.canServe(request)
            || (!request.isCountOnly && inlineBytes >= Self.inlineBytesMax)
    }
}

extension StateMachine {
    /// The ranges that the transaction applied last has deferred.
    package mutating func takeDeferredRanges() -> [DeferredRange] {
        defer { deferredRanges = [] }
        return deferredRanges
    }

    /// Begins a deferred range, before the next entry is applied.
    /// - Throws: `.compacted`, `.futureRevision`.
    package func beginRange(_ range: DeferredRange) throws(StoreError) -> RangeCursor {
        try beginRange(range.request, laterChanges: range.laterChanges)
    }
}
