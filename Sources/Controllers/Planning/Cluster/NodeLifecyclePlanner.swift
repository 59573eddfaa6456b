package import ResourceModel

/// Notices nodes that are silent, keeps new pods off those that are not ready, and moves pods away
/// from those that stay so.
package struct NodeLifecyclePlanner: Planner {
    /// Its name.
    package static let name = "node-controller"
    /// What it looks at.
    package static let reads: [GroupVersionKind] = [.node, .leaseResource, .pod]
    /// Where nodes renew their leases.
    package static let leaseNamespace = "kube-node-lease"

    static let notReady = "node.kubernetes.io/not-ready"
    static let unreachable = "node.kubernetes.io/unreachable"
    /// The least that a restarted server admits. Marking the nodes that still wait would take their pods out of Services.
    private static let reconnectionsPerSecond: Int = 20

    /// A node that was silent for so long is unreachable.
    private let gracePeriodSeconds: Int64
    /// How long a pod that does not say stays on a node that is not ready.
    private let tolerationSeconds: Int64
    /// Gives the seconds by which evictions are delayed on each node that is expected to be away.
    package var evictionDelays: @Sendable (Observed) -> [String: Int64] = { _ in [:] }

    /// Gives the seconds for which the pods of such a node stay ready once it is unreachable.
    package var endpointDelays: @Sendable (Observed, WallTime) -> [String: Int64] = { _, _ in [:] }

    /// Makes a planner.
    package init(gracePeriodSeconds: Int64 = 40, tolerationSeconds: Int64 = 300) {
        self.gracePeriodSeconds = gracePeriodSeconds
        self.tolerationSeconds = tolerationSeconds
    }

    /// The node itself, or that of a lease or a pod.
    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        switch object.kind {
        case .node:
            return [object.reference]
                + (Conditions(object).isTrue("Ready") ? [] : [EvictionRateLimiter.key])
        case .leaseResource:
            // A quiet node is planned again when its last heartbeat would have expired.
            let reference = ObjectReference(.node, "", object.name)
            let isQuiet = observed.object(reference).map(isQuiet) ?? false
            return object.namespace == Self.leaseNamespace && !isQuiet ? [reference] : []
        default:
            guard let name = Pod(object).nodeName else { return [] }
            let reference = ObjectReference(.node, "", name)
            let isQuiet = observed.object(reference).map(isQuiet) ?? false
            return isQuiet ? [] : [reference]
        }
    }

    /// Whether nothing about a node concerns its pods.
    private func isQuiet(_ node: Resource) -> Bool {
        Conditions(node).isTrue("Ready")
            && !Node(node.json).spec.taints.contains { $0.effect == .noExecute }
    }

    /// What is to be said about a node, and what becomes of its pods.
    package func plan(
        _ reference: ObjectReference, in observed: Observed, at now: WallTime
    ) -> Plan {
        if reference == EvictionRateLimiter.key {
            return EvictionRateLimiter(observed[.node].all, delays: evictionDelays(observed)).plan(
                at: now)
        }
        var plan = Plan()
        let pods = observed[.pod].pods(on: reference.name)
        guard let node = observed.object(reference) else {
            let deletion: WallTime? = observed.heartbeats.deletions[reference.name]
            forgetPods(pods, ifGoneFrom: observed[.node], since: deletion, at: now, &plan)
            return plan
        }
        judgeHeartbeat(of: node, in: observed, at: now, &plan)
        guard plan.isSettled else { return plan }
        let status = Conditions(node)["Ready"]["status"].stringValue
        setTaints(of: node, now, &plan)
        let listening: WallTime? = observed.heartbeats.listeningSince(at: now)
        let unreachableSince: WallTime =
            WallTime(Conditions(node)["Ready"]["lastTransitionTime"]) ?? now
        let isExpected: Bool =
            status == "Unknown"
            && endpointDelays(observed, now)[node.name].map {
                now.seconds(since: unreachableSince) < $0
            } == true
        if isExpected { plan.append(.requeue(afterSeconds: 5)) }
        // A plan ends with the first write that is refused: such pods come behind all others.
        for isRefused in [false, true] {
            let pods = pods.filter { observed.refused.contains($0.reference) == isRefused }
            if status != "True", !isExpected { markNotReady(pods, at: now, &plan) }
            for pod in pods { evict(pod, from: node, listening, at: now, &plan) }
        }
        return plan
    }

    /// Pods of a node that does not exist go, as nobody else will say that they are gone.
    private func forgetPods(
        _ pods: [Pod], ifGoneFrom nodes: ObjectCache, since deletion: WallTime?, at now: WallTime,
        _ plan: inout Plan
    ) {
        // What the store holds and nobody can read is listed without a uid: it may be the node.
        let isUnreadable = nodes.object(uid: "") != nil
        for pod in pods {
            guard !isUnreadable, nodes.resourceVersion >= pod.version else {
                plan.append(.requeue(afterSeconds: 1))
                continue
            }
            // A deleted node may register again, and a new node may register after its pods.
            let starts: [WallTime?] = [deletion, pod.status.startTime == nil ? pod.creation : nil]
            let left: Int64 =
                starts.compactMap { $0?.adding(seconds: gracePeriodSeconds).seconds(since: now) }
                .max() ?? 0
            let isAwaited = left > 0 && !pod.isTerminating
            // The condition tells a Job that the pod is not to blame.
            if !isAwaited, !pod.isFinished {
                var conditions = Conditions(pod)
                conditions.set(
                    "DisruptionTarget", "True", "DeletionByPodGC", "PodGC: node no longer exists",
                    at: now)
                var status = PodStatus(conditions.status(of: pod))
                status.phase = .failed
                plan.updateStatus(of: pod, to: status.json)
            }
            plan.append(
                isAwaited ? .requeue(afterSeconds: left) : .remove(pod.reference, uid: pod.uid))
        }
    }

    private func judgeHeartbeat(
        of node: Resource, in observed: Observed, at now: WallTime, _ plan: inout Plan
    ) {
        // What the node wrote counts only where nobody has noted when it came.
        let heartbeat = observed.heartbeats[node.name] ?? writtenHeartbeat(of: node, in: observed)
        let reconnected: WallTime? = observed.heartbeats.listeningSince(at: now)?
            .adding(seconds: Int64(observed[.node].count / Self.reconnectionsPerSecond))
        let since: WallTime = max(heartbeat, reconnected ?? heartbeat)
        let left = since.adding(seconds: gracePeriodSeconds).seconds(since: now)
        guard left < 0 else { return plan.append(.requeue(afterSeconds: left + 1)) }
        var conditions = Conditions(node)
        for type in ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"] {
            let isKnown = conditions[type] != nil
            guard conditions[type]["status"] != "Unknown" else { continue }
            conditions.set(
                type, "Unknown", isKnown ? "NodeStatusUnknown" : "NodeStatusNeverUpdated",
                isKnown
                    ? "Kubelet stopped posting node status."
                    : "Kubelet never posted node status.", at: now)
        }
        guard conditions.list != Conditions(node).list else { return }
        var status = node.json["status"] ?? .emptyObject
        status["conditions"] = conditions.json
        plan.updateStatus(of: node, to: status)
        plan.emit(
            .normal, "NodeNotReady", "Node \(node.name) status is now: NodeNotReady", about: node,
            by: Self.name)
    }

    private func writtenHeartbeat(of node: Resource, in observed: Observed) -> WallTime {
        let lease = observed[.leaseResource][ObjectKey(Self.leaseNamespace, node.name)]
        let renewal = WallTime(lease?.json.value(at: "spec.renewTime"))
        let report = WallTime(Conditions(node)["Ready"]["lastHeartbeatTime"])
        return max(renewal ?? node.creation, report ?? node.creation)
    }

    /// The key of the taints that a node deserves; nil if it is ready.
    static func taintKey(of node: Resource) -> String? {
        let status: JSON? = Conditions(node)["Ready"]["status"]
        return status == "True" ? nil : status == "Unknown" ? unreachable : notReady
    }

    private func setTaints(of node: Resource, _ now: WallTime, _ plan: inout Plan) {
        let wantedKey = Self.taintKey(of: node)
        let present = node.json.value(at: "spec.taints").arrayValue ?? []
        let own: Set = [Self.notReady, Self.unreachable]
        var taints = present.filter { taint in
            let key = taint["key"].stringValue ?? ""
            return !own.contains(key) || key == wantedKey
        }
        // The brake hands out NoExecute; here it only changes its key.
        let isEvicting: Bool = present.contains(where: EvictionRateLimiter.evicts)
        for effect in ["NoSchedule"] + (isEvicting ? ["NoExecute"] : []) where wantedKey != nil {
            let key = JSON.string(wantedKey ?? "")
            if taints.contains(where: { $0["key"] == key && $0["effect"].stringValue == effect }) {
                continue
            }
            taints.append(["key": key, "effect": .string(effect), "timeAdded": now.json])
        }
        let conditions = Conditions(node)
        for (name, isDue) in [
            ("memory-pressure", conditions.isTrue("MemoryPressure")),
            ("disk-pressure", conditions.isTrue("DiskPressure")),
            ("pid-pressure", conditions.isTrue("PIDPressure")),
            ("unschedulable", Node(node.json).spec.unschedulable),
            ("network-unavailable", conditions.isTrue("NetworkUnavailable")),
        ] {
            let key = JSON.string("node.kubernetes.io/" + name)
            if !isDue {
                taints.removeAll { $0["key"] == key && $0["effect"] == "NoSchedule" }
            } else if !taints.contains(where: { $0["key"] == key }) {
                taints.append(["key": key, "effect": "NoSchedule", "timeAdded": now.json])
            }
        }
        // Users do not say since when, and without that nobody's patience would ever end.
        for index in taints.indices where taints[index]["effect"] == "NoExecute" {
            if WallTime(taints[index]["timeAdded"]) == nil { taints[index]["timeAdded"] = now.json }
        }
        if taints != present { plan.setTaints(of: node, to: taints) }
    }

    /// Nobody can say that they serve: services must not lead there any more.
    private func markNotReady(_ pods: [Pod], at now: WallTime, _ plan: inout Plan) {
        for pod in pods where pod.isReady {
            var conditions = Conditions(pod)
            conditions.set("Ready", "False", "NodeNotReady", "Node is not ready", at: now)
            var status = pod.json["status"] ?? .emptyObject
            status["conditions"] = conditions.json
            plan.updateStatus(of: pod, to: status)
            plan.emit(.warning, "NodeNotReady", "Node is not ready", about: pod, by: Self.name)
        }
    }

    /// Deletes a pod that has been on a node longer than it puts up with the node's taints.
    private func evict(
        _ pod: Pod, from node: Resource, _ listening: WallTime?, at now: WallTime,
        _ plan: inout Plan
    ) {
        guard !pod.isTerminating else { return }
        let taints = node.json.value(at: "spec.taints").arrayValue ?? []
        let deadlines = taints.compactMap { deadline(of: pod, under: $0, listening, at: now) }
        guard let deadline = deadlines.min() else { return }
        if deadline <= now {
            // A second write of its status in one plan would conflict with that of `markNotReady`.
            if !pod.isReady || Conditions(node).isTrue("Ready") {
                plan.markDisruption(
                    of: pod, "DeletionByTaintManager",
                    "Taint manager: deleting due to NoExecute taint", at: now)
            }
            plan.append(.delete(pod.reference, uid: pod.uid, .background))
            plan.emit(
                .normal, "TaintManagerEviction", "Marking for deletion Pod \(pod.key)", about: pod,
                by: Self.name)
        } else {
            plan.append(.requeue(afterSeconds: deadline.seconds(since: now)))
        }
    }

    /// Until when a pod puts up with a taint; nil if for ever.
    private func deadline(
        of pod: Pod, under json: JSON, _ listening: WallTime?, at now: WallTime
    ) -> WallTime? {
        let taint = Taint(json)
        guard taint.effect == .noExecute else { return nil }
        // As in Kubernetes, the first toleration that matches decides.
        let tolerations = pod.spec.tolerations.filter { $0.tolerates(taint) }.prefix(1)
        // A pod that came later has its time as well: whoever keeps pods there, as a daemon set
        // does, would make and lose them without a pause.
        var since = max(taint.timeAdded ?? now, min(pod.creation, now))
        let isOwn = EvictionRateLimiter.evicts(json)
        // The node may have come back unheard, and needs the time to say so.
        if isOwn, let listening {
            since = max(since, listening)
            if now.seconds(since: listening) < gracePeriodSeconds,
                tolerations.allSatisfy({ $0.tolerationSeconds != nil })
            {
                return listening.adding(seconds: gracePeriodSeconds)
            }
        }
        if tolerations.isEmpty {
            return isOwn ? since.adding(seconds: tolerationSeconds) : now
        }
        return tolerations.compactMap(\.tolerationSeconds).min().map { since + max(0, $0) }
    }
}
