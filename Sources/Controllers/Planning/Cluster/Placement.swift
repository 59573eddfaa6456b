import ResourceModel

/// What nodes have left while pods are placed on them, by the filters of Kubernetes' scheduler.
struct Placement {
    enum Answer: Equatable {
        case node(String)
        case nowhere(why: String)
    }

    /// Ordered by name, which decides among equals.
    private(set) var nodes: [NodeState]
    /// At the same places.
    private var rooms: [FreeResources]
    /// Whether any pod on a node has an affinity term.
    private var hasTerms: Bool
    let namespaces: ObjectCache
    /// No pod on a node has a lower priority.
    private(set) var priorityMin = Int.max
    private let replicas: ReplicaIndex
    private let services: ServiceSelectorIndex
    private let zoneCount: Int
    private let imageHolders: [String: Int]
    /// Of the groups that have had a pod added.
    private var spreads: [ReplicaGroup: DefaultSpread] = [:]

    /// A node where a pod fits.
    private struct Candidate {
        var place: Int = -1
        var reluctance: Int = .max
        var score: Int64 = 0
        var podCount: Int = 0

        /// The fewest PreferNoSchedule taints, then the highest score, then the fewest pods.
        @inline(__always)
        func beats(_ other: Candidate) -> Bool {
            if reluctance != other.reluctance { return reluctance < other.reluctance }
            if score != other.score { return score > other.score }
            return podCount != other.podCount ? podCount < other.podCount : place < other.place
        }
    }

    /// Of a score from 0 to 100. As in Kubernetes, each kind of preference counts twice as much as
    /// free resources, which give up to 200.
    private static let preferenceWeight: Int64 = 4
    /// Images count as much as free resources.
    private static let imageWeight: Int64 = 2

    init(_ observed: Observed) {
        let (pods, known): (SchedulingIndex, SchedulingIndex) = (
            observed[.pod].scheduling, observed[.node].scheduling
        )
        var (hasTerms, priorityMin): (Bool, Int) = (false, .max)
        nodes = known.nodes.map { node in
            let load: NodeLoad = pods.loads[node.name] ?? .empty
            if !load.terms.isEmpty { hasTerms = true }
            if load.priorityMin < priorityMin { priorityMin = load.priorityMin }
            return NodeState(node, load)
        }
        rooms = nodes.map(FreeResources.init)
        (self.hasTerms, self.priorityMin) = (hasTerms, priorityMin)
        namespaces = observed[.coreNamespace]
        (replicas, zoneCount) = (pods.replicas, known.zones.count)
        services = observed[.service].selectors
        imageHolders = known.imageHolders
    }

    /// - Parameter known: the pod's default spread, if it is at hand.
    mutating func add(_ pod: SchedulingPod, at place: Int, _ known: DefaultSpread? = nil) {
        nodes[place].add(pod)
        rooms[place] = FreeResources(nodes[place])
        hasTerms = hasTerms || !pod.terms.isEmpty
        guard let group = pod.group, var spread = known ?? defaultSpread(of: pod) else { return }
        spread.add(1, at: place, zone: rooms[place].zone)
        spreads[group] = spread
    }

    /// Nil for a pod that has constraints of its own, or is no replica.
    private func defaultSpread(of pod: SchedulingPod) -> DefaultSpread? {
        guard let group = pod.group, pod.pod.json["spec"]["topologySpreadConstraints"][0] == nil,
            group.isAlwaysSpread || !services.services(selecting: Resource(pod.pod.json)).isEmpty
        else { return nil }
        return spreads[group]
            ?? DefaultSpread(of: pod, replicas[group], among: nodes, rooms, zoneCount: zoneCount)
    }

