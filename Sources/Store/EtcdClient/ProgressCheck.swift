internal import Primitives
internal import StoreModel

/// Decides when a watch may believe etcd's response to a progress request.
///
/// Before 3.4.31 and 3.5.13, that response can overtake events: those of a watch that is still
/// catching up, and those queued for the stream. Believing it would skip them for good. So a watch
/// that began in the past does not ask at first, and a revision counts only after two further round
/// trips that brought no event.
struct ProgressCheck {
    /// etcd serves watches that are catching up every 100 ms.
    private static let catchUpNanoseconds: UInt64 = 500_000_000
    /// Newer versions leave some requests unanswered.
    private static let responseNanoseconds: UInt64 = 1_000_000_000
    private static let confirmationCount: Int = 2

    /// The first revision of which this stream may still bring events.
    private(set) var nextEvent: Revision
    private var nextRequest: UInt64
    private let trustedFrom: UInt64
    private var claim: (revision: Revision, confirmations: Int)?

    /// For a stream that was confirmed at the store's revision `current`.
    init(start: Revision, current: Revision, now: UInt64) {
        nextEvent = start
        trustedFrom = start <= current ? now + Self.catchUpNanoseconds : now
        nextRequest = trustedFrom
    }

    /// Whether to send a request now. Only one is under way at a time.
    mutating func mayAsk(now: UInt64) -> Bool {
        guard now >= nextRequest else { return false }
        nextRequest = now + Self.responseNanoseconds
        return true
    }

    mutating func noteEvents(through revision: Revision) {
        nextEvent = max(nextEvent, revision.next)
        claim = nil
    }

    /// - Returns: the revision to believe; nil if etcd has to be asked again.
    mutating func noteProgress(_ revision: Revision, now: UInt64) -> Revision? {
        guard now >= trustedFrom else { return nil }
        nextRequest = now
        let (claimed, count): (Revision, Int) =
            claim.map { ($0.revision, $0.confirmations + 1) } ?? (revision, 0)
        claim = count < Self.confirmationCount ? (claimed, count) : nil
        return claim == nil ? claimed : nil
    }
}
