internal import APIClient
internal import BackupScheduling
internal import Logging
internal import Objects
internal import Primitives
internal import ResourceModel
internal import Synchronization

/// Keeps one resource of the mirror current, with one watch. Unlike an informer it holds no objects,
/// and resumes at a resource version of an earlier process.
struct ResourceFollower {
    /// The transport gives up 10 s later, so a silent connection is replaced within a minute.
    private static let watchSeconds: ClosedRange<Int> = 35...45

    private static let firstDelay: Duration = .milliseconds(200)
    /// A server that ends each watch at once must not be flooded.
    private static let shortestDelay: Duration = .milliseconds(100)

    private let watch: ClusterWatch
    private var position: Position
    private var wasListed: Bool
    /// When the last list, event or bookmark arrived.
    private var current: Int64
    /// The same, without bookmarks.
    private var delivered: Int64
    /// When the last watch or list ended.
    private var closed: Int64
    /// Whether the source may have been replaced since it was last heard.
    private var needsCheck: Bool = true
    private var saved: Int64 = 0

    private var name: String { position.resource.name }
    private var reader: ResourceReader { watch.reader(of: position.resource) }

    init(_ resource: RecordedResource, of watch: ClusterWatch) {
        self.watch = watch
        let known: Position? = watch.mirror.positions[resource.name]
        position =
            known.flatMap { $0.resource == resource ? $0 : nil } ?? Position(resource, at: "")
        wasListed = known != nil
        current = BackupService.now
        (delivered, closed) = (current, current)
    }

    /// Runs until the resource is gone or the task is cancelled; with `--once`, until it is listed.
    /// - Throws: if the scratch file fails.
    mutating func run() async throws {
        defer { watch.didTry(name) }
        var isOpen: Bool = false
        try await WatchLoop(retry: WatchRetry(firstDelay: Self.firstDelay)).run {
            let events: ObjectWatch? = try await open()
            isOpen = true
            return events
        } handle: { event in
            try record(event)
            return true
        } pause: { error, step in
            if exchange(&isOpen, with: false) { closed = BackupService.now }
            guard let error else { return Self.shortestDelay }
            guard let failure = error as? APIFailure else { throw error }
            // The audit has closed the watch.
            if watch.audit.isOutdated(name), !position.resourceVersion.isEmpty { return .zero }
            needsCheck = true
            return try await recover(from: failure, failures: step.attempts, delay: step.delay)
        }
    }

    /// - Returns: the time until the next attempt; nil for none.
    private mutating func recover(from failure: APIFailure, failures: Int, delay: Duration)
        async throws -> Duration?
    {
        if failure.code == 404 {
            guard let served = await watch.rediscover(position.resource) else {
                try watch.mirror.forget(name)
                watch.cover { $0.heard[name] = nil }
                watch.cover { $0.regain(name, at: BackupService.now) }
                return nil
            }
            if served != position.resource { position = Position(served, at: "") }
        }
        let start: Int64 = Coverage.gapStart(
            heard: current, delivered: delivered, failureCode: failure.code)
        if wasListed || failure.code != 403 { watch.cover { $0.lose(name, since: start) } }
        if failure.needsRelist {
            position.resourceVersion = ""
            if failures < 3 { return Self.shortestDelay }
        }
        // A Role never covers all that a cluster serves.
        let isExpected: Bool =
            !wasListed && watch.scope.namespaces.count == 1 && watch.scope.resources.isEmpty
        let reason: String =
            failure.code != 403
            ? failure.message : isExpected ? RecordingStatus.notPermitted : ClusterWatch.forbidden
        watch.cover { $0.unreadable[name] = reason }
        if failure.code == 403 || failures >= 3 {
            watch.didTry(name)
            guard watch.isContinuous else { return nil }
        }
        return failure.code == 403 || (failure.code == 401 && failures >= 3)
            ? .seconds(15)
            : delay
    }

    private mutating func list() async throws {
        await watch.beginList()
        defer { watch.endList() }
        var gone: Set<Bytes> = watch.mirror.keys(of: name)
        let began: Int64 = BackupService.now
        position.resourceVersion = try await reader.list { [self] changes in
            if !gone.isEmpty { gone.subtract(changes.lazy.map(\.key)) }
            // After a crash in between, neither the old position nor the new one fits the objects.
            try watch.mirror.apply(changes, of: name, reaching: wasListed ? position : nil)
        }
        try watch.mirror.apply(gone.map { ($0, nil, 0) }, of: name, reaching: position)
        (wasListed, needsCheck, current) = (true, false, BackupService.now)
        (delivered, closed) = (current, current)
        watch.audit.didList(name, at: began)
        watch.cover { $0.unchecked[name] = nil }
        watch.noteChange(of: name)
    }

    /// A server accepts a watch from a version that it has not reached, and says nothing until then.
    private func checkVersion() async throws(APIFailure) {
        guard let served = try await reader.version(), let own = Int64(position.resourceVersion),
            served < own
        else { return }
        throw APIFailure(410, .expired, "its resourceVersion went back from \(own) to \(served)")
    }

    private mutating func open() async throws -> ObjectWatch? {
        if watch.audit.isOutdated(name) { position.resourceVersion = "" }
        if position.resourceVersion.isEmpty { try await list() } else { try await checkVersion() }
        watch.didTry(name)
        guard watch.isContinuous else {
            watch.cover { $0.regain(name, at: BackupService.now) }
            return nil
        }
        let events: ObjectWatch = try await reader.watch(
            from: position.resourceVersion, seconds: Int.random(in: Self.watchSeconds))
        watch.cover { coverage in
            if BackupService.now - closed > 1_000 { coverage.lose(name, since: closed) }
            coverage.regain(name, at: BackupService.now)
            if needsCheck { coverage.unchecked[name] = coverage.unchecked[name] ?? current }
            coverage.hear(position, at: BackupService.now)
        }
        watch.audit.didOpen(events, of: name, doubtfulSince: needsCheck ? current : nil)
        needsCheck = false
        return events
    }

    private mutating func record(_ event: ObjectEvent) throws {
        current = BackupService.now
        defer { watch.cover { $0.hear(position, at: current) } }
        switch event {
        case .added(let object), .modified(let object): try record(object, isDeleted: false)
        case .deleted(let object): try record(object, isDeleted: true)
        case .bookmark(let version) where version > 0:
            position.resourceVersion = "\(version)"
            // Saving a bookmark writes a segment. An old position costs one more list after a restart, at worst.
            guard current - saved > 600_000 else { return }
            try watch.mirror.apply([], of: name, reaching: position)
            saved = current
        case .bookmark: break
        }
    }

    private mutating func record(_ object: JSON, isDeleted: Bool) throws {
        delivered = current
        position.resourceVersion = Resource(object).resourceVersion
        guard let change = reader.change(of: object, isDeleted: isDeleted) else { return }
        try watch.mirror.apply([change], of: name, reaching: position)
        watch.noteChange(of: name)
    }

}
