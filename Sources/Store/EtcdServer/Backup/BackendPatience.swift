internal import Environment
internal import Primitives

/// How long a client or a backup waits for the backend to have what is applied: as long as a commit
/// takes, but not for an operator to make room on a full disk. Told the time.
struct BackendPatience {
    /// What there is to do.
    enum Verdict {
        case waits
        case isDurable
        case isHopeless
    }

    /// A commit that found no room is tried again each second.
    private static let secondsWithoutRoom: Int64 = 5

    /// The last entry that the backend must include.
    let wanted: LogIndex
    private var end: MonotonicInstant?

    init(wanted: LogIndex) {
        self.wanted = wanted
    }

    /// To be asked at each turn.
    mutating func verdict(
        durable: LogIndex, waitsForSpace: Bool, _ now: MonotonicInstant
    ) -> Verdict {
        if durable >= wanted { return .isDurable }
        guard waitsForSpace else { return .waits }
        let end = end ?? now.adding(seconds: Self.secondsWithoutRoom)
        self.end = end
        return now < end ? .waits : .isHopeless
    }
}
