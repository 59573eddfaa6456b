internal import NIOCore
internal import Primitives
package import ResourceModel
internal import StoreModel

extension ObjectReader {
    /// Keys read at once from the store while looking for objects that selectors choose.
    private static let selectionPage: Int64 = 1_000

    /// A page of the objects of a resource.
    func list(_ call: ResourceCall, _ exchange: Exchange) async throws(APIFailure) -> Outcome {
        let options = try ListOptions(call.request.query)
        let view = try encoder.view(call)
        let filter: WatchFilter = try filter(call, options)
        if let checksum = call.request.query["unlessChecksum"], options.continueToken == nil,
            let answer = try await confirmation(of: checksum, call, filter, view)
        {
            return .answer(answer)
        }
        let page = try await page(call, options, filter)
        exchange.seat?.listed(
            objects: page.objects.count, bytes: page.byteCount,
            isComplete: filter.selector == nil && options.continueToken == nil
                && page.continueToken == nil)
        guard page.byteCount > Exchange.streamedBytesMin, call.request.method != "HEAD" else {
            return .answer(Answer(body: view.bytes(of: page)))
        }
        try await exchange.stream(page, view, headers: call.warnings.headers)
        return .stream
    }

    /// What the address and the selectors choose.
    package func filter(_ call: ResourceCall, _ options: ListOptions) throws(APIFailure) -> WatchFilter {
        var filter = try selection(call, options)
        filter.namespace = call.address.namespace
        return filter
    }

    /// Finds the objects where the resourceVersion rules say.
    func page(
        _ call: ResourceCall, _ options: ListOptions, _ filter: WatchFilter
    ) async throws(APIFailure) -> ListPage {
        if let token = options.continueToken {
            if let page = try await continuedCachedPage(call, options, filter, token) {
                return page
            }
            return try await storedPage(call, options, filter, token.revision, after: token.after)
        }
        guard let version = options.resourceVersion else {
            if let page = try await consistentCachedPage(call, options, filter) { return page }
            return try await storedPage(call, options, filter, .zero)
        }
        // A limit makes the rest of the list come at the same revision, and so exact.
        let isExact =
            options.match == .exact || (options.match == nil && version > 0 && options.limit > 0)
        if isExact { return try await storedPage(call, options, filter, Revision(version)) }
        if version > 0 {
            let current = try await call.store.revision(of: call.resource.keys)
            guard version <= current.rawValue else {
                throw .tooLargeResourceVersion(version, current: current.rawValue)
            }
        }
        // As in Kubernetes, a limit does not apply here.
        return try await cachedPage(call, filter, atLeast: Revision(version), limit: 0)
    }

    /// Waits until the cache of a resource has everything up to a revision, for as long as the
    /// request may take.
    func freshCache(
        _ call: ResourceCall, atLeast revision: Revision, millisecondsMax: Int64 = .max
    ) async throws(APIFailure) {
        let keys = call.resource.keys
        let patience = TimeAmount.milliseconds(
            min(millisecondsMax, try call.request.query.patienceMilliseconds()))
        do {
            try await loop.flatSubmit { [loop, caches, registry] () -> EventLoopFuture<Void> in
                // It may have ended since it was found: nobody would close a cache of it again.
                let found = registry.contents.resource(
                    group: call.kind.group, version: call.kind.version,
                    resource: call.kind.resource)
                guard found != nil, let cache = caches.value.cache(keys) else {
                    return loop.makeFailedFuture(CacheClosed())
                }
                return cache.wait(for: revision, on: loop, atMost: patience)
            }.get()
        } catch is CacheBehind {
            throw .timeout("the store did not respond before the request's timeout")
        } catch {
            throw .serviceUnavailable("the resource is no longer served")
        }
    }

