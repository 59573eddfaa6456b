internal import Environment
internal import Primitives
internal import Raft
internal import ReplicatedStore

/// Schedules the history probes of one outgoing connection, and holds back the messages that their
/// outcome does not allow yet.
struct HistoryExchange {
    /// Further messages are dropped, and Raft repeats them.
    private static let heldBytesMax: Int = 1 << 20

    private(set) var agreement: HistoryAgreement
    /// False if the peer is of a release that takes no probes.
    private let isSupported: Bool
    private var inFlight: LogIndex?
    private var lastSent = MonotonicInstant(nanoseconds: 0)
    private var held: [PeerMessage] = []
    private var heldBytes: Int = 0

    init(isSupported: Bool = false) {
        self.isSupported = isSupported
        agreement = isSupported ? HistoryAgreement() : .assumed
    }

    /// Whether the histories were compared and are the same.
    var isVerified: Bool { isSupported && agreement.state == .agreed }

    /// A probe is due at every tick while the outcome is open, and afterwards once a second.
    func isProbeDue(at now: MonotonicInstant) -> Bool {
        let isOpen: Bool = agreement.state == .unchecked || agreement.state == .catchingUp
        return isSupported && inFlight == nil && (isOpen || lastSent.adding(seconds: 1) <= now)
    }

    /// A probe also tells the peer of a difference that only this member could see.
    mutating func probe(_ member: MemberService, now: MonotonicInstant) -> HistoryProbe {
        inFlight = member.appliedIndex
        lastSent = now
        return HistoryProbe(
            checkpoint: member.checkpoint,
            finding: agreement.state == .diverged ? .different : .unknown)
    }

    mutating func receive(_ response: HistoryProbe, _ member: MemberService) {
        agreement.receive(
            response, sentIndex: inFlight.take() ?? .zero, appliedIndex: member.appliedIndex,
            own: member.compare(response.checkpoint))
    }

    /// - Returns: whether the member has reached the peer's checkpoint, and has compared it.
    mutating func compareAwaited(_ member: MemberService) -> Bool {
        guard let awaited = agreement.awaited, awaited.entry.index <= member.appliedIndex else {
            return false
        }
        agreement.reachedAwaited(member.compare(awaited))
        return true
    }

    /// - Returns: false if the message was dropped instead.
    mutating func hold(_ message: PeerMessage) -> Bool {
        guard agreement.state != .diverged, heldBytes < Self.heldBytesMax else { return false }
        held.append(message)
        heldBytes += message.estimatedBytes
        return true
    }

    mutating func takeHeld() -> [PeerMessage] {
        heldBytes = 0
        return exchange(&held, with: [])
    }
}
