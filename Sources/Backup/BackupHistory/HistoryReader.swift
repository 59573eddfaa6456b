internal import APIServer
internal import HostSystem
internal import ObjectHistory
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import Synchronization

/// Reads the past: from the store's own history, and before that from the continuous backup.
final class HistoryReader: Sendable {
    /// How far back history goes.
    struct Reach {
        var store: DatedRevision
        var archive: DatedRevision?
        /// Why the archive cannot be read.
        var warning: String?

        var oldest: DatedRevision {
            archive.flatMap { $0.revision < store.revision ? $0 : nil } ?? store
        }
    }

    static let everything: KeyRange = KeyRange(
        key: Bytes(RegistryKeys.root.utf8), end: Bytes("/registry0".utf8))
    private static let scanSecondsMax: Int = 50

    private let client: any KeyValueClient
    let archive: (any HistoryArchive)?
    private let clock: Mutex<RevisionClock> = Mutex(RevisionClock())

    init(client: any KeyValueClient, archive: (any HistoryArchive)?) {
        (self.client, self.archive) = (client, archive)
    }

    static var nowMilliseconds: Int64 { HostClock.now() / 1_000_000 }

    /// Dates revisions until the task is cancelled.
    func run() async {
        repeat {
            let watch: any KeyValueWatch = client.watch(WatchRequest(Self.everything))
            // After a failure, what was missed is dated by the next mark.
            while let batch = try? await watch.next() {
                clock.withLock { $0.note(batch.revision, at: Self.nowMilliseconds) }
                // A burst of writes shares one wake-up.
                try? await Task.sleep(for: .milliseconds(5))
            }
            watch.close()
        } while (try? await Task.sleep(for: .seconds(1))) != nil
    }

    /// In place of `run`, for a store that does not change.
    func note(_ state: DatedRevision) {
        clock.withLock { $0.note(state.revision, at: state.milliseconds) }
    }

    func newest() async throws(APIFailure) -> Revision {
        let probe: RangeRequest = RangeRequest(KeyRange(key: Self.everything.key))
        return try await ObjectStore(client: client).range(probe).revision
    }

    func reach() async throws(APIFailure) -> Reach {
        guard let first = clock.withLock({ $0.first }) else {
            throw .serviceUnavailable("the server is starting", retryAfterSeconds: 1)
        }
        var reach: Reach = Reach(store: first)
        if try await stored([KeyRange(key: Self.everything.key)], at: first.revision) == nil {
            reach.store = dated(try await compactionFloor(above: first.revision))
        }
        do {
            reach.archive = try await archive?.oldest()
        } catch {
            reach.warning = error.message
        }
        return reach
    }

    /// - Throws: 410 for a moment before the reach, 400 for one in the future.
    func revision(of moment: Moment, _ reach: Reach) async throws(APIFailure) -> Revision {
        let newest: Revision = try await newest()
        switch moment {
        case .revision(let revision):
            guard revision <= newest else {
                throw .badRequest("\(moment) is in the future: the newest revision is r\(newest)")
            }
            if revision >= reach.oldest.revision { return revision }
            // A snapshot without segments has one revision. The error names the reach in any case.
            guard (try? await archive?.state(atOrBefore: moment))?.revision == revision else {
                throw Self.tooOld(moment, reach)
            }
            return revision
        case .time(let time):
            let now: Int64 = Self.nowMilliseconds
            // Most likely a local time written as UTC.
            guard time <= now + 60_000 else {
                throw .badRequest(
                    "\(moment) is in the future: it is \(Moment.time(milliseconds: now)) now")
            }
            if time >= now { return newest }
            if let known = clock.withLock({ $0.revision(at: time) }) {
                guard known >= reach.oldest.revision else { throw Self.tooOld(moment, reach) }
                return known
            }
            guard let archive, let start = reach.archive, time >= start.milliseconds else {
                throw Self.tooOld(moment, reach)
            }
            return try await archive.revision(at: time)
        }
    }

