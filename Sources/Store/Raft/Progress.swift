internal import Primitives

/// What a leader knows of one other member's log (Raft figure 2, `nextIndex` and `matchIndex`).
struct Progress {
    /// How the member is being served.
    enum State: Equatable {
        /// Where the logs agree is not known: one append at a time.
        case probe(isWaiting: Bool)
        /// Appends follow each other without waiting for answers.
        case replicate
        /// The log no longer has what the member needs: it is sent an image.
        case snapshot(SnapshotTransfer)
    }

    let peer: PeerID
    /// The logs agree and the member's is durable up to here.
    var matchIndex = LogIndex.zero
    /// The next entry to send.
    var nextIndex: LogIndex
    var state = State.probe(isWaiting: false)
    /// Heard from since the last check of the quorum.
    var isActive: Bool
    /// Heard from between the two checks before that.
    var wasActive = false
    /// It was sent an image in this term.
    var wasSentImage = false
    /// The connection to it broke, and it has acknowledged nothing since.
    var isInDoubt = false
    /// It has denied, in answer to the last probe, to have the entry at `matchIndex`.
    private var hasDenied = false
    /// So many probes in a row were answered like that.
    private var denialCount = 0
    /// After so many it is believed: one may be an answer of long ago that the network repeats.
    private static let denialsMax = 10
    /// The latest round of read confirmation that it has answered.
    var readRound: UInt64 = 0
    /// Appends under way, oldest first.
    private var inflight: [(last: LogIndex, bytes: Int)] = []
    private var inflightHead = 0
    private(set) var inflightBytes = 0

    init(peer: PeerID, nextIndex: LogIndex, isActive: Bool) {
        self.peer = peer
        self.nextIndex = nextIndex
        self.isActive = isActive
    }

    var inflightCount: Int { inflight.count - inflightHead }

    /// Whether nothing more may be sent now.
    func isPaused(_ configuration: RaftConfiguration) -> Bool {
        switch state {
        case .probe(let isWaiting): return isWaiting
        case .replicate:
            return inflightCount >= configuration.inflightAppendsMax
                || inflightBytes >= configuration.inflightBytesMax
        case .snapshot: return true
        }
    }

    /// Entries through `last` are under way.
    mutating func sent(through last: LogIndex, bytes: Int) {
        inflight.append((last, bytes))
        inflightBytes += bytes
    }

    /// Everything through `index` has arrived.
    mutating func arrived(through index: LogIndex) {
        while inflightHead < inflight.count, inflight[inflightHead].last <= index {
            dropOldest()
        }
    }

    /// Makes room for one more append: the answer to the oldest may be lost.
    mutating func dropOldest() {
        guard inflightHead < inflight.count else { return }
        inflightBytes -= inflight[inflightHead].bytes
        inflightHead += 1
        if inflightHead == inflight.count {
            inflight.removeAll(keepingCapacity: true)
            inflightHead = 0
        } else if inflightHead > 256 {
            inflight.removeFirst(inflightHead)
            inflightHead = 0
        }
    }

    /// Starts looking for agreement again.
    mutating func becomeProbe() {
        state = .probe(isWaiting: false)
        nextIndex = matchIndex.next
        clearInflight()
    }

    /// The logs agree up to `matchIndex`: from now on appends are pipelined.
    mutating func becomeReplicate() {
        state = .replicate
        nextIndex = matchIndex.next
        clearInflight()
    }

    /// Begins to send an image.
    mutating func becomeSnapshot() {
        state = .snapshot(SnapshotTransfer())
        wasSentImage = true
        clearInflight()
    }

    private mutating func clearInflight() {
        inflight.removeAll(keepingCapacity: true)
        inflightHead = 0
        inflightBytes = 0
    }

    /// Notes that a probe is under way.
    mutating func probed() {
        state = .probe(isWaiting: true)
        hasDenied = false
    }

    /// Takes an answer to a probe by which the member lacks what it acknowledged. Answers whether
    /// that is believed; nothing counts as acknowledged then.
    mutating func deny() -> Bool {
        if !hasDenied { denialCount += 1 }
        hasDenied = true
        guard denialCount >= Self.denialsMax else { return false }
        denialCount = 0
        matchIndex = .zero
        return true
    }

    /// Takes an acknowledgement; answers whether it says anything new.
    mutating func acknowledge(_ index: LogIndex) -> Bool {
        isInDoubt = false
        denialCount = 0
        let isNew = index > matchIndex
        if isNew { matchIndex = index }
        if nextIndex <= matchIndex { nextIndex = matchIndex.next }
        arrived(through: index)
        return isNew
    }
}

/// An image on its way to a member.
struct SnapshotTransfer: Equatable {
    /// Which image; nil until its first bytes have been read.
    var lastIncluded: EntryID?
    /// Where the next chunk to send begins.
    var nextOffset: UInt64 = 0
    /// The member has stored so much.
    var storedOffset: UInt64 = 0
    /// Bytes have been asked for and not come yet.
    var isReading = false
    /// The last chunk is under way.
    var isSentWhole = false
    /// Nothing was heard for so many ticks.
    var quietTicks = 0
    /// Sending was taken up again from here once, because chunks came out of order.
    var rewoundTo: UInt64?
    /// So many images in a row could not be made, or not be taken over.
    var failureCount = 0
    /// For so many ticks nothing is sent.
    var pauseTicks = 0
    /// The bytes that the member has stored in the last measured period.
    private(set) var recentBytes: UInt64 = 0
    private var periodStart: UInt64 = 0
    private var periodTicks: Int = 0
    /// How often sending was taken up again for lack of an answer.
    var timeoutCount: Int = 0

    /// Measures what the link carries in a period of so many ticks.
    mutating func measure(periodTicks length: Int) {
        periodTicks += 1
        guard periodTicks >= length else { return }
        recentBytes = storedOffset - min(periodStart, storedOffset)
        (periodStart, periodTicks) = (storedOffset, 0)
    }

    /// Begins anew with another image at the next tick.
    mutating func restart() {
        let failureCount = failureCount
        self = SnapshotTransfer()
        self.failureCount = failureCount
        pauseTicks = 1
    }

    /// The image was of no use. One that was damaged on its way is replaced at once; what fails
    /// again will for a while, as on a full disk, so each further pause is twice as long.
    mutating func fail(_ configuration: RaftConfiguration) {
        failureCount += 1
        restart()
        guard failureCount > 1 else { return }
        let doublings = min(failureCount - 2, 16)
        pauseTicks = max(
            1, min(configuration.electionTicks << doublings, configuration.snapshotPauseTicksMax))
    }
}
