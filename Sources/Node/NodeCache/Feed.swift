internal import APIClient
internal import ClusterRecords
internal import HostSystem
internal import Messages
internal import Objects
internal import Primitives
internal import ResourceModel

/// The objects of one selection as the node last saw them, and the local watches on them.
struct Feed {
    /// How many changes a local watch may start or lag behind.
    static let backlogMax: Int = 4_096
    private static let recentMax: Int = 64
    /// A selection of up to so many objects is never resumed.
    private static let smallCountMax: Int = 100

    /// Encoded, by namespace and name; nil while nothing is known.
    private(set) var objects: [String: Bytes]?
    /// Zero for what was read from the disk.
    private(set) var version: Int64 = 0
    /// Whether a watch on a server is open.
    var isCurrent: Bool = false
    /// Why the last list or watch failed.
    var failure: APIFailure?
    /// Ends the list and watch that feed it; nil while there are none.
    var stop: AsyncStream<Void>.Continuation?
    var lastUse: Int64 = 0
    var isUnsaved: Bool = false
    var lastSave: Int64 = 0
    var waiters: [AsyncStream<Void>.Continuation] = []
    private var watchers: [Int: AsyncStream<Bytes>.Continuation] = [:]
    private var recent: [(version: Int64, line: Bytes)] = []
    /// A watch can start at this version or a later one.
    private var floor: Int64 = 0
    /// The epoch of the store's history that `objects` are known to be of.
    private var epoch: String?
    private var hasWatchedSinceList: Bool = false
    /// The second at which a resumed watch gives way to a list.
    private var relistSecond: Int64?

    /// When the server is to end the watch that has followed a list without a break.
    private var renewalSecond: Int64?

    enum NextWatch: Equatable {
        /// Continues a history that is known to be the store's.
        case unbroken(seconds: Int64)
        /// Until the list that is due.
        case resumed(seconds: Int64)
        case listInstead
    }

    /// Only a watch that its server has ended in order may be renewed.
    mutating func watchEnded(isOrderly: Bool) {
        isCurrent = false
        if !isOrderly { renewalSecond = nil }
    }

    /// Whether the next watch resumes one that has ended, and the server's epochs could prove it sound.
    var needsEpochs: Bool { hasWatchedSinceList && epoch != nil }

    /// While no watch was open the store may have been reverted, and have reached the same revision
    /// by other writes. Unless its epochs rule that out, only a list shows it. Large selections put that off
    /// in proportion to their size, so that the nodes of a large cluster do not all list at a failover.
    mutating func nextWatch(
        now: Int64, isUrgent: Bool, after version: Int64 = 0, epochs: KeelsonV1.EpochList? = nil
    ) -> NextWatch {
        let isOnTime: Bool = renewalSecond.take().map { (0...2).contains(now - $0) } ?? false
        let isProven: Bool = epoch.map { epochs?.contains(version, of: $0) == true } ?? false
        guard hasWatchedSinceList, !isOnTime, !isProven, !PlantedBug.resumesWatchesBlindly.isActive
        else {
            let seconds: Int64 = .random(in: 1_800..<3_600)
            renewalSecond = now + seconds
            if exchange(&hasWatchedSinceList, with: true), let newest = epochs?.items.last {
                // A revert may have undone writes of the node that the watch never showed. It finds
                // those by reading its pods from the cache again.
                if isUrgent, epoch != newest.id { expireWatchers() }
                epoch = newest.id
            }
            return .unbroken(seconds: seconds)
        }
        epoch = nil
        let count: Int = objects?.count ?? 0
        guard !isUrgent, count > Self.smallCountMax else { return .listInstead }
        let due: Int64 = relistSecond ?? now + Int64(Int.random(in: count / 4...count / 2))
        relistSecond = due
        return now < due ? .resumed(seconds: due - now) : .listInstead
    }

    static func key(of object: JSON) -> String {
        "\(Resource(object).namespace)/\(Resource(object).name)"
    }

    /// A list has shown that the server has the same.
    mutating func confirm() { (hasWatchedSinceList, relistSecond) = (false, nil) }

    /// A list has followed this response at once.
    mutating func listed(in epochs: KeelsonV1.EpochList?) { epoch = epochs?.items.last?.id }

    /// Local watches have to list again.
    mutating func replace(with list: [JSON], version: Int64) {
        let new: [String: Bytes] = Dictionary(list.map { (Self.key(of: $0), $0.encoded) }) { $1 }
        confirm()
        isUnsaved = isUnsaved || new != objects
        (objects, self.version, floor, recent) = (new, version, version, [])
        expireWatchers()
    }

    mutating func expireWatchers() {
        for watcher in exchange(&watchers, with: [:]).values { Self.expire(watcher) }
    }

    mutating func apply(_ event: ObjectEvent, version: Int64) {
        let (type, object): (String, JSON)
        switch event {
        case .added(let new): (type, object) = ("ADDED", new)
        case .modified(let new): (type, object) = ("MODIFIED", new)
        case .deleted where PlantedBug.cacheDropsDeletions.isActive: return
        case .deleted(let old): (type, object) = ("DELETED", old)
        case .bookmark: return
        }
        let encoded: Bytes = object.encoded
        objects?[Self.key(of: object)] = type == "DELETED" ? nil : encoded
        (self.version, isUnsaved) = (max(self.version, version), true)
        let line: Bytes = Bytes("{\"type\":\"\(type)\",\"object\":".utf8) + encoded + "}\n".utf8
        recent.append((version, line))
        if recent.count > Self.recentMax { floor = recent.removeFirst().version }
        for (id, watcher) in watchers {
            // One that has fallen behind resumes, or lists again.
            guard case .enqueued = watcher.yield(line) else {
                watcher.finish()
                watchers[id] = nil
                continue
            }
        }
    }

    mutating func add(_ watcher: AsyncStream<Bytes>.Continuation, id: Int, after start: Int64) {
        guard objects != nil, (floor...max(floor, version)).contains(start) else {
            return Self.expire(watcher)
        }
        for change in recent where change.version > start { watcher.yield(change.line) }
        watchers[id] = watcher
    }

    var hasReaders: Bool { !watchers.isEmpty || !waiters.isEmpty }

    /// Forgets the watches that were closed.
    mutating func prune() {
        watchers = watchers.filter {
            if case .enqueued = $0.value.yield([]) { true } else { false }
        }
    }

    /// A list, as the API sends it.
    func list(where isWanted: (_ key: String, _ object: Bytes) -> Bool) -> Bytes {
        var body: Bytes = Bytes(
            "{\"metadata\":{\"resourceVersion\":\"\(version)\"},\"items\":[".utf8)
        let wanted: [Bytes] = (objects ?? [:]).filter(isWanted).sorted { $0.key < $1.key }.map(
            \.value)
        for (index, object) in wanted.enumerated() {
            if index > 0 { body.append(UInt8(ascii: ",")) }
            body += object
        }
        return body + "]}".utf8
    }

    private static func expire(_ watcher: AsyncStream<Bytes>.Continuation) {
        let status: JSON = [
            "kind": "Status", "status": "Failure", "code": 410, "reason": "Expired",
            "message": "the node's cache has listed again",
        ]
        watcher.yield((["type": "ERROR", "object": status] as JSON).encoded + "\n".utf8)
        watcher.finish()
    }
}
