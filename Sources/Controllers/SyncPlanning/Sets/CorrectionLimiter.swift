package import Objects

/// Ends a fight over an object: after a few corrections the set leaves it alone and reports it.
package struct CorrectionLimiter: Sendable {
    private var recent: [MemberID: [(time: WallTime, isByController: Bool)]] = [:]
    private var contested: Set<MemberID> = []

    package init() {}

    /// A controller's change is corrected three times in an hour, and any change ten times in a minute.
    package mutating func allows(_ id: MemberID, at now: WallTime) -> Bool {
        let counted = (recent[id] ?? []).filter {
            now.seconds(since: $0.time) < ($0.isByController ? 3_600 : 60)
        }
        recent[id] = counted.isEmpty ? nil : counted
        if counted.count >= 10 || counted.count(where: \.isByController) >= 3 {
            contested.insert(id)
        }
        return !contested.contains(id)
    }

    package mutating func record(_ id: MemberID, _ differences: [Difference], at now: WallTime) {
        recent[id, default: []].append((now, differences.contains(where: \.isByController)))
    }
}
