internal import HostSystem
internal import Primitives
internal import ReplicatedStore
internal import StoreModel

/// What a node keeps for `BackupSource`. Belongs to the event loop.
struct BackupTap {
    var times: RevisionTimes = RevisionTimes()
    var feed: ChangeFeed?
    /// Appended to the metrics page.
    var metrics: (@Sendable () -> String)?
}

/// When revisions were applied. Every member records this, so that a new leader can date the
/// changes that its predecessor had not archived.
struct RevisionTimes {
    typealias Sample = (revision: Revision, milliseconds: Int64)

    private static let samplesMax: Int = 1 << 17

    /// The newest revision of each millisecond that had one.
    private var samples: [Sample] = []

    mutating func note(_ revision: Revision) {
        guard revision > samples.last?.revision ?? .zero else { return }
        note(revision, milliseconds: HostClock.unixMilliseconds)
    }

    mutating func note(_ revision: Revision, milliseconds: Int64) {
        if samples.last?.milliseconds == milliseconds { samples.removeLast() }
        if samples.count >= Self.samplesMax {
            // The older half loses resolution: its changes appear later, never earlier.
            let half: Int = samples.count / 2
            samples = stride(from: 1, to: half, by: 2).map { samples[$0] } + samples[half...]
        }
        samples.append((revision, milliseconds))
    }

    func samples(from first: Revision) -> [Sample] {
        let older: Int? = samples.lastIndex { $0.revision < first }
        return Array(samples[(older.map { $0 + 1 } ?? 0)...])
    }
}

/// A watch on all keys that collects events without waking another thread. When it is full it
/// pauses, and the hub later resumes it from history: a slow reader never slows a write.
final class ChangeFeed: WatchSink {
    private static let bytesMax: Int = 32 << 20

    private unowned let node: StoreNode
    private let stream: WatchStreamID
    private var batches: [[Event]] = []
    private var bytes: Int = 0
    private var ending: BackupSource.Failure?

    init(_ node: StoreNode, from first: Revision) {
        self.node = node
        stream = node.nextSink()
        node.sinks[stream] = self
        tell(.watch(stream, WatchRequest(KeyRange(key: [0], end: [0]), startRevision: first)))
    }

    /// - Throws: why the watch ended, once everything before that was taken.
    func take() throws -> [[Event]] {
        if batches.isEmpty, let ending { throw ending }
        if bytes >= Self.bytesMax, ending == nil { tell(.watchOutlet(stream, isWritable: true)) }
        defer { (batches, bytes) = ([], 0) }
        return batches
    }

    func close() {
        if node.sinks.removeValue(forKey: stream) != nil { tell(.closeWatchStream(stream)) }
    }

    func deliver(_ delivery: WatchDelivery) {
        switch delivery.body {
        case .created, .progress: break
        case .events(let events, _):
            guard let last = events.last else { return }
            // The member's loop dates revisions only if a flag has asked for continuous backup, not if the policy has.
            node.backupTap.times.note(last.keyValue.modRevision)
            let hadRoom: Bool = bytes < Self.bytesMax
            batches.append(events)
            for event in events {
                bytes += event.keyValue.key.count + event.keyValue.value.count + 192
            }
            if hadRoom, bytes >= Self.bytesMax { tell(.watchOutlet(stream, isWritable: false)) }
        case .cancelled(let floor, let reason):
            ending = floor == .zero ? .unavailable(reason) : .compacted(floor: floor)
            close()
        }
    }

    func nodeStopped() {
        ending = .stopped
        close()
    }

    private func tell(_ input: MemberInput) {
        guard !node.hasEnded else { return }
        node.member.receive(input)
        node.turn.schedule()
    }
}
