package import ResourceModel

/// Keeps one pod on each node that the template admits.
///
/// As in Kubernetes each pod names its node in its affinity (`matchFields`, `metadata.name`), and
/// the scheduler binds it there once there is room.
package struct DaemonSetPlanner: Planner {
    /// Its name.
    package static let name = "daemonset-controller"
    /// What it looks at.
    package static let reads: [GroupVersionKind] = [
        .daemonSet, .pod, .node, .controllerRevision,
    ]

    /// Makes a planner.
    package init() {}

    /// The daemon set itself, those to which a pod belongs, or all if a node has changed.
    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        switch object.kind {
        case .daemonSet: return [object.reference]
        case .node: return observed[.daemonSet].all.map(\.reference)
        case .controllerRevision:
            return RevisionHistory.keys(affectedBy: object, of: .daemonSet, in: observed)
        default: return observed[.daemonSet].owners(of: object, kind: .daemonSet)
        }
    }

    /// One step towards a pod on each node.
    package func plan(
        _ reference: ObjectReference, in observed: Observed, at now: WallTime
    ) -> Plan {
        guard let object = observed.object(reference) else { return Plan() }
        let set = DaemonSet(object.json)
        guard let selector = set.selector, !selector.isEmpty, !set.isTerminating else {
            return Plan()
        }
        let claim = Claim<Pod>(
            by: set, selector: selector, among: observed[.pod].candidates(for: set, selector))
        let history = RevisionHistory(
            of: set, selector: selector, pods: claim.owned, in: observed[.controllerRevision])
        var step = DaemonStep(
            of: set, pods: claim.owned, history: history, nodes: observed[.node].all,
            plan: claim.plan, at: now)
        step.take(in: observed[.pod], after: observed.failures[reference])
        return step.plan
    }
}

/// One look at the nodes and the pods of a daemon set, and what follows from it.
private struct DaemonStep {
    /// A node, and its pods: first those that are there, then those that wait to be, each oldest
    /// first.
    struct Place {
        let node: String
        let answer: DaemonPlacement.Answer
        let pods: [Pod]
        /// Those that run or may yet do so.
        let active: [Pod]
    }

    let set: DaemonSet
    let hash: String
    let history: RevisionHistory
    let now: WallTime
    let places: [Place]
    var plan: Plan
    /// The pods to delete.
    var surplus: [Pod]
    /// The nodes that get a pod.
    var vacant: [String] = []

    init(
        of set: DaemonSet, pods: [Pod], history: RevisionHistory, nodes: [Resource], plan: Plan,
        at now: WallTime
    ) {
        self.set = set
        self.history = history
        self.plan = plan
        self.now = now
        hash = history.hash
        let byAge = pods.sorted { ($0.creation, $0.name) < ($1.creation, $1.name) }
        // Of two pods the first one stays: it must not be one that waits for the other's room.
        let sorted = byAge.filter { $0.nodeName != nil } + byAge.filter { $0.nodeName == nil }
        let podsByNode = Dictionary(grouping: sorted) { $0.destination ?? "" }
        let placement = DaemonPlacement(of: set)
        places = nodes.map { node in
            let pods = podsByNode[node.name] ?? []
            return Place(
                node: node.name, answer: placement.answer(of: node), pods: pods,
                active: pods.filter(\.isActive))
        }
        // Nobody else deletes pods that wait for a node that is gone.
        let names = Set(nodes.map(\.name))
        surplus = sorted.filter { pod in
            guard pod.nodeName == nil, !pod.isTerminating, let node = pod.destination else {
                return false
            }
            return !names.contains(node)
        }
    }

    mutating func take(in cache: ObjectCache, after failure: APIFailure?) {
        // Comes first: whoever plans from an old daemon set, to which pods of newer templates look
        // old, is refused before he deletes them.
        plan.updateStatus(of: set, to: status)
        plan.append(history.plan)
        for place in places { keepOne(at: place) }
        if set.surges {
            replaceAfterwards()
        } else if !set.updatesOnDelete {
            replaceBeforehand()
        }
        if !set.updatesOnDelete, surplus.isEmpty { retireMisscheduled() }
        for pod in surplus.prefix(ReplicaSetPlanner.burstMax) {
            plan.append(.delete(pod.reference, uid: pod.uid, .background))
            tell("SuccessfulDelete", "Deleted pod: \(pod.name)")
        }
        if let failure, !vacant.isEmpty {
            tell("FailedCreate", "Error creating: \(failure.message)", .warning)
        }
        create(in: cache)
        let waits = places.flatMap(\.active).compactMap {
            $0.secondsUntilAvailable(minReadySeconds: set.minReadySeconds, at: now)
        }
        if let wait = waits.filter({ $0 > 0 }).min() { plan.append(.requeue(afterSeconds: wait)) }
    }

    private mutating func create(in cache: ObjectCache) {
        guard !vacant.isEmpty else { return }
        var slots: PodSlots<DaemonSet> = PodSlots(of: set, in: cache)
        for node in vacant.prefix(ReplicaSetPlanner.burst(for: set)) {
            var pod: JSON = set.pod(named: "", on: node, hash: hash, revision: history.number)
            slots.assign(to: &pod, sequence: node)
            plan.append(.create(pod))
            tell("SuccessfulCreate", "Created pod: \(Pod(pod).name)")
        }
    }