    /// The node that suits a pod and its volumes best, which from then on runs it.
    mutating func place(_ pod: SchedulingPod, _ claims: inout PodClaims) -> Answer {
        guard !nodes.isEmpty else {
            return .nowhere(why: "no nodes available to schedule pods")
        }
        if let obstacle = claims.obstacle {
            return .nowhere(why: "0/\(nodes.count) nodes are available: \(obstacle).")
        }
        let isRelated: Bool =
            hasTerms || !pod.terms.isEmpty || pod.pod.json["spec"]["topologySpreadConstraints"] != nil
        let topology = PodTopology(for: pod, among: isRelated ? nodes : [], namespaces: namespaces)
        let isConstrained: Bool = !claims.isEmpty || !topology.isEmpty
        let spread: DefaultSpread? = defaultSpread(of: pod)
        if !isConstrained, !pod.choosesNodes, pod.ports.isEmpty, pod.requests.others.isEmpty,
            let best = bestByRoom(for: pod, spread)
        {
            add(pod, at: best, spread)
            return .node(nodes[best].node.name)
        }
        var reasons: [String: Int] = [:]
        var feasible: [Int] = []
        feasible.reserveCapacity(nodes.count)
        for place in nodes.indices {
            let state: NodeState = nodes[place]
            var problems = state.problems(for: pod)
            if isConstrained, problems.isEmpty,
                let problem = claims.problem(on: state.node) ?? topology.problem(on: state.node)
            {
                problems = [problem]
            }
            for problem in problems { reasons[problem, default: 0] += 1 }
            if problems.isEmpty { feasible.append(place) }
        }
        guard let best = best(of: feasible, for: pod, topology, spread) else {
            let list = reasons.map { "\($0.value) \($0.key)" }.sorted().joined(separator: ", ")
            return .nowhere(why: "0/\(nodes.count) nodes are available: \(list).")
        }
        add(pod, at: best, spread)
        return .node(nodes[best].node.name)
    }

    /// The choice of `best`, for a pod that asks for nothing but CPU and memory.
    private func bestByRoom(for pod: SchedulingPod, _ spread: DefaultSpread?) -> Int? {
        let (cpu, memory): (Int64, Int64) = (pod.requests.cpu, pod.requests.memory)
        let scored: (cpu: Int64, memory: Int64) = pod.scored
        let (bases, isSpread): ([Int], Bool) = (spread?.tierBases ?? [], spread != nil)
        var bestOfTier = [Candidate](repeating: Candidate(), count: spread?.tierCount ?? 1)
        var feasibleCount: Int = 0
        let images: ImageLocality? = ImageLocality(for: pod.pod, holders: imageHolders, nodeCount: nodes.count)
        for place in rooms.indices {
            let room: FreeResources = rooms[place]
            guard room.fits(cpu: cpu, memory: memory),
                room.isOpen || nodes[place].problems(for: pod).isEmpty
            else { continue }
            feasibleCount += 1
            var candidate = Candidate(
                place: place, reluctance: room.isOpen ? 0 : nodes[place].reluctance(for: pod),
                score: room.freeShare(with: scored) + room.balance(cpu: cpu, memory: memory),
                podCount: room.podCount)
            if let images { candidate.score += Self.imageWeight * images.score(on: nodes[place].traits) }
            let tier: Int = isSpread ? bases[place] + room.zone : 0
            if candidate.beats(bestOfTier[tier]) { bestOfTier[tier] = candidate }
        }
        let tiers: [Int] = bestOfTier.indices.filter { bestOfTier[$0].place >= 0 }
        if tiers.count > 1, let scores = spread?.scores(of: tiers, nodeCount: feasibleCount) {
            for tier in tiers { bestOfTier[tier].score += Self.preferenceWeight * scores[tier] }
        }
        return tiers.isEmpty ? nil : bestOfTier.min { $0.beats($1) }?.place
    }

    private func best(
        of feasible: [Int], for pod: SchedulingPod, _ topology: PodTopology, _ spread: DefaultSpread?
    ) -> Int? {
        let full: Int64 = 100 * Self.preferenceWeight
        /// Nil if it tells no nodes apart.
        func scaled(if applies: Bool, from floor: Int64? = nil, _ preference: (Resource) -> Int64) -> [Int64]? {
            let raw: [Int64] = applies ? feasible.map { preference(nodes[$0].node) } : []
            guard let low = floor ?? raw.min(), let high = raw.max(), low < high else { return nil }
            return raw.map { full * ($0 - low) / (high - low) }
        }
        let (caches, others): ([JSON], [JSON]) = NodeChoice.preferredTerms(of: pod.pod)
        let spreading: [Int64]? =
            spread.map { scores(of: feasible, by: $0) }
            ?? topology.spreadScores(of: feasible.lazy.map { nodes[$0].node })?.map { Self.preferenceWeight * $0 }
        var locality: [Int64]? = scaled(if: !caches.isEmpty) { NodeChoice.weight(of: caches, on: $0) }
        // A download is cheaper than the loss of all replicas at once.
        if locality != nil, let spreading, let high = spreading.max() {
            for index in feasible.indices where spreading[index] < high { locality?[index] = 0 }
        }
        // In proportion to the weights, so that a term of weight 1 stays a slight preference.
        let preferred: [Int64]? = scaled(if: !others.isEmpty, from: 0) { NodeChoice.weight(of: others, on: $0) }
        let affinity: [Int64]? = scaled(if: !topology.isEmpty, topology.affinityScore)
        let images: ImageLocality? = ImageLocality(for: pod.pod, holders: imageHolders, nodeCount: nodes.count)
        var best = Candidate()
        for index in feasible.indices {
            let place: Int = feasible[index]
            let room: FreeResources = rooms[place]
            var score: Int64 = room.freeShare(with: pod.scored)
            score += room.balance(cpu: pod.requests.cpu, memory: pod.requests.memory)
            if let spreading { score += spreading[index] }
            if let locality { score += locality[index] }
            if let preferred { score += preferred[index] }
            if let images { score += Self.imageWeight * images.score(on: nodes[place].traits) }
            if let affinity { score += affinity[index] }
            let candidate = Candidate(
                place: place, reluctance: room.isOpen ? 0 : nodes[place].reluctance(for: pod),
                score: score, podCount: room.podCount)
            if candidate.beats(best) { best = candidate }
        }
        return feasible.isEmpty ? nil : best.place
    }

