internal import Environment
internal import MVCC
internal import Primitives
internal import Raft
internal import StoreModel
internal import WriteAheadLog

/// How far the backend follows the applied state.
struct CommitProgress {
    /// The last entry that the backend durably includes.
    var durable: EntryID
    /// The membership as of it.
    var durableMembership: Membership
    /// What the commit under way will make durable.
    var running: (entry: EntryID, membership: Membership)?
    /// That commit found no room, and is tried again from the tick on.
    var refused: (batch: BackendBatch, retryTick: UInt64)?
    /// The commit under way has found no room before.
    var isRepeated: Bool = false
    /// Tick of the last start.
    var lastTick: UInt64 = 0
    /// Somebody waits for what is applied to be in the backend.
    var isWanted = false

    init(durable: EntryID = .zero, membership: Membership = Membership(voters: [])) {
        self.durable = durable
        durableMembership = membership
    }

    /// A commit uses the backend now.
    var isUnderWay: Bool { running != nil && refused == nil }
}

/// Committing applied changes to the backend, off the request path.
extension Member {
    /// Ticks after which a commit that found no room is tried again.
    static let commitRetryTicks: UInt64 = 10
    /// Segments of the log, and as many bytes of memory, up to which it is kept for members that
    /// were sent the image of a small store. One that has not caught up by then needs another.
    static let segmentsHeldMax = 8

    /// Starts a commit when enough waits, or long enough after the last.
    mutating func startCommit() {
        guard !snapshots.isInstalling, snapshots.delayedInstall == nil, failure == nil
        else { return }
        guard commits.running == nil else {
            repeatCommit()
            return
        }
        let isUrgent = isCompacting || commits.isWanted
        let quietTicks = store.uncommittedBytes < 128 << 10 ? configuration.quietCommitTicks : 0
        let pauseTicks = isUrgent ? 1 : UInt64(max(configuration.commitTicks, quietTicks))
        let isDue = tick >= commits.lastTick + pauseTicks
        let isFull =
            store.uncommittedRecordCount >= configuration.commitRecordsMax
            || store.uncommittedBytes >= configuration.commitBytesMax
        guard isFull || (isDue && (store.appliedEntry != commits.durable || isCompacting)) else {
            return
        }
        if isCompacting, !hasUnpinnedRanges,
            (pinnedRevision ?? store.compactRevision) >= store.compactRevision
        {
            isCompacting = store.compactSlice(recordsMax: configuration.compactionSliceMax)
        }
        commits.isWanted = false
        guard let batch = store.takeBatch() else { return }
        commits.running = (store.appliedEntry, committedMembership())
        commits.lastTick = tick
        output.jobs.append(.commit(batch))
        if configuration.mutation.isActive(.releasesLogBeforeDurable) {
            releaseLog(through: store.appliedEntry, image: store.appliedEntry)
        }
    }

    /// The disk is full. What was applied stays in memory and in the log, which keeps all entries
    /// from here on; `manageDisk` bounds that.
    mutating func postponeCommit(_ batch: BackendBatch) {
        commits.refused = (batch, retryTick: tick + Self.commitRetryTicks)
        commits.isRepeated = false
        // An image brings a backend of its own.
        startDelayedInstall()
    }

    private mutating func repeatCommit() {
        guard let refused = commits.refused, tick >= refused.retryTick else { return }
        commits.refused = nil
        commits.isRepeated = true
        output.jobs.append(.commit(refused.batch))
    }

    /// The batch is durable: the log behind it may go, but for what lagging followers may need.
    mutating func finishCommit() {
        guard let running = commits.running else { return }
        commits.running = nil
        commits.isRepeated = false
        commits.durable = running.entry
        commits.durableMembership = running.membership
        store.batchCommitted()
        startDelayedInstall()
        releaseLog(through: commits.durable, image: commits.durable)
        discardUselessImage()
    }

    /// Lets Raft and the log forget entries that the backend includes.
    private mutating func releaseLog(through entry: EntryID, image: EntryID) {
        let kept = configuration.entriesKept
        var through = max(
            LogIndex(entry.index.rawValue - min(kept, entry.index.rawValue)),
            raft.compactionPoint(keeping: configuration.entryBytesKept, before: entry.index))
        if let needed = raft.neededBehind, log.sizeInSegments <= segmentsHeld {
            through = min(through, needed)
        }
        guard through >= raft.firstIndex, let term = raft.term(at: through) else { return }
        absorb(
            raft.step(
                .compactLog(
                    through: through,
                    image: SnapshotDescription(
                        lastIncluded: image, membership: commits.durableMembership))))
        do {
            try log.release(through: through, base: EntryID(index: through, term: term))
        } catch {
            fail(.log(error))
        }
    }

    /// A large store's image takes long to send. If the link is quicker than the clients write, they
    /// write less than the image's size meanwhile.
    private var segmentsHeld: Int {
        max(Self.segmentsHeldMax, backendSizes.inUseBytes / configuration.segmentBytes + 1)
    }

    /// The membership as of the applied index.
    func committedMembership() -> Membership {
        raft.membership(asOf: store.appliedIndex)
    }

    /// Bytes allocated and in use; while an image is being put in force, as they were before.
    var backendSizes: (allocatedBytes: Int, inUseBytes: Int) {
        snapshots.sizesBeforeInstall ?? files.backend.sizes()
    }

    var isOverQuota: Bool {
        configuration.quotaBytes > 0 && backendSizes.allocatedBytes > configuration.quotaBytes
    }

    /// Raises the NOSPACE alarm, unless it is raised, when writes have taken the backend above its
    /// quota, or when the disk is full and the cluster cannot do without this member.
    mutating func checkSpace() {
        let alarm = Alarm(member: id, kind: .noSpace)
        let isOverQuota: Bool = self.isOverQuota
        diskHealth.wasOverQuota = isOverQuota
        // As in etcd, an alarm for the quota is the operator's to clear.
        if isOverQuota || wantsDiskAlarm { diskHealth.ownsAlarm = !isOverQuota }
        guard raft.leader != .zero, !store.alarms.contains(alarm) else { return }
        if (isOverQuota && diskHealth.hasGrown) || wantsDiskAlarm {
            proposeQuietly(.activateAlarm(alarm))
        }
    }

    /// As in etcd, an alarm that was cleared above the quota returns with the next write, which is
    /// refused: the alarm goes into the log before it.
    mutating func checkQuota(before command: Command) {
        switch command.bare {
        case .put, .leaseGrant: break
        case .transaction(let request) where request.hasPuts: break
        default: return
        }
        diskHealth.hasGrown = true
        checkSpace()
    }
}
