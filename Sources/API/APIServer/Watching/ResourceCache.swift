internal import NIOCore
internal import Primitives
internal import StoreModel

/// All objects of one resource and its latest changes, fed by one watch of the store and shared by
/// all watchers. Belongs to the event loop.
///
/// The changes are a window that is bounded in number, bytes and age; a watcher that falls behind
/// it is told so (410) and lists anew. Watchers have no queues of their own: each is a place in the
/// window.
final class ResourceCache {
    /// An object by its place: NAMESPACE/NAME, or the name alone.
    struct Entry: Sendable {
        var place: String
        var object: VersionedObject
    }

    /// Somebody who needs what is still to come.
    private struct Waiter {
        var number: Int
        var revision: Revision
        package var done: EventLoopPromise<Void>
        var timeout: Scheduled<Void>
    }

    /// Changes kept, beyond which the oldest are let go.
    static let eventsMax = 4_000
    /// History is put in front of a window up to so many bytes.
    static let eventBytesMax = WindowBudget.bytesMax / 2
    /// Changes stay for one or two such periods, as in the store's history.
    static let agingPeriod: TimeAmount = .minutes(5)

    private let keys: RegistryKeys
    /// In the order of places.
    private var sorted = SortedEntries()
    /// Everything up to here is in it; zero before it is loaded.
    private(set) var revision = Revision.zero
    /// Changes after this revision are in the window, or can still come.
    private(set) var windowStart = Revision.zero
    /// The window cannot be extended back to this revision, or to an earlier one.
    private var outOfReach: Revision = .zero
    private var events: [CacheEvent] = []
    private(set) var eventBytes = 0 {
        didSet { budget.bytes += eventBytes - oldValue }
    }
    private let budget: WindowBudget
    /// How many events the last batch had: watchers that keep up may have yet to see them.
    private var latestCount: Int = 0
    /// When the present period began, and the number of its first event.
    private var period: (start: NIODeadline, number: Int) = (.now(), 0)
    /// Objects that nobody can read.
    private var unreadableCount = 0
    /// When the last of them came or went, or the cache was filled.
    private var unreadableChange = Revision.zero
    /// The number of the first event in the window, counted since the beginning.
    private(set) var firstNumber = 0
    private var sessions: [Int: WatchSession] = [:]
    /// Those that wait for a bookmark.
    private var awaitingProgress: [Int: WatchSession] = [:]
    private var index: WatchIndex = WatchIndex()
    private let fanOut: WatchFanOut = WatchFanOut()
    private var waiting: [Waiter] = []
    private var waiterCount = 0
    /// Asks the store for news.
    var requestProgress: () -> Void = {}
    private var isAskedForProgress = false
    /// Ends the feed.
    var closeFeed: () -> Void = {}
    private(set) var isClosed = false

    init(keys: RegistryKeys, budget: WindowBudget = WindowBudget()) {
        (self.keys, self.budget) = (keys, budget)
    }

    /// The number that the next event will have.
    var nextNumber: Int { firstNumber + events.count }

    /// Between these revisions there was nothing that cannot be read; nil while there is.
    var readableRevisions: ClosedRange<Revision>? {
        guard unreadableCount == 0, revision > .zero, unreadableChange <= revision else {
            return nil
        }
        return unreadableChange...revision
    }

    /// How many watch it.
    var sessionCount: Int { sessions.count }

    /// The event of a number; nil if it has left the window or is still to come.
    func event(_ number: Int) -> CacheEvent? {
        let index = number - firstNumber
        return events.indices.contains(index) ? events[index] : nil
    }

    /// The number of the first event after a revision; nil if changes after it have left the
    /// window.
    func number(after revision: Revision) -> Int? {
        guard revision >= windowStart else { return nil }
        var (low, high) = (0, events.count)
        while low < high {
            let middle = (low + high) / 2
            if events[middle].revision > revision { high = middle } else { low = middle + 1 }
        }
        return firstNumber + low
    }

    /// The events after a revision; nil if some of them have left the window.
    func events(after revision: Revision) -> ArraySlice<CacheEvent>? {
        number(after: revision).map { events[($0 - firstNumber)...] }
    }

    var entries: SortedEntries.Cursor { sorted.cursor() }