    /// The state at a moment, or else the last one before it that a snapshot has.
    /// - Returns: for an exact time, that time.
    func state(atOrBefore moment: Moment, _ reach: Reach) async throws(APIFailure)
        -> (DatedRevision, isExact: Bool)
    {
        do throws(APIFailure) {
            let revision: Revision = try await revision(of: moment, reach)
            if case .time(let time) = moment {
                // The revision may lie in a gap of the backup.
                let readable: Revision? =
                    revision >= reach.store.revision
                    ? revision : try await archive?.state(atOrBefore: .revision(revision))?.revision
                if readable == revision {
                    return (DatedRevision(revision, milliseconds: time), true)
                }
            }
            if revision >= reach.store.revision { return (dated(revision), true) }
        } catch {
            guard error.code == 410 else { throw error }
        }
        do throws(APIFailure) {
            if let state = try await archive?.state(atOrBefore: moment) {
                return (state, moment == .revision(state.revision))
            }
        } catch {
            guard error.code == 410 else { throw error }
        }
        throw Self.tooOld(moment, reach)
    }

    func keyValues(_ selection: KeySelection, at revision: Revision, _ reach: Reach)
        async throws(APIFailure) -> [KeyValue]
    {
        if let found = try await stored(selection.ranges, at: revision) {
            return found.filter { selection.includes($0.key, revision) }
        }
        guard let archive,
            try await reach.archive == nil
                ? archive.state(atOrBefore: .revision(revision))?.revision == revision : true
        else {
            throw Self.tooOld(.revision(revision), try await self.reach())
        }
        return try await archive.keyValues(selection, at: revision)
    }

    /// The newest changes after one revision and through another.
    func changes(
        _ selection: KeySelection, after: Revision, through: Revision, limit: Int, _ reach: Reach
    ) async throws(APIFailure) -> ChangePage {
        let first: Revision = max(after, reach.oldest.revision).next
        let (border, last): (Revision, Revision) = (reach.store.revision, through)
        var page: ChangePage = ChangePage()
        if max(first, border.next) <= last {
            page = try await storedChanges(selection, in: max(first, border.next)...last, limit)
        }
        guard page.next == nil, let archive, first <= min(border, last) else { return page }
        guard page.events.count < limit else {
            page.next = border
            return page
        }
        var older: ChangePage = try await archive.changes(
            selection, in: first...min(border, last), limit: limit - page.events.count)
        older.events = page.events + older.events
        return older
    }

    /// The users who made some revisions. Controllers' revisions have none.
    func authors(of revisions: Set<Revision>, _ reach: Reach) async throws(APIFailure) -> [Revision:
        WriteAuthor]
    {
        guard let first = revisions.min() else { return [:] }
        let selection = KeySelection(ranges: [KeyRange(key: AuthorRecordingClient.key)]) {
            $0 == AuthorRecordingClient.key && revisions.contains($1)
        }
        var authors: [Revision: WriteAuthor] = [:]
        var next: Revision? = revisions.max()
        while let last = next, last >= first {
            let page: ChangePage = try await changes(
                selection, after: Revision(first.rawValue - 1), through: last,
                limit: revisions.count + 1, reach)
            for change in page.events where change.event.kind != .delete {
                authors[change.revision] = WriteAuthor(decoding: change.event.keyValue.value)
            }
            next = page.next == last ? nil : page.next
        }
        return authors
    }

    func dated(_ revision: Revision) -> DatedRevision {
        let time: Int64? = clock.withLock { $0.milliseconds(of: revision) }
        return DatedRevision(revision, milliseconds: time ?? Self.nowMilliseconds)
    }

    private static func tooOld(_ moment: Moment, _ reach: Reach) -> APIFailure {
        let advice: String =
            reach.warning.map { "; " + $0 }
            ?? (reach.archive == nil
                ? "; a continuous backup (--backup-continuous) keeps more" : "")
        return .expired(
            "\(moment) is too long ago: history reaches back to \(reach.oldest.time) "
                + "(r\(reach.oldest.revision))\(advice)")
    }

