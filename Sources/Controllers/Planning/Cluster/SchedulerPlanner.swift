package import ResourceModel

/// Finds nodes for pods that have none, and says of those that fit nowhere why.
///
/// One plan is made for all of them together, so that each counts with those before it.
package struct SchedulerPlanner: Planner {
    /// Its name, which pods give as `schedulerName`.
    package static let name = "default-scheduler"
    /// What it looks at.
    package static let reads: [GroupVersionKind] = [
        .pod, .node, .persistentVolumeClaim, .persistentVolume, .storageClass, .coreNamespace,
        .disruptionBudget, .csiDriver, .csiNode, .csiStorageCapacity, .service,
    ]
    /// So many pods get their nodes, or are told why they have none, by one plan at most.
    package static let answersMax = 500

    /// The one key that there is: all pods without a node.
    package static let key = ObjectReference(.pod, "", "without a node")

    /// Makes a planner.
    package init() {}

    /// The one key: any node or pod may bring or free what somebody waits for.
    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        object.json["kind"] == "Service" ? [] : [Self.key]
    }

    /// Nodes for pods.
    package func plan(
        _ reference: ObjectReference, in observed: Observed, at now: WallTime
    ) -> Plan {
        let inOrder: [WaitingPod] = observed[.pod].scheduling.waiting
        guard !inOrder.isEmpty else { return Plan() }
        // A plan ends with the first write that is refused: such pods come behind all others.
        let isRefused = { (entry: WaitingPod) in
            !observed.refused.isDisjoint(with: [entry.pod.reference] + entry.pod.claims)
        }
        let waiting = observed.refused.isEmpty
            ? inOrder : inOrder.filter { !isRefused($0) } + inOrder.filter(isRefused)
        var placement = Placement(observed)
        var plan = Plan()
        var answers = 0
        for pod in waiting.lazy.map(\.pod) {
            if answers == Self.answersMax {
                plan.append(.requeue(afterSeconds: 0))
                break
            }
            var claims = PodClaims(of: pod, in: observed)
            let candidate: SchedulingPod = SchedulingPod(pod)
            switch placement.place(candidate, &claims) {
            case .node(let node):
                if assign(pod, claims, to: node, in: &plan) { answers += 1 }
                // The next plan counts this pod's volumes.
                if claims.isScarce, claims.waiting.isEmpty { return plan }
            case .nowhere(let why):
                let preemption: Preemption? = placement.preempt(
                    for: candidate, &claims, budgets: observed[.disruptionBudget])
                // Those that know it already do not count: they must not keep others waiting.
                if note(why, nominating: preemption?.node, about: pod, at: now, in: &plan) {
                    answers += 1
                }
                guard let preemption, !preemption.victims.isEmpty else { continue }
                // The next plan sees the victims terminating, and takes none of them twice.
                plan.evict(preemption, for: pod, at: now)
                return plan
            }
        }
        return plan
    }

    /// Binds a pod to its node. Claims that have no volume yet come first: they are told the node,
    /// and the pod follows once they have what they need there.
    /// - Returns: whether there is anything to write.
    private func assign(
        _ pod: Pod, _ claims: PodClaims, to node: String, in plan: inout Plan
    ) -> Bool {
        guard claims.waiting.isEmpty else {
            let untold = claims.waiting.filter { $0.selectedNode != node }
            for claim in untold { plan.append(claim.selection(of: node)) }
            return !untold.isEmpty
        }
        plan.append(.bind(pod.reference, uid: pod.uid, node: node))
        plan.emit(
            .normal, "Scheduled", "Successfully assigned \(pod.key) to \(node)", about: pod,
            by: Self.name)
        return true
    }

    /// Says so in the pod's status, once.
    /// - Returns: whether it was new.
    private func note(
        _ why: String, nominating node: String?, about pod: Pod, at now: WallTime,
        in plan: inout Plan
    ) -> Bool {
        var conditions = Conditions(pod)
        let before = conditions.list
        conditions.set("PodScheduled", "False", "Unschedulable", why, at: now)
        var status = pod.json["status"] ?? .emptyObject
        guard conditions.list != before || status["nominatedNodeName"].stringValue != node else {
            return false
        }
        status["nominatedNodeName"] = node.map(JSON.string)
        status["conditions"] = conditions.json
        plan.updateStatus(of: pod, to: status)
        plan.emit(.warning, "FailedScheduling", why, about: pod, by: Self.name)
        return true
    }
}

extension Pod {
    /// Pods of a higher one are placed first.
    var priority: Int { spec.priority ?? 0 }
}
