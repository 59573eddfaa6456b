internal import MVCC
internal import Primitives
internal import Raft
internal import StoreModel
internal import WriteAheadLog

/// What a member does about a full or slow disk (docs/internals/decisions/0006-full-disk.md).
struct DiskHealth {
    enum Stance: Equatable {
        /// It takes part as usual, from memory and the log if the backend has no room.
        case following
        /// It takes no entries, and watches whether the cluster commits without it.
        case aside(progressTick: UInt64)
        /// The cluster cannot do without it, so it takes entries under the NOSPACE alarm.
        case needed(sinceTick: UInt64)
    }

    var stance: Stance = .following
    /// The log has had to take reserved room.
    var isLogShort: Bool = false
    /// This run has raised the alarm for the disk, and so will clear it.
    var ownsAlarm: Bool = false
    /// Something has taken space since an alarm was last cleared.
    var hasGrown: Bool = false
    /// The backend was above its quota at the last check.
    var wasOverQuota: Bool = false
    /// The highest commit index that a leader has reported; nil before the first report.
    var reportedIndex: LogIndex?
    /// The cluster has committed an entry since this member stepped aside.
    var isDispensable: Bool = false
    var slowSyncCount: Int = 0
    var nextHandOverTick: UInt64 = 0
}

extension Member {
    /// So many slow syncs in a row make a leader hand over.
    private static let slowSyncsMax: Int = 5
    /// Election timeouts without a commit after which a member that stepped aside is needed.
    private static let stallElectionTimeouts: UInt64 = 4
    /// Election timeouts before it tries to step aside, or to hand over, again.
    private static let pause: UInt64 = 60

    /// Whether it takes no entries for lack of room, and so serves only serializable reads.
    package var isAside: Bool {
        if case .aside = diskHealth.stance { true } else { false }
    }

    private var electionTimeout: UInt64 { UInt64(configuration.raft.electionTicks) }

    /// Whether others could be a majority without it.
    private var mayStepAside: Bool {
        raft.membership.voters.count > 2 || !raft.membership.isVoter(id)
    }

    private var lacksRoom: Bool { commits.refused != nil || diskHealth.isLogShort }

    /// Whether going on would soon exhaust the log or memory.
    private var isExhausted: Bool {
        diskHealth.isLogShort || log.isRunningShort
            || store.uncommittedBytes >= 4 * configuration.commitBytesMax
    }

    /// Tells the member whether its log lives on reserved room.
    package mutating func noteLog(isShort: Bool) {
        diskHealth.isLogShort = isShort
    }

    /// Tells the member how long a sync of its log took. A leader's delays every write.
    package mutating func noteSync(nanoseconds: Int64) {
        let isSlow: Bool = nanoseconds > Int64(electionTimeout) * configuration.tickNanoseconds / 4
        diskHealth.slowSyncCount = isSlow ? diskHealth.slowSyncCount + 1 : 0
    }

    /// To be called at every tick.
    mutating func manageDisk() {
        if diskHealth.slowSyncCount >= Self.slowSyncsMax, raft.isLeader,
            tick >= diskHealth.nextHandOverTick
        {
            diskHealth.nextHandOverTick = tick + Self.pause * electionTimeout
            handOver()
        }
        guard lacksRoom else {
            // A commit that is being tried again proves nothing yet.
            if diskHealth.stance != .following, commits.isRepeated { return }
            diskHealth.stance = .following
            if tick % 10 == 0, !commits.isRepeated { clearDiskAlarm() }
            return
        }
        switch diskHealth.stance {
        case .following where !mayStepAside: beNeeded()
        case .following: if isExhausted { stepAside() }
        case .aside(let progressTick):
            if tick >= progressTick + Self.stallElectionTimeouts * electionTimeout,
                raft.membership.isVoter(id)
            {
                beNeeded()
            } else if tick % max(1, electionTimeout / 2) == 0 {
                probe()
            }
        case .needed(let since):
            if mayStepAside, tick >= since + Self.pause * electionTimeout { stepAside() }
        }
    }