    /// A page from the store, all of it at one revision.
    private func storedPage(
        _ call: ResourceCall, _ options: ListOptions, _ filter: WatchFilter, _ at: Revision,
        after place: String? = nil
    ) async throws(APIFailure) -> ListPage {
        let keys = call.resource.keys
        let limit = options.limit
        var page = ListPage(objects: [], revision: at)
        var bytes: Int = 0
        var start = place.map { keys.prefix(namespace: nil) + Bytes($0.utf8) + [0] }
        let prefix = keys.prefix(namespace: filter.namespace)
        if let start, !start.starts(with: prefix) {
            throw .badRequest("continue key is not valid: it is of another namespace")
        }
        let isFiltered = filter.selector != nil || filter.name != nil
        let view = try encoder.view(call)
        let isParsed = filter.selector == nil && view.parsesObjects
        let readable = try await caches.onLoop { caches in caches.known(keys)?.readableRevisions }
        while true {
            let wanted = isFiltered || limit == 0
                ? Self.selectionPage : limit - Int64(page.objects.count)
            let answer = try await range(
                .page(
                    of: keys.range(namespace: filter.namespace, from: start), at: page.revision,
                    limit: min(wanted, Self.selectionPage)),
                options, isContinued: place != nil, call)
            if page.revision == .zero { page.revision = answer.revision }
            var last: KeyValue?
            for keyValue in answer.answer.keyValues {
                last = keyValue
                var object = ObjectStore.object(keyValue)
                if isFiltered, !chooses(filter, keyValue, object, keys) { continue }
                object = Self.checked(object, page.revision, readable, isParsed: isParsed)
                if filter.selector != nil, !object.isReadable { continue }
                page.objects.append(object)
                bytes += object.bytes.count
                if limit > 0, page.objects.count == limit { break }
            }
            guard let last else { return page }
            let isLastKey = last.key == answer.answer.keyValues.last?.key
            let hasMore = answer.answer.hasMore || !isLastKey
            let isLarge: Bool = bytes >= ListPage.bytesMax
            // Each client would hold a copy of its own.
            if isLarge, limit == 0, at == .zero, place == nil, keys.conversion == nil {
                page.objects = []
                return try await cachedPage(call, filter, atLeast: page.revision, limit: 0)
            }
            if limit > 0, page.objects.count == limit || isLarge, hasMore {
                page.continueToken =
                    ContinueToken(revision: page.revision, after: keys.place(of: last.key)).text
                if !isFiltered {
                    page.remaining =
                        answer.answer.count - Int64(answer.answer.keyValues.count)
                }
                return page
            }
            guard answer.answer.hasMore else { return page }
            start = last.key + [0]
        }
    }

    /// An object of a list as of `revision`. What was there while the cache knew all objects to be
    /// readable is not looked at again: that would cost more than to copy it.
    private static func checked(
        _ object: VersionedObject, _ revision: Revision, _ readable: ClosedRange<Revision>?,
        isParsed: Bool
    ) -> VersionedObject {
        guard let readable, readable.lowerBound <= revision,
            object.revision <= readable.upperBound
        else { return object.checked(isParsed: isParsed) }
        return object
    }

    private func chooses(
        _ filter: WatchFilter, _ keyValue: KeyValue, _ object: VersionedObject, _ keys: RegistryKeys
    ) -> Bool {
        filter.covers(keys.place(of: keyValue.key)) && filter.chooses(object)
    }

    /// Reads a range; of a list whose history is gone it says how to go on.
    private func range(
        _ request: RangeRequest, _ options: ListOptions, isContinued: Bool, _ call: ResourceCall
    ) async throws(APIFailure) -> Revised<RangeResponse> {
        do throws(KeyValueFailure) {
            return try await call.store.client.range(request, isSerializable: false)
        } catch .store(.futureRevision(let current)) {
            throw .tooLargeResourceVersion(
                request.revision.rawValue, current: current.rawValue)
        } catch .store(.compacted) {
            guard isContinued, let token = options.continueToken else {
                throw .expired("The resourceVersion for the provided list is too old.")
            }
            var failure = APIFailure.expired(
                "The provided continue parameter is too old to display a consistent list result. "
                    + "You can start a new list without the continue parameter, or use the "
                    + "continue token in this response to retrieve the remainder of the results. "
                    + "Continuing with the provided token results in an inconsistent list - "
                    + "objects that were created, modified, or deleted between the time the "
                    + "first chunk was returned and now may show up in the list.")
            failure.continueToken = ContinueToken(revision: .zero, after: token.after).text
            throw failure
        } catch {
            throw APIFailure(error)
        }
    }
}