    /// The entries of a namespace, or all; only those after a place if one is given.
    func entries(in namespace: String?, after place: String? = nil) -> SortedEntries.Cursor {
        sorted.cursor(
            from: place.map { $0 + "\0" } ?? namespace.map { $0 + "/" } ?? "",
            to: namespace.map { $0 + "0" })
    }

    /// The entries that a filter's namespace and name can cover.
    func entries(for filter: WatchFilter) -> SortedEntries.Cursor {
        guard let name = filter.name, let namespace = filter.namespace else {
            return entries(in: filter.namespace)
        }
        return sorted.cursor(from: "\(namespace)/\(name)", to: "\(namespace)/\(name)\0")
    }

    /// The object at a place, if there is one.
    func object(at place: String) -> VersionedObject? { sorted.object(at: place) }

    /// Fulfilled once everything up to a revision is in the cache; fails if that takes longer than
    /// `patience`, as it does while the store is away.
    func wait(
        for revision: Revision, on loop: any EventLoop, atMost patience: TimeAmount
    ) -> EventLoopFuture<Void> {
        let done = loop.makePromise(of: Void.self)
        if isClosed {
            done.fail(CacheClosed())
        } else if self.revision >= revision, self.revision > .zero {
            done.succeed(())
        } else {
            waiterCount += 1
            let number = waiterCount
            let timeout = loop.assumeIsolated().scheduleTask(in: patience) {
                self.giveUp(number)
            }
            waiting.append(
                Waiter(number: number, revision: revision, done: done, timeout: timeout))
            requestProgress()
        }
        return done.futureResult
    }

    private func giveUp(_ number: Int) {
        guard let index = waiting.firstIndex(where: { $0.number == number }) else { return }
        waiting.remove(at: index).done.fail(CacheBehind())
    }

    /// Asks the store how far it is; the watcher is told once it has answered.
    func askForProgress(for session: WatchSession) {
        awaitingProgress[session.id] = session
        guard !isAskedForProgress else { return }
        isAskedForProgress = true
        requestProgress()
    }

    /// Adds a watcher.
    func add(_ session: WatchSession) {
        sessions[session.id] = session
        index.add(session)
    }

    /// Lets a watcher go.
    func remove(_ session: WatchSession) {
        sessions[session.id] = nil
        awaitingProgress[session.id] = nil
        index.remove(session)
    }

    /// Ends all watches. Their clients resume, and see objects by the changed definition.
    func endWatches() {
        fanOut.flush()
        for session in Array(sessions.values) { session.finish() }
    }

    /// Ends everything: the resource is no longer served, or the server stops.
    func close() {
        isClosed = true
        closeFeed()
        fanOut.flush()
        for session in Array(sessions.values) { session.finish() }
        sessions = [:]
        drop(events.count)
        let waiting = waiting
        self.waiting = []
        for waiter in waiting {
            waiter.timeout.cancel()
            waiter.done.fail(CacheClosed())
        }
    }
}

/// The resource is no longer served.
struct CacheClosed: Error {}

/// The store has not said in time what is wanted of the cache.
struct CacheBehind: Error {}

/// What the feed brings.
extension ResourceCache {
    /// Everything there is at a revision. Watchers of an earlier filling have lost their place.
    func fill(_ entries: [Entry], at revision: Revision) {
        fanOut.flush()
        sorted = SortedEntries(entries)
        outOfReach = .zero
        unreadableCount = entries.count(where: { !$0.object.isReadable })
        unreadableChange = revision
        self.revision = revision
        isAskedForProgress = false
        emptyWindow()
        tellWaiting()
    }

    /// Whether the changes since a revision before the window may still fit in it.
    func mayExtend(to start: Revision) -> Bool {
        start > outOfReach && events.count < Self.eventsMax * 3 / 4
            && eventBytes < Self.eventBytesMax * 3 / 4
    }

    /// Puts the store's history in front of the window, if it fits.
    /// - Parameter history: all changes after `start` up to `end`, which is `start` if there is none.
    func extend(with history: [CacheEvent], after start: Revision, until end: Revision) {
        guard start < windowStart else { return }
        let older: ArraySlice<CacheEvent> = history.prefix { $0.revision <= windowStart }
        let bytes: Int = older.reduce(eventBytes) { $0 + $1.bytes }
        guard end >= windowStart, older.count + events.count <= Self.eventsMax,
            bytes <= Self.eventBytesMax
        else { return outOfReach = max(outOfReach, start) }
        for event in older { event.wasPublished() }
        events.insert(contentsOf: older, at: 0)
        (firstNumber, eventBytes, windowStart) = (firstNumber - older.count, bytes, start)
        budget.enforce()
    }

