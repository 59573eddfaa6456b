internal import HostSystem
internal import NIOCore
internal import Primitives
internal import ResourceModel
internal import StoreModel

extension ObjectReader {
    /// Changes that a watch may have to catch up with from the store's history, and the bytes in
    /// them.
    private static let historyMax = 20_000
    private static let historyBytesMax = 32 << 20
    /// Seconds after which a watch ends if its client names no time; up to twice as many.
    private static let watchSecondsMin: Int64 = 1_800
    /// Begins a watch: from now on its session writes to the stream.
    func watch(_ call: ResourceCall, _ exchange: Exchange) async throws(APIFailure) {
        let options = try ListOptions(call.request.query)
        let keys = call.resource.keys
        let seconds = Int64(
            surroundings.random() % UInt64(Self.watchSecondsMin)) + Self.watchSecondsMin
        let filter = try filter(call, options)
        let wish = WatchSession.Wish(
            filter: filter, view: try encoder.view(call), allowsBookmarks: options.allowsBookmarks,
            // Each node has a dozen watches, and gives one up after a minute of silence.
            bookmarkMilliseconds: surroundings.bookmarkMilliseconds * (call.user.node == nil ? 1 : 4),
            bookmarkPhase: UInt32(truncatingIfNeeded: call.user.node?.hashValue ?? 0),
            marksEndOfInitial: options.sendsInitialEvents == true,
            timeoutSeconds: options.timeoutSeconds.flatMap { $0 == 0 ? nil : $0 } ?? seconds)
        var wanted = Revision(max(1, options.resourceVersion ?? 0))
        if options.resourceVersion == nil { wanted = try await call.store.revision(of: keys) }
        let isFromVersion = (options.resourceVersion ?? 0) > 0
        let startsWithState = options.sendsInitialEvents ?? !isFromVersion
        if startsWithState, let version = options.resourceVersion, version > 0 {
            let current = try await call.store.revision(of: keys)
            guard version <= current.rawValue else {
                throw .tooLargeResourceVersion(version, current: current.rawValue)
            }
        }
        let startsNow = startsWithState || !isFromVersion
        try await freshCache(call, atLeast: startsNow ? wanted : Revision(1))
        if startsNow {
            let isOpen = try await caches.onLoop { caches in
                begin(exchange, caches, call.resource, wish) { cache in
                    WatchSession.Start(
                        initial: startsWithState
                            ? cache.entries(for: wish.filter) : SortedEntries.Cursor(),
                        number: cache.nextNumber, after: cache.revision)
                }
            }
            guard isOpen else { throw .busy }
            return
        }
        if call.user.node != nil, !PlantedBug.resumesWatchesBlindly.isActive {
            try await refuseFuture(wanted, call)
        }
        try await follow(exchange, call, wish, after: wanted)
    }

    /// A node that is ahead of the store has followed a history that was reverted.
    private func refuseFuture(_ revision: Revision, _ call: ResourceCall) async throws(APIFailure) {
        let keys: RegistryKeys = call.resource.keys
        let cached: Revision? = try await caches.onLoop { $0.known(keys)?.revision }
        guard (cached ?? .zero) < revision else { return }
        let current: Revision = try await call.store.revision(of: keys)
        guard current < revision else { return }
        throw .expired("resource version \(revision) is ahead of the store (\(current))")
    }

    /// Begins a watch behind a revision, with the store's history where the cache's window begins
    /// later.
    private func follow(
        _ exchange: Exchange, _ call: ResourceCall, _ wish: WatchSession.Wish,
        after revision: Revision
    ) async throws(APIFailure) {
        let resource = call.resource
        let keys = resource.keys
        var history: [Change] = []
        var known = revision
        for _ in 0..<8 {
            let (changes, from) = (history, known)
            let state = try await caches.onLoop { caches -> (isOpen: Bool, windowStart: Revision)? in
                guard let cache = caches.known(keys) else { return nil }
                guard let number = cache.number(after: from) else {
                    return (false, cache.windowStart)
                }
                let events = changes.map(\.event)
                // The cache may be behind the history: what is in both still comes to it.
                let isOpen = begin(exchange, caches, resource, wish) { _ in
                    WatchSession.Start(history: events[...], number: number, after: from)
                }
                return (isOpen, .zero)
            }
            guard let state else { throw .serviceUnavailable("the resource is no longer served") }
            if state.windowStart == .zero {
                guard state.isOpen else { throw .busy }
                return
            }
            guard call.user.node == nil else {
                try await extendWindow(call, to: revision)
                continue
            }
            known = try await readHistory(
                call, after: known, until: state.windowStart, into: &history)
        }
        throw .expired("too old resource version: \(revision) (\(known))")
    }

