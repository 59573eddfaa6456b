internal import ResourceModel

/// Compares the API and `keelson status` with the machines, during faults and after them.
final class Monitor {
    /// The delays of docs/reference/FAILURES.md.
    private static let serverSeconds: Int = 15
    private static let nodeSeconds: Int = 75
    private static let podSeconds: Int = 120
    private static let failoverSeconds: Int = 100
    /// Pods are evicted five minutes after their node has stopped being ready.
    private static let evictionSeconds: Int = 240

    /// Nodes that joined in a history that the store has lost, and are not back yet.
    var strangers: Set<String> = []
    private let cluster: Cluster
    private let desk: Workstation
    private var lastStep: Int = 0
    /// By machine, and by text.
    private var awaySince: [String: Int] = [:]
    private var flawedSince: [String: Int] = [:]
    private var lastAsked: Int = -1_000

    init(_ cluster: Cluster, _ desk: Workstation) { (self.cluster, self.desk) = (cluster, desk) }

    private var now: Int { Scheduler.shared.seconds }

    /// Between two checks.
    var period: Duration { .seconds(now - lastStep > 150 && flawedSince.isEmpty ? 120 : 15) }

    func noteStep(_ intent: Intent) {
        (lastStep, flawedSince) = (now, [:])
        _ = absentees(intent)
    }

    /// - Parameter expectsService: whether the cluster must work while only one of three servers is away.
    /// - Returns: nil if no server serves.
    @discardableResult
    func check(_ intent: Intent, expectsService: Bool) throws -> Observation? {
        let away: [Machine] = absentees(intent)
        let state: Observation? =
            desk.findServer(seconds: 0) ? try Observation(desk, cluster.setup) : nil
        if let state {
            cluster.safety.check(state, intent, cluster.machines)
            strangers.subtract(state.nodes.map(\.itemName))
        }
        let flaws: [String] =
            state?.flaws(intent, cluster, ofKnownNodes: true) ?? ["no server serves"]
        flawedSince = Dictionary(flaws.map { ($0, flawedSince[$0] ?? now) }) { $1 }
        if flaws.isEmpty, away.isEmpty, strangers.isEmpty, now - lastStep > 30 {
            cluster.safety.causes = Set(cluster.machines.map(\.node)).subtracting(intent.nodes)
        }
        let lasting: [String] = flaws.filter {
            now - flawedSince[$0, default: now] >= Self.failoverSeconds - 15
        }
        if expectsService, cluster.hasQuorum, intent.cordoned == nil,
            !away.contains(where: { intent.nodes.contains($0.node) }),
            let flaw = lasting.first(where: { !$0.hasSuffix("another model") })
        {
            cluster.story.fail("availability", "with a quorum and all nodes, \(flaw)")
        }
        let overdue: [String] =
            away.filter {
                let since: Int = max(lastStep, awaySince[$0.name] ?? now)
                return now - since >= ($0.role == .server ? Self.serverSeconds : Self.nodeSeconds)
            }.map { "\($0.name) is away" }
            + flaws.filter { now - flawedSince[$0, default: now] > Self.podSeconds }
        if let fact = overdue.first, now - lastAsked >= 90, !cluster.servers.allSatisfy(\.isForeign)
        {
            lastAsked = now
            if try desk.problems().isEmpty, away.count == absentees(intent).count {
                cluster.story.fail("status", "it says that all is well, but \(fact)")
            }
        }
        return state
    }

    /// The cluster's machines that do not work now.
    private func absentees(_ intent: Intent) -> [Machine] {
        // A model's replica tolerates a silent node for only 30 s.
        if awaySince.values.contains(where: { now - $0 >= 30 }) {
            cluster.safety.causes.insert("model")
        }
        for (name, since) in awaySince where now - since >= Self.evictionSeconds {
            cluster.safety.causes.insert(name)
            // An only server that is a node itself has lost all the others, and still has a healthy one.
            if cluster.servers.map(\.name) == [name], intent.nodes.contains(name),
                cluster.servers.allSatisfy({ $0.link != .up })
            {
                cluster.safety.causes.formUnion(intent.nodes)
            }
        }
        let away: [Machine] = cluster.machines.filter {
            ($0.role == .server || intent.nodes.contains($0.node)) && !strangers.contains($0.node)
                && !cluster.hasClone($0) && !cluster.works($0)
        }
        awaySince = Dictionary(
            uniqueKeysWithValues: away.map { ($0.name, awaySince[$0.name] ?? now) })
        return away
    }
}
