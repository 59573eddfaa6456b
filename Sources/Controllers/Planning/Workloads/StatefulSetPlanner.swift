package import ResourceModel

/// Keeps numbered pods, each with a name and storage that outlive it.
///
/// There are never two pods of one name: a new one is made only when the cache has no pod of that
/// name, and where the cache is behind, the API refuses the name. That ends the plan, and the next
/// one is made from what the cache has learned by then.
package struct StatefulSetPlanner: Planner {
    /// Its name.
    package static let name = "statefulset-controller"
    /// What it looks at.
    package static let reads: [GroupVersionKind] = [
        .statefulSet, .pod, .controllerRevision, .persistentVolumeClaim,
    ]

    /// Makes a planner.
    package init() {}

    /// The stateful set itself, those to which a pod or a claim belongs, and the one whose pod
    /// would have its name: it waits until the name is free.
    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        if object.kind == .controllerRevision {
            return RevisionHistory.keys(affectedBy: object, of: .statefulSet, in: observed)
        }
        let sets = observed[.statefulSet]
        if object.kind == .persistentVolumeClaim {
            return sets.inNamespace(object.namespace)
                .filter { StatefulSet($0.json).isClaim(object.name) }.map(\.reference)
        }
        guard object.kind == .pod else { return [object.reference] }
        let owners = sets.owners(of: object, kind: .statefulSet)
        guard let end = object.name.lastIndex(of: "-") else { return owners }
        let namesake = ObjectReference(
            .statefulSet, object.namespace, String(object.name[..<end]))
        guard sets[namesake.key] != nil, !owners.contains(namesake) else { return owners }
        return owners + [namesake]
    }

    /// One step towards the pods that there are to be.
    package func plan(
        _ reference: ObjectReference, in observed: Observed, at now: WallTime
    ) -> Plan {
        guard let object = observed.object(reference) else { return Plan() }
        let set = StatefulSet(object.json)
        guard let selector = set.selector, !selector.isEmpty else { return Plan() }
        let candidates: [Pod] = observed[.pod].candidates(for: set, selector)
        // As in Kubernetes, a pod belongs to the set only under one of the set's names.
        let claim = Claim(
            by: set, selector: selector, among: candidates, isMember: { set.ordinal(of: $0) != nil })
        guard claim.plan.isSettled else { return claim.plan }
        let history = RevisionHistory(
            of: set, selector: selector, pods: claim.owned, in: observed[.controllerRevision])
        var step = StatefulSetStep(
            of: set, pods: claim.owned, history: history, in: observed[.pod],
            claims: observed[.persistentVolumeClaim], sets: observed[.statefulSet],
            failure: observed.failures[reference], at: now)
        step.take()
        return step.plan
    }
}

/// One look at a stateful set and its pods, and what follows from it.
private struct StatefulSetStep {
    let set: StatefulSet
    let revision: String
    /// By number; also those that are too many.
    let pods: [Int: Pod]
    let history: RevisionHistory
    let cache: ObjectCache
    /// Of the storage that pods ask for.
    let claims: ObjectCache
    /// To tell the claims of others that are there.
    let sets: ObjectCache
    /// Why the last plan could not be performed.
    let failure: APIFailure?
    let now: WallTime
    var plan = Plan()
    /// How many pods this plan makes or deletes.
    var changeCount = 0

    init(
        of set: StatefulSet, pods: [Pod], history: RevisionHistory, in cache: ObjectCache,
        claims: ObjectCache, sets: ObjectCache, failure: APIFailure?, at now: WallTime
    ) {
        self.set = set
        self.history = history
        self.cache = cache
        self.claims = claims
        self.sets = sets
        self.failure = failure
        self.now = now
        revision = ChildNames.name(of: set, history.hash)
        var numbered: [Int: Pod] = [:]
        for pod in pods {
            if let ordinal = set.ordinal(of: pod) { numbered[ordinal] = pod }
        }
        self.pods = numbered
    }

    mutating func take() {
        // First of all, as it is refused if the set has changed meanwhile: after a restart the
        // cache may show an old template, and pods that do not fit its status.
        writeStatus()
        guard !set.isTerminating else { return }
        plan.append(history.plan)
        tieClaims()
        let mayScaleDown: Bool = keepPods()
        tieSurplusClaims(mayScaleDown: mayScaleDown)
        guard mayScaleDown, removeSurplus(), changeCount == 0 else { return }
        update()
    }

