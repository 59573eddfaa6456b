internal import Environment
internal import Logging
internal import NIOCore
internal import Primitives
internal import ReplicatedStore
internal import Transport

/// The outgoing connection to one other member: connects, introduces itself, sends, and connects
/// again when it breaks. Belongs to the event loop.
final class PeerLink {
    /// What the link is doing.
    private enum State {
        /// Until the instant of the next attempt.
        case waiting(until: MonotonicInstant)
        case connecting
        /// Greeted; the answer must come before the instant.
        case greeting(FrameConnection, until: MonotonicInstant)
        case open(FrameConnection, since: MonotonicInstant)
        case ended
    }

    private static let backoff = Backoff(firstMilliseconds: 100, longestMilliseconds: 1_000)
    private static let connectSeconds: Int64 = 3

    /// The member at the other end.
    let peer: PeerID
    /// Where it may be, tried in turn.
    var urls: [ServerURL]
    /// When the link is to end because its member was removed; nil while it is one.
    var retiresAt: MonotonicInstant?
    private unowned let owner: PeerLinks
    private var state: State
    /// Counts the connections, so that the end of a replaced one is ignored.
    private var generation: Int = 0
    /// Whether the connection is one that the peer has made.
    private var isReversed: Bool = false
    /// Whether the peer takes a connection from this member for its own messages.
    private(set) var acceptsReverse: Bool = false
    private var failures = 0
    private var nextURL = 0
    private var lastURL: ServerURL?
    /// Messages were dropped since the loss was last reported.
    private var hasLost = false
    private var lastProblem = ""
    /// Whether the peer's machine refused the last attempt to connect.
    private(set) var isRefused: Bool = false
    /// Set for the attempt that follows a working connection's end. If it fails before this instant,
    /// it was reset and did not time out.
    private var firstRetryDeadline: MonotonicInstant?
    /// Messages that could not be sent.
    private(set) var sendFailures: UInt64 = 0
    /// Round-trip times, sampled every few seconds.
    private(set) var roundTrips: Histogram = Histogram(firstBound: 0.0001, count: 16)
    private var nextSample: MonotonicInstant = MonotonicInstant(nanoseconds: 0)
    private(set) var history = HistoryExchange()

    init(to peer: PeerID, urls: [ServerURL], owner: PeerLinks, now: MonotonicInstant) {
        self.peer = peer
        self.urls = urls
        self.owner = owner
        state = .waiting(until: now)
    }

    /// When the connection was made; nil while there is none.
    var openSince: MonotonicInstant? {
        if case .open(_, let since) = state { return since }
        return nil
    }

    /// Queues a message; dropped where it cannot be sent, which Raft is told.
    func send(_ message: PeerMessage) {
        guard case .open(let connection, _) = state, connection.isWritable else {
            hasLost = true
            sendFailures += 1
            return
        }
        guard history.agreement.allows(message) else {
            if !history.hold(message) { hasLost = true }
            return
        }
        var writer = ByteWriter(capacity: message.estimatedBytes)
        message.encode(into: &writer)
        guard writer.bytes.count <= FrameConnection.bodyBytesMax else {
            owner.log.warning(
                "message to peer is too large and was dropped",
                metadata: ["peer": "\(owner.hex(peer))", "bytes": "\(writer.bytes.count)"])
            return
        }
        owner.countSent(writer.bytes.count)
        connection.send(writer.bytes)
    }

    /// Sends what was queued.
    func flush() {
        if case .open(let connection, _) = state { connection.flush() }
    }

    /// Time passed: reports losses and starts attempts that are due.
    func tick(_ now: MonotonicInstant) {
        if hasLost {
            hasLost = false
            owner.reportUnreachable(peer)
        }
        probeIfDue()
        switch state {
        case .waiting(let until) where until <= now: connect()
        case .greeting(let connection, let until) where until <= now:
            connection.close("handshake timed out")
        case .open(let connection, _) where nextSample <= now:
            nextSample = now.adding(seconds: 5)
            connection.measureRoundTrip { [weak self] in self?.roundTrips.observe(nanoseconds: $0) }
        default: break
        }
    }

    private func probeIfDue() {
        if history.isProbeDue(at: owner.now) { sendProbe() }
    }

    private func sendProbe() {
        guard case .open(let connection, _) = state else { return }
        connection.send(history.probe(owner.member, now: owner.now).encoded)
        connection.flush()
    }

    /// To be called after entries were applied.
    func compareHistory() {
        let before: HistoryAgreement.State = history.agreement.state
        if history.compareAwaited(owner.member) { historyCompared(since: before) }
    }

    private func historyCompared(since before: HistoryAgreement.State) {
        if history.agreement.state != before {
            if history.agreement.state == .diverged { sendProbe() }
            for message in history.takeHeld() { send(message) }
            flush()
        }
        owner.historyCompared(on: self)
    }

    /// Ends for good.
    func end() {
        let old = state
        state = .ended
        history = HistoryExchange()
        switch old {
        case .greeting(let connection, _), .open(let connection, _): connection.close("ended")
        default: break
        }
    }

    /// The URL of the working connection; nil without one, or if the peer has made it.
    var openURL: ServerURL? { openSince == nil || isReversed ? nil : lastURL }

