package import JSONModel

/// What each API key has spent in the last minute, on all nodes.
///
/// Every gateway keeps the whole sum. It decides alone, and tells the others what it has admitted.
/// So a limit is exceeded by at most what they admit before its news arrive.
package struct RateLimiter: Sendable {
    package struct Refusal: Equatable, Sendable {
        /// `requests` or `tokens`.
        package var unit: String
        package var limit: Int
        package var used: Int
        package var retryAfterSeconds: Int
    }

    /// Requests and tokens.
    private typealias Amount = SIMD2<Int>

    private struct Window {
        var slots: [(second: Int, amount: Amount)] = []
        var total: Amount = .zero

        /// A slot stays until all that it holds is a minute old.
        mutating func expire(at now: Int) {
            while let first = slots.first, now - first.second > 60 {
                total &-= slots.removeFirst().amount
            }
        }

        mutating func add(_ amount: Amount, at now: Int) {
            if slots.last?.second != now { slots.append((now, .zero)) }
            slots[slots.count - 1].amount &+= amount
            total &+= amount
        }
    }

    /// By `NAMESPACE/NAME`.
    private var windows: [String: Window] = [:]
    private var untold: [String: Amount] = [:]

    package init() {}

    /// Counts the request unless it refuses it. Its tokens are known only later.
    /// - Parameter now: seconds of a monotonic clock.
    package mutating func admit(_ key: APIKey, in namespace: String, at now: Int) -> Refusal? {
        guard key.requestsPerMinute ?? key.tokensPerMinute != nil else { return nil }
        let id: String = namespace + "/" + key.name
        windows[id]?.expire(at: now)
        let total: Amount = windows[id]?.total ?? .zero
        var refusal: Refusal?
        for (lane, limit) in [key.requestsPerMinute, key.tokensPerMinute].enumerated() {
            guard let limit, total[lane] >= limit else { continue }
            var left: Int = total[lane]
            let last: Int? = windows[id]?.slots.first {
                left -= $0.amount[lane]
                return left < limit
            }?.second
            let seconds: Int = max(1, (last ?? now) + 61 - now)
            guard seconds > refusal?.retryAfterSeconds ?? 0 else { continue }
            refusal = Refusal(
                unit: lane == 0 ? "requests" : "tokens", limit: limit, used: total[lane],
                retryAfterSeconds: seconds)
        }
        if refusal == nil, key.requestsPerMinute != nil { add([1, 0], to: id, at: now) }
        return refusal
    }

    package mutating func spend(tokens: Int, of key: APIKey, in namespace: String, at now: Int) {
        guard key.tokensPerMinute != nil, tokens > 0 else { return }
        add([0, tokens], to: namespace + "/" + key.name, at: now)
    }

    private mutating func add(_ amount: Amount, to id: String, at now: Int) {
        windows[id, default: Window()].add(amount, at: now)
        untold[id, default: .zero] &+= amount
    }

    package var hasNews: Bool { !untold.isEmpty }

    /// What this gateway has admitted since the last call, for the others' `learn`.
    package mutating func takeNews() -> JSON {
        defer { untold = [:] }
        return .array(untold.map { [.string($0), JSON(count: $1.x), JSON(count: $1.y)] })
    }

    package mutating func learn(_ news: JSON, at now: Int) {
        for entry in news.arrayValue ?? [] {
            guard let id = entry[0].stringValue else { continue }
            windows[id, default: Window()].add([entry[1].count, entry[2].count], at: now)
        }
    }

    /// Forgets the keys that were not used for a minute.
    package mutating func sweep(at now: Int) {
        for id in Array(windows.keys) {
            windows[id]?.expire(at: now)
            if windows[id]?.slots.isEmpty == true { windows[id] = nil }
        }
    }
}
