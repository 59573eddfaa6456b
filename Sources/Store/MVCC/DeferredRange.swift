internal import Primitives
package import StoreModel

/// A range of a transaction that was answered as empty, and is to be read in pieces instead.
package struct DeferredRange: Sendable {
    /// Which of the response's ranges it is, counted from 0 through nested transactions.
    package let ordinal: Int
    /// Gives the same keys as the operation would have, if begun before the next entry is applied.
    package let request: RangeRequest
}

extension StateMachine {
    /// The ranges that the transaction applied last has deferred.
    package mutating func takeDeferredRanges() -> [DeferredRange] {
        defer { deferredRanges = [] }
        return deferredRanges
    }
}

extension TransactionPath {
    /// Empties the ranges that may be large and that see the revision before or after the
    /// transaction. One that lies between two changes of its keys sees neither, and stays.
    mutating func deferRanges(before revision: Revision) -> [DeferredRange] {
        guard mayBeLarge else { return [] }
        let leaves: [TransactionOperation] = self.leaves
        var deferred: [DeferredRange] = []
        var ordinal: Int = -1
        for (position, leaf) in leaves.enumerated() {
            guard case .range(var request) = leaf else { continue }
            ordinal += 1
            guard RangeCursor.canServe(request) else { continue }
            if request.revision <= .zero {
                let keys: KeyRange = request.range
                if !leaves[..<position].contains(where: { $0.mayChange(keys) }) {
                    request.revision = revision
                } else if leaves[position...].contains(where: { $0.mayChange(keys) }) {
                    continue
                }
            }
            deferred.append(DeferredRange(ordinal: ordinal, request: request))
        }
        ordinal = 0
        empty(Set(deferred.map(\.ordinal)), &ordinal)
        return deferred
    }

    private var mayBeLarge: Bool {
        for case .range(let request) in operations where RangeCursor.canServe(request) {
            return true
        }
        return nested.contains { $0.mayBeLarge }
    }

    /// The operations that run, in order, without the transactions around them.
    private var leaves: [TransactionOperation] {
        var inner: IndexingIterator<[TransactionPath]> = nested.makeIterator()
        return operations.flatMap { operation -> [TransactionOperation] in
            guard case .transaction = operation else { return [operation] }
            return inner.next()?.leaves ?? []
        }
    }

    private mutating func empty(_ ordinals: Set<Int>, _ ordinal: inout Int) {
        var inner: Int = 0
        for position in operations.indices {
            switch operations[position] {
            case .range:
                if ordinals.contains(ordinal) {
                    operations[position] = .range(RangeRequest(KeyRange(key: [1], end: [1])))
                }
                ordinal += 1
            case .transaction:
                nested[inner].empty(ordinals, &ordinal)
                inner += 1
            case .put, .deleteRange: continue
            }
        }
    }
}

extension TransactionOperation {
    fileprivate func mayChange(_ keys: KeyRange) -> Bool {
        switch self {
        case .put(let put): keys.contains(put.key)
        case .deleteRange(let deletion):
            keys.contains(deletion.range.key) || deletion.range.contains(keys.key)
        case .range, .transaction: false
        }
    }
}
