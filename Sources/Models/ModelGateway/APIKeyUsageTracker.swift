internal import Gateway
internal import JSONModel
internal import ModelRouting
internal import NIOCore

/// A gateway's rate limiter and its memory of stored responses, for all its routes, kept in step
/// with those of the other gateways.
final class APIKeyUsageTracker {
    /// Part of the error of a limit, which docs/guides/LLM-GATEWAY.md states.
    static let newsDelay: TimeAmount = .milliseconds(100)

    private let peers: Peers
    private var limiter: RateLimiter = RateLimiter()
    private var isNewsDue: Bool = false
    private var lastSweep: Int = 0
    private var lastNews: Int = 0
    private let identity: Int64 = Int64.random(in: 0..<1 << 52)
    /// The replicas that have stored responses, by `NAMESPACE/ID`, in two generations.
    private var responses: (recent: [String: String], older: [String: String]) = ([:], [:])
    private static let responsesMax: Int = 20_000

    init(peers: Peers) {
        self.peers = peers
        peers.onMessage = { [weak self] message in
            // A message that is no JSON is from a later release.
            guard let news = try? JSON(parsing: message) else { return }
            self?.limiter.learn(news["spent"] ?? [], at: Self.now)
            if let gateway = news["gateway"].integerValue {
                self?.limiter.learn(
                    reservations: news["reserved"] ?? .emptyObject, of: gateway, at: Self.now)
            }
            if let id = news["response"].stringValue, let replica = news["replica"].stringValue {
                self?.remember(id, at: replica)
            }
        }
    }

    private static var now: Int { Int(NIODeadline.now().uptimeNanoseconds / 1_000_000_000) }

    func mustWait(_ key: APIKey, in namespace: String) -> Bool {
        limiter.mustWait(key, in: namespace, gateways: peers.count, at: Self.now)
    }

    func admit(_ key: APIKey, in namespace: String, reserving tokens: Int) -> RateLimiter.Refusal? {
        defer { tellSoon() }
        return limiter.admit(key, in: namespace, reserving: tokens, at: Self.now)
    }

    func spend(tokens: Int, releasing held: Int, of key: APIKey, in namespace: String) {
        limiter.spend(tokens: tokens, releasing: held, of: key, in: namespace, at: Self.now)
        tellSoon()
    }

    func replica(ofResponse id: String) -> String? { responses.recent[id] ?? responses.older[id] }

    /// Told at once: the client's next request may reach another node.
    func announce(response id: String, at replica: String) {
        remember(id, at: replica)
        peers.broadcast((["response": .string(id), "replica": .string(replica)] as JSON).encoded)
    }

    private func remember(_ id: String, at replica: String) {
        if responses.recent.count >= Self.responsesMax { responses = ([:], responses.recent) }
        responses.recent[id] = replica
    }

    /// Called every second by each route.
    func tick() {
        if limiter.hasReservations, Self.now - lastNews >= 3 { tellSoon(isRepeated: true) }
        guard Self.now - lastSweep >= 60 else { return }
        lastSweep = Self.now
        limiter.sweep(at: lastSweep)
    }

    private func tellSoon(isRepeated: Bool = false) {
        guard !isNewsDue, limiter.hasNews || isRepeated else { return }
        isNewsDue = true
        peers.loop.assumeIsolated().scheduleTask(in: Self.newsDelay) {
            (self.isNewsDue, self.lastNews) = (false, Self.now)
            let message: JSON = [
                "spent": self.limiter.takeNews(), "gateway": .integer(self.identity),
                "reserved": self.limiter.ownReservations,
            ]
            self.peers.broadcast(message.encoded)
            self.tellSoon()
        }
    }
}
