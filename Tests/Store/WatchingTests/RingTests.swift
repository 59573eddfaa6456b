import Primitives
import StoreModel
import Synchronization
import Testing
import Watching

/// The ring of events, and the budget of a turn.
@Suite struct RingTests {
    @Test func `an event is encoded once, with and without its previous version`() {
        final class Counter: Sendable { let value = Mutex(0) }
        let count = Counter()
        var store = WatchedStore(at: 2) {
            $0.encode = { event in
                count.value.withLock { $0 += 1 }
                return event.keyValue.value + (event.previous?.value ?? [])
            }
        }
        for stream in UInt64(1)...40 {
            store.create(stream % 4 < 2 ? allKeys : key("a"), stream: stream) {
                ($0.wantsEncoding, $0.wantsPrevious) = (true, stream % 2 == 0)
            }
        }
        store.setWritable(false, stream: 1)
        store.apply(put("a", "3"))
        store.apply(put("a", "4"))
        store.setWritable(true, stream: 1)
        store.drain()
        #expect(count.value.withLock { $0 } == 4)
        #expect(store.deliveries.of(0).map(\.encodedEvents) == [[], bytes("34")])
        #expect(store.deliveries.of(0, stream: 2).flatMap(\.encodedEvents) == bytes("3243"))
    }

    @Test func `the ring is empty once every watch has everything`() {
        var store = WatchedStore()
        store.create(key("a"))
        store.setWritable(false)
        store.apply(put("a"))
        store.apply(put("unwatched"))
        #expect(store.hub.ringBytes == 66)
        store.setWritable(true)
        #expect(store.catchUp(eventsMax: 0).summary == ["2:a"])
        #expect(store.hub.ringBytes == 0)
    }

    @Test func `a cursor behind the ring reads from the history`() {
        var store = WatchedStore { $0.ringBytesMax = 150 }
        store.create(allKeys)
        store.setWritable(false)
        for name in ["a", "b", "c", "d"] { store.apply(put(name)) }
        store.setWritable(true)
        #expect(store.catchUp(eventsMax: 0).isEmpty)
        #expect(store.catchUp(eventsMax: 2).summary == ["2:a 3:b"])
        #expect(store.catchUp(eventsMax: 0).summary == ["4:c 5:d"])
    }

    @Test func `a new watch does not take the ring for the history`() {
        var store = WatchedStore()
        store.create(key("a"))
        store.setWritable(false)
        for name in ["a", "b", "a"] { store.apply(put(name)) }
        store.create(allKeys, stream: 2, from: 2)
        #expect(store.drain().summary == ["2:a 3:b 4:a"])
    }

    private func busyStore() -> WatchedStore {
        var store = WatchedStore { $0.crowdResponsesPerTick = 200 }
        store.create(key("rare"), stream: 2)
        store.tick(2)
        for _ in 0..<100 { store.create(key("hot")) }
        return store
    }

    @Test func `responses grow under load, and an idle watch gets its event at once`() {
        var store = busyStore()
        for _ in 0..<2 { #expect(store.apply(put("hot")).count == 100) }
        for _ in 0..<24 { #expect(store.apply(put("hot")).isEmpty) }
        for revision in 28...300 {
            #expect(store.apply(put("rare")).of(0, stream: 2).summary == ["\(revision):rare"])
        }
        store.tick()
        #expect(store.catchUp(eventsMax: 0).map(\.events.count) == Array(repeating: 24, count: 100))
        store.tick()
        #expect(store.apply(put("hot")).count == 100)
    }

    @Test func `a steady load does not hold up the answer to a request for progress`() {
        var store = busyStore()
        for _ in 0..<3 { store.apply(put("hot")) }
        #expect(store.requestProgress().isEmpty && store.hub.hasWork)
        #expect(store.apply(put("hot")).last?.summary == "progress@5")
    }

    @Test func `a turn delivers a bounded number of bytes`() {
        var store = WatchedStore { $0.turnBytesMax = 2_500 }
        for _ in 0..<7 { store.create(key("a")) }
        let first = store.apply(put("a", String(repeating: "v", count: 1_000)))
        #expect(first.map(\.watchID) == [0, 1, 2])
        #expect(store.catchUp().map(\.watchID) == [3, 4, 5])
    }
}
