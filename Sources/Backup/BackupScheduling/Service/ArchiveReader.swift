internal import BackupArchive
internal import BackupPlan
internal import Environment
internal import ObjectHistory
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// Reads objects and changes from one cluster's snapshots and segments, and keeps what it has read
/// last. It blocks, and is for one thread at a time.
final class ArchiveReader {
    private static let cacheBytesMax: Int = 64 << 20
    /// Within the API server's timeout. The next request goes on from the cache.
    static let replayTimeMax: Duration = .seconds(45)
    private static let pageTimeMax: Duration = .seconds(3)

    private let store: any BackupStore
    private let cluster: String
    private let ancestors: [String]
    private let keys: BackupKeys
    private let onFault: @Sendable (BackendError) -> Never
    private var listed: Timeline?
    private var base: (name: SnapshotName, image: BackupImage)?
    private var cache: [String: [DatedEvent]] = [:]
    private var cacheBytes: Int = 0

    /// - Parameter onFault: told if a scratch file cannot be read, and must end the process.
    init(
        _ store: any BackupStore, cluster: String, ancestors: [String] = [], keys: BackupKeys,
        onFault: @escaping @Sendable (BackendError) -> Never
    ) {
        (self.store, self.cluster, self.keys, self.onFault) = (store, cluster, keys, onFault)
        self.ancestors = ancestors
    }

    /// Retention may have removed a file since it was listed. The work then starts again on a new listing.
    func relistingAfterRetention<Value>(_ work: (ArchiveReader) throws -> Value) throws -> Value {
        for _ in 0..<2 {
            do { return try work(self) } catch DiskError.notFound { listed = nil }
        }
        return try work(self)
    }

    func revision(at time: Int64) throws -> Revision {
        let timeline: Timeline = try timeline()
        guard let snapshot = timeline.snapshots.last(where: { $0.milliseconds <= time }) else {
            throw APIFailure.expired("the backup of that time has been removed")
        }
        let chain: [SegmentName] = timeline.chain(after: snapshot.revision, through: Revision(.max))
        guard let segment = chain.first(where: { $0.milliseconds > time }) else {
            let reached: Revision = chain.last?.last ?? snapshot.revision
            guard reached == timeline.newestRevision else { throw Self.gap(after: reached) }
            return reached
        }
        let later: DatedEvent? = try events(in: segment).first { $0.milliseconds > time }
        return max(snapshot.revision, later?.revision.previous ?? segment.last)
    }

    func state(atOrBefore moment: Moment) throws -> DatedRevision? {
        let timeline: Timeline = try timeline()
        func isReached(_ revision: Revision, _ milliseconds: Int64) -> Bool {
            switch moment {
            case .revision(let last): revision <= last
            case .time(let last): milliseconds <= last
            }
        }
        guard let base = timeline.snapshots.last(where: { isReached($0.revision, $0.milliseconds) })
        else { return nil }
        var state: DatedRevision = DatedRevision(base.revision, milliseconds: base.milliseconds)
        for segment in timeline.chain(after: base.revision, through: Revision(.max)) {
            guard isReached(segment.last, segment.milliseconds) else {
                let last: DatedEvent? = try events(in: segment).last {
                    $0.revision > base.revision && isReached($0.revision, $0.milliseconds)
                }
                return last.map { DatedRevision($0.revision, milliseconds: $0.milliseconds) }
                    ?? state
            }
            state = DatedRevision(segment.last, milliseconds: segment.milliseconds)
        }
        return state
    }

    func keyValues(
        _ selection: KeySelection, at revision: Revision, within timeMax: Duration = replayTimeMax
    ) throws -> [KeyValue] {
        let deadline: ContinuousClock.Instant = .now + timeMax
        let timeline: Timeline = try timeline()
        guard let snapshot = timeline.snapshots.last(where: { $0.revision <= revision }) else {
            throw APIFailure.expired("the backup of r\(revision) has been removed")
        }
        let chain: [SegmentName] = timeline.chain(after: snapshot.revision, through: revision)
        let reached: Revision = chain.last?.last ?? snapshot.revision
        guard reached >= revision else { throw Self.gap(after: reached) }
        var (found, byteCount): ([Bytes: KeyValue], Int) = ([:], 0)
        func set(_ key: Bytes, _ value: KeyValue?) throws {
            guard selection.includes(key, revision) else { return }
            byteCount += (value?.value.count ?? 0) - (found[key]?.value.count ?? 0)
            found[key] = value
            guard byteCount <= KeySelection.bytesMax else { throw KeySelection.tooLarge }
        }
        let image: BackupImage = try image(snapshot)
        for range in selection.ranges {
            let end: Bytes = range.isSingleKey ? range.key + [0] : range.end
            var reader: BackupReader = BackupReader(
                image, range: KeyRange(key: range.key, end: end))
            while let stored = reader.next() { try set(stored.key, stored) }
        }
        for segment in chain {
            guard ContinuousClock.now < deadline else {
                throw APIFailure.timeout("the backup is still being read: try again")
            }
            for change in try events(in: segment)
            where change.revision > snapshot.revision && change.revision <= revision {
                let stored: KeyValue = change.event.keyValue
                try set(stored.key, change.event.kind == .put ? stored : nil)
            }
        }
        return found.values.sorted { $0.key.lexicographicallyPrecedes($1.key) }
    }

