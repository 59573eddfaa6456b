/// Decides which replica gets each request of a route, and counts the outcomes.
///
/// Revisions take turns by smooth weighted round robin, so shares are exact over any hundred
/// requests. Within a revision the replica with the fewest requests in flight is chosen.
package struct RouteBalancer: Sendable {
    package struct Choice: Equatable, Sendable {
        package var address: String
        package var port: Int
        package var revision: String

        package init(address: String, port: Int, revision: String) {
            (self.address, self.port, self.revision) = (address, port, revision)
        }
    }

    /// What a route's observer wants of the next choice.
    package struct Steering: Sendable {
        /// Gets no request, whatever its share.
        package var heldBack: String?
        /// Gets the requests that no revision with a share can take.
        package var fallback: String?
        /// Gets this request if it has a replica, whatever its share.
        package var preferred: String?
        /// The replica that has the request's state. It gets it whatever its load or revision.
        package var pinned: String?
        /// Within the revision, the first of these addresses that is not overloaded gets it.
        package var ranking: [String] = []

        package init(heldBack: String? = nil, fallback: String? = nil) {
            (self.heldBack, self.fallback) = (heldBack, fallback)
        }
    }

    package private(set) var route: Route = Route()
    package private(set) var revisions: [String: RequestCounts] = [:]
    /// By address; replicas that have left stay here until their requests end.
    package private(set) var inFlight: [String: Int] = [:]
    package private(set) var outliers: OutlierDetector = OutlierDetector()
    /// Replicas that other gateways keep at their limit.
    package var busy: Set<String> = []
    package var backlog: Backlog = Backlog()
    private var groups: [(revision: String, weight: Int, replicas: [Replica])] = []
    /// For each port, as `groups`: interleaved clients of two ports must not skew each other.
    private var credits: [String: [Int]] = [:]
    /// As `groups`.
    private var turns: [Int] = []
    package init() {}

    /// - Parameter others: revisions to keep track of although they have no share.
    package mutating func update(_ new: Route, others: [String] = []) {
        let shares: [String: Int] = new.shares.isEmpty ? ["": 1] : new.shares
        let names: Set<String> = Set(shares.keys).union(others)
        if names.sorted() != groups.map(\.revision) || new.shares != route.shares { credits = [:] }
        groups = names.sorted().map { name in
            let replicas: [Replica] = new.replicas.filter {
                new.shares.isEmpty || $0.revision == name
            }
            return (name, min(max(0, shares[name] ?? 0), 1_000_000), replicas)
        }
        revisions = revisions.filter { names.contains($0.key) }
        if turns.count != groups.count { turns = Array(repeating: 0, count: groups.count) }
        route = new
    }

    /// The replica for a request, which counts as in flight until `release`.
    /// - Parameter avoiding: addresses that have just refused a connection.
    package mutating func choose(
        port: String, avoiding: [String] = [], _ steering: Steering = Steering()
    ) -> Choice? {
        if let address = steering.pinned, !avoiding.contains(address),
            let index = groups.firstIndex(where: {
                $0.revision != steering.heldBack && $0.replicas.contains { $0.address == address }
            })
        {
            let others: [String] = groups[index].replicas.map(\.address).filter { $0 != address }
            return take(in: index, port: port, avoiding: others, ranking: [])
        }
        if groups.count == 1, groups[0].weight > 0, steering.heldBack == nil {
            return take(in: 0, port: port, avoiding: avoiding, ranking: steering.ranking)
        }
        func isUsable(_ index: Int) -> Bool {
            groups[index].replicas.contains {
                $0.ports[port] != nil && !avoiding.contains($0.address)
            }
        }
        if let name = steering.preferred, name != steering.heldBack,
            let index = groups.firstIndex(where: { $0.revision == name }), isUsable(index)
        {
            return take(in: index, port: port, avoiding: avoiding, ranking: steering.ranking)
        }
        let stable: Int? = groups.firstIndex { $0.revision == steering.fallback }
            .flatMap { isUsable($0) ? $0 : nil }
        var credit: [Int] = credits[port] ?? Array(repeating: 0, count: groups.count)
        var total: Int = 0
        var best: Int?
        for index in groups.indices where groups[index].weight > 0 && isUsable(index) {
            if groups[index].revision == steering.heldBack { continue }
            credit[index] += groups[index].weight
            total += groups[index].weight
            if best.map({ credit[index] > credit[$0] }) ?? true { best = index }
        }
        if let best { credit[best] -= total }
        let choice: Choice? = (best ?? stable).flatMap {
            take(in: $0, port: port, avoiding: avoiding, ranking: steering.ranking)
        }
        // A revision whose replicas are all at their limit keeps its turn.
        if choice != nil { credits[port] = credit }
        return choice
    }

    /// The same within one revision.
    package mutating func choose(port: String, of revision: String, avoiding: [String] = [])
        -> Choice?
    {
        groups.firstIndex { $0.revision == revision }
            .flatMap { take(in: $0, port: port, avoiding: avoiding, ranking: []) }
    }

    /// The requests in flight at a revision; nil if it has no replica.
    package func load(of revision: String) -> Int? {
        guard let group = groups.first(where: { $0.revision == revision }), !group.replicas.isEmpty
        else { return nil }
        return group.replicas.reduce(0) { $0 + inFlight[$1.address, default: 0] }
    }

    package mutating func record(_ choice: Choice, isError: Bool, microseconds: Int) {
        revisions[choice.revision, default: RequestCounts()]
            .record(isError: isError, microseconds: microseconds)
        if isError { noteFailure(choice) } else { outliers.succeeded(choice.address) }
    }

    /// A client has given up. The replica hangs if the revision usually answers in a third of that time.
    package mutating func noteUnanswered(_ choice: Choice, microseconds: Int) {
        guard let usual = revisions[choice.revision]?.milliseconds(atQuantile: 0.9),
            Double(microseconds) > 1_000 * max(500, 3 * usual)
        else { return }
        noteFailure(choice)
    }

    private mutating func noteFailure(_ choice: Choice) {
        let group: [Replica] = groups.first { $0.revision == choice.revision }?.replicas ?? []
        outliers.failed(choice.address, peers: group.map(\.address).filter { $0 != choice.address })
    }

    package mutating func noteUnreachable(_ address: String) { outliers.lost(address) }

    /// Called every second.
    package mutating func tick() {
        outliers.tick(keeping: route.replicas)
        backlog.tick()
    }

    private mutating func take(in index: Int, port: String, avoiding: [String], ranking: [String])
        -> Choice?
    {
        let (revision, _, replicas): (String, Int, [Replica]) = groups[index]
        let turn: Int = turns[index]
        turns[index] = turn + 1
        var best: (choice: Choice, load: Int)?
        // An ejected replica is better than none.
        let skipsEjected: Bool =
            !outliers.isEmpty
            && replicas.contains {
                !outliers.isEjected($0.address) && !avoiding.contains($0.address)
            }
        let limit: Int = min(route.concurrencyLimit ?? .max, backlog.limit(of: route) ?? .max)
        func offer(_ replica: Replica, below bound: Int) -> (choice: Choice, load: Int)? {
            let load: Int = inFlight[replica.address, default: 0]
            guard let number = replica.ports[port], !avoiding.contains(replica.address),
                load < bound, busy.isEmpty || !busy.contains(replica.address),
                !(skipsEjected && outliers.isEjected(replica.address))
            else { return nil }
            return (Choice(address: replica.address, port: number, revision: revision), load)
        }
        for offset in replicas.indices {
            let replica: Replica = replicas[(turn + offset) % replicas.count]
            if let better = offer(replica, below: best?.load ?? limit) { best = better }
        }
        if let least = best?.load, !ranking.isEmpty {
            // Consistent hashing with bounded loads (Mirrokni, Thorup, Zadimoghaddam): 1.25 times
            // the mean. Few requests would always exceed that, so two more than the least are fine.
            let total: Int = replicas.reduce(1) { $0 + inFlight[$1.address, default: 0] }
            let bound: Int = min(limit, max(least + 2, (5 * total - 1) / (4 * replicas.count) + 1))
            for address in ranking {
                guard let replica = replicas.first(where: { $0.address == address }),
                    let ranked = offer(replica, below: bound)
                else { continue }
                best = ranked
                break
            }
        }
        guard let best else { return nil }
        inFlight[best.choice.address] = best.load + 1
        return best.choice
    }

    /// - Returns: whether this was the last request at a replica that has left the route.
    package mutating func release(_ choice: Choice) -> Bool {
        let left: Int = inFlight[choice.address, default: 1] - 1
        inFlight[choice.address] = left > 0 ? left : nil
        return left == 0 && !route.replicas.contains { $0.address == choice.address }
    }
}
