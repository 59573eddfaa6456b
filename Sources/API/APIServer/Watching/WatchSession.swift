internal import NIOCore
internal import Primitives
internal import Synchronization
internal import Transport

/// One open watch: a place in a cache's window and the stream that is written to as long as it has
/// room. Belongs to the event loop.
final class WatchSession: StreamReceiver {
    private static let lastID: Atomic<Int> = Atomic(0)
    /// Not its address: the order in which sessions are served must repeat in the simulator.
    let id: Int = WatchSession.lastID.add(1, ordering: .relaxed).newValue

    /// What a watcher wants.
    struct Wish: Sendable {
        /// Which objects it sees.
        var filter: WatchFilter
        /// How it sees them.
        var view: ObjectView
        /// Wants to be told of progress.
        var allowsBookmarks: Bool
        /// How often.
        var bookmarkMilliseconds: Int64
        /// Watches with the same number get theirs together, and so in one write to a connection.
        var bookmarkPhase: UInt32 = 0
        /// Its initial objects are followed by a bookmark that says so.
        var marksEndOfInitial = false
        /// Seconds after which it ends.
        var timeoutSeconds: Int64
    }

    var permit: WatchPermits.Permit?
    private let stream: HTTPStream
    private let wish: Wish
    private unowned let cache: ResourceCache
    private let loop: any EventLoop
    /// Objects that it begins with.
    private var initial: SortedEntries.Cursor
    private var initialRevision: Revision
    private var isMarkDue: Bool
    /// Changes from before the window.
    private var history: ArraySlice<CacheEvent>
    /// The number of the next event.
    private var next: Int
    /// The cache's events up to this revision are left out.
    private let after: Revision
    /// By which the cache finds it; nil if any event may concern it.
    let requiredField: WatchIndex.Field?
    var filter: WatchFilter { wish.filter }
    /// It has seen all events that concern it. `next` is not kept current meanwhile.
    private var isIdle: Bool = false
    private var hasSentRow = false
    /// The view of every event but the first.
    private let laterView: ObjectView
    private var unsent: Bytes = []
    /// Set for a client that watches over a WebSocket, as Java's fabric8 does. Each event is one message.
    private var socket: WebSocketFeed?
    private var isOver = false
    private var timeout: Scheduled<Void>?
    private var bookmark: Scheduled<Void>?

    init(
        stream: HTTPStream, wish: Wish, cache: ResourceCache, loop: any EventLoop, start: Start
    ) {
        self.stream = stream
        self.wish = wish
        self.cache = cache
        self.loop = loop
        initial = start.initial
        history = start.history
        next = start.number
        after = start.after
        requiredField = wish.filter.selector?.requiredField
        initialRevision = cache.revision
        isMarkDue = wish.marksEndOfInitial
        laterView = wish.view.asShown(first: false)
    }

    /// Where a watch begins.
    struct Start {
        /// Objects to be shown as added.
        var initial: SortedEntries.Cursor = SortedEntries.Cursor()
        /// Changes that have left the window.
        var history: ArraySlice<CacheEvent> = []
        /// The number of the first event.
        var number: Int
        /// The cache's events up to this revision are left out.
        var after: Revision
    }

    /// Begins the answer.
    func begin(headers: [(name: String, value: String)] = []) {
        let offered: [String] = stream.head.words("sec-websocket-protocol").filter {
            !$0.hasPrefix("base64url.bearer.")
        }
        // A request that is no valid handshake gets the plain stream.
        socket = (try? WebSocketHandshake(stream.head, speaking: offered + [""])).map {
            WebSocketFeed(granting: $0, on: stream)
        }
        if let socket {
            socket.begin(headers: headers)
        } else {
            stream.start(status: 200, headers: headers + [("content-type", "application/json")])
        }
        cache.add(self)
        timeout = loop.assumeIsolated().scheduleTask(in: .seconds(wish.timeoutSeconds)) {
            self.finish()
        }
        if wish.allowsBookmarks { scheduleBookmark() }
        pump()
    }

    /// Events from this number on may concern it.
    func resume(at number: Int) {
        if isIdle { next = number }
        isIdle = false
    }

