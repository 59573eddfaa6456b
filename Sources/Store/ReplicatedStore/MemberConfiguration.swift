package import MVCC
public import Primitives
public import Raft
public import StoreModel

/// What a member is told once.
public struct MemberConfiguration: Sendable {
    /// This member.
    public var id: PeerID
    /// The cluster that it belongs to; messages of another are refused.
    public var clusterID: UInt64
    /// The folder that holds all of its files.
    public var directory: String
    /// The directory of the write-ahead log; `log` inside `directory` by default.
    public var logDirectory: String
    /// The first voters of a new cluster, with what is known of them. Empty to join one.
    public var initialMembers: [(PeerID, MemberAttributes)]
    /// Raft's settings.
    public var raft: RaftConfiguration
    /// How long a Raft tick is.
    public var tickNanoseconds: Int64
    /// Bounds shared by all members.
    public var limits: StoreLimits
    /// Applied entries kept in the log for followers that lag (etcd: 5,000).
    public var entriesKept: UInt64
    /// Fewer are kept if they take more memory than this, unless a responding follower lacks them.
    package var entryBytesKept: Int { Int(min(max(entriesKept, 5_000), 1 << 32)) * (32 << 20) / 5_000 }
    /// A backend commit starts when so many records wait …
    public var commitRecordsMax: Int
    /// … or so many bytes of keys and values …
    public var commitBytesMax: Int
    /// … or so many ticks after the last. A commit competes with the log for the disk, so it
    /// should be rare; what it has not saved yet is in the log, and is applied again at a start.
    public var commitTicks: Int
    /// A longer pause, while less than 128 KiB wait. A commit rewrites a dozen pages however little
    /// it saves, which wears out flash memory under a cluster that only renews its leases.
    public var quietCommitTicks: Int = 0
    /// Requests that may wait at once; more are refused as overload.
    public var requestsMax: Int
    /// Bytes of commands that may wait for the log at once; more are refused as overload, as by a
    /// leader with too much uncommitted. A follower keeps what it has passed on until it is
    /// answered.
    public var waitingBytesMax: Int
    /// Largest request in bytes (etcd: 1.5 MiB).
    public var requestBytesMax: Int
    /// Backend size above which the NOSPACE alarm is raised; 0 for no bound.
    public var quotaBytes: Int
    /// Ticks after which an unanswered request is given up.
    public var requestTimeoutTicks: Int
    /// Log segment size in bytes.
    public var segmentBytes: Int
    /// The same for one that is made while writes wait, as the first.
    public var promptSegmentBytes: Int
    /// Records that a compaction slice may delete.
    public var compactionSliceMax: Int
    /// Events read for lagging watchers in one turn.
    public var watchCatchUpEventsMax: Int
    /// Bytes of events in one watch delivery; a larger revision is fragmented where that is
    /// allowed, else it comes alone.
    public var watchDeliveryBytesMax: Int
    /// Bytes of recent events that are kept for watches that are behind.
    package var watchRingBytesMax: Int = 4 << 20
    /// Encodes an event once for all watches of clients on the network.
    package var encodeEvent: (@Sendable (Event) -> Bytes)?
    /// Ticks of silence after which a watch that wants it is told of progress (etcd's
    /// `--watch-progress-notify-interval`, 10 minutes).
    public var watchProgressTicks: Int
    /// Leases with a longer TTL get a checkpoint of their remaining time so often, in seconds
    /// (etcd: 5 minutes).
    public var leaseCheckpointSeconds: Int64
    /// Whether the ranges of transactions are left to `ClientResponse.ranges`.
    public var defersRanges: Bool = false
    /// Whether each step lists the entries that it applied, for the simulator's checkers.
    package var reportsAppliedEntries: Bool = false
    /// Seeds request numbers and the like; differs at each start.
    public var seed: UInt64
    /// A deliberate bug of the whole member; only simulator builds honour it.
    public var mutation: Mutation? {
        get { limits.mutation }
        set { limits.mutation = newValue }
    }

    /// The same for permission checks.
    package var permissionMutation: PermissionMutation?

    /// etcd's defaults.
    public init(id: PeerID, clusterID: UInt64, directory: String, seed: UInt64) {
        self.id = id
        self.clusterID = clusterID
        self.directory = directory
        logDirectory = directory + "/log"
        self.seed = seed
        initialMembers = []
        raft = RaftConfiguration(id: id, seed: seed)
        // Some hundred entries are always under way where as many clients write; what the log keeps
        // is sent within an election timeout. (etcd: a tenth of the whole log.)
        raft.promotionLagMax = 5_000
        tickNanoseconds = 100_000_000
        limits = StoreLimits()
        entriesKept = 5_000
        commitRecordsMax = 50_000
        commitBytesMax = 16 << 20
        commitTicks = 50
        requestsMax = 10_000
        waitingBytesMax = 256 << 20
        requestBytesMax = 1_572_864
        quotaBytes = 2 << 30
        requestTimeoutTicks = 70
        segmentBytes = 64 << 20
        promptSegmentBytes = 4 << 20
        compactionSliceMax = 10_000
        watchCatchUpEventsMax = 10_000
        watchDeliveryBytesMax = 1_572_864
        watchProgressTicks = 6_000
        leaseCheckpointSeconds = 300
    }
}
