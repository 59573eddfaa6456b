internal import NIOCore

/// Sends a cache's events to its watches. Each watch costs a system call, however many events it
/// gets, so many watches are served in slices, with pauses, and each takes all that came meanwhile.
/// Belongs to the event loop.
final class WatchFanOut {
    /// Fewer watches than this are never made to wait.
    static let pacedMin: Int = 16
    /// A request waits for no more sends than this.
    static let sliceMax: Int = 128
    /// Leaves three quarters of the loop to requests.
    private static let pauseFactor: Int64 = 3
    private static let pauseMax: TimeAmount = .milliseconds(25)

    /// Those that remain of the round under way.
    private var round: [WatchSession] = []
    /// How many of the events that round is for.
    private var roundEventCount: Int = 0
    /// Those of the next round.
    private var sessions: [Int: WatchSession] = [:]
    private var events: [CacheEvent] = []
    private var isPausing: Bool = false

    /// The latest events, which some watch has yet to get.
    var pendingCount: Int { events.count }

    /// - Parameter loop: nil sends at once.
    func publish(
        _ new: ArraySlice<CacheEvent>, to concerned: [WatchSession], on loop: (any EventLoop)?
    ) {
        events += new
        for session in concerned { sessions[session.id] = session }
        guard let loop, sessions.count + round.count >= Self.pacedMin else { return flush() }
        if !isPausing { sendAndPause(on: loop) }
    }

    func flush() {
        while !events.isEmpty { send(toAtMost: .max) }
    }

    private func sendAndPause(on loop: any EventLoop) {
        isPausing = !events.isEmpty
        guard isPausing else { return }
        let start: NIODeadline = .now()
        send(toAtMost: Self.sliceMax)
        // Connections write later in this pass of the loop, and that takes most of the time.
        loop.assumeIsolated().execute {
            let pause: TimeAmount = min((.now() - start) * Self.pauseFactor, Self.pauseMax)
            loop.assumeIsolated().scheduleTask(in: pause) { self.sendAndPause(on: loop) }
        }
    }

    private func send(toAtMost count: Int) {
        if round.isEmpty {
            (round, roundEventCount, sessions) = (Array(sessions.values), events.count, [:])
        }
        let due: [WatchSession] = Array(round.suffix(count))
        round.removeLast(due.count)
        let sent: [CacheEvent] = round.isEmpty ? Array(events.prefix(roundEventCount)) : []
        events.removeFirst(sent.count)
        for session in due { session.pump() }
        for event in sent { event.wasPublished() }
    }
}