    private mutating func tell(
        _ reason: String, _ message: String, _ type: EventNote.Kind = .normal
    ) {
        plan.emit(type, reason, message, about: set, by: DaemonSetPlanner.name)
    }

    private func isNew(_ pod: Pod) -> Bool {
        pod.labels[ControllerRevision.hashLabel].stringValue == hash
    }

    private func isAvailable(_ pod: Pod) -> Bool {
        pod.secondsUntilAvailable(minReadySeconds: set.minReadySeconds, at: now) == 0
    }
}

/// Which pods come and go.
extension DaemonStep {
    /// Sees to it that a node has a pod if it is to have one, and none too many.
    private mutating func keepOne(at place: Place) {
        guard place.answer != .refuses else {
            surplus += place.pods.filter { !$0.isTerminating }
            return
        }
        for pod in place.pods where pod.isFinished && !pod.isTerminating {
            replaceEnded(pod, on: place.node)
        }
        // During an update that begins with the new pod there may be one of either kind.
        if set.surges {
            let new = place.active.filter { isNew($0) }
            let old = place.active.filter { !isNew($0) }
            surplus += new.dropFirst()
            surplus += old.dropFirst()
        } else {
            surplus += place.active.dropFirst()
        }
        let isFree = set.surges ? place.pods.allSatisfy(\.isTerminating) : place.pods.isEmpty
        if isFree, place.answer == .takes { vacant.append(place.node) }
    }

    private mutating func replaceEnded(_ pod: Pod, on node: String) {
        let wait = pod.secondsUntilReplaced(at: now)
        guard wait == 0 else { return plan.append(.requeue(afterSeconds: wait)) }
        if pod.phase == .failed {
            tell(
                "FailedDaemonPod",
                "Found failed daemon pod \(pod.key) on node \(node), will try to kill it", .warning)
        } else {
            tell(
                "SucceededDaemonPod",
                "Found succeeded daemon pod \(pod.key) on node \(node), will try to delete it")
        }
        surplus.append(pod)
    }

    /// Deletes old pods as far as nodes may be without; the next plans fill the gaps. Those that do
    /// not serve are not missed.
    private mutating func replaceBeforehand() {
        let wanted = places.filter { $0.answer == .takes }
        let missing = wanted.count { place in !place.active.contains { isAvailable($0) } }
        // A new pod that fails still counts after its node was tainted.
        let failing: Int = places.count { place in
            place.answer == .keeps && place.active.contains { isNew($0) && !isAvailable($0) }
        }
        var spare = set.maxUnavailable(of: wanted.count) - missing - failing
        for place in wanted {
            guard place.active.count == 1, let pod = place.active.first, !isNew(pod) else {
                continue
            }
            if isAvailable(pod) {
                guard spare > 0 else { continue }
                spare -= 1
            }
            surplus.append(pod)
        }
    }

    /// Makes new pods beside old ones as far as nodes may have two, and deletes an old one once the
    /// new one serves.
    private mutating func replaceAfterwards() {
        let wanted = places.count { $0.answer == .takes }
        var spare = set.maxSurge(of: wanted)
        var next: [String] = []
        for place in places where place.answer != .refuses {
            guard let old = place.active.first(where: { !isNew($0) }) else { continue }
            if let new = place.active.first(where: { isNew($0) }) {
                if !old.isReady || isAvailable(new) {
                    surplus.append(old)
                } else {
                    spare -= 1
                }
            } else if place.answer == .takes {
                // One that does not serve takes nobody's turn.
                if isAvailable(old) { next.append(place.node) } else { vacant.append(place.node) }
            }
        }
        vacant += next.prefix(max(0, spare))
    }

    /// Old pods of nodes that take no new one go last. Those of a lost node hold up no update.
    private mutating func retireMisscheduled() {
        guard places.allSatisfy({ $0.answer != .takes || $0.active.contains { isNew($0) && isAvailable($0) } }) else { return }
        surplus += places.filter { $0.answer != .takes }.flatMap(\.active).filter { !isNew($0) && isAvailable($0) }
    }

    /// Of several pods on a node the first one counts.
    private var status: JSON {
        let wanted = places.filter { $0.answer == .takes }
        let pods = wanted.compactMap(\.pods.first)
        let available = pods.count { isAvailable($0) }
        let misplaced = places.count { $0.answer != .takes && !$0.pods.isEmpty }
        var status: JSON = [
            "currentNumberScheduled": .integer(Int64(pods.count)),
            "numberMisscheduled": .integer(Int64(misplaced)),
            "desiredNumberScheduled": .integer(Int64(wanted.count)),
            "numberReady": .integer(Int64(pods.count { $0.isReady })),
            "observedGeneration": .integer(set.generation),
        ]
        status["conditions"] = set.json["status"]["conditions"]
        let counts = [
            ("updatedNumberScheduled", pods.count { isNew($0) }), ("numberAvailable", available),
            ("numberUnavailable", wanted.count - available),
        ]
        for (name, count) in counts where count > 0 { status[name] = .integer(Int64(count)) }
        return status
    }
}
