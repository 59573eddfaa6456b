/// An agent's side of a refused claim: it watches whether the holder answers. It compares no clocks
/// of different machines.
package struct Challenge: Sendable {
    package enum Outcome: Equatable, Sendable {
        case undecided
        case holderIsGone
        case holderIsAlive
    }

    /// Two check-ins of the holder.
    private static let silence: Duration = .seconds(22)
    private var first: Int64?
    private var last: (answers: Int64, since: Duration)?

    package init() {}

    /// While no server responds, the holder cannot answer either.
    package mutating func interrupt() { last = nil }

    /// - Parameter now: of a monotonic clock.
    package mutating func observe(answers: Int64, at now: Duration) -> Outcome {
        let start: Int64 = min(first ?? answers, answers)
        first = start
        // One answer may be a delayed request of this machine's previous process.
        if answers &- start >= 2 { return .holderIsAlive }
        if let last, last.answers == answers {
            return now - last.since >= Self.silence ? .holderIsGone : .undecided
        }
        last = (answers, now)
        return .undecided
    }
}
