internal import Dispatch
package import Environment
internal import EtcdAPI
package import Logging
internal import NIOCore
internal import Primitives
internal import ReplicatedStore
internal import StoreModel
internal import Transport
internal import Wire

/// A member of a replicated store, as a server: one event loop on which HTTP/2, Raft and the state
/// machine run as plain synchronous code (DESIGN 3.2), with listeners for clients, metrics and
/// other members.
///
/// A pass of the loop: the reads of all connections hand requests to `member`; then `turn` runs
/// once, which proposes, writes, syncs, applies and answers; then the connections that have
/// answers are flushed. Backend commits and images run on threads of their own.
///
/// SAFETY: `@unchecked Sendable` because all state belongs to the event loop; `init`, `start` and
/// `stop` are called by one thread and reach the state only through the loop.
package final class StoreNode: @unchecked Sendable {
    /// Why a node ends by itself.
    package enum Ending: Sendable, Equatable {
        /// The files can no longer be trusted; says why.
        case failed(String)
        /// The member was removed from its cluster.
        case removed
    }

    let settings: StoreSettings
    let log: Logger
    let disk: any Disk
    let folder: DataDirectory
    let syncTimes = SyncTimes()
    let reserve: DiskReserve
    let spaceReport: SpaceReport = SpaceReport()
    let goneMembers = GoneMembers()
    let onEnd: @Sendable (Ending) -> Void
    let group: any EventLoopGroup
    let loop: any EventLoop
    let turn: LoopTurn
    /// Where calls of this process come in.
    let gate: LoopGate
    /// The member's own jobs, one at a time.
    let jobs = DispatchQueue(label: "keelson.jobs")
    /// Backups, which may run beside the jobs.
    let quietWork = QuietWork()
    let imagePace = ImagePace()
    /// Writes a snapshot file in etcd's format, for `--snapshot-format etcd`. To be set before `start`.
    package var exportSnapshot: (@Sendable (_ from: String, _ to: String) throws -> Void)?

    // The rest belongs to the event loop.
    var member: MemberService!
    var record: MemberRecord!
    var peerFiles: TLSFiles?
    var links: PeerLinks!
    var router: GRPCRouter!
    var pages: HTTPPages!
    var listeners: [Listener] = []
    var metrics = ServerMetrics()
    let refusals: RefusalLog
    var corruptionCheck: CorruptionCheck = CorruptionCheck()
    /// The peers whose history differed at the last comparison.
    var divergedPeers: Set<PeerID> = []
    var compactor: AutoCompactor
    var backupTap = BackupTap()
    /// Streams of clients that are open, by their call.
    var streams: [ObjectIdentifier: StreamHandler] = [:]
    /// Calls of the KV service that wait for the member, by their request.
    var relayedCalls: [CounterKey: GRPCCall] = [:]
    /// The reads among them that a user has made.
    var authorizedReads: [CounterKey: (request: ClientRequest, caller: Caller)] = [:]
    /// Places of clients that wait for a lock or an election, by their call.
    var lines: [ObjectIdentifier: WaitingLine] = [:]
    /// Whom watch deliveries go to.
    var sinks: [WatchStreamID: any WatchSink] = [:]
    var lastSink: UInt64 = 0
    /// A timer will bring another turn for the watches that are behind.
    var isPullScheduled: Bool = false
    /// Checked after each turn; a check that answers true is done with.
    var conditions: [() -> Bool] = []
    /// Clients that wait for hashes of history; the first one's is under way.
    var hashCalls: [HashCall] = []
    /// Large ranges under way, the next to be served first.
    var slicedRanges: [any SlicedRead] = []
    var isSliceScheduled: Bool = false
    /// Tokens and certificates of clients.
    var credentials: Credentials!
    var upkeep: SpaceMaintenance = SpaceMaintenance()
    var noLeaderTicks = 0
    /// When the present leader was first seen.
    var leaderSince: MonotonicInstant?
    /// This member has no vote; asked for with every request, so it is kept here.
    var isLearner = false
    var publication = Publication.due
    var isReady = false
    var origin: MemberOrigin?
    var foundingTicks: Int = 0
    var isStopping = false
    var isLeaving = false
    var hasEnded = false
    var nextTick = NIODeadline.now()
    /// Ports that were bound for clients, in the order of the settings.
    package internal(set) var clientPorts: [Int] = []
    /// Ports that were bound for other members.
    package internal(set) var peerPorts: [Int] = []
    /// Ports that were bound for metrics.
    package internal(set) var metricsPorts: [Int] = []

    /// Telling the cluster this member's name and client URLs.
    enum Publication {
        case due
        case waiting
        case retry(at: NIODeadline)
        case done
    }

    /// Prepares a node. `onEnd` is called on the event loop if the node ends by itself; the
    /// process should end then.
    package init(
        settings: StoreSettings, disk: any Disk, log: Logger,
        onEnd: @escaping @Sendable (Ending) -> Void
    ) {
        self.settings = settings
        self.log = log
        self.onEnd = onEnd
        refusals = RefusalLog(log)
        let folder = DataDirectory(disk: disk, root: settings.effectiveDataDirectory)
        self.folder = folder
        reserve = DiskReserve(directory: folder.memberPath, segmentBytes: settings.segmentBytes)
        self.disk = MeasuredDisk(
            disk, measuring: folder.logDirectory(walDirectory: settings.walDirectory), syncTimes,
            reserve: settings.walDirectory.isEmpty ? reserve : nil)
        group = EventLoops.dedicated()
        loop = group.next()
        turn = LoopTurn(loop: loop)
        gate = LoopGate(loop)
        compactor = AutoCompactor(settings.autoCompaction)
    }

    /// Ticks without a leader before one is looked for.
    var electionTicks: Int {
        max(2, settings.electionMilliseconds / settings.heartbeatMilliseconds)
    }

    /// Seconds below which no lease is granted: one and a half election timeouts (etcd).
    var leaseSecondsMin: Int64 {
        Int64((3 * settings.electionMilliseconds / 2 + 999) / 1_000)
    }

    /// Takes a request of this process into this pass's turn; `done` is called on the loop, once.
    @discardableResult
    func ask(
        _ request: ClientRequest, _ done: @escaping MemberService.Completion
    ) -> RequestID {
        turn.schedule()
        guard member.usesAuth, case .command(let command) = request else {
            return member.submit(request, completion: done)
        }
        return member.submit(.command(.onBehalf(.system, command)), completion: done)
    }

    /// Waits for something that turns bring about; `condition` is called after each and answers
    /// true when it has what it waited for.
    func wait(_ condition: @escaping () -> Bool) {
        guard !condition() else { return }
        conditions.append(condition)
    }

    /// The header of an answer made now.
    var header: WireHeader {
        WireHeader(
            clusterID: member.clusterID, memberID: member.id.rawValue,
            revision: member.revision.rawValue, term: member.term.rawValue)
    }

    /// The body of the loop's turn.
    func runTurn() {
        guard !hasEnded else { return }
        member.turn()
        imagePace.note(applied: member.appliedIndex.rawValue)
        if settings.backups.isContinuous { backupTap.times.note(member.revision) }
        finishTurn()
    }

    /// What follows each turn.
    func finishTurn() {
        for link in links.links { link.compareHistory() }
        if !conditions.isEmpty {
            let waiting = conditions
            conditions = []
            let rest = waiting.filter { !$0() }
            conditions = rest + conditions
        }
        if member.hasWork { schedulePull() }
    }

    /// The loop reads its sockets only when no task is due, so the next turn waits for a timer, which
    /// is set behind this turn's flush. Requests then come in between, and responses grow.
    private func schedulePull() {
        guard !isPullScheduled else { return }
        isPullScheduled = true
        loop.assumeIsolated().execute { [self] in
            loop.assumeIsolated().scheduleTask(in: .microseconds(500)) { [self] in
                isPullScheduled = false
                if !hasEnded { turn.schedule() }
            }
        }
    }
}

extension WireHeader {
    /// An engine's header on the wire.
    init(_ header: ResponseHeader) {
        self.init(
            clusterID: header.clusterID, memberID: header.memberID.rawValue,
            revision: header.revision.rawValue, term: header.term.rawValue)
    }
}
