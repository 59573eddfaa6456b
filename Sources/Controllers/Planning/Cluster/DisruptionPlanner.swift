package import ResourceModel

/// Keeps the status of each PodDisruptionBudget: how many of its pods may be evicted now. The
/// eviction subresource takes from that number and lists the pod in `disruptedPods`.
package struct DisruptionPlanner: Planner {
    package static let name: String = "disruption-controller"
    package static let reads: [GroupVersionKind] = [.disruptionBudget, .pod] + scalable
    private static let scalable: [GroupVersionKind] = [
        .deployment, .replicaSet, .statefulSet, .replicationController,
    ]
    /// A pod that is still not deleted this long after its eviction counts as healthy again.
    private static let deletionSecondsMax: Int64 = 120
    private static let unknownCount: String =
        "a pod's controller has no known replica count; use an integer minAvailable"

    package init() {}

    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        if object.kind == .disruptionBudget { return [object.reference] }
        let isTarget: Bool = object.kind == .pod && Pod(object).disruptionStart != nil
        return (isTarget ? [object.reference] : [])
            + observed[.disruptionBudget].inNamespace(object.namespace)
            .filter { object.kind != .pod || $0.selector?.matches(object.labels) == true }.map(
                \.reference)
    }

    package func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan
    {
        if reference.kind == .pod {
            return observed.object(reference).map { clearStaleTarget(of: Pod($0), at: now) }
                ?? Plan()
        }
        guard let budget = observed.object(reference) else { return Plan() }
        var plan: Plan = Plan()
        let pods: [Pod] =
            budget.selector.map {
                observed[.pod].matching($0, in: budget.namespace).map { Pod($0) }
            } ?? []
        var disrupted: JSONObject = JSONObject()
        var healthy: Int = 0
        for pod in pods where !pod.isTerminating {
            let time: JSON? = PolicyV1.PodDisruptionBudget(budget.json).status.disruptedPods[
                pod.name]
            let left: Int64 =
                WallTime(time)?.adding(seconds: Self.deletionSecondsMax).seconds(since: now) ?? 0
            // A StatefulSet's next pod has the name of the one that was evicted.
            let isEvicted: Bool = WallTime(time).map { pod.creation < $0 } == true
            if isEvicted, left > 0 {
                disrupted[pod.name] = time
                plan.append(.requeue(afterSeconds: left))
                continue
            }
            if isEvicted {
                plan.emit(
                    .warning, "NotDeleted",
                    "The eviction that PodDisruptionBudget \(budget.key) allowed did not delete the pod",
                    about: pod, by: Self.name)
            }
            if pod.isReady { healthy += 1 }
        }
        let counts: (expected: Int, desired: Int)? = Self.counts(for: budget, pods, in: observed)
        let allowed: Int = counts.map { $0.expected > 0 ? max(0, healthy - $0.desired) : 0 } ?? 0
        var conditions: Conditions = Conditions(budget)
        conditions.set(
            "DisruptionAllowed", allowed > 0 ? "True" : "False",
            counts == nil ? "SyncFailed" : allowed > 0 ? "SufficientPods" : "InsufficientPods",
            counts == nil ? Self.unknownCount : "",
            at: now)
        let stamped: [JSON] = conditions.list.map { condition in
            var condition = MetaV1.Condition(condition)
            condition.observedGeneration = Int(budget.generation)
            return condition.json
        }
        var status: JSON = [
            "observedGeneration": .integer(budget.generation), "conditions": .array(stamped),
        ]
        if !disrupted.isEmpty { status["disruptedPods"] = .object(disrupted) }
        for (name, count) in [
            ("disruptionsAllowed", allowed), ("currentHealthy", counts.map { _ in healthy }),
            ("desiredHealthy", counts?.desired), ("expectedPods", counts?.expected),
        ] as [(String, Int?)] {
            status[name] = .integer(Int64(count ?? budget.integer("status." + name) ?? 0))
        }
        if pods.isEmpty {
            plan.emit(.normal, "NoPods", "No matching pods found", about: budget, by: Self.name)
        }
        // The last counts stay, with the generation that they were for.
        if counts == nil {
            status[as: PolicyV1.PodDisruptionBudgetStatus.self][raw: \.observedGeneration] =
                PolicyV1.PodDisruptionBudget(budget.json).status[raw: \.observedGeneration]
        }
        plan.updateStatus(of: budget, to: status)
        guard PolicyV1.PodDisruptionBudget(budget.json).spec.minAvailable.integerValue == nil else {
            return plan
        }
        if pods.contains(where: { $0.controller == nil }) {
            plan.emit(
                .warning, "UnmanagedPods",
                "Some of its pods have no controller, so their expected number is unknown; use an integer minAvailable",
                about: budget, by: Self.name)
        }
        if !plan.isSettled, counts == nil {
            plan.emit(
                .warning, "CalculateExpectedPodCountFailed", Self.unknownCount, about: budget,
                by: Self.name)
        }
        // No planner is told of a change to a custom resource.
        if pods.contains(where: { $0.controller?.kind.map(Self.scalable.contains) == false }) {
            plan.append(.requeue(afterSeconds: 5))
        }
        return plan
    }

    /// An eviction or a preemption can fail after it has set `DisruptionTarget`. A Job's failure
    /// policy would then take the pod's own failure for a disruption.
    private func clearStaleTarget(of pod: Pod, at now: WallTime) -> Plan {
        var plan = Plan()
        guard let start = pod.disruptionStart else { return plan }
        let left: Int64 = start.adding(seconds: Self.deletionSecondsMax).seconds(since: now)
        guard left <= 0 else {
            plan.append(.requeue(afterSeconds: left))
            return plan
        }
        var conditions = Conditions(pod)
        conditions.put(
            CoreV1.PodCondition.with {
                $0.type = "DisruptionTarget"
                $0.status = "False"
                $0.lastTransitionTime = now
            }.json)
        plan.updateStatus(of: pod, to: conditions.status(of: pod))
        return plan
    }

    /// Nil if the budget depends on the replicas of a controller that is unknown.
    private static func counts(
        for budget: Resource, _ pods: [Pod], in observed: Observed
    ) -> (expected: Int, desired: Int)? {
        let spec: PolicyV1.PodDisruptionBudgetSpec = PolicyV1.PodDisruptionBudget(budget.json).spec
        if let least = spec.minAvailable.integerValue { return (pods.count, Int(least)) }
        guard let share = spec.maxUnavailable ?? spec.minAvailable else { return (0, 0) }
        var replicas: [String: Int] = [:]
        for pod in pods where pod.controller != nil {
            guard let owner = controller(of: pod, in: observed) else { return nil }
            let top: Resource = controller(of: owner, in: observed) ?? owner
            replicas[top.uid] = top.integer("spec.replicas") ?? 1
        }
        let expected: Int = replicas.values.reduce(0, +)
        let percent: Int = share.stringValue.flatMap { Int($0.dropLast()) } ?? 0
        let count: Int =
            share.integerValue.map { Int(clamping: $0) } ?? (percent * expected + 99) / 100
        return (expected, spec.maxUnavailable == nil ? count : max(0, expected - count))
    }

    private static func controller(of object: some ObjectView, in observed: Observed) -> Resource? {
        guard let owner = object.controller, let kind = owner.kind else { return nil }
        if scalable.contains(kind) { return observed[kind].object(uid: owner.uid) }
        guard object.kind == .pod, let custom = observed.custom[kind.groupKind],
            custom.replicasPath != nil
        else { return nil }
        return observed[custom.kind].object(uid: owner.uid)
    }
}