    /// Goes on over a connection that the peer has made, because it hears nothing from this member.
    func adopt(_ connection: FrameConnection) {
        let old: State = state
        guard let url = lastURL, openSince.map({ $0.adding(seconds: 1) <= owner.now }) ?? true else {
            return connection.close("connection not needed")
        }
        generation += 1
        switch old {
        case .greeting(let replaced, _), .open(let replaced, _): replaced.close("replaced")
        case .waiting, .connecting: break
        case .ended: return connection.close("ended")
        }
        (state, isReversed, hasLost, history) = (.connecting, true, true, HistoryExchange())
        attend(connection, url, generation: generation)
        greet(connection)
    }

    private func attend(_ connection: FrameConnection, _ url: ServerURL, generation: Int) {
        connection.closed = { [weak self] reason in
            if self?.generation == generation { self?.closed(reason, url) }
        }
        connection.received = { [weak self, weak connection] body in
            guard let self, let connection, self.generation == generation else { return }
            self.answered(body, connection, url)
        }
    }

    private func connect() {
        guard !urls.isEmpty else { return }
        let url = urls[nextURL % urls.count]
        nextURL += 1
        lastURL = url
        isReversed = false
        state = .connecting
        let attempt = owner.port.connect(
            host: url.host, port: url.port, usesTLS: url.isSecure,
            timeoutSeconds: Self.connectSeconds, unixPath: url.socketPath
        ) { [weak self, generation] connection in
            self?.attend(connection, url, generation: generation)
        }
        attempt.assumeIsolated().whenComplete { [weak self, generation] result in
            guard let self else { return }
            guard self.generation == generation else {
                if case .success(let connection) = result { connection.close("connection no longer needed") }
                return
            }
            switch result {
            case .success(let connection): self.greet(connection)
            case .failure(let error):
                self.closed("\(error)", url, isRefused: FramePort.isRefusal(error))
            }
        }
    }

    private func greet(_ connection: FrameConnection) {
        guard case .connecting = state else {
            connection.close("connection no longer needed")
            return
        }
        isRefused = false
        state = .greeting(connection, until: owner.now.adding(seconds: Self.connectSeconds))
        connection.send(owner.greeting(to: peer).encoded)
        connection.flush()
    }

    private func answered(_ body: Bytes, _ connection: FrameConnection, _ url: ServerURL) {
        guard case .greeting = state else {
            guard case .open = state, let response = try? HistoryProbe(decoding: body) else {
                return connection.close("unexpected frame after the handshake")
            }
            let before: HistoryAgreement.State = history.agreement.state
            history.receive(response, owner.member)
            return historyCompared(since: before)
        }
        do throws(PeerRefusal) {
            let answer = try PeerAnswer(decoding: body)
            switch answer {
            case .welcome, .welcomeWithProbes, .welcomeWithReverse:
                history = HistoryExchange(isSupported: answer != .welcome)
                acceptsReverse = answer == .welcomeWithReverse
                state = .open(connection, since: owner.now)
                failures = 0
                lastProblem = ""
                owner.log.info(
                    isReversed ? "cannot connect to peer, and sends over its connection" : "established connection to peer",
                    metadata: ["peer": "\(owner.hex(peer))", "url": "\(url)"])
                probeIfDue()
            case .refused(let refusal): throw refusal
            case .members, .hash: throw PeerRefusal(.malformed, "unexpected response in the handshake")
            }
        } catch {
            connection.close(error.text)
            owner.refused(error, by: peer, at: url)
        }
    }

    /// The connection is gone or was not made.
    private func closed(_ reason: String, _ url: ServerURL, isRefused: Bool = false) {
        // Only a new attempt tells whether the peer's process has ended. A process that is ending
        // may still accept that one, so it is repeated once.
        var retriesAtOnce: Bool = !isRefused && firstRetryDeadline.map { owner.now < $0 } == true
        firstRetryDeadline = nil
        switch state {
        case .ended, .waiting: return
        case .open(_, let since):
            // A peer that ends every connection at once must not cause a busy loop.
            retriesAtOnce = since.adding(seconds: 1) <= owner.now
            if retriesAtOnce { firstRetryDeadline = owner.now.adding(seconds: 1) }
            owner.log.warning(
                "lost connection to peer",
                metadata: ["peer": "\(owner.hex(peer))", "url": "\(url)", "reason": "\(reason)"])
        case .connecting, .greeting:
            // The same problem once a second would fill the log.
            if reason != lastProblem {
                owner.log.info(
                    "cannot connect to peer",
                    metadata: [
                        "peer": "\(owner.hex(peer))", "url": "\(url)", "reason": "\(reason)",
                    ])
            }
        }
        history = HistoryExchange()
        lastProblem = reason
        hasLost = false
        let pause = Self.backoff.milliseconds(retry: failures, jitter: .random(in: 0...1))
        failures += 1
        state = .waiting(until: owner.now.adding(milliseconds: pause))
        owner.reportUnreachable(peer)
        self.isRefused = isRefused
        if isRefused { owner.reportGonePeers() }
        if retriesAtOnce {
            nextURL -= 1
            connect()
        }
    }
}
