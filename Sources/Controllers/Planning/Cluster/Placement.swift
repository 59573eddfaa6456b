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
    private var rooms: [NodeRoom]
    /// Whether any pod on a node has an affinity term.
    private var hasTerms: Bool
    let namespaces: ObjectCache
    /// No pod on a node has a lower priority.
    private(set) var priorityMin = Int.max

    init(_ observed: Observed) {
        let loads: [String: NodeLoad] = observed[.pod].scheduling.loads
        nodes = observed[.node].scheduling.nodes.map { NodeState($0, loads[$0.name] ?? .empty) }
        rooms = nodes.map(NodeRoom.init)
        hasTerms = nodes.contains { !$0.terms.isEmpty }
        namespaces = observed[.coreNamespace]
        priorityMin = nodes.reduce(.max) { min($0, $1.load.priorityMin) }
    }

    mutating func add(_ pod: SchedulingPod, at place: Int) {
        nodes[place].add(pod)
        rooms[place] = NodeRoom(nodes[place])
        hasTerms = hasTerms || !pod.terms.isEmpty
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
        if !isConstrained, !pod.choosesNodes, pod.ports.isEmpty, pod.requests.others.isEmpty,
            let best = bestByRoom(for: pod)
        {
            add(pod, at: best)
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
        guard let best = best(of: feasible, for: pod, topology) else {
            let list = reasons.map { "\($0.value) \($0.key)" }.sorted().joined(separator: ", ")
            return .nowhere(why: "0/\(nodes.count) nodes are available: \(list).")
        }
        add(pod, at: best)
        return .node(nodes[best].node.name)
    }

    /// The choice of `best`, for a pod that asks for nothing but CPU and memory.
    private func bestByRoom(for pod: SchedulingPod) -> Int? {
        let (cpu, memory): (Int64, Int64) = (pod.requests.cpu, pod.requests.memory)
        let scored: (cpu: Int64, memory: Int64) = pod.scored
        var best: (place: Int, reluctance: Int, score: Int64, pods: Int) = (-1, .max, 0, 0)
        for place in rooms.indices {
            let room: NodeRoom = rooms[place]
            guard room.fits(cpu: cpu, memory: memory),
                room.isOpen || nodes[place].problems(for: pod).isEmpty
            else { continue }
            let reluctance: Int = room.isOpen ? 0 : nodes[place].reluctance(for: pod)
            let score: Int64 = room.freeShare(with: scored)
            let isBetter: Bool =
                reluctance != best.reluctance
                ? reluctance < best.reluctance
                : score != best.score ? score > best.score : room.podCount < best.pods
            if isBetter { best = (place, reluctance, score, room.podCount) }
        }
        return best.place < 0 ? nil : best.place
    }

    /// The fewest PreferNoSchedule taints, then the highest score, then the fewest pods. As in
    /// Kubernetes, each kind of preference counts twice as much as free resources.
    private func best(of feasible: [Int], for pod: SchedulingPod, _ topology: PodTopology) -> Int? {
        var scores = feasible.map { rooms[$0].freeShare(with: pod.scored) }
        let preferences: [(Resource) -> Int64] = [
            { NodeChoice.preference(for: $0, of: pod.pod) }, topology.affinityScore,
            topology.spreadScore,
        ]
        for preference in preferences where pod.choosesNodes || !topology.isEmpty {
            let raw = feasible.map { preference(nodes[$0].node) }
            guard let low = raw.min(), let high = raw.max(), low < high else { continue }
            for index in raw.indices { scores[index] += 400 * (raw[index] - low) / (high - low) }
        }
        var best: (Int, Int64, Int, Int)?
        for (place, score) in zip(feasible, scores) {
            let state: NodeState = nodes[place]
            let rank: (Int, Int64, Int, Int) = (
                state.reluctance(for: pod), -score, state.residents.count, place
            )
            if let known = best, known < rank { continue }
            best = rank
        }
        return best?.3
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

    /// The sum of the weights of the preferred terms that hold.
    static func preference(for node: Resource, of pod: Pod) -> Int64 {
        let affinity: JSON? = pod.json["spec"]["affinity"]["nodeAffinity"]
        return (affinity["preferredDuringSchedulingIgnoredDuringExecution"].arrayValue ?? [])
            .filter { matches($0["preference"] ?? .emptyObject, node) }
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