extension Pod {
    /// Since when the pod has waited for the deletion that its `DisruptionTarget` announces. A
    /// kubelet ends a pod without deleting it.
    fileprivate var disruptionStart: WallTime? {
        guard let condition = Conditions(self).condition("DisruptionTarget"),
            condition.status == "True", condition.reason != "TerminationByKubelet", isActive
        else { return nil }
        return condition.lastTransitionTime ?? creation
    }
}

enum DisruptionBudget {
    /// The UIDs of the pods that would break a budget if all were deleted in this order.
    static func violators(among pods: [Pod], in budgets: ObjectCache) -> Set<String> {
        var taken: [ObjectKey: Int] = [:]
        var violators: Set<String> = []
        for pod in pods where !pod.isTerminating {
            for budget in budgets.inNamespace(pod.namespace)
            where budget.selector?.matches(pod.labels) == true {
                let status: PolicyV1.PodDisruptionBudgetStatus =
                    PolicyV1.PodDisruptionBudget(budget.json).status
                // Its eviction has already been taken from the budget.
                guard status.disruptedPods[pod.name] == nil else { continue }
                let count: Int = taken[budget.key, default: 0] + 1
                taken[budget.key] = count
                if count > status.disruptionsAllowed { violators.insert(pod.uid) }
            }
        }
        return violators
    }
}

extension GroupVersionKind {
    package static let disruptionBudget: GroupVersionKind = GroupVersionKind(
        group: "policy", version: "v1", kind: "PodDisruptionBudget")
    package static let replicationController: GroupVersionKind = GroupVersionKind(
        group: "", version: "v1", kind: "ReplicationController")
    package static let coreEndpoints: GroupVersionKind = GroupVersionKind(
        group: "", version: "v1", kind: "Endpoints")
    package static let coreNamespace: GroupVersionKind = GroupVersionKind(
        group: "", version: "v1", kind: "Namespace")
}
