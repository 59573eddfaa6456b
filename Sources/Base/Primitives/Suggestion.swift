/// Suggests the known name that is nearest to a misspelt one.
package enum Suggestion {
    /// The nearest name that is near enough: a third of the letters may be wrong.
    package static func nearest(to name: String, among names: [String]) -> String? {
        let lowered = name.lowercased()
        let candidates = names.filter { !$0.isEmpty }
            .map { (name: $0, distance: distance(Array(lowered), Array($0.lowercased()))) }
        guard let best = candidates.min(by: { $0.distance < $1.distance }) else { return nil }
        return best.distance <= max(1, lowered.count / 3) ? best.name : nil
    }

    /// How many letters must be put in, taken out, changed or swapped with their neighbour.
    private static func distance(_ left: [Character], _ right: [Character]) -> Int {
        var before: [Int] = []
        var previous = Array(0...right.count)
        for i in left.indices {
            var row = [i + 1]
            for j in right.indices {
                let cost = left[i] == right[j] ? 0 : 1
                var best = min(previous[j] + cost, previous[j + 1] + 1, row[j] + 1)
                if i > 0, j > 0, left[i] == right[j - 1], left[i - 1] == right[j] {
                    best = min(best, before[j - 1] + 1)
                }
                row.append(best)
            }
            before = previous
            previous = row
        }
        return previous[right.count]
    }
}
