internal import Primitives
internal import ResourceModel
internal import StoreModel

/// Lists from the watch cache. A consistent list asks the store for its revision alone, and waits
/// until the cache has reached it.
extension ObjectReader {
    /// A list of more objects than this starts a cache of its resource, if there is none.
    static let uncachedListMax: Int64 = 1_000

    /// The latest objects; nil where the store is the better source.
    func consistentCachedPage(
        _ call: ResourceCall, _ options: ListOptions, _ filter: WatchFilter
    ) async throws(APIFailure) -> ListPage? {
        let keys: RegistryKeys = call.resource.keys
        // A conversion webhook that fails must fail the list, not stall it behind the cache.
        guard keys.conversion == nil else { return nil }
        // All nodes come at once, while the cache is being filled. Each would read the whole resource.
        if call.user.node != nil, filter.name == nil {
            return try await cachedPage(
                call, filter, atLeast: call.store.revision(of: keys), limit: options.limit)
        }
        let revision: Revision
        if try await caches.onLoop({ $0.known(keys) != nil }) {
            revision = try await call.store.revision(of: keys)
        } else {
            guard options.limit == 0 || filter.selector != nil else { return nil }
            let counted: Revised<RangeResponse> = try await call.store.range(
                RangeRequest(keys.range(namespace: filter.namespace), isCountOnly: true))
            guard counted.answer.count > Self.uncachedListMax else { return nil }
            revision = counted.revision
        }
        // A cache that lags or is still filling must not fail a list that the store can serve.
        return try? await cachedPage(
            call, filter, atLeast: revision, limit: options.limit, millisecondsMax: 3_000)
    }

    /// The response to a client that has all objects already; nil if their checksum is another.
    func confirmation(
        of checksum: String, _ call: ResourceCall, _ filter: WatchFilter, _ view: ObjectView
    ) async throws(APIFailure) -> Answer? {
        guard let given = UInt64(checksum) else {
            throw .badRequest("unlessChecksum must be a decimal number of 64 bits")
        }
        let page: ListPage = try await cachedPage(
            call, filter, atLeast: call.store.revision(of: call.resource.keys), limit: 0)
        let sum: UInt64 = page.objects.reduce(0) {
            $0
                &+ (StoredObject(view.bytes(of: $1))?.checksum(coversVersion: view.form == .object)
                    ?? 0)
        }
        let body: JSON = [
            "metadata": ["resourceVersion": .string("\(page.revision)")], "unchanged": true,
        ]
        return sum == given ? Answer(body: body.encoded) : nil
    }

    /// A later page; nil unless the resource is unchanged since the first one.
    func continuedCachedPage(
        _ call: ResourceCall, _ options: ListOptions, _ filter: WatchFilter, _ token: ContinueToken
    ) async throws(APIFailure) -> ListPage? {
        let keys: RegistryKeys = call.resource.keys
        guard token.revision > .zero, WatchFilter(namespace: filter.namespace).covers(token.after)
        else { return nil }
        let entries: SortedEntries.Cursor? = try await caches.onLoop { caches in
            guard let cache = caches.known(keys), cache.revision >= token.revision,
                cache.events(after: token.revision)?.isEmpty == true
            else { return nil }
            return cache.entries(in: filter.namespace, after: token.after)
        }
        guard let entries else { return nil }
        // A token expires with its revision, as in Kubernetes. The store then gives the error.
        let probe: RangeRequest = RangeRequest(
            KeyRange(key: keys.prefix(namespace: nil)), revision: token.revision)
        guard (try? await call.store.client.range(probe, isSerializable: true)) != nil else {
            return nil
        }
        return ListPage(entries, filter, limit: options.limit, at: token.revision)
    }

    func cachedPage(
        _ call: ResourceCall, _ filter: WatchFilter, atLeast revision: Revision, limit: Int64,
        millisecondsMax: Int64 = .max
    ) async throws(APIFailure) -> ListPage {
        let keys: RegistryKeys = call.resource.keys
        try await freshCache(
            call, atLeast: max(Revision(1), revision), millisecondsMax: millisecondsMax)
        let state: (SortedEntries.Cursor, Revision)? = try await caches.onLoop { caches in
            caches.known(keys).map { ($0.entries(for: filter), $0.revision) }
        }
        // It may have ended since: that must not look as if there were no objects.
        guard let (entries, current) = state else {
            throw .serviceUnavailable("the resource is no longer served")
        }
        return ListPage(entries, filter, limit: limit, at: current)
    }
}

extension ListPage {
    /// - Parameter entries: already limited to the filter's namespace.
    fileprivate init(
        _ entries: SortedEntries.Cursor, _ filter: WatchFilter, limit: Int64, at revision: Revision
    ) {
        self.init(objects: [], revision: revision, isCached: true)
        var entries: SortedEntries.Cursor = entries
        let named: WatchFilter? = filter.name.map { WatchFilter(name: $0) }
        let selector: ObjectSelector? = filter.selector
        func isChosen(_ entry: ResourceCache.Entry) -> Bool {
            named?.covers(entry.place) != false && selector?.matches(entry.object) != false
        }
        let mask: SelectorValues.Mask = selector?.mask ?? SelectorValues.Mask()
        var bytes: Int = 0
        while let entry = entries.next(mask: mask, where: isChosen) {
            objects.append(entry.object)
            bytes += entry.object.bytes.count
            guard limit > 0, Int64(objects.count) == limit || bytes >= Self.bytesMax,
                !entries.isEmpty
            else { continue }
            continueToken = ContinueToken(revision: revision, after: entry.place).text
            if named == nil, selector == nil { remaining = Int64(entries.count) }
            return
        }
    }
}
