internal import Gateway
internal import JSONModel
internal import ModelRouting
internal import NIOCore

/// A gateway's rate limiter, for all its routes, kept in step with those of the other gateways.
final class KeyLedger {
    /// Part of the error of a limit, which docs/reference/LLM-GATEWAY.md states.
    private static let newsDelay: TimeAmount = .milliseconds(100)

    private let peers: Peers
    private var limiter: RateLimiter = RateLimiter()
    private var isNewsDue: Bool = false
    private var lastSweep: Int = 0

    init(peers: Peers) {
        self.peers = peers
        peers.onMessage = { [weak self] message in
            // A message that is no JSON is from a later release.
            guard let news = (try? JSON(parsing: message))["spent"] else { return }
            self?.limiter.learn(news, at: Self.now)
        }
    }

    private static var now: Int { Int(NIODeadline.now().uptimeNanoseconds / 1_000_000_000) }

    func admit(_ key: APIKey, in namespace: String) -> RateLimiter.Refusal? {
        defer { tellSoon() }
        return limiter.admit(key, in: namespace, at: Self.now)
    }

    func spend(tokens: Int, of key: APIKey, in namespace: String) {
        limiter.spend(tokens: tokens, of: key, in: namespace, at: Self.now)
        tellSoon()
    }

    /// Called every second by each route.
    func tick() {
        guard Self.now - lastSweep >= 60 else { return }
        lastSweep = Self.now
        limiter.sweep(at: lastSweep)
    }

    private func tellSoon() {
        guard !isNewsDue, limiter.hasNews else { return }
        isNewsDue = true
        peers.loop.assumeIsolated().scheduleTask(in: Self.newsDelay) {
            self.isNewsDue = false
            let message: JSON = ["spent": self.limiter.takeNews()]
            self.peers.broadcast(message.encoded)
        }
    }
}
