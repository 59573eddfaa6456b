internal import NIOCore

/// Sends a cache's events to its watches. Each watch costs a system call, however many events it
/// gets, so after a send to many watches the next waits a little and takes all that came meanwhile.
/// Belongs to the event loop.
final class WatchFanOut {
    /// Fewer watches than this are never made to wait.
    static let pacedMin: Int = 16
    /// Leaves three quarters of the loop to requests.
    private static let pauseFactor: Int64 = 3
    private static let pauseMax: TimeAmount = .milliseconds(25)

    private var sessions: [ObjectIdentifier: WatchSession] = [:]
    private var events: [CacheEvent] = []
    private var pauseEnd: NIODeadline = .distantPast
    private var timer: Scheduled<Void>?

    /// The latest events, which some watch has yet to get.
    var pendingCount: Int { events.count }

    /// - Parameter loop: nil sends at once.
    func publish(
        _ new: ArraySlice<CacheEvent>, to concerned: [WatchSession], on loop: (any EventLoop)?
    ) {
        events += new
        for session in concerned { sessions[ObjectIdentifier(session)] = session }
        guard let loop, sessions.count >= Self.pacedMin, NIODeadline.now() < pauseEnd else {
            return flush()
        }
        guard timer == nil else { return }
        timer = loop.assumeIsolated().scheduleTask(deadline: pauseEnd) {
            self.timer = nil
            self.flush()
        }
    }

    func flush() {
        guard !events.isEmpty else { return }
        timer?.cancel()
        let (due, sent): ([ObjectIdentifier: WatchSession], [CacheEvent]) = (sessions, events)
        (sessions, events, timer) = ([:], [], nil)
        let start: NIODeadline = .now()
        for session in due.values { session.pump() }
        for event in sent { event.wasPublished() }
        let end: NIODeadline = .now()
        pauseEnd = end + min((end - start) * Self.pauseFactor, Self.pauseMax)
    }
}