    /// Whether the NOSPACE alarm is due for the disk's sake.
    var wantsDiskAlarm: Bool {
        if case .needed = diskHealth.stance { true } else { false }
    }

    /// A leader has reported its commit index.
    mutating func noteCommitted(_ index: LogIndex) {
        guard isAside else { return }
        defer { diskHealth.reportedIndex = max(index, diskHealth.reportedIndex ?? .zero) }
        guard let known = diskHealth.reportedIndex, index > known, index > raft.lastEntry.index
        else { return }
        diskHealth.stance = .aside(progressTick: tick)
        diskHealth.isDispensable = true
    }

    /// Whether a message would add to a disk that has no room.
    func shuns(_ message: Message) -> Bool {
        // It steps aside at its next tick, and a backlog can use up the reserve before that.
        let isLeaving: Bool = diskHealth.isLogShort && diskHealth.stance == .following
        guard isAside || (isLeaving && mayStepAside) else { return false }
        switch message.body {
        case .append, .snapshotChunk, .timeoutNow: return true
        default: return false
        }
    }

    private mutating func stepAside() {
        diskHealth.stance = .aside(progressTick: tick)
        diskHealth.reportedIndex = nil
        diskHealth.isDispensable = false
        probe()
    }

    private mutating func beNeeded() {
        diskHealth.stance = .needed(sinceTick: tick)
        checkSpace()
    }

    /// Proposes an entry without effect, and asks how far the leader has committed.
    private mutating func probe() {
        guard !raft.isLeader else { return handOver() }
        guard raft.leader != .zero else { return }
        if diskHealth.isDispensable, diskHealth.ownsAlarm {
            // It applies nothing, so it cannot see whether this has worked.
            proposeQuietly(.deactivateAlarm(Alarm(member: id, kind: .noSpace)))
        } else {
            proposeQuietly(.leaseCheckpoint([], term: .zero, asOf: .zero))
        }
        absorb(raft.step(.readIndex(ReadRequestID(peer: id, number: nextRequestNumber()))))
    }

    private mutating func clearDiskAlarm() {
        guard diskHealth.ownsAlarm, !isOverQuota, raft.leader != .zero else { return }
        let alarm: Alarm = Alarm(member: id, kind: .noSpace)
        if store.alarms.contains(alarm) { proposeQuietly(.deactivateAlarm(alarm)) }
    }

    /// Transfers leadership to the voter that has most of the log.
    private mutating func handOver() {
        let others: [(peer: PeerID, match: LogIndex)] = raft.membership.voters
            .filter { $0 != id }.map { ($0, raft.progress(of: $0)?.match ?? .zero) }
        // A transfer holds writes up, so a voter that lags is not waited for.
        guard let best = others.max(by: { $0.match < $1.match }), best.match >= raft.commitIndex
        else { return }
        absorb(raft.step(.transferLeadership(to: best.peer)))
    }
}

extension ClientRequest {
    /// Whether a member can answer it without applying further entries.
    var isLocal: Bool {
        switch self {
        case .range(_, let isSerializable), .readTransaction(_, let isSerializable): isSerializable
        case .status, .hashKV, .moveLeader: true
        default: false
        }
    }
}

extension MemberService {
    /// Whether it takes no entries for lack of room.
    package var isAside: Bool { look { $0.isAside } }

    /// Whether the backend or the log has no room on the disk.
    package var lacksRoom: Bool {
        member.commits.refused != nil || member.commits.isRepeated || member.diskHealth.isLogShort
    }

    /// Tells the member whether its log lives on reserved room.
    package func noteLog(isShort: Bool) { member.noteLog(isShort: isShort) }

    /// Has compacted records removed from all blocks of the backend.
    /// - Returns: whether none is left, once the jobs under way are done.
    package func purgeCompacted() -> Bool {
        guard !member.isCompacting, !member.snapshots.isInstalling else { return false }
        let isClean: Bool = member.store.purgeCompacted()
        member.isCompacting = !isClean
        return isClean
    }
}