    /// Sends what there is, as far as there is room.
    func pump() {
        defer { flush() }
        while !isOver, !isIdle, stream.isWritable {
            if let entry = initial.next() {
                if matches(entry) { send(.added, entry.object, shared: nil) }
            } else if isMarkDue {
                isMarkDue = false
                enqueue(wish.view.bookmark(initialRevision, endsInitial: true))
            } else if let event = history.popFirst() {
                // Nobody else reads it, and the slice holds it until all are told.
                event.wasPublished()
                send(event)
            } else if let event = cache.event(next) {
                next += 1
                if event.revision > after, requiredField.map(event.mayHave) != false { send(event) }
            } else if next < cache.firstNumber {
                flush()
                lost()
            } else {
                // A slice holds all that it was cut from, also when nothing is left of it.
                history = []
                isIdle = true
                return
            }
        }
    }

    /// The place is gone from the window: says so and ends.
    func lost() {
        guard !isOver else { return }
        stream.send(
            framed(
                wish.view.failure(
                    .expired("too old resource version: \(after) (\(cache.windowStart))"))))
        finish()
    }

    /// Ends the answer.
    func finish() {
        guard end() else { return }
        socket?.close()
        stream.finish()
    }

    // SAFETY: the bytes are copied during the call.
    func received(_ bytes: UnsafeRawBufferPointer) {
        // Sending may call `pump`, which reads `socket`.
        guard !isOver, var feed = socket else { return }
        let isOpen: Bool = feed.take(unsafe Bytes(bytes))
        socket = feed
        if !isOpen { finish() }
    }

    func requestEnded() {}

    func cancelled() {
        _ = end()
    }

    func becameWritable() {
        pump()
    }

    private func end() -> Bool {
        guard !isOver else { return false }
        isOver = true
        permit = nil
        timeout?.cancel()
        bookmark?.cancel()
        initial = SortedEntries.Cursor()
        history = []
        cache.remove(self)
        return true
    }

    private func matches(_ entry: ResourceCache.Entry) -> Bool {
        entry.object.isReadable && wish.filter.covers(entry.place)
            && wish.filter.chooses(entry.object)
    }

    private func send(_ event: CacheEvent) {
        guard let (type, object) = event.change(seenThrough: wish.filter) else { return }
        send(type, object, shared: event)
    }

    private func send(_ type: WatchEventType, _ object: VersionedObject, shared: CacheEvent?) {
        guard hasSentRow else {
            // The first row of a table brings the columns with it.
            hasSentRow = true
            let view = wish.view
            return enqueue(shared?.line(type, object, view) ?? view.line(type, object))
        }
        enqueue(shared?.line(type, object, laterView) ?? laterView.line(type, object))
    }

    /// Events that are ready together share a write. A single one is not copied.
    private func enqueue(_ event: Bytes) {
        let line: Bytes = framed(event)
        if unsent.isEmpty { unsent = line } else { unsent += line }
        if unsent.count >= 16 << 10 { flush() }
    }

    private func framed(_ line: Bytes) -> Bytes { socket == nil ? line : WebSocketFeed.message(line) }

    private func flush() {
        // Sending may call `pump` again.
        let bytes = unsent
        unsent = []
        stream.send(bytes)
    }

    private func scheduleBookmark() {
        let interval: UInt64 = UInt64(wish.bookmarkMilliseconds) * 1_000_000
        let phase: UInt64 = UInt64(wish.bookmarkPhase) * 1_000_000 % interval
        let earliest: UInt64 = loop.now.uptimeNanoseconds + interval * 3 / 4
        let due: UInt64 = earliest + (interval + phase - earliest % interval) % interval
        bookmark = loop.assumeIsolated().scheduleTask(deadline: .uptimeNanoseconds(due)) {
            guard !self.isOver else { return }
            // Where nothing happens to the resource, its cache does not know how far the store is.
            self.cache.askForProgress(for: self)
            self.scheduleBookmark()
        }
    }

    /// The cache knows how far the store is.
    /// - Returns: whether the bookmark was sent.
    func progressed() -> Bool {
        let isCurrent = isIdle || next == cache.nextNumber && initial.isEmpty && history.isEmpty
        guard isCurrent, cache.revision >= after, stream.isWritable else { return false }
        stream.send(framed(wish.view.bookmark(cache.revision, endsInitial: false)))
        return true
    }
}
