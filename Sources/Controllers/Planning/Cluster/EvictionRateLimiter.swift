import ResourceModel

/// Decides which nodes that are not ready get their NoExecute taint, and so lose their pods.
///
/// When many nodes fall silent together the fault is likely at the servers' end, and there is
/// nowhere to move the pods to. The thresholds and rates are kube-controller-manager's defaults.
struct EvictionRateLimiter {
    /// The one key under which all nodes are looked at; no node can have this name.
    static let key: ObjectReference = ObjectReference(.node, "", "*")

    private struct Zone {
        /// Nodes with the label `node.kubernetes.io/exclude-disruption` count as neither.
        var ready: Int = 0
        var notReady: Int = 0
        /// All its nodes that are not ready.
        var failed: [Resource] = []

        /// Seconds from one node's taint to the next; nil if none gets one.
        var interval: Int64? {
            // A zone that is down altogether is drained at the normal rate.
            guard ready > 0, notReady > 2, notReady * 100 >= (ready + notReady) * 55 else {
                return 10
            }
            return ready + notReady > 50 ? 100 : nil
        }
    }

    private var zones: [String: Zone] = [:]
    private let delays: [String: Int64]

    /// - Parameter delays: by node, the seconds for which it may be unready before it is tainted.
    init(_ nodes: [Resource], delays: [String: Int64]) {
        self.delays = delays
        for node in nodes where !node.name.isEmpty {
            let labels: JSON? = node.labels
            let name: String = ["region", "zone"].map {
                labels["topology.kubernetes.io/" + $0].stringValue ?? ""
            }.joined(separator: "/")
            let count: Int = labels["node.kubernetes.io/exclude-disruption"] == nil ? 1 : 0
            if Conditions(node).isTrue("Ready") {
                zones[name, default: Zone()].ready += count
            } else {
                zones[name, default: Zone()].notReady += count
                zones[name, default: Zone()].failed.append(node)
            }
        }
    }

    func plan(at now: WallTime) -> Plan {
        var plan: Plan = Plan()
        let isAllDown: Bool =
            zones.values.allSatisfy { $0.ready == 0 } && zones.values.contains { $0.notReady > 0 }
        for (_, zone) in zones.sorted(by: { $0.key < $1.key }) where !zone.failed.isEmpty {
            if let interval = zone.interval, !isAllDown {
                taintNext(of: zone, every: interval, at: now, &plan)
                continue
            }
            // Also from those that fell silent first, while it looked like a fault of their own.
            for node in zone.failed where Self.taints(of: node).contains(where: Self.evicts) {
                plan.setTaints(of: node, to: Self.taints(of: node).filter { !Self.evicts($0) })
            }
            // A node that joins changes the shares.
            plan.append(.requeue(afterSeconds: 60))
        }
        return plan
    }

    private func taintNext(
        of zone: Zone, every interval: Int64, at now: WallTime, _ plan: inout Plan
    ) {
        // Its NoSchedule taint comes first.
        let untainted: [Resource] = zone.failed.filter { node in
            let key: String? = NodeLifecyclePlanner.taintKey(of: node)
            return Self.taints(of: node).contains { Taint($0).key == key }
                && !Self.taints(of: node).contains(where: Self.evicts)
        }
        guard let node = untainted.first(where: { !isDelayed($0, at: now) }) else {
            // A delay can end early, without any change to its node.
            if !untainted.isEmpty { plan.append(.requeue(afterSeconds: 10)) }
            return
        }
        let last: WallTime? = zone.failed.flatMap(Self.taints).filter(Self.evicts)
            .compactMap { Taint($0).timeAdded }.filter { $0 <= now }.max()
        let left: Int64 = last?.adding(seconds: interval).seconds(since: now) ?? 0
        guard left <= 0 else { return plan.append(.requeue(afterSeconds: left)) }
        let taint: JSON = Taint.with {
            $0.key = NodeLifecyclePlanner.taintKey(of: node) ?? ""
            $0.effect = .noExecute
            $0.timeAdded = now
        }.json
        plan.setTaints(of: node, to: Self.taints(of: node) + [taint])
    }

    private func isDelayed(_ node: Resource, at now: WallTime) -> Bool {
        let ready = MetaV1.Condition(Conditions(node)["Ready"] ?? .null)
        guard let delay = delays[node.name], let since = ready.lastTransitionTime else {
            return false
        }
        // The limit also holds if the clock has been set back.
        return abs(now.seconds(since: since)) < delay
    }

    private static func taints(of node: Resource) -> [JSON] {
        Node(node.json).spec.taints.map(\.json)
    }

    /// Whether a taint is one of those that this hands out.
    static func evicts(_ taint: JSON) -> Bool {
        Taint(taint).effect == .noExecute
            && [NodeLifecyclePlanner.notReady, NodeLifecyclePlanner.unreachable]
                .contains(Taint(taint).key)
    }
}

extension Plan {
    mutating func setTaints(of node: Resource, to taints: [JSON]) {
        let patch: JSON = [
            "metadata": ["resourceVersion": .string(node.resourceVersion)],
            "spec": ["taints": .array(taints)],
        ]
        append(.patch(node.reference, patch))
    }
}
