package import NIOCore

/// One bound for all request bodies that the gateway keeps in memory.
///
/// A body that must be read whole may displace larger ones that are still arriving, so clients that
/// never finish cannot lock out the others. A body that is kept only for a retry gets room while
/// less than half is taken.
package final class BodyBudget {
    package enum Eviction {
        case noRoom
        case timedOut
    }

    /// What one request holds. It is given back with the last reference.
    package final class Share {
        private let budget: BodyBudget
        fileprivate private(set) var bytes: Int = 0

        package init(of budget: BodyBudget) {
            self.budget = budget
        }

        deinit { release() }

        /// Asks for room for a body that the request can do without. On refusal it holds none.
        package func keep(_ total: Int) -> Bool {
            let fits: Bool =
                total <= bytes || budget.usedBytes - bytes + total <= budget.bytesMax / 2
            resize(to: fits ? total : 0)
            return fits
        }

        /// Starts the deadline of a body that must be read whole.
        /// - Parameter evict: must drop the body.
        package func beginReading(at now: NIODeadline, evict: @escaping (Eviction) -> Void) {
            budget.readers[ObjectIdentifier(self)] = Reader(
                share: self, start: now, lastRead: now, evict: evict)
        }

        /// Makes room for what has been read, or else evicts this body.
        package func read(_ total: Int, at now: NIODeadline) {
            guard budget.readers[ObjectIdentifier(self)] != nil else { return }
            budget.readers[ObjectIdentifier(self)]?.lastRead = now
            resize(to: total)
            let bound: Int =
                total > BodyBudget.smallBytesMax ? budget.bytesMax / 4 * 3 : budget.bytesMax
            while budget.readers[ObjectIdentifier(self)] != nil, budget.usedBytes > bound,
                let largest = budget.readers.values.max(by: { $0.share.bytes < $1.share.bytes })
            {
                budget.evict(largest, .noRoom)
            }
        }

        package func endReading() { budget.readers[ObjectIdentifier(self)] = nil }

        package func release() { resize(to: 0) }

        private func resize(to total: Int) {
            budget.usedBytes += total - bytes
            bytes = total
        }
    }

    private struct Reader {
        var share: Share
        var start: NIODeadline
        var lastRead: NIODeadline
        var evict: (Eviction) -> Void
    }

    /// The last quarter of the budget is for bodies up to this size.
    private static let smallBytesMax: Int = 1 << 20
    private static let silenceMax: TimeAmount = .seconds(30)
    private static let readingTimeMax: TimeAmount = .minutes(5)

    package private(set) var usedBytes: Int = 0
    private let bytesMax: Int
    private var readers: [ObjectIdentifier: Reader] = [:]

    package init(bytesMax: Int = 128 << 20) {
        self.bytesMax = bytesMax
    }

    /// Called every second.
    package func sweep(at now: NIODeadline) {
        for reader in Array(readers.values)
        where now > min(reader.lastRead + Self.silenceMax, reader.start + Self.readingTimeMax) {
            evict(reader, .timedOut)
        }
    }

    private func evict(_ reader: Reader, _ reason: Eviction) {
        reader.share.endReading()
        reader.share.release()
        reader.evict(reason)
    }
}
