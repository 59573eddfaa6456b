internal import APIClient
internal import Logging
internal import NIOCore
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// Keeps one cache equal to the store: reads everything, then follows one watch. Runs until the
/// cache is closed or the task cancelled.
struct CacheFeed: Sendable {
    /// Keys read at once; other requests of the store get their turn in between.
    static let pageKeys: Int64 = 1_000
    /// What passes before a failed attempt is repeated.
    static let pause = Duration.milliseconds(200)

    let keys: RegistryKeys
    let client: any KeyValueClient
    let cache: NIOLoopBound<ResourceCache>
    let loop: any EventLoop
    let clock: Clockwork
    let log: Logger

    func run() async {
        while !Task.isCancelled {
            do {
                if try await fillAndFollow() { return }
            } catch {
                log.warning("store watch ended", metadata: ["reason": "\(error)"])
                // Cancelled while asleep: the loop ends.
                try? await clock.sleep(for: Self.pause)
            }
        }
    }

    /// Answers true once the cache is closed.
    private func fillAndFollow() async throws -> Bool {
        var (entries, revision) = try await read()
        var request = WatchRequest(keys.range(namespace: nil), startRevision: revision.next)
        request.wantsProgress = true
        let watch = client.watch(request)
        defer { watch.close() }
        let isClosed = try await loop.submit { [cache, entries, revision] in
            let cache = cache.value
            guard !cache.isClosed else { return true }
            cache.requestProgress = { watch.requestProgress() }
            cache.closeFeed = { watch.close() }
            cache.fill(entries, at: revision)
            return false
        }.get()
        if isClosed { return true }
        // The cache alone decides how long objects stay in memory.
        entries = []
        let fields = SelectorValues.fields(of: keys)
        while let batch = try await watch.next() {
            let news = checked(batch)
            let values = news.events.map { event in
                event.kind == .put ? SelectorValues(of: event.keyValue.value, fields: fields) : nil
            }
            try await loop.submit { [cache, loop] in
                cache.value.apply(news, values: values, on: loop)
            }.get()
        }
        return try await loop.submit { [cache] in cache.value.isClosed }.get()
    }

    /// Everything, at one revision.
    private func read() async throws(KeyValueFailure) -> ([ResourceCache.Entry], Revision) {
        let fields = SelectorValues.fields(of: keys)
        var found: [ResourceCache.Entry] = []
        var revision = Revision.zero
        var start: Bytes?
        while true {
            let request = RangeRequest.page(of: keys.range(namespace: nil, from: start), at: revision)
            let page = try await client.range(request, isSerializable: false)
            if revision == .zero { revision = page.revision }
            for keyValue in page.answer.keyValues {
                var object = ObjectStore.object(checked(keyValue))
                object.selectorValues = SelectorValues(of: object.bytes, fields: fields)
                object.lastProjection = LastProjection(in: keys)
                found.append(.init(place: keys.place(of: keyValue.key), object: object))
            }
            guard page.answer.hasMore, let last = page.answer.keyValues.last else {
                return (found, revision)
            }
            start = last.key + [0]
        }
    }

    private func checked(_ batch: WatchBatch) -> WatchBatch {
        var batch = batch
        for index in batch.events.indices where batch.events[index].kind == .put {
            batch.events[index].keyValue = checked(batch.events[index].keyValue)
        }
        return batch
    }

    /// What is no object goes into the cache without its value. Here it is looked at once, and not
    /// on the event loop.
    private func checked(_ keyValue: KeyValue) -> KeyValue {
        guard !VersionedObject.isObject(keyValue.value) else { return keyValue }
        log.warning(
            "stored value is not an object",
            metadata: [
                "key": "\(String(decoding: keyValue.key, as: UTF8.self))",
                "revision": "\(keyValue.modRevision)",
            ])
        var unreadable = keyValue
        unreadable.value = []
        return unreadable
    }
}

/// The caches that exist, made when they are first needed. Belongs to the event loop.
package final class CacheDirectory {
    private var caches: [RegistryKeys: ResourceCache] = [:]
    private let starts: AsyncStream<CacheFeed>.Continuation
    private let client: any KeyValueClient
    let webhooks: WebhookClient
    private let loop: any EventLoop
    private let clock: Clockwork
    private let log: Logger
    private var isStopped = false
    private let budget = WindowBudget()
    /// What the cache of the services says of their addresses.
    let addressesInUse = AddressesInUse()
    /// What the caches of roles and bindings say of the rights of people.
    let rightsInForce = RightsInForce()
    let watchPermits: WatchPermits = WatchPermits()

    /// Caches, and so feeds, that may exist.
    static let cachesMax = 10_000

    /// Feeds that a task has to run are sent to `starts`.
    init(
        client: any KeyValueClient, loop: any EventLoop, clock: Clockwork, log: Logger,
        starts: AsyncStream<CacheFeed>.Continuation
    ) {
        self.client = client
        webhooks = WebhookClient(store: ObjectStore(client: client))
        self.loop = loop
        self.clock = clock
        self.log = log
        self.starts = starts
        budget.caches = { [weak self] in self.map { Array($0.caches.values) } ?? [] }
    }

    /// The cache of a resource; nil where there are too many, and once the server stops.
    func cache(_ keys: RegistryKeys) -> ResourceCache? {
        if let cache = caches[keys] { return cache }
        guard !isStopped, caches.count < Self.cachesMax else { return nil }
        let cache = ResourceCache(keys: keys, budget: budget)
        caches[keys] = cache
        starts.yield(
            CacheFeed(
                keys: keys, client: ConvertingClient.client(client, for: keys, webhooks),
                cache: NIOLoopBound(cache, eventLoop: loop), loop: loop, clock: clock, log: log))
        return cache
    }

    /// The cache of a resource if there is one already.
    func known(_ keys: RegistryKeys) -> ResourceCache? { caches[keys] }

    /// Ends the cache of a resource that is no longer served.
    func close(_ keys: RegistryKeys) {
        caches.removeValue(forKey: keys)?.close()
    }

    /// Ends all caches.
    func stop() {
        isStopped = true
        for cache in caches.values { cache.close() }
        caches = [:]
        starts.finish()
    }

    /// How many watches are open.
    var sessionCount: Int { caches.values.reduce(0) { $0 + $1.sessionCount } }
}

extension NIOLoopBound<CacheDirectory> {
    /// Runs code on the event loop, where the caches are.
    func onLoop<Result: Sendable>(
        _ body: @escaping @Sendable (CacheDirectory) -> Result
    ) async throws(APIFailure) -> Result {
        do {
            return try await eventLoop.submit { body(value) }.get()
        } catch {
            throw .stopping
        }
    }
}
