import ResourceModel

/// A pod affinity or anti-affinity term of a pod.
struct AffinityTerm {
    let topologyKey: String
    /// Nil for a required term.
    let weight: Int64?
    let repels: Bool
    private let selector: LabelSelector?
    private let namespaces: [String]
    private let namespaceSelector: LabelSelector?

    static func all(of pod: Pod) -> [AffinityTerm] {
        guard let affinity = pod.spec.affinity else { return [] }
        var terms: [AffinityTerm] = []
        // Both have the same fields.
        for (json, repels) in [
            (affinity.podAffinity?.json, false), (affinity.podAntiAffinity?.json, true),
        ] {
            let rules = CoreV1.PodAffinity(json ?? .null)
            for term in rules.requiredDuringSchedulingIgnoredDuringExecution {
                terms.append(AffinityTerm(term, of: pod, weight: nil, repels: repels))
            }
            for term in rules.preferredDuringSchedulingIgnoredDuringExecution {
                terms.append(
                    AffinityTerm(
                        term.podAffinityTerm, of: pod, weight: Int64(term.weight), repels: repels))
            }
        }
        return terms
    }

    private init(_ term: CoreV1.PodAffinityTerm, of pod: Pod, weight: Int64?, repels: Bool) {
        self.weight = weight
        self.repels = repels
        topologyKey = term.topologyKey
        selector = LabelSelector(term: term.json, of: pod)
        namespaceSelector = term.namespaceSelector.flatMap { try? LabelSelector(object: $0.json) }
        namespaces =
            term.namespaces.isEmpty && term.namespaceSelector == nil
            ? [pod.namespace] : term.namespaces
    }

    func matches(_ pod: Pod, _ known: ObjectCache) -> Bool {
        guard selector?.matches(pod.labels) == true else { return false }
        return namespaces.contains(pod.namespace)
            || namespaceSelector?.matches(known[ObjectKey("", pod.namespace)]?.labels) == true
    }
}

extension LabelSelector {
    /// A term's `labelSelector` with its `matchLabelKeys` and `mismatchLabelKeys`; nil selects none.
    fileprivate init?(term: JSON?, of pod: Pod) {
        guard let object = term["labelSelector"], let given = try? LabelSelector(object: object)
        else {
            return nil
        }
        var requirements: [Requirement] = given.requirements
        for (field, relation) in [
            ("matchLabelKeys", Operator.isIn), ("mismatchLabelKeys", .isNotIn),
        ] {
            for key in (term[field].arrayValue ?? []).compactMap(\.stringValue) {
                if let value = pod.labels[key].stringValue {
                    requirements.append(Requirement(key, relation, [value]))
                }
            }
        }
        self = LabelSelector(requirements)
    }
}

/// What the pods on all nodes mean for the placement of one more: affinity, anti-affinity and
/// topology spread, by the rules of Kubernetes' scheduler.
struct PodTopology {
    /// The nodes that have one value of a label.
    private struct Domain: Hashable {
        var key: String
        var value: String

        init?(_ key: String, of node: Resource) {
            guard let value = node.labels[key].stringValue else { return nil }
            (self.key, self.value) = (key, value)
        }
    }

    private struct Spread {
        var key: String
        var isRequired: Bool
        var maxSkew: Int
        /// Matching pods in each eligible domain.
        var counts: [Domain: Int64] = [:]
        /// The most that a domain may have before the pod is added.
        var countMax: Int64 = 0
    }

    private var spreads: [Spread] = []
    private var attractionKeys: [String] = []
    /// Where pods are that match all required affinity terms.
    private var attracting: Set<Domain> = []
    /// The first pod of a group that is drawn to itself may go anywhere.
    private var isFirstOfGroup: Bool = false
    private var avoided: Set<Domain> = []
    /// Where other pods' anti-affinity keeps this one out.
    private var barred: Set<Domain> = []
    private var weights: [Domain: Int64] = [:]
    private var keys: Set<String> = []

    init(for pod: SchedulingPod, among nodes: [NodeState], namespaces: ObjectCache) {
        let attractions: [AffinityTerm] = pod.terms.filter { $0.weight == nil && !$0.repels }
        attractionKeys = attractions.map(\.topologyKey)
        for state in nodes where !pod.terms.isEmpty || !state.terms.isEmpty {
            for resident in pod.terms.isEmpty ? [] : state.residents {
                for term in pod.terms where term.matches(resident.pod, namespaces) {
                    if let domain = note(term, on: state.node) { avoided.insert(domain) }
                }
                if attractions.allSatisfy({ $0.matches(resident.pod, namespaces) }) {
                    attracting.formUnion(attractionKeys.compactMap { Domain($0, of: state.node) })
                }
            }
            for term in state.terms where term.matches(pod.pod, namespaces) {
                if let domain = note(term, on: state.node) { barred.insert(domain) }
                // A pod's required affinity also draws the pods that it needs, with a weight of 1.
                if term.weight == nil, !term.repels,
                    let domain = Domain(term.topologyKey, of: state.node)
                {
                    weights[domain, default: 0] += 1
                }
            }
        }
        isFirstOfGroup =
            attracting.isEmpty && attractions.allSatisfy { $0.matches(pod.pod, namespaces) }
        let constraints: [CoreV1.TopologySpreadConstraint] = pod.pod.spec.topologySpreadConstraints
        spreads = constraints.map { Self.spread($0, among: constraints, of: pod, nodes) }
    }