    /// Whether a pod has been ready for long enough.
    private func isAvailable(_ pod: Pod) -> Bool {
        pod.phase == .running
            && pod.secondsUntilAvailable(minReadySeconds: set.minReadySeconds, at: now) == 0
    }

    private func isOfRevision(_ pod: Pod, _ revision: String) -> Bool {
        pod.labels[ControllerRevision.hashLabel].stringValue == revision
    }
}

/// The pods of a stateful set.
extension StatefulSetStep {
    /// Makes what is missing, from the lowest number on.
    /// - Returns: whether nothing has to wait for one of these pods.
    private mutating func keepPods() -> Bool {
        let burst = ReplicaSetPlanner.burst(for: set)
        for ordinal in set.ordinals {
            guard changeCount < burst else { return false }
            let isThere = keepPod(ordinal)
            if set.isOrdered, !isThere { return false }
        }
        return true
    }

    /// - Returns: whether the pod is there and available.
    private mutating func keepPod(_ ordinal: Int) -> Bool {
        guard let pod = pods[ordinal] else {
            create(ordinal)
            return false
        }
        guard !pod.isTerminating else { return false }
        if pod.isFinished {
            let wait = pod.secondsUntilReplaced(at: now)
            if wait > 0 { plan.append(.requeue(afterSeconds: wait)) } else { delete(pod) }
            if wait <= 0, pod.phase == .failed {
                plan.emit(
                    .warning, "RecreatingFailedPod", "StatefulSet \(set.key) is recreating failed Pod \(pod.name)",
                    about: set, by: StatefulSetPlanner.name)
            }
            return false
        }
        if pod.labels[StatefulSet.podNameLabel].stringValue != pod.name { label(pod, ordinal) }
        // Deleting a claim is how a replica is moved off a lost machine's volume.
        if pod.phase == .pending { _ = makeClaims(ordinal, onlyMissing: true) }
        return isAvailable(pod)
    }

    /// Deletes what is too much, from the highest number down.
    /// - Returns: whether nothing has to wait for one of these pods.
    private mutating func removeSurplus() -> Bool {
        let wanted = set.ordinals
        let surplus = pods.filter { !wanted.contains($0.key) }.sorted { $0.key > $1.key }
            .map(\.value)
        // Of pods that are not available, the lowest may go: the others wait for it.
        let lowest = surplus.last { $0.isTerminating || !isAvailable($0) }
        for pod in surplus {
            guard changeCount < ReplicaSetPlanner.burstMax else { return false }
            if !set.isOrdered {
                if !pod.isTerminating { delete(pod) }
                continue
            }
            if !pod.isTerminating, isAvailable(pod) || pod.uid == lowest?.uid { delete(pod) }
            return false
        }
        return true
    }

    /// Deletes the highest pod of an old version, once those above it are available again. It is
    /// made anew when it is gone.
    private mutating func update() {
        guard !set.updatesOnDelete else { return }
        let updatable: [Int] = set.ordinals.dropFirst(set.partition).reversed()
        if let most = set.maxUnavailable {
            let down: Int = set.ordinals.count { pods[$0].map { $0.isTerminating || !isAvailable($0) } ?? true }
            let old: [Pod] = updatable.compactMap { pods[$0] }.filter { !$0.isTerminating && !isOfRevision($0, revision) }
            // Replacing a pod that is down costs no availability, and may be its repair.
            let broken: [Pod] = old.filter { !isAvailable($0) }
            let due: [Pod] = Array(broken.prefix(max(0, most - down + broken.count))) + old.filter(isAvailable).prefix(max(0, most - down))
            for pod in due.prefix(ReplicaSetPlanner.burstMax) { delete(pod) }
            return
        }
        for ordinal in updatable {
            guard let pod = pods[ordinal], !pod.isTerminating else { return }
            guard isOfRevision(pod, revision) else { return delete(pod) }
            guard isAvailable(pod) else { return }
        }
    }

    /// How many of the lowest pods come back with the current revision. Without a `rollingUpdate` block
    /// these are as many as still have it, so that a stuck update does not spread.
    private var keptCount: Int {
        guard set.json["spec"]["updateStrategy"]["rollingUpdate"] == nil else { return set.partition }
        return pods.values.count { !$0.isTerminating && isOfRevision($0, set.currentRevision ?? "") }
    }