    private func scores(of feasible: [Int], by spread: DefaultSpread) -> [Int64] {
        var isUsed = [Bool](repeating: false, count: spread.tierCount)
        let tiers: [Int] = feasible.map { spread.tierBases[$0] + rooms[$0].zone }
        for tier in tiers { isUsed[tier] = true }
        let scores: [Int64] = spread.scores(
            of: isUsed.indices.filter { isUsed[$0] }, nodeCount: feasible.count)
        return tiers.map { Self.preferenceWeight * scores[$0] }
    }
}


/// Which nodes a pod accepts by their labels.
enum NodeChoice {
    static func allows(_ node: Resource, for pod: Pod) -> Bool {
        let wanted = pod.json.value(at: "spec.nodeSelector").objectValue?.members ?? []
        guard wanted.allSatisfy({ node.labels[$0.name] == $0.value }) else { return false }
        let affinity = pod.json.value(at: "spec.affinity.nodeAffinity")
        guard let required = affinity["requiredDuringSchedulingIgnoredDuringExecution"] else {
            return true
        }
        return selects(required, node)
    }

    /// A term about a label `cache.*.keelson.dev/*` only says where the pod would start sooner.
    static func preferredTerms(of pod: Pod) -> (caches: [JSON], others: [JSON]) {
        func isCache(_ term: JSON) -> Bool {
            let key: String = term["preference"]["matchExpressions"][0]["key"].stringValue ?? ""
            return key.hasPrefix("cache.") && key.contains(".keelson.dev/")
        }
        let affinity: JSON? = pod.json["spec"]["affinity"]["nodeAffinity"]
        let terms: [JSON] = affinity["preferredDuringSchedulingIgnoredDuringExecution"].arrayValue ?? []
        return (terms.filter(isCache), terms.filter { !isCache($0) })
    }

    /// The sum of the weights of the preferred terms that hold.
    static func weight(of terms: [JSON], on node: Resource) -> Int64 {
        terms.filter { matches($0["preference"] ?? .emptyObject, node) }
            .reduce(0) { $0 + ($1["weight"].integerValue ?? 0) }
    }

    /// Whether one of the terms of a node selector holds.
    static func selects(_ selector: JSON, _ node: Resource) -> Bool {
        (selector["nodeSelectorTerms"].arrayValue ?? []).contains { matches($0, node) }
    }

    /// All of a term's requirements hold; a term without any selects nothing.
    private static func matches(_ term: JSON, _ node: Resource) -> Bool {
        let expressions = term["matchExpressions"].arrayValue ?? []
        let fields = term["matchFields"].arrayValue ?? []
        guard !(expressions.isEmpty && fields.isEmpty) else { return false }
        return expressions.allSatisfy { expression in
            matches(expression, node.labels[expression["key"].stringValue ?? ""].stringValue)
        } && fields.allSatisfy { $0["key"] == "metadata.name" && matches($0, node.name) }
    }

    private static let relations: [String: LabelSelector.Operator] = [
        "In": .isIn, "NotIn": .isNotIn, "Exists": .exists, "DoesNotExist": .doesNotExist,
        "Gt": .greaterThan, "Lt": .lessThan,
    ]

    private static func matches(_ requirement: JSON, _ value: String?) -> Bool {
        guard let relation = relations[requirement["operator"].stringValue ?? ""] else {
            return false
        }
        let values = (requirement["values"].arrayValue ?? []).compactMap(\.stringValue)
        return LabelSelector.Requirement(requirement["key"].stringValue ?? "", relation, values)
            .matches(value)
    }
}