    /// Whether it rules out no node and prefers none.
    var isEmpty: Bool { spreads.isEmpty && attractionKeys.isEmpty && keys.isEmpty }

    /// Counts a term that matched. Returns the domain that it forbids, if it does.
    private mutating func note(_ term: AffinityTerm, on node: Resource) -> Domain? {
        guard let domain = Domain(term.topologyKey, of: node) else { return nil }
        keys.insert(domain.key)
        guard let weight = term.weight else { return term.repels ? domain : nil }
        weights[domain, default: 0] += term.repels ? -weight : weight
        return nil
    }

    private static func spread(
        _ constraint: CoreV1.TopologySpreadConstraint, among all: [CoreV1.TopologySpreadConstraint],
        of pod: SchedulingPod, _ nodes: [NodeState]
    ) -> Spread {
        let mode: String = constraint.whenUnsatisfiable
        var spread = Spread(
            key: constraint.topologyKey, isRequired: mode == "DoNotSchedule",
            maxSkew: max(1, constraint.maxSkew))
        let keys: [String] = all.filter { $0.whenUnsatisfiable == mode }.map(\.topologyKey)
        let selector: LabelSelector? = LabelSelector(term: constraint.json, of: pod.pod)
        for state in nodes {
            guard let domain = Domain(spread.key, of: state.node),
                keys.allSatisfy({ state.node.labels[$0] != nil }),
                constraint.nodeAffinityPolicy == "Ignore"
                    || NodeChoice.allows(state.node, for: pod.pod),
                constraint.nodeTaintsPolicy != "Honor" || state.untoleratedTaint(for: pod) == nil
            else { continue }
            let count: Int = state.residents.count { other in
                other.pod.namespace == pod.pod.namespace && !other.pod.isTerminating
                    && selector?.matches(other.pod.labels) == true
            }
            spread.counts[domain, default: 0] += Int64(count)
        }
        let hasEnoughDomains: Bool = spread.counts.count >= constraint.minDomains ?? 1
        let least: Int64 = hasEnoughDomains ? spread.counts.values.min() ?? 0 : 0
        let own: Int64 = selector?.matches(pod.pod.labels) == true ? 1 : 0
        spread.countMax = least + Int64(spread.maxSkew) - own
        return spread
    }

    /// Why the pod may not run on a node; nil if it may.
    func problem(on node: Resource) -> String? {
        for spread in spreads where spread.isRequired {
            let text: String = "node(s) didn't match pod topology spread constraints"
            guard let domain = Domain(spread.key, of: node) else {
                return text + " (missing required label)"
            }
            if spread.counts[domain, default: 0] > spread.countMax { return text }
        }
        for key in attractionKeys {
            guard let domain = Domain(key, of: node), isFirstOfGroup || attracting.contains(domain)
            else {
                return "node(s) didn't match pod affinity rules"
            }
        }
        let domains: [Domain] = keys.compactMap { Domain($0, of: node) }
        if !avoided.isDisjoint(with: domains) {
            return "node(s) didn't match pod anti-affinity rules"
        }
        if !barred.isDisjoint(with: domains) {
            return "node(s) didn't satisfy existing pods anti-affinity rules"
        }
        return nil
    }

    /// The sum of the preferred terms' weights.
    func affinityScore(of node: Resource) -> Int64 {
        keys.compactMap { Domain($0, of: node) }.reduce(0) { $0 + weights[$1, default: 0] }
    }

    /// From 0 to 100, by the formula of the plugin PodTopologySpread: higher where fewer matching
    /// pods are, and 0 without a topology label. Nil if no constraint is `ScheduleAnyway`.
    func spreadScores(of nodes: some Collection<Resource>) -> [Int64]? {
        let soft: [Spread] = spreads.filter { !$0.isRequired }
        guard !soft.isEmpty else { return nil }
        let domains: [[Domain]] = nodes.map { node in soft.compactMap { Domain($0.key, of: node) } }
        let labelled: [[Domain]] = domains.filter { $0.count == soft.count }
        let weights: [Double] = soft.indices.map { index in
            DefaultSpread.logarithm(Set(labelled.map { $0[index] }).count + 2)
        }
        let crowding: [Int64?] = domains.map { own in
            guard own.count == soft.count else { return nil }
            var sum: Double = 0
            for (index, spread) in soft.enumerated() {
                let count = Double(spread.counts[own[index], default: 0])
                sum += count * weights[index] + Double(Int32(clamping: spread.maxSkew - 1))
            }
            return Int64(sum + 0.5)
        }
        let known: [Int64] = crowding.compactMap { $0 }
        let low: Int64 = known.min() ?? 0
        let high: Int64 = known.max() ?? 0
        return crowding.map { value in
            value.map { high == 0 ? 100 : 100 * (high + low - $0) / high } ?? 0
        }
    }
}
