package import ResourceModel

/// Keeps as many pods of a template as are wanted.
package struct ReplicaSetPlanner: Planner {
    /// Its name.
    package static let name = "replicaset-controller"
    /// What it looks at.
    package static let reads: [GroupVersionKind] = [.replicaSet, .pod]
    /// So many pods are made or deleted by one plan at most.
    package static let burstMax = 500

    /// How many pods one plan makes for an owner: fewer where they would exceed 8 MiB together.
    static func burst(for owner: some ObjectView) -> Int {
        min(burstMax, max(1, (8 << 20) / (owner.json["spec"] ?? .null).encoded.count))
    }

    /// The source of its events.
    private var component: String = ReplicaSetPlanner.name

    private var countsTerminating: Bool = false

    /// - Parameter countsTerminating: whether the API has `status.terminatingReplicas`.
    package init(countsTerminating: Bool = false) { self.countsTerminating = countsTerminating }

    init(component: String) {
        self.component = component
    }

    /// The replica set itself, or those to which a pod belongs.
    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        object.kind == .replicaSet
            ? [object.reference] : observed[.replicaSet].owners(of: object, kind: .replicaSet)
    }

    /// One step towards `spec.replicas` pods.
    package func plan(
        _ reference: ObjectReference, in observed: Observed, at now: WallTime
    ) -> Plan {
        guard let object = observed.object(reference) else { return Plan() }
        let set = ReplicaSet(object.json)
        guard let selector = set.selector, !selector.isEmpty else { return Plan() }
        let candidates: [Pod] = observed[.pod].candidates(for: set, selector)
        let claim = Claim(by: set, selector: selector, among: candidates.filter(\.isActive))
        var plan = claim.plan
        let pods = claim.owned
        let hasFailed: Bool = observed.failures[reference] != nil
        // A refused creation says nothing about the deletions that follow a scale-down.
        let isOutdated: Bool = pods.count >= set.replicas && Conditions(set).condition("ReplicaFailure")?.reason == "FailedCreate"
        let failure = isOutdated ? nil : observed.failures[reference]
        var status = status(of: set, pods, failure, at: now)
        if countsTerminating {
            let count: Int = candidates.count { $0.isTerminating && !$0.isFinished && $0.controller?.uid == set.uid }
            status["terminatingReplicas"] = .integer(Int64(count))
        }
        // What failed last time may fail again, and nothing after it is done: so tell it first.
        if hasFailed { plan.updateStatus(of: set, to: status) }
        let finished: FinishedReplicas = FinishedReplicas(of: set, among: candidates)
        if !set.isTerminating {
            if pods.count < set.replicas, let seconds = finished.backOffSeconds(at: now) {
                plan.append(.requeue(afterSeconds: seconds))
            } else if pods.count < set.replicas {
                let count = min(set.replicas - pods.count, Self.burst(for: set))
                if let failure {
                    plan.emit(.warning, "FailedCreate", "Error creating: \(failure.message)", about: set, by: component)
                }
                create(count, for: set, in: observed[.pod], &plan)
            } else if pods.count > set.replicas {
                let count = min(pods.count - set.replicas, Self.burstMax)
                if let failure {
                    plan.emit(.warning, "FailedDelete", "Error deleting: \(failure.message)", about: set, by: component)
                }
                let related: [Pod] = pods + siblingPods(of: set, in: observed)
                for pod in DeletionOrder.first(count, of: pods, beside: related) { delete(pod, of: set, &plan) }
            }
        }
        if !hasFailed { plan.updateStatus(of: set, to: status) }
        for pod in finished.surplus.prefix(Self.burstMax) {
            plan.append(.delete(pod.reference, uid: pod.uid, .background))
        }
        let waits = pods.compactMap {
            $0.secondsUntilAvailable(minReadySeconds: set.minReadySeconds, at: now)
        }
        if let wait = waits.filter({ $0 > 0 }).min() { plan.append(.requeue(afterSeconds: wait)) }
        return plan
    }

    /// The pods of the Deployment's other ReplicaSets: a rollout first frees the nodes that have new pods.
    private func siblingPods(of set: ReplicaSet, in observed: Observed) -> [Pod] {
        guard let owner = set.controller else { return [] }
        return observed[.replicaSet].owned(by: owner.uid).filter { $0.uid != set.uid }
            .flatMap { observed[.pod].owned(by: $0.uid) }.map { Pod($0) }.filter(\.isActive)
    }

    private func create(
        _ count: Int, for set: ReplicaSet, in pods: ObjectCache, _ plan: inout Plan
    ) {
        var slots: PodSlots<ReplicaSet> = PodSlots(of: set, in: pods)
        for _ in 0..<count {
            var pod: JSON = Pod.make(from: set.template, name: "", ownedBy: set)
            slots.assign(to: &pod)
            let name: String = Pod(pod).name
            plan.append(.create(pod))
            plan.emit(
                .normal, "SuccessfulCreate", "Created pod: \(name)", about: set, by: component)
        }
    }

    private func delete(_ pod: Pod, of set: ReplicaSet, _ plan: inout Plan) {
        plan.append(.delete(pod.reference, uid: pod.uid, .background))
        plan.emit(
            .normal, "SuccessfulDelete", "Deleted pod: \(pod.name)", about: set, by: component)
    }

    private func status(
        of set: ReplicaSet, _ pods: [Pod], _ failure: APIFailure?, at now: WallTime
    ) -> JSON {
        let wanted = set.template["metadata"]["labels"].objectValue?.members ?? []
        let counts: [(String, Int)] = [
            (
                "fullyLabeledReplicas",
                pods.count { pod in wanted.allSatisfy { pod.labels[$0.name] == $0.value } }
            ),
            ("readyReplicas", pods.count(where: \.isReady)),
            (
                "availableReplicas",
                pods.count { pod in
                    pod.secondsUntilAvailable(minReadySeconds: set.minReadySeconds, at: now) == 0
                }
            ),
        ]
        var status: JSON = ["replicas": .integer(Int64(pods.count))]
        for (name, count) in counts where count > 0 { status[name] = .integer(Int64(count)) }
        status["observedGeneration"] = .integer(set.generation)
        var conditions = Conditions(set)
        if let failure {
            let reason = pods.count < set.replicas ? "FailedCreate" : "FailedDelete"
            // Each attempt may name another pod, and a status that followed it would start the next attempt at once.
            if conditions["ReplicaFailure"]["reason"].stringValue != reason {
                conditions.set("ReplicaFailure", "True", reason, failure.message, at: now)
            }
        } else {
            conditions.remove("ReplicaFailure")
        }
        if !conditions.list.isEmpty { status["conditions"] = conditions.json }
        return status
    }
}

/// What planners ask of a replica set.
extension ReplicaSet {
    /// How many pods there are to be.
    var replicas: Int { spec.replicas ?? 1 }
    /// What the pods run.
    var template: JSON? { spec.template }
    /// How long a pod must be ready to count as available.
    var minReadySeconds: Int { spec.minReadySeconds.count }
    /// How many pods it had when it last looked.
    var observedReplicas: Int { status.replicas }
    /// How many of them were ready.
    var readyReplicas: Int { status.readyReplicas }
    /// How many of them were available.
    var availableReplicas: Int { status.availableReplicas }
}