    private mutating func create(_ ordinal: Int) {
        let name = set.podName(ordinal)
        if let other = cache[ObjectKey(set.namespace, name)] {
            // One that is on its way out, or was left by an earlier set of this name, will go.
            if !other.isTerminating, other.controller?.name != set.name {
                tellOfFailure(name, "pods \"\(name)\" already exists")
            }
            return
        }
        if let failure, changeCount == 0 { tellOfFailure(name, failure.message) }
        guard makeClaims(ordinal) else { return }
        var (template, version) = (set.template, revision)
        if !set.updatesOnDelete, set.ordinals.prefix(keptCount).contains(ordinal),
            let current = set.currentRevision,
            let earlier = history.earlierTemplate(named: current, of: set)
        {
            // Below the partition a pod comes back as it was.
            (template, version) = (earlier, current)
        }
        var pod = Pod.make(from: template, name: name, ownedBy: set)
        pod["metadata"]["labels"][StatefulSet.podNameLabel] = .string(name)
        pod["metadata"]["labels"][StatefulSet.podIndexLabel] = .string("\(ordinal)")
        pod["metadata"]["labels"][ControllerRevision.hashLabel] = .string(version)
        pod["spec"]["hostname"] = .string(name)
        pod["spec"]["subdomain"] = set.serviceName.map(JSON.string)
        pod["spec"]["volumes"] = set.volumes(ordinal, besides: pod["spec"]["volumes"])
        plan.append(.create(pod))
        tell("SuccessfulCreate", "create Pod \(name) in StatefulSet \(set.name) successful")
        changeCount += 1
    }

    private mutating func delete(_ pod: Pod) {
        plan.append(.delete(pod.reference, uid: pod.uid, .background))
        tell("SuccessfulDelete", "delete Pod \(pod.name) in StatefulSet \(set.name) successful")
        changeCount += 1
    }

    /// Gives a pod that was taken in the labels that the others have.
    private mutating func label(_ pod: Pod, _ ordinal: Int) {
        let labels: JSON = [
            StatefulSet.podNameLabel: .string(pod.name),
            StatefulSet.podIndexLabel: .string("\(ordinal)"),
        ]
        plan.append(
            .patch(pod.reference, ["metadata": ["uid": .string(pod.uid), "labels": labels]]))
    }

    private mutating func tell(_ reason: String, _ message: String) {
        plan.emit(.normal, reason, message, about: set, by: StatefulSetPlanner.name)
    }

    private mutating func tellOfFailure(_ name: String, _ cause: String) {
        plan.emit(
            .warning, "FailedCreate",
            "create Pod \(name) in StatefulSet \(set.name) failed error: \(cause)", about: set,
            by: StatefulSetPlanner.name)
    }
}

/// The claims of a stateful set.
extension StatefulSetStep {
    /// Makes what is missing of a pod's claims.
    /// - Returns: whether all are there. The pod comes only then: whoever gives it a node knows
    ///   them.
    private mutating func makeClaims(_ ordinal: Int, onlyMissing: Bool = false) -> Bool {
        var areThere = true
        for claim in set.claims(ordinal) {
            let name = Resource(claim).name
            if let present = claims[ObjectKey(set.namespace, name)] {
                let goesWithOldPod: Bool = present.owners.contains {
                    $0.kind == GroupVersionKind.pod && $0.name == set.podName(ordinal)
                }
                guard !onlyMissing, isLeaving(present) || goesWithOldPod else { continue }
                areThere = false
                // One that is on its way out will go; this one stays until somebody does something.
                let others = present.owners.filter { $0.uid != set.uid }
                if let other = others.first(where: { sets.object(uid: $0.uid) != nil }) {
                    tellOfFailure(
                        set.podName(ordinal),
                        "persistentvolumeclaim \"\(name)\" belongs to StatefulSet \(other.name)")
                }
                continue
            }
            areThere = false
            changeCount += 1
            plan.append(.create(claim))
            tell(
                "SuccessfulCreate",
                "create Claim \(name) Pod \(set.podName(ordinal)) in StatefulSet \(set.name) "
                    + "success")
        }
        return areThere
    }

    /// Whether a claim is on its way out, or will be as it went with an earlier set of this name:
    /// it is no storage for a new pod.
    private func isLeaving(_ claim: Resource) -> Bool {
        claim.isTerminating
            || claim.owners.contains {
                $0.uid != set.uid && $0.kind == GroupVersionKind.statefulSet
            }
    }