    /// Nil if the store has compacted the revision.
    private func stored(_ ranges: [KeyRange], at revision: Revision) async throws(APIFailure)
        -> [KeyValue]?
    {
        var (found, byteCount): ([KeyValue], Int) = ([], 0)
        for var rest in ranges {
            while true {
                let page: RangeResponse
                do throws(KeyValueFailure) {
                    page = try await client.range(
                        .page(of: rest, at: revision),
                        isSerializable: false
                    ).answer
                } catch .store(.compacted) {
                    return nil
                } catch {
                    throw APIFailure(error)
                }
                found += page.keyValues
                byteCount += page.keyValues.reduce(0) { $0 + $1.value.count }
                guard byteCount <= KeySelection.bytesMax else { throw KeySelection.tooLarge }
                guard page.hasMore, let last = found.last else { break }
                rest.key = last.key + [0]
            }
        }
        return found
    }

    /// Only a watch is told the floor by a remote store.
    private func compactionFloor(above compacted: Revision) async throws(APIFailure) -> Revision {
        let watch: any KeyValueWatch = client.watch(
            WatchRequest(KeyRange(key: Self.everything.key), startRevision: compacted))
        defer { watch.close() }
        do throws(KeyValueFailure) {
            while try await watch.next() != nil {}
        } catch .watchCompacted(let floor) {
            return floor
        } catch {
            throw APIFailure(error)
        }
        throw .serviceUnavailable("the request was cancelled")
    }

    private func storedChanges(
        _ selection: KeySelection, in revisions: ClosedRange<Revision>, _ limit: Int
    ) async throws(APIFailure) -> ChangePage {
        var request: WatchRequest = WatchRequest(
            selection.ranges.count == 1 ? selection.ranges[0] : Self.everything,
            startRevision: revisions.lowerBound)
        request.wantsPrevious = true
        let watch: any KeyValueWatch = client.watch(request)
        defer { watch.close() }
        return try await withDiscardingTaskGroup { group -> Result<ChangePage, APIFailure> in
            group.addTask {
                // Without events, only a progress notice tells that the history has been read.
                for _ in 0..<Self.scanSecondsMax * 50 where !Task.isCancelled {
                    watch.requestProgress()
                    try? await Task.sleep(for: .milliseconds(20))
                }
                watch.close()
            }
            defer { group.cancelAll() }
            return await newestChanges(of: watch, selection, through: revisions.upperBound, limit)
        }.get()
    }

    private func newestChanges(
        of watch: any KeyValueWatch, _ selection: KeySelection, through last: Revision, _ limit: Int
    ) async -> Result<ChangePage, APIFailure> {
        var (kept, byteCount): (ArraySlice<DatedEvent>, Int) = ([], 0)
        var page: ChangePage = ChangePage()
        do throws(KeyValueFailure) {
            // The first batch only says that the watch is open.
            _ = try await watch.next()
            while let batch = try await watch.next() {
                for event in batch.events {
                    let revision: Revision = event.keyValue.modRevision
                    guard revision <= last, selection.includes(event.keyValue.key, revision) else {
                        continue
                    }
                    kept.append(DatedEvent(event, milliseconds: 0))
                    byteCount += kept[kept.endIndex - 1].byteCount
                    while let oldest = kept.first, oldest.revision < revision,
                        kept.count > limit || byteCount > KeySelection.bytesMax
                            || oldest.revision == page.next
                    {
                        byteCount -= kept.removeFirst().byteCount
                        page.next = oldest.revision
                    }
                }
                // A slice holds on to what it has dropped.
                if kept.startIndex > 0 { kept = Array(kept)[...] }
                guard batch.revision >= last else { continue }
                page.events = kept.reversed().map {
                    DatedEvent($0.event, milliseconds: dated($0.revision).milliseconds)
                }
                return .success(page)
            }
            return .failure(.timeout("reading the store's history took too long: name a resource"))
        } catch .watchCompacted {
            return .failure(.serviceUnavailable("history was compacted", retryAfterSeconds: 1))
        } catch {
            return .failure(APIFailure(error))
        }
    }
}
