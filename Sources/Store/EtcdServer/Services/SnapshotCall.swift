internal import Dispatch
internal import Environment
internal import EtcdAPI
internal import HostSystem
internal import Logging
internal import NIOCore
internal import Primitives
internal import ReplicatedStore
internal import Synchronization
internal import Transport
internal import Wire

/// One snapshot on its way to a client: a backup that includes everything applied when the client
/// asked (docs/internals/formats/snapshot.md). The sum at its end comes as a part of its own, as in etcd.
///
/// The image is never a file here: a thread reads it from a view of the backend, one chunk at a
/// time, and waits until the client has taken the last one.
final class SnapshotCall: StreamHandler {
    private var hasAsked = false
    private var isFull = false
    private let room = PartRoom()
    private let start: MonotonicInstant = HostClock.instant

    override func received(_ message: ProtobufReader) {
        guard !hasAsked else { return }
        hasAsked = true
        node.check(.root, of: call) { [self] refusal in
            if let refusal { finish(refusal) } else { awaitBackend() }
        }
    }

    private func awaitBackend() {
        var patience = BackendPatience(wanted: node.member.appliedIndex)
        // What is applied reaches the backend with the next commit.
        node.member.receive(.commitSoon)
        node.wait { [weak self] in
            guard let self, !self.call.isOver else { return true }
            let member = self.node.member!
            switch patience.verdict(
                durable: member.durableIndex, waitsForSpace: member.waitsForSpace, HostClock.instant)
            {
            case .waits: return false
            case .isDurable: self.begin()
            case .isHopeless: self.finish(EtcdError.noRoomForSnapshot)
            }
            return true
        }
    }

    private func begin() {
        let caretaker = node.member.caretaker
        let (loop, pace, room) = (node.loop, node.imagePace, room)
        let bound = LoopBound(self)
        let export: EtcdExport? = node.export(for: call)
        let hasBegun = node.quietWork.start {
            let result = Result {
                var parts = SnapshotParts(bytes: 0)
                let start: (Int) -> Void = { bytes in
                    parts = SnapshotParts(bytes: bytes)
                    loop.execute { bound.value.began(bytes: bytes) }
                }
                let output: (Bytes) throws -> Void = { bytes in
                    for part in parts.cut(bytes) {
                        try room.wait()
                        loop.execute { bound.value.send(part) }
                    }
                    pace.rest(after: bytes.count)
                }
                guard let export else { return try caretaker.streamBackup(start: start, to: output) }
                try export.stream(caretaker, start: start, to: output)
            }
            loop.execute { bound.value.end(result) }
        }
        if !hasBegun { finish(RequestError.tooManyRequests.status) }
    }

    private func began(bytes: Int) {
        node.log.info("sending snapshot", metadata: ["bytes": "\(bytes)"])
        room.open()
    }

    private func send(_ part: SnapshotParts.Part) {
        guard !call.isOver else { return }
        var writer = GRPCCall.messageWriter(capacity: part.bytes.count + 96)
        node.header.encode(into: &writer)
        WireSnapshotPart(
            remainingBytes: UInt64(part.remainingBytes), blob: part.bytes,
            version: ServerVersion.storage
        ).encode(into: &writer)
        call.send(writer)
        isFull = !call.isWritable
        if !isFull { room.open() }
    }

    override func becameWritable() {
        guard isFull else { return }
        isFull = false
        room.open()
    }

    private func end(_ result: Result<Void, any Error>) {
        guard !call.isOver else { return }
        switch result {
        case .success:
            node.metrics.snapshots.observe(nanoseconds: HostClock.instant.nanoseconds(since: start))
            finish(.ok)
        case .failure(let error):
            node.log.error("snapshot failed", metadata: ["error": "\(error)"])
            finish(GRPCStatus(.internal, "keelson: snapshot failed: \(error)"))
        }
    }

    override func left() {
        room.abandon()
    }
}

/// Cuts a backup into parts of one size, the last of which is shorter, and its sum.
struct SnapshotParts {
    struct Part: Equatable {
        var bytes: Bytes
        /// Bytes behind it, without the sum.
        var remainingBytes: Int
    }

    static let partBytes = 256 << 10
    private static let sumBytes = 32

    /// Bytes before the sum that are in no part yet.
    private var remaining: Int
    private var rest: Bytes = []

    /// - Parameter bytes: of the whole backup.
    init(bytes: Int) {
        remaining = max(0, bytes - Self.sumBytes)
    }

    /// Takes the next bytes of the backup, of which the sum comes by itself, and answers the parts
    /// that are complete.
    mutating func cut(_ bytes: Bytes) -> [Part] {
        rest += bytes
        let isWhole = rest.count >= remaining
        var parts: [Part] = []
        var start = 0
        while rest.count - start >= Self.partBytes || (isWhole && start < rest.count) {
            let end = min(start + Self.partBytes, rest.count)
            remaining = max(0, remaining - (end - start))
            parts.append(Part(bytes: Bytes(rest[start..<end]), remainingBytes: remaining))
            start = end
        }
        rest.removeFirst(start)
        return parts
    }
}

/// Where the thread that makes an image waits until the event loop can take the next part.
final class PartRoom: Sendable {
    /// Why there will be no room.
    enum Failure: Error, Equatable, CustomStringConvertible {
        case abandoned
        case stalled(seconds: Int)

        var description: String {
            switch self {
            case .abandoned: "the client canceled it"
            case .stalled(let seconds): "the client has read nothing for \(seconds) seconds"
            }
        }
    }

    private let signal = DispatchSemaphore(value: 0)
    private let isAbandoned = Atomic<Bool>(false)
    /// A client that takes longer for one part would keep the backend from using space again.
    private let patienceSeconds: Int

    init(patienceSeconds: Int = 60) {
        self.patienceSeconds = patienceSeconds
    }

    /// Lets one part pass.
    func open() {
        signal.signal()
    }

    /// Nobody takes parts any more.
    func abandon() {
        isAbandoned.store(true, ordering: .releasing)
        signal.signal()
    }

    /// Waits for the room for one part.
    func wait() throws(Failure) {
        let result = signal.wait(timeout: .now() + .seconds(patienceSeconds))
        if isAbandoned.load(ordering: .acquiring) { throw .abandoned }
        if result == .timedOut { throw .stalled(seconds: patienceSeconds) }
    }
}