    /// After a restart or a failover all nodes resume at once. They share one read of the history,
    /// and list again where it does not fit in the window.
    private func extendWindow(_ call: ResourceCall, to start: Revision) async throws(APIFailure) {
        let keys: RegistryKeys = call.resource.keys
        let ticket: WriteQueues.Ticket = await writeQueues.acquire(.history(keys), on: loop)
        defer { writeQueues.release(ticket) }
        let window: (start: Revision, mayExtend: Bool)? = try await caches.onLoop { caches in
            caches.known(keys).map { ($0.windowStart, $0.mayExtend(to: start)) }
        }
        guard let window, start < window.start else { return }
        guard window.mayExtend else {
            throw .expired("too old resource version: \(start) (\(window.start))")
        }
        var (history, end): ([Change], Revision) = ([], start)
        do throws(APIFailure) {
            end = try await readHistory(
                call, after: start, until: window.start, countMax: ResourceCache.eventsMax,
                into: &history)
        } catch {
            guard error.code == 410 else { throw error }
            history = []
        }
        // Thousands of watches are to select among them.
        let fields: SelectorValues.Fields? = SelectorValues.fields(of: keys)
        func cached(_ object: VersionedObject) -> VersionedObject {
            var object: VersionedObject = object
            object.selectorValues = SelectorValues(of: object.bytes, fields: fields)
            object.lastProjection = LastProjection(in: keys)
            return object
        }
        let changes: [Change] = history.map {
            Change(
                revision: $0.revision, place: $0.place, object: $0.object.map(cached),
                previous: $0.previous.map(cached))
        }
        try await caches.onLoop { [end] caches in
            caches.known(keys)?.extend(with: changes.map(\.event), after: start, until: end)
        }
    }

    /// On the loop. Answers false where there are too many watches, and where the resource has
    /// ended or changed since it was found: those who watched it then have been sent away, and
    /// nobody would end this watch.
    private func begin(
        _ exchange: Exchange, _ caches: CacheDirectory, _ resource: ServedResource,
        _ wish: WatchSession.Wish, _ start: (ResourceCache) -> WatchSession.Start
    ) -> Bool {
        guard registry.serves(resource), let cache = caches.known(resource.keys),
            let permit = caches.watchPermits.permit(for: exchange.inlet.value.client)
        else { return false }
        let inlet = exchange.inlet.value
        let session = WatchSession(
            stream: inlet.stream, wish: wish, cache: cache, loop: loop, start: start(cache))
        session.permit = permit
        if inlet.handOver(to: session) { session.begin(headers: exchange.flowHeaders) }
        return true
    }

    /// A change read from the store's history.
    private struct Change: Sendable {
        var revision: Revision
        var place: String
        var object: VersionedObject?
        var previous: VersionedObject?

        /// Bytes that it holds.
        var bytes: Int { (object?.bytes.count ?? 0) + (previous?.bytes.count ?? 0) }

        var event: CacheEvent {
            CacheEvent(revision: revision, place: place, object: object, previous: previous)
        }
    }

    /// Reads the changes between two revisions; answers up to where it has read.
    private func readHistory(
        _ call: ResourceCall, after start: Revision, until end: Revision,
        countMax: Int = historyMax, into history: inout [Change]
    ) async throws(APIFailure) -> Revision {
        let keys = call.resource.keys
        var request = WatchRequest(keys.range(namespace: nil), startRevision: start.next)
        request.wantsPrevious = true
        let watch = call.store.client.watch(request)
        defer { watch.close() }
        watch.requestProgress()
        var bytes = history.reduce(0) { $0 + $1.bytes }
        do throws(KeyValueFailure) {
            while let batch = try await watch.next() {
                // At the first revision that is left nobody knows what was there before, and so
                // whether a watcher has to be told that it is gone.
                let isCut = batch.events.contains { event in
                    event.previous == nil
                        && event.keyValue.createRevision != event.keyValue.modRevision
                }
                if isCut { throw .watchCompacted(floor: batch.revision) }
                let changes = batch.events.map { event in
                    Change(
                        revision: event.keyValue.modRevision,
                        place: keys.place(of: event.keyValue.key),
                        object: event.kind == .put
                            ? ObjectStore.object(event.keyValue).checked : nil,
                        previous: event.previous.map { ObjectStore.object($0).checked })
                }
                // Only a list tells what has become of it; see `ResourceCache.apply`.
                let isMended = changes.contains { $0.previous?.isReadable == false }
                if isMended { throw .watchCompacted(floor: batch.revision) }
                history += changes
                bytes += changes.reduce(0) { $0 + $1.bytes }
                guard history.count <= countMax, bytes <= Self.historyBytesMax else {
                    break
                }
                if batch.revision >= end { return batch.revision }
                watch.requestProgress()
            }
        } catch .watchCompacted(let floor) {
            throw .expired("too old resource version: \(start) (\(floor))")
        } catch {
            throw APIFailure(error)
        }
        throw .expired("too old resource version: \(start) (\(end))")
    }
}
