package import Objects

/// Ends a fight over an object: after a few corrections the set leaves it alone and reports it.
package struct CorrectionLimiter: Sendable {
    private typealias Correction = (time: WallTime, isByController: Bool)

    private var recent: [MemberID: [Correction]] = [:]
    private var contested: Set<MemberID> = []

    package init() {}

    /// A controller's change is corrected three times in an hour, and any change ten times in a minute.
    func permits(_ id: MemberID, at now: WallTime) -> Bool {
        let counted: [Correction] = counted(id, at: now)
        return !contested.contains(id) && counted.count < 10
            && counted.count(where: \.isByController) < 3
    }

    /// Asked when an object has drifted. After one refusal, it is never corrected again.
    package mutating func allows(_ id: MemberID, at now: WallTime) -> Bool {
        if !permits(id, at: now) { contested.insert(id) }
        return !contested.contains(id)
    }

    private func counted(_ id: MemberID, at now: WallTime) -> [Correction] {
        (recent[id] ?? []).filter { now.seconds(since: $0.time) < ($0.isByController ? 3_600 : 60) }
    }

    package mutating func record(_ id: MemberID, _ differences: [Difference], at now: WallTime) {
        recent[id] = counted(id, at: now) + [(now, differences.contains(where: \.isByController))]
    }
}
