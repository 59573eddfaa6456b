/// Which resources are being followed, and when they were not. Pure.
struct Coverage: Sendable {
    /// A resumed watch has replayed what it missed, or has been refused, within this time.
    static let settlingMilliseconds: Int64 = 1_500
    private static let gapsMax: Int = 200
    /// kube-apiserver waits 30 s for a conversion webhook, and then ends the resource's watches.
    private static let stallMilliseconds: Int64 = 35_000

    /// By resource; the empty name stands for all.
    private var open: [String: (from: Int64, resumed: Int64?)] = [:]
    private var closed: [RecordingGap] = []
    var unreadable: [String: String] = [:]
    /// By resource, when its watch last opened or had an event or a bookmark.
    var heard: [String: (time: Int64, position: Position)] = [:]
    /// Since when a resumed watch counts for nothing, until the audit has compared its resource.
    var unchecked: [String: Int64] = [:]

    /// Up to when every watch without an open gap has been heard; nil if none has been.
    var end: Int64? {
        heard.filter { open[$0.key] == nil }.map(coveredTime).min()
            ?? heard.map(coveredTime).max()
    }

    private func coveredTime(_ entry: (key: String, value: (time: Int64, position: Position)))
        -> Int64
    {
        unchecked[entry.key] ?? entry.value.time
    }

    mutating func hear(_ position: Position, at time: Int64) {
        heard[position.resource.name] = (time, position)
    }

    /// Continues the gaps of an earlier run, and opens the one since its end.
    /// - Returns: when that began.
    mutating func resume(_ earlier: RecordingStatus) -> Int64 {
        let end: Int64 = earlier.completeMilliseconds ?? earlier.writtenMilliseconds
        closed = earlier.gaps.map { gap in
            RecordingGap(from: gap.from, to: gap.to ?? max(gap.from, end), resources: gap.resources)
        }
        return end
    }

    /// When the gap of a failed watch begins. A watch cache that is stuck on an object still sends
    /// bookmarks, so those just before the server's own error prove nothing.
    /// - Parameters:
    ///   - heard: when the last list, event or bookmark arrived.
    ///   - delivered: when the last list or event arrived.
    static func gapStart(heard: Int64, delivered: Int64, failureCode: Int) -> Int64 {
        // A cache that is starting again answers with 429.
        [429, 500].contains(failureCode) ? max(delivered, heard - stallMilliseconds) : heard
    }

    mutating func lose(_ resource: String, since: Int64) {
        open[resource] = (min(since, open[resource]?.from ?? .max), nil)
    }

    mutating func regain(_ resource: String, at time: Int64) {
        unreadable[resource] = nil
        if open[resource]?.resumed == nil { open[resource]?.resumed = time }
    }

    /// - Parameter isFinal: nothing is left to settle.
    mutating func gaps(now: Int64, isFinal: Bool = false) -> [RecordingGap] {
        func add(_ gap: RecordingGap, to list: inout [RecordingGap]) {
            // One outage takes all watches, and they come back one after the other.
            let same: Int? = list.lastIndex {
                abs($0.from - gap.from) < 3_000 && abs(($0.to ?? 0) - (gap.to ?? 0)) < 10_000
            }
            if let same { list[same].absorb(gap) } else { list.append(gap) }
        }
        var lasting: [RecordingGap] = []
        for (resource, state) in open.sorted(by: { $0.value.from < $1.value.from }) {
            var gap: RecordingGap = RecordingGap(
                from: state.from, resources: resource.isEmpty ? [] : [resource])
            guard let end = state.resumed.map({ $0 + (isFinal ? 0 : Self.settlingMilliseconds) }),
                end <= now
            else {
                add(gap, to: &lasting)
                continue
            }
            (gap.to, open[resource]) = (end, nil)
            add(gap, to: &closed)
        }
        while closed.count > Self.gapsMax {
            let oldest: RecordingGap = closed.removeFirst()
            closed[0].absorb(oldest)
        }
        return closed + lasting
    }

    /// Retention has removed what was before.
    mutating func forgetGaps(before time: Int64) { closed.removeAll { $0.to ?? .max < time } }
}