    /// All watchers lose their places, and list anew.
    private func emptyWindow() {
        firstNumber = nextNumber
        events = []
        eventBytes = 0
        windowStart = revision
        for session in Array(sessions.values) { session.lost() }
    }

    /// The next changes, whole revisions.
    /// - Parameter values: those of each event's object, if the feed has extracted them.
    /// - Parameter loop: on which sends to many watches may be delayed.
    func apply(
        _ batch: WatchBatch, values: [SelectorValues?] = [], on loop: (any EventLoop)? = nil,
        at now: NIODeadline = .now()
    ) {
        guard !isClosed else { return }
        latestCount = batch.events.count
        if now - period.start >= Self.agingPeriod {
            drop(min(period.number - firstNumber, events.count - fanOut.pendingCount))
            period = (now, nextNumber)
        }
        for (index, event) in batch.events.enumerated() {
            append(event, index < values.count ? values[index] : nil)
        }
        if batch.revision > revision { revision = batch.revision }
        if !batch.events.isEmpty {
            // Watchers were not told of what nobody could read, but lists have shown that there is
            // something. Now it is gone or mended, and only a new list says so.
            let isMended = events.suffix(batch.events.count).contains { event in
                event.previous?.isReadable == false
            }
            if isMended { emptyWindow() }
            // A quarter at once, so that moving the rest is paid for by many events.
            if events.count > Self.eventsMax { trim(toCount: Self.eventsMax * 3 / 4) }
            budget.enforce()
            let concerned: [WatchSession] = index.sessions(for: events.suffix(batch.events.count))
            // All of them first: sending to one may make another pump.
            for session in concerned { session.resume(at: nextNumber - batch.events.count) }
            fanOut.publish(events.suffix(batch.events.count), to: concerned, on: loop)
        } else {
            isAskedForProgress = false
            for (key, session) in awaitingProgress {
                session.pump()
                if session.progressed() { awaitingProgress[key] = nil }
            }
        }
        tellWaiting()
    }

    private func append(_ change: Event, _ values: SelectorValues?) {
        let place = keys.place(of: change.keyValue.key)
        var object = change.kind == .put ? ObjectStore.object(change.keyValue) : nil
        object?.selectorValues = values
        object?.lastProjection = LastProjection(in: keys)
        let previous = sorted.set(object, at: place)
        let event = CacheEvent(
            revision: change.keyValue.modRevision, place: place, object: object,
            previous: previous)
        events.append(event)
        eventBytes += event.bytes
        let (wasUnreadable, isUnreadable) =
            (previous?.isReadable == false, object?.isReadable == false)
        guard wasUnreadable || isUnreadable else { return }
        unreadableCount += (isUnreadable ? 1 : 0) - (wasUnreadable ? 1 : 0)
        unreadableChange = event.revision
    }

    /// Lets the oldest changes go, but for the latest: many may come at once, as when a lease
    /// ends, and watchers that are up to date have yet to see them.
    func trim(toCount countMax: Int = .max, toBytes bytesMax: Int = .max) {
        var (dropped, bytes): (Int, Int) = (0, eventBytes)
        while dropped < events.count - fanOut.pendingCount - latestCount,
            events.count - dropped > countMax || bytes > bytesMax
        {
            bytes -= events[dropped].bytes
            dropped += 1
        }
        drop(dropped)
    }

    private func drop(_ count: Int) {
        guard count > 0 else { return }
        for event in events.prefix(count) { eventBytes -= event.bytes }
        windowStart = events[count - 1].revision
        events.removeFirst(count)
        firstNumber += count
    }

    private func tellWaiting() {
        guard !waiting.isEmpty else { return }
        let ready = waiting.filter { $0.revision <= revision }
        waiting.removeAll { $0.revision <= revision }
        for waiter in ready {
            waiter.timeout.cancel()
            waiter.done.succeed(())
        }
        if !waiting.isEmpty { requestProgress() }
    }
}