    /// With `whenScaled: Delete` a surplus pod owns its claims, so that the garbage collector
    /// deletes them after it. A pod that is wanted again gives them up.
    private mutating func tieSurplusClaims(mayScaleDown: Bool) {
        for (ordinal, pod) in pods.sorted(by: { $0.key < $1.key }) {
            let isDue: Bool = set.deletesClaimsWhenScaled && !set.ordinals.contains(ordinal)
            for name in set.claimNames(ordinal) where mayScaleDown || !isDue {
                guard let claim = claims[ObjectKey(set.namespace, name)], !isLeaving(claim) else { continue }
                tie(claim, to: pod, if: isDue, replacing: [set.uid])
            }
        }
    }

    /// Has the claims go with the set if it says so, and only then. Claims that are not its own may
    /// be tied to it by others, whose business they are.
    private mutating func tieClaims() {
        let takesAlong = set.takesClaimsAlong
        let ofPods = Set(set.deletesClaimsWhenScaled ? [] : pods.keys.flatMap(set.claimNames))
        let concerned =
            takesAlong
            ? claims.inNamespace(set.namespace).filter {
                set.isClaim($0.name, of: set.ordinals) || ofPods.contains($0.name)
            }
            : claims.owned(by: set.uid).filter { set.isClaim($0.name) }
        let podUIDs = Set<String>(pods.values.map(\.uid))
        for claim in concerned where !isLeaving(claim) {
            tie(claim, to: set, if: takesAlong, replacing: podUIDs)
        }
    }

    /// Makes an owner the controller of a claim, or takes its reference away. The retention policy
    /// does not apply to a claim that has a controller other than those to be replaced.
    private mutating func tie(
        _ claim: Resource, to owner: some ObjectView, if isWanted: Bool, replacing replaced: Set<String>
    ) {
        let present: OwnerReference? = claim.owners.first { $0.uid == owner.uid }
        let others: [OwnerReference] = claim.owners.filter { $0.uid != owner.uid }
        let rival: OwnerReference? = others.first { $0.isController && !replaced.contains($0.uid) }
        // A deleted pod of the set is about to take its claim along.
        if isWanted, let rival, rival.kind != GroupVersionKind.pod {
            plan.emit(
                .warning, "ConflictingController",
                "The retention policy is ignored for PersistentVolumeClaim \(claim.name), which \(rival.name) controls",
                about: set, by: StatefulSetPlanner.name)
        }
        let isTied: Bool = isWanted && rival == nil
        guard isTied ? present?.isController != true : present != nil else { return }
        let owners: [JSON] =
            isTied
            ? others.filter { !replaced.contains($0.uid) }.map(\.json) + [owner.controllerReference]
            : others.map(\.json)
        let metadata: JSON = [
            "resourceVersion": .string(claim.resourceVersion), "ownerReferences": .array(owners),
        ]
        plan.append(.patch(claim.reference, ["metadata": metadata]))
    }
}

/// What is told of a stateful set.
extension StatefulSetStep {
    private mutating func writeStatus() {
        let all = Array(pods.values)
        let ready = all.filter { $0.phase == .running && $0.isReady }
        let staying = all.filter { !$0.isTerminating }
        let updated = staying.count { isOfRevision($0, revision) }
        var current = set.currentRevision ?? revision
        // While a pod is being replaced, those that are left say nothing of the new version.
        let isComplete = [all.count, updated, ready.count].allSatisfy { $0 == set.replicas }
        if !set.updatesOnDelete, isComplete { current = revision }
        var status: JSON = [
            "replicas": .integer(Int64(all.count)),
            "availableReplicas": .integer(Int64(ready.count { isAvailable($0) })),
        ]
        status["conditions"] = set.json["status"]["conditions"]
        let counts = [
            ("readyReplicas", ready.count), ("updatedReplicas", updated),
            ("currentReplicas", staying.count { isOfRevision($0, current) }),
        ]
        for (name, count) in counts where count > 0 { status[name] = .integer(Int64(count)) }
        status["collisionCount"] = set.json["status"]["collisionCount"] ?? 0
        status["currentRevision"] = .string(current)
        status["updateRevision"] = .string(revision)
        status["observedGeneration"] = .integer(set.generation)
        plan.updateStatus(of: set, to: status)
        let waits = ready.compactMap {
            $0.secondsUntilAvailable(minReadySeconds: set.minReadySeconds, at: now)
        }
        if let wait = waits.filter({ $0 > 0 }).min() { plan.append(.requeue(afterSeconds: wait)) }
    }
}
