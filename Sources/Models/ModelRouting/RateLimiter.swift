package import JSONModel

/// What each API key has spent in the last minute, on all nodes.
///
/// Every gateway keeps the whole sum. It decides alone, and tells the others what it has admitted.
/// A request reserves the tokens that it may take, and settles them when it ends.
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

    /// The tokens of this gateway's open requests, and of those that the others may not know yet.
    private var reserved: [String: Int] = [:]
    private var fresh: [String: (untold: Int, inTransit: Int)] = [:]
    /// Those of the other gateways. They repeat them, so that a lost gateway's end.
    private var foreign: [Int64: (second: Int, tokens: [String: Int])] = [:]
    private static let foreignSeconds: Int = 10

    package init() {}

    private func reservations(of id: String, at now: Int) -> Int {
        foreign.values.reduce(reserved[id] ?? 0) {
            $0 + (now - $1.second > Self.foreignSeconds ? 0 : $1.tokens[id] ?? 0)
        }
    }

    /// Whether a request must wait until the gateways have heard of each other's latest. Between news
    /// each takes its share of what is left, so together they exceed the limit by one request each.
    package func mustWait(_ key: APIKey, in namespace: String, gateways: Int, at now: Int) -> Bool {
        let id: String = namespace + "/" + key.name
        guard gateways > 1, let limit = key.tokensPerMinute,
            let own = fresh[id].map({ $0.untold + $0.inTransit })
        else {
            return false
        }
        let left: Int = limit - (windows[id]?.total.y ?? 0) - reservations(of: id, at: now)
        return left > 0 && own >= (left + own) / gateways
    }

    /// Counts the request unless it refuses it.
    /// - Parameter tokens: reserved until `spend` releases them.
    /// - Parameter now: seconds of a monotonic clock.
    package mutating func admit(
        _ key: APIKey, in namespace: String, reserving tokens: Int = 0, at now: Int
    ) -> Refusal? {
        guard key.requestsPerMinute ?? key.tokensPerMinute != nil else { return nil }
        let id: String = namespace + "/" + key.name
        windows[id]?.expire(at: now)
        let spent: Amount = windows[id]?.total ?? .zero
        let total: Amount = spent &+ [0, reservations(of: id, at: now)]
        var refusal: Refusal?
        for (lane, limit) in [key.requestsPerMinute, key.tokensPerMinute].enumerated() {
            guard let limit, total[lane] >= limit else { continue }
            var left: Int = spent[lane]
            let last: Int? = windows[id]?.slots.first {
                left -= $0.amount[lane]
                return left < limit
            }?.second
            // Open requests may take less than they have reserved.
            let seconds: Int = spent[lane] < limit ? 1 : max(1, (last ?? now) + 61 - now)
            guard seconds > refusal?.retryAfterSeconds ?? 0 else { continue }
            refusal = Refusal(
                unit: lane == 0 ? "requests" : "tokens", limit: limit, used: total[lane],
                retryAfterSeconds: seconds)
        }
        guard refusal == nil else { return refusal }
        if key.requestsPerMinute != nil { add([1, 0], to: id, at: now) }
        if tokens > 0 {
            reserved[id, default: 0] += tokens
            fresh[id, default: (0, 0)].untold += tokens
        }
        return nil
    }

    package mutating func spend(
        tokens: Int, releasing held: Int = 0, of key: APIKey, in namespace: String, at now: Int
    ) {
        guard key.tokensPerMinute != nil, tokens + held > 0 else { return }
        let id: String = namespace + "/" + key.name
        reserved[id] = reserved[id].flatMap { $0 > held ? $0 - held : nil }
        add([0, tokens], to: id, at: now)
    }

    private mutating func add(_ amount: Amount, to id: String, at now: Int) {
        windows[id, default: Window()].add(amount, at: now)
        untold[id, default: .zero] &+= amount
    }

    package var hasNews: Bool { !untold.isEmpty || !fresh.isEmpty }
    package var hasReservations: Bool { !reserved.isEmpty }

    /// All that this gateway has reserved, for the others' `learn`.
    package var ownReservations: JSON {
        reserved.reduce(into: .emptyObject) { $0[$1.key] = JSON(count: $1.value) }
    }

    package mutating func learn(reservations: JSON, of gateway: Int64, at now: Int) {
        let tokens: [(String, Int)] = (reservations.objectValue?.members ?? []).map {
            ($0.name, min(reservations[$0.name].count, 1 << 40))
        }
        foreign[gateway] = (now, Dictionary(tokens) { first, _ in first })
    }

    /// What this gateway has admitted since the last call, for the others' `learn`.
    package mutating func takeNews() -> JSON {
        defer { untold = [:] }
        fresh = fresh.compactMapValues { $0.untold > 0 ? (0, $0.untold) : nil }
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
        foreign = foreign.filter { now - $0.value.second <= Self.foreignSeconds }
        for id in Array(windows.keys) {
            windows[id]?.expire(at: now)
            if windows[id]?.slots.isEmpty == true { windows[id] = nil }
        }
    }
}