    /// Segments have no previous values. An earlier change in the page has them, or else the state
    /// before the page.
    func changes(_ selection: KeySelection, in revisions: ClosedRange<Revision>, limit: Int) throws
        -> ChangePage
    {
        var page: ChangePage = try scan(selection, in: revisions, limit: limit)
        var firsts: [Bytes: Int] = [:]
        for (index, change) in page.events.enumerated() {
            firsts[change.event.keyValue.key] = index
        }
        firsts = firsts.filter {
            page.events[$0.value].event.kind == .put && !page.events[$0.value].event.isCreate
                && $0.key != AuthorRecordingClient.key
        }
        guard !firsts.isEmpty, let start = page.events.last?.revision else { return page }
        let changed: KeySelection = KeySelection(ranges: firsts.keys.map { KeyRange(key: $0) }) {
            [firsts] key, _ in firsts[key] != nil
        }
        // Without them, these changes are listed without their fields.
        let states: [KeyValue]? = try? keyValues(
            changed, at: start.previous, within: Self.pageTimeMax * 3)
        for state in states ?? [] {
            if let index = firsts[state.key] { page.events[index].event.previous = state }
        }
        return page
    }

    private func scan(_ selection: KeySelection, in revisions: ClosedRange<Revision>, limit: Int)
        throws
        -> ChangePage
    {
        let segments: [SegmentName] = try timeline().segments
        let deadline: ContinuousClock.Instant = .now + Self.pageTimeMax
        var page: ChangePage = ChangePage()
        var (unread, byteCount): (Revision, Int) = (revisions.upperBound, 0)
        for segment in segments.reversed()
        where segment.first <= unread && segment.last >= revisions.lowerBound {
            if segment.last < unread { page.gaps.append(segment.last.next...unread) }
            for change in try events(in: segment).reversed()
            where change.revision <= unread && change.revision >= revisions.lowerBound
                && selection.includes(change.event.keyValue.key, change.revision)
            {
                if page.events.count >= limit || byteCount > KeySelection.bytesMax,
                    page.events.last?.revision != change.revision
                {
                    page.next = change.revision
                    return page
                }
                page.events.append(change)
                byteCount += change.byteCount
            }
            unread = segment.first.previous
            if unread >= revisions.lowerBound, ContinuousClock.now > deadline {
                page.next = unread
                return page
            }
        }
        if unread >= revisions.lowerBound { page.gaps.append(revisions.lowerBound...unread) }
        return page
    }

    private static func gap(after reached: Revision) -> APIFailure {
        .expired("the backup has a gap there: it lacks the changes after r\(reached)")
    }

    /// Lists only the segments that are new.
    private func timeline() throws -> Timeline {
        let snapshots: [SnapshotName] = try store.scheduledSnapshots()
            .filter { $0.cluster == cluster || ancestors.contains($0.cluster) }
        guard let oldest = snapshots.map(\.revision).min() else {
            throw APIFailure.expired("the backup has no snapshot yet")
        }
        // The limit on disk space removes segments whose snapshots stay.
        if store.localDisk != nil, let first = listed?.segments.first,
            try store.size(of: first.text) == nil
        {
            listed = nil
        }
        let known: [SegmentName] = (listed?.segments ?? []).filter { $0.last > oldest }
        let end: Revision = known.map(\.last).max() ?? oldest
        let added: [SegmentName] = try store.segments(of: cluster, from: end)
            .filter { $0.last > end }
        let timeline: Timeline = Timeline(snapshots: snapshots, segments: known + added)
        listed = timeline
        return timeline
    }

    private func image(_ name: SnapshotName) throws -> BackupImage {
        if let base, base.name == name { return base.image }
        base = nil
        var local: LocalSnapshot = try store.fetch(name.text, keys: keys)
        if store.localDisk != nil, !PackHeader.isPack(try store.start(of: name.text)) {
            // A failed read ends the process, which a backup directory on NFS must not cause.
            let copy: ScratchFile = try ScratchFile(calling: local.path)
            try store.read(name.text, count: nil) { try copy.append($0) }
            local = LocalSnapshot(copy)
        }
        let image: BackupImage = try BackupImage(
            path: local.path, disk: local.disk, onFault: onFault)
        base = (name, image)
        return image
    }

    private func events(in segment: SegmentName) throws -> [DatedEvent] {
        if let cached = cache[segment.text] { return cached }
        let events: [DatedEvent] = try store.changes(in: segment, keys: keys).flatMap { change in
            change.events.map { DatedEvent($0, milliseconds: change.milliseconds) }
        }
        cacheBytes += Self.size(of: events)
        // Arbitrary eviction keeps a part of a scan that is larger than the cache.
        while cacheBytes > Self.cacheBytesMax, let evicted = cache.popFirst() {
            cacheBytes -= Self.size(of: evicted.value)
        }
        cache[segment.text] = events
        return events
    }

    private static func size(of events: [DatedEvent]) -> Int {
        events.reduce(256) { $0 + $1.byteCount + 320 }
    }
}
