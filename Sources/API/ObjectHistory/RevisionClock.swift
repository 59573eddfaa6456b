package import Primitives

/// When each revision was made. The store keeps no times, so a server notes when it sees them.
package struct RevisionClock: Sendable {
    /// The store forgets after ten minutes, and a server notes at most 200 marks a second.
    package static let marksMax: Int = 160_000

    /// Ascending in both revision and time.
    private var marks: [DatedRevision] = []

    package init() {}

    /// Nothing is known of the time before it.
    package var first: DatedRevision? { marks.first }

    package mutating func note(_ revision: Revision, at milliseconds: Int64) {
        guard revision > marks.last?.revision ?? .zero else { return }
        if marks.count >= Self.marksMax { marks.removeFirst(Self.marksMax / 4) }
        // The machine's clock may be set back.
        let time: Int64 = max(milliseconds, marks.last?.milliseconds ?? 0)
        marks.append(DatedRevision(revision, milliseconds: time))
    }

    /// The newest revision at a time; nil before the first mark.
    package func revision(at milliseconds: Int64) -> Revision? {
        let count: Int = countOfMarks { $0.milliseconds <= milliseconds }
        return count == 0 ? nil : marks[count - 1].revision
    }

    /// Nil for a revision that has not been seen yet.
    package func milliseconds(of revision: Revision) -> Int64? {
        let count: Int = countOfMarks { $0.revision < revision }
        return count == marks.count ? nil : marks[count].milliseconds
    }

    private func countOfMarks(while holds: (DatedRevision) -> Bool) -> Int {
        var (low, high): (Int, Int) = (0, marks.count)
        while low < high {
            let middle: Int = (low + high) / 2
            if holds(marks[middle]) { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
