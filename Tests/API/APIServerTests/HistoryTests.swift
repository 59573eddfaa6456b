import NIOCore
import Primitives
import ResourceModel
import StoreModel
import Testing

@testable import APIServer
@testable import Transport

/// What the store keeps of the past.
@Suite(.timeLimit(.minutes(15))) struct HistoryTests {
    /// The status of a list of what was there at a version.
    private static func status(_ server: TestServer, at version: String) async throws -> Int {
        let query = "resourceVersion=\(version)&resourceVersionMatch=Exact"
        return try await server.send("GET", "\(ObjectTests.configMaps)?\(query)").status
    }

    @Test func `windows share one budget, and a small one keeps its history`() {
        let keys = RegistryKeys(group: "", resource: "secrets", isNamespaced: true)
        let budget = WindowBudget()
        let caches = (0..<10).map { _ in ResourceCache(keys: keys, budget: budget) }
        budget.caches = { caches }
        defer { budget.caches = { [] } }
        for number in 0..<200 {
            let revision = Revision(Int64(number + 1))
            let stored = KeyValue(
                key: keys.key(namespace: "a", name: "\(number)"), value: Bytes(repeating: 32, count: number < 20 ? 100 : 1 << 19),
                createRevision: revision, modRevision: revision, version: 1, lease: .zero)
            caches[number / 20].apply(WatchBatch(revision: revision, events: [Event(kind: .put, keyValue: stored)]))
            #expect(caches.map(\.eventBytes).reduce(0, +) <= WindowBudget.bytesMax)
        }
        #expect(caches[0].event(0) != nil && caches[1].event(0) == nil && caches[1].event(19) != nil)
        for cache in caches { cache.close() }
        #expect(budget.bytes == 0)
    }

    @Test func `history is forgotten once it is old, by whoever comes first`() async throws {
        try await TestServer.run { server in
            let service = server.parts.service
            let compaction = HistoryCompaction(
                client: server.store, clock: service.surroundings.clock, log: service.log)
            let address = ObjectTests.configMaps
            let made = try await server.send("POST", address, ObjectTests.configMap("a"))
            let old = made.json["metadata"]["resourceVersion"].stringValue ?? ""
            _ = try await server.send("POST", address, ObjectTests.configMap("b"))
            let first = try #require(await compaction.step(after: nil))
            _ = try await server.send("POST", address, ObjectTests.configMap("c"))
            #expect(try await Self.status(server, at: old) == 200)
            let second = await compaction.step(after: first)
            #expect(try await Self.status(server, at: old) == 410)
            #expect(try await Self.status(server, at: "\(first)") == 200)
            // Another server comes later, and finds it done.
            #expect(await compaction.step(after: first) == second)
            #expect(try await server.send("GET", address).json["items"].arrayValue?.count == 3)
        }
    }

    /// Events of a busy minute end with one lease.
    @Test func `a cache keeps what comes at once until watchers have seen it`() {
        let keys = RegistryKeys(group: "", resource: "events", isNamespaced: true)
        let cache = ResourceCache(keys: keys)
        func put(_ count: Int, at revision: Revision) {
            let events = (0..<count).map { number in
                Event(
                    kind: .put,
                    keyValue: KeyValue(
                        key: keys.key(namespace: "default", name: "e\(number)"),
                        value: Bytes("{}".utf8), createRevision: revision, modRevision: revision,
                        version: 1, lease: .zero))
            }
            cache.apply(WatchBatch(revision: revision, events: events))
        }
        cache.fill([], at: Revision(1))
        put(ResourceCache.eventsMax + 1, at: Revision(2))
        #expect(cache.event(0) != nil)
        // That nothing has happened since is no reason to hurry them.
        put(0, at: Revision(2))
        #expect(cache.event(0) != nil)
        put(1, at: Revision(3))
        #expect(cache.event(0) == nil)
        #expect(cache.number(after: Revision(2)) != nil)
    }

    @Test func `a cache lets changes go after five to ten minutes`() {
        let keys = RegistryKeys(group: "", resource: "configmaps", isNamespaced: true)
        let cache = ResourceCache(keys: keys)
        cache.fill([], at: Revision(1))
        var kept: [[Int]] = []
        for (index, minute) in [0, 4, 6, 9, 12].enumerated() {
            let revision = Revision(Int64(index + 2))
            let written = KeyValue(
                key: keys.key(namespace: "default", name: "m"), value: Bytes("{}".utf8),
                createRevision: Revision(2), modRevision: revision, version: 1, lease: .zero)
            cache.apply(
                WatchBatch(revision: revision, events: [Event(kind: .put, keyValue: written)]),
                at: .now() + .minutes(Int64(minute)))
            kept.append((0...index).filter { cache.event($0) != nil })
        }
        #expect(kept.suffix(2) == [[0, 1, 2, 3], [2, 3, 4]])
        #expect(cache.number(after: Revision(2)) == nil && cache.number(after: Revision(3)) == 2)
    }

    /// Each watch that comes back late keeps them until its client has read them.
    @Test func `a watch does not catch up with more bytes than it may keep`() async throws {
        try await TestServer.run { server in
            let keys = RegistryKeys(group: "", resource: "configmaps", isNamespaced: true)
            let key = keys.key(namespace: "default", name: "a")
            let long = String(repeating: "x", count: 900_000)
            let value = VersionedObject(ObjectTests.configMap("a", long)).bytes
            var first = Revision.zero
            // Each change is kept with what was there before.
            for _ in 0..<24 {
                let put = PutRequest(key: key, value: value)
                let answer = try await server.store.transaction(
                    TransactionRequest(success: [.put(put)]))
                if first == .zero { first = answer.revision }
            }
            let query = "watch=true&timeoutSeconds=1&resourceVersion=\(first)"
            let answer = try await server.send("GET", "\(ObjectTests.configMaps)?\(query)")
            #expect(answer.status == 410)
        }
    }

    /// As soon after a start with a clock that was ahead: the lease would end long before it was
    /// given up, and no event could be written until then.
    @Test func `a lease of events is given up when the clock is set back`() async throws {
        try await TestServer.run { server in
            let leases = server.parts.service.eventLeases
            let first = try await leases.lease()
            server.clock.now += 59
            #expect(try await leases.lease() == first)
            server.clock.now -= 7_200
            let second = try await leases.lease()
            #expect(second != first)
            server.clock.now += 60
            #expect(try await leases.lease() != second)
        }
    }

    @Test func `events that somebody has defined stay`() async throws {
        try await TestServer.run { server in
            var definition = CustomResourceTests.definition()
            definition["metadata"]["name"] = "events.example.com"
            definition["spec"]["names"] = ["plural": "events", "kind": "Widget"]
            _ = try await server.send("POST", CustomResourceTests.definitions, definition)
            let made = try await server.send(
                "POST", "/apis/example.com/v1/namespaces/default/events",
                CustomResourceTests.widget(["size": 3]))
            #expect(made.status == 201, "\(made.text)")
            let keys = RegistryKeys(group: "example.com", resource: "events", isNamespaced: true)
            let stored = try await server.store.range(
                RangeRequest(keys.range(namespace: nil)), isSerializable: false)
            #expect(stored.answer.keyValues.map(\.lease) == [.zero])
        }
    }

    /// The age in a line tells when it was written.
    @Test func `a watch keeps no lines of what it catches up with`() async throws {
        try await TestServer.run { server in
            let contents = server.parts.service.registry.contents
            let resource = try #require(
                contents.resource(group: "", version: "v1", resource: "configmaps"))
            let (client, loop, clock) = (TestStream(loop: server.loop), server.loop, server.clock)
            let isKept = try await loop.submit { () -> Bool in
                let carrier = TestCarrier(client: client, peerCertificate: nil)
                let head = RequestHead(method: "GET", target: "/", version: 2)
                let cache = ResourceCache(keys: resource.keys)
                let view = ObjectView(resource, form: .table(version: "v1", includes: .none)) {
                    clock.now
                }
                var map = ObjectTests.configMap("a")
                map["metadata"]["creationTimestamp"] = "2027-01-15T08:00:00Z"
                let object = VersionedObject(map, revision: Revision(2))
                let event = CacheEvent(
                    revision: Revision(2), place: "default/a", object: object, previous: nil)
                let session = WatchSession(
                    stream: HTTPStream(id: 1, head: head, carrier: carrier),
                    wish: WatchSession.Wish(
                        filter: WatchFilter(), view: view, allowsBookmarks: false,
                        bookmarkMilliseconds: 1_000, timeoutSeconds: 60),
                    cache: cache, loop: loop,
                    start: WatchSession.Start(history: [event], number: 0, after: Revision(2)))
                session.begin()
                let told = view.line(.added, object)
                clock.now += 60
                let isKept = event.line(.added, object, view) == told
                session.finish()
                return withExtendedLifetime((carrier, cache)) { isKept }
            }.get()
            #expect(!isKept)
        }
    }
}
