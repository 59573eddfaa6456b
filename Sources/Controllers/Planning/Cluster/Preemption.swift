import ResourceModel

/// Pods of lower priority that must leave a node so that one of higher priority fits there.
struct Preemption {
    let node: String
    let victims: [Pod]
}

extension Placement {
    /// Finds the node where the least is lost, and keeps the room on it from pods placed later.
    mutating func preempt(
        for pod: SchedulingPod, _ claims: inout PodClaims, budgets: ObjectCache
    ) -> Preemption? {
        guard pod.priority > priorityMin, claims.obstacle == nil,
            pod.pod.spec.preemptionPolicy != "Never"
        else { return nil }
        let nominated: String = pod.pod.status.nominatedNodeName
        var best: (place: Int, victims: [SchedulingPod], cost: [Int])?
        for place in nodes.indices {
            guard let found = victims(on: place, for: pod, &claims, budgets) else { continue }
            // Pods that are terminating already cost nothing: the pod waits for them.
            let victims: [SchedulingPod] = found.filter { !$0.pod.isTerminating }
            let highest: Int = victims.map(\.priority).max() ?? .min
            // Each victim adds to the sum, even if its priority is negative.
            let sum: Int = victims.reduce(0) { $0 + $1.priority - Int(Int32.min) }
            let start: Int = victims.filter { $0.priority == highest }.map(\.start).min() ?? 0
            let cost: [Int] = [
                DisruptionBudget.violators(among: victims.map(\.pod), in: budgets).count,
                highest, sum, victims.count, nodes[place].node.name == nominated ? 0 : 1, -start,
            ]
            if best.map({ cost.lexicographicallyPrecedes($0.cost) }) ?? true {
                best = (place, victims, cost)
            }
        }
        guard let best else { return nil }
        add(pod, at: best.place)
        return Preemption(node: nodes[best.place].node.name, victims: best.victims.map(\.pod))
    }

    /// Takes all pods of lower priority off a node, then puts back those that still fit, the most
    /// important first. Nil if the pod does not fit even without them.
    private func victims(
        on place: Int, for pod: SchedulingPod, _ claims: inout PodClaims, _ budgets: ObjectCache
    ) -> [SchedulingPod]? {
        let state: NodeState = nodes[place]
        let lower: [SchedulingPod] = state.residents.filter { $0.priority < pod.priority }
        func fits(_ trial: NodeState) -> Bool {
            guard trial.problems(for: pod).isEmpty else { return false }
            if !claims.isEmpty {
                let gone: Set<String> = Set(lower.map(\.pod.uid)).subtracting(
                    trial.residents.map(\.pod.uid))
                guard claims.problem(on: trial.node, without: gone) == nil else { return false }
            }
            var all: [NodeState] = nodes
            all[place] = trial
            return PodTopology(for: pod, among: all, namespaces: namespaces).problem(on: trial.node)
                == nil
        }
        guard !lower.isEmpty else { return nil }
        var kept: NodeState = NodeState(
            state.traits, NodeLoad(state.residents.filter { $0.priority >= pod.priority }))
        guard fits(kept) else { return nil }
        func rank(_ other: SchedulingPod) -> [Int] {
            [-other.priority, other.start, Int(other.pod.creation.seconds)]
        }
        // The least important pods of a budget use up the disruptions that it allows.
        let protected: Set<String> = DisruptionBudget.violators(
            among: lower.sorted { rank($1).lexicographicallyPrecedes(rank($0)) }.map(\.pod),
            in: budgets)
        let ranked: [(rank: [Int], pod: SchedulingPod)] = lower.map { other in
            let standing: [Int] = [
                other.pod.isTerminating ? 1 : 0, protected.contains(other.pod.uid) ? 0 : 1,
            ]
            return (standing + rank(other), other)
        }
        var victims: [SchedulingPod] = []
        for (_, other) in ranked.sorted(by: { $0.rank.lexicographicallyPrecedes($1.rank) }) {
            var trial: NodeState = kept
            trial.add(other)
            if fits(trial) { kept = trial } else { victims.append(other) }
        }
        return victims
    }
}

extension SchedulingPod {
    /// In seconds. A pod that has not started loses the least work, so it counts as the latest.
    fileprivate var start: Int { pod.status.startTime.map { Int($0.seconds) } ?? .max }
}

extension Plan {
    /// Tells a Job's failure policy, among others, that the pod's end is not its own fault.
    mutating func markDisruption(of pod: Pod, _ reason: String, _ message: String, at now: WallTime)
    {
        var conditions: Conditions = Conditions(pod)
        conditions.set("DisruptionTarget", "True", reason, message, at: now)
        updateStatus(of: pod, to: conditions.status(of: pod))
    }

    mutating func evict(_ preemption: Preemption, for pod: Pod, at now: WallTime) {
        for victim in preemption.victims {
            markDisruption(
                of: victim, "PreemptionByScheduler",
                "\(SchedulerPlanner.name): preempting to accommodate a higher priority pod", at: now
            )
            append(.delete(victim.reference, uid: victim.uid, .background))
            emit(
                .normal, "Preempted", "Preempted by pod \(pod.uid) on node \(preemption.node)",
                about: victim,
                by: SchedulerPlanner.name)
        }
    }
}
