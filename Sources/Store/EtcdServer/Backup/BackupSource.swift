internal import Dispatch
internal import EtcdAPI
internal import HostSystem
package import Primitives
internal import ReplicatedStore
package import StoreModel
internal import Synchronization
internal import Wire

/// What backups need of a running member. Calls block, so they belong on threads of their own.
package struct BackupSource: Sendable {
    package enum Failure: Error, Equatable, CustomStringConvertible {
        case stopped
        case unavailable(String)
        /// The changes before `floor` are gone.
        case compacted(floor: Revision)

        package var description: String {
            switch self {
            case .stopped: "the member is stopping"
            case .unavailable(let reason): reason
            case .compacted(let floor): "history was compacted up to revision \(floor)"
            }
        }
    }

    package struct State: Sendable {
        package var isLeader: Bool
        package var hasLeader: Bool
        package var revision: Revision
        /// See `PeerID.backupIdentity`; nil until a member has set it.
        package var identity: String?

        package init(isLeader: Bool, hasLeader: Bool, revision: Revision, identity: String?) {
            (self.isLeader, self.hasLeader) = (isLeader, hasLeader)
            (self.revision, self.identity) = (revision, identity)
        }
    }

    private let node: StoreNode

    package init(_ node: StoreNode) {
        self.node = node
    }

    package func state() throws -> State {
        try onLoop { node in
            State(
                isLeader: node.member.isLeader, hasLeader: node.member.leader != .zero,
                revision: node.member.revision,
                identity: node.member.attributes(of: .backupIdentity)?.name)
        }
    }

    /// Waits until this member has applied everything that is committed.
    package func catchUp() throws {
        _ = try ask(.readBarrier)
    }

    package func setIdentity(_ identity: String) throws {
        _ = try ask(.command(.setMember(.backupIdentity, MemberAttributes(name: identity))))
    }

    /// Streams a snapshot with everything applied so far, from a low-priority thread and paced
    /// while clients write. The closures run on that thread, before this returns.
    package func snapshot(
        start: @escaping (Revision) throws -> Void, write: @escaping (Bytes) throws -> Void
    ) throws {
        let work: SnapshotWork = SnapshotWork(start: start, write: write)
        // No timeout: the closures must not outlive the call.
        try call(timeoutSeconds: nil) { (node, done: @escaping Done<Void>) in
            var commitWait: BackendPatience = BackendPatience(wanted: node.member.appliedIndex)
            node.member.receive(.commitSoon)
            node.turn.schedule()
            node.wait { [unowned node] in
                switch commitWait.verdict(
                    durable: node.member.durableIndex, waitsForSpace: node.member.waitsForSpace,
                    HostClock.instant)
                {
                case .waits: return false
                case .isHopeless:
                    let reason: String =
                        "the data directory's disk is full: the latest changes would be missing"
                    done(.failure(Failure.unavailable(reason)))
                case .isDurable:
                    let (caretaker, pace): (BackendCaretaker, ImagePace) =
                        (node.member.caretaker, node.imagePace)
                    let hasBegun: Bool = node.quietWork.start {
                        done(
                            Result {
                                try caretaker.streamSnapshot(start: work.start) {
                                    try work.write($0)
                                    pace.rest(after: $0.count)
                                }
                            })
                    }
                    if !hasBegun { done(.failure(Failure.unavailable("too many snapshots"))) }
                }
                return true
            }
        }
    }

    /// Starts collecting changes from a revision on, or from the next; returns the first.
    @discardableResult
    package func follow(from first: Revision?) throws -> Revision {
        try onLoop { node in
            let first: Revision = first ?? node.member.revision.next
            node.backupTap.feed?.close()
            node.backupTap.feed = ChangeFeed(node, from: first)
            return first
        }
    }

    package func unfollow() throws {
        try onLoop { node in
            node.backupTap.feed?.close()
            node.backupTap.feed = nil
        }
    }

    /// The changes collected since the last call. After an error, `follow` again.
    package func takeChanges() throws -> [RevisionChange] {
        let (batches, times, leases): ([[Event]], [RevisionTimes.Sample], [LeaseChange]) =
            try onLoop { node in
                let batches: [[Event]] = try node.backupTap.feed?.take() ?? []
                guard let first = batches.first?.first?.keyValue.modRevision else {
                    return ([], [], [])
                }
                node.backupTap.times.note(node.member.revision)
                return (
                    batches, node.backupTap.times.samples(from: first),
                    node.member.leaseChanges(from: first)
                )
            }
        var changes: [RevisionChange] = []
        var (nextTime, nextLease): (Int, Int) = (0, 0)
        var firstUses: [LeaseID: Int] = [:]
        for event in batches.joined() {
            let revision: Revision = event.keyValue.modRevision
            if changes.last?.revision != revision {
                while times[nextTime].revision < revision { nextTime += 1 }
                let own: [LeaseChange] = Array(
                    leases[nextLease...].prefix { $0.revision <= revision })
                nextLease += own.count
                changes.append(
                    RevisionChange(
                        revision: revision, milliseconds: times[nextTime].milliseconds,
                        leases: own, events: []))
            }
            changes[changes.count - 1].events.append(event)
            let lease: LeaseID = event.keyValue.lease
            if lease != .zero, firstUses[lease] == nil { firstUses[lease] = changes.count - 1 }
        }
        guard !firstUses.isEmpty else { return changes }
        // The journal does not reach back across a restart; the lease table does.
        let used: [LeaseID] = firstUses.keys.sorted()
        let ttls: [Int64?] = try onLoop { node in used.map(node.member.grantedTTLSeconds) }
        for (id, ttl) in zip(used, ttls) {
            guard let ttl, let place = firstUses[id] else { continue }
            changes[place].leases.append(
                LeaseChange(revision: changes[place].revision, id: id, ttlSeconds: ttl))
        }
        return changes
    }

    /// The hash that `endpoint hashkv` prints. Holds up the member: for drills only.
    package func historyHash(at revision: Revision) throws -> UInt32? {
        guard case .hashKV(let hash, _, _) = try ask(.hashKV(revision), timeoutSeconds: 3_600)
        else { return nil }
        return hash
    }

    package func setMetrics(_ text: @escaping @Sendable () -> String) throws {
        try onLoop { $0.backupTap.metrics = text }
    }

    /// Stores a key that disappears with a lease; returns the lease.
    /// - Parameter lease: reused if it still exists.
    package func put(
        _ key: String, _ value: Bytes, lease: LeaseID, ttlSeconds: Int64
    ) throws -> LeaseID {
        var lease: LeaseID = lease
        if try lease == .zero || !renew(lease) {
            lease = LeaseID(.random(in: 1 ... .max))
            _ = try ask(.command(.leaseGrant(lease, ttlSeconds: ttlSeconds)))
        }
        _ = try ask(.command(.put(PutRequest(key: Bytes(key.utf8), value: value, lease: lease))))
        return lease
    }

    /// False if the lease is gone.
    package func renew(_ lease: LeaseID) throws -> Bool {
        guard case .leaseKeepAlive(_, let seconds) = try ask(.leaseKeepAlive(lease)) else {
            return false
        }
        return seconds > 0
    }

    private typealias Done<Value: Sendable> = @Sendable (Result<Value, any Error>) -> Void

    private func ask(
        _ request: ClientRequest, timeoutSeconds: Int = 60
    ) throws -> ClientResponse.Body {
        try call(timeoutSeconds: timeoutSeconds) {
            (node, done: @escaping Done<ClientResponse.Body>) in
            node.ask(request) { result in
                done(result.map(\.body).mapError { Failure.unavailable($0.status.message) })
            }
        }
    }

    private func onLoop<Value: Sendable>(
        _ body: @escaping @Sendable (StoreNode) throws -> Value
    ) throws -> Value {
        try call(timeoutSeconds: 600) { (node, done: @escaping Done<Value>) in
            done(Result { try body(node) })
        }
    }

    private func call<Value: Sendable>(
        timeoutSeconds: Int?,
        _ body: @escaping @Sendable (StoreNode, @escaping Done<Value>) -> Void
    ) throws -> Value {
        let reply: Reply<Value> = Reply()
        let isIn: Bool = node.gate.enter { [node] in
            guard !node.isStopping, !node.hasEnded else {
                return reply.send(.failure(Failure.stopped))
            }
            body(node) { reply.send($0) }
        }
        guard isIn else { throw Failure.stopped }
        _ = reply.signal.wait(
            timeout: timeoutSeconds.map { .now() + .seconds($0) } ?? .distantFuture)
        guard let result = reply.result.withLock({ $0 }) else {
            throw Failure.unavailable("the store did not respond")
        }
        return try result.get()
    }
}

private final class Reply<Value: Sendable>: Sendable {
    let signal: DispatchSemaphore = DispatchSemaphore(value: 0)
    let result: Mutex<Result<Value, any Error>?> = Mutex(nil)

    func send(_ value: Result<Value, any Error>) {
        result.withLock { $0 = value }
        signal.signal()
    }
}

/// SAFETY: `@unchecked Sendable` because the thread that made the closures waits while another one
/// calls them.
private struct SnapshotWork: @unchecked Sendable {
    let start: (Revision) throws -> Void
    let write: (Bytes) throws -> Void
}
