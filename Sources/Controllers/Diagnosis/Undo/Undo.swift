package import Objects
internal import ResourceModel

/// The rules that find the last good state of a finding's namespace.
package struct Undo: Sendable {
    /// A moment to look at: a revision, or a time alone.
    package struct Moment: Sendable {
        package let revision: Int64?
        package let seconds: Int64
    }

    static let rollingKinds: Set<String> = ["Deployment", "StatefulSet", "DaemonSet"]
    /// Records of what has happened, and the claims that hold data. Writing them back would repair nothing, or run something again.
    package static let untouchedKinds: Set<String> = [
        "ControllerRevision", "EndpointSlice", "Endpoints", "Event", "Job", "Lease",
        "PersistentVolumeClaim", "Pod",
        "Problem", "ReplicaSet", "VolumeSnapshot",
    ]
    /// Writes this close together are one release, and the states between them never served.
    private static let releaseSeconds: Int64 = 1
    /// A container that has run for so long has started successfully, as for the kubelet's back-off.
    private static let stableSeconds: Int64 = 600
    /// Pods that are being replaced get no request after this time.
    private static let drainSeconds: Int64 = 2
    /// On a busy cluster, a write can take this long to reach the endpoints and the rules of all nodes.
    private static let propagationSeconds: Int64 = 10

    let finding: Finding
    package let namespace: String
    /// The objects that fail.
    let failing: Set<ObjectID>
    let present: ClusterSnapshot
    /// The keys of the other present findings, which have undo lines of their own.
    private let separate: Set<String>

    package init(_ finding: Finding, in report: DiagnosisReport, of snapshot: ClusterSnapshot) {
        self.finding = finding
        present = snapshot
        separate = Set(report.findings.map(\.key)).subtracting([finding.key])
        let namespace: String =
            (finding.path.reversed() + finding.suspects.map(\.object)).first {
                !$0.namespace.isEmpty
            }?.namespace ?? ""
        self.namespace = namespace
        // Nothing is down for a latent finding, so only its own suspects go back.
        let path: [ObjectID] = finding.isLatent ? [] : finding.path + finding.outages.map(\.service)
        failing = Set(
            report.graph.closure(of: path).filter {
                !namespace.isEmpty && $0.namespace == namespace
            })
    }

    /// Whether all writes to the namespace matter, and not only those to the suspects.
    package var coversNamespace: Bool { !failing.isEmpty }

    /// When the trouble began. An outage may have had another cause before.
    package var onset: WallTime {
        ([finding.since ?? present.now, present.now] + finding.outages.map(\.since)).min()
            ?? present.now
    }

    /// An empty name stands for all objects of the kind.
    package var suspects: Set<ObjectID> { Set(finding.suspects.map(\.object)) }

    package func isSuspect(_ id: ObjectID) -> Bool {
        !suspects.isDisjoint(with: [id, id.sibling(id.kind, "")])
    }

    /// Whether the application itself fails. That can happen without any change, whereas a quota or a
    /// taint can lie in wait through good states until the next pod is created.
    package var mayFailUnchanged: Bool {
        finding.hasReason(.requestsFail)
            || finding.logSource != nil && !finding.hasReason(.jobFailed, .oomKilled)
    }

    /// Whether a state is from before the application existed, so that no earlier one can be good.
    package func predates(_ state: PastState) -> Bool {
        coversNamespace && failing.allSatisfy { state.objects[$0] == nil }
    }

    private var lastSuccess: WallTime? {
        finding.outages.map(\.lastSuccess).min() ?? finding.lastSuccess
    }

    /// The moments that may have been good, the latest first.
    /// - Parameter all: The latest first.
    package func candidates(_ all: [HistoricWrite], now: PastState) -> [Moment] {
        let needed: Set<ObjectID> = Application(
            failing: failing, outages: finding.outages, in: [now]
        ).needed
        // Any other write leaves the application as good or as bad as it was.
        let writes: [HistoricWrite] = all.filter { write in
            isSuspect(write.object) || needed.contains(write.object) || write.action == .deleted
                || Self.rollingKinds.contains(write.object.kind) || write.object.kind == "Ingress"
        }
        // What has worked after a write clears it.
        let cleared: Int64? =
            lastSuccess.map { $0.seconds - Self.propagationSeconds }
            ?? (mayFailUnchanged && !finding.hasReason(.requestsFail)
                ? onset.seconds - Self.stableSeconds : nil)
        var moments: [Moment] = []
        for (index, write) in writes.enumerated() {
            if let cleared, write.seconds < cleared,
                !moments.contains(where: { $0.revision == nil })
            {
                moments.append(Moment(revision: nil, seconds: cleared))
            }
            let earlier: ArraySlice<HistoricWrite> = writes[(index + 1)...]
            let isMidRelease: Bool =
                earlier.first.map {
                    write.seconds - $0.seconds <= Self.releaseSeconds
                        && ($0.action != .created && !Self.isGuard($0.object)
                            || $0.object.kind == "NetworkPolicy")
                } == true
            let isRecreation: Bool = earlier.first { $0.object == write.object }?.action == .deleted
            // Conditions have whole seconds, and the node's clock.
            guard !isMidRelease, !isRecreation, write.seconds <= onset.seconds + 2 else { continue }
            moments.append(Moment(revision: write.revision - 1, seconds: write.seconds))
        }
        return moments
    }

    /// A state is good if the diagnosis finds nothing wrong with the application in it. Where pods or requests fail now,
    /// a pod must also have become ready with that state's configuration: older pods prove nothing.
    package func isGood(_ state: PastState, _ writes: [HistoricWrite]) -> Bool {
        let needed: Set<ObjectID> = Application(
            failing: failing, outages: finding.outages, in: [state]
        ).needed
        func matters(_ id: ObjectID) -> Bool { isSuspect(id) || needed.contains(id) }
        let ingresses: [Resource] = state.objects.filter { $0.key.kind == "Ingress" }.map(\.value)
        guard !wasDown(at: state.time),
            !state.objects.contains(where: { matters($0.key) && $0.value.isTerminating }),
            finding.outages.allSatisfy({
                $0.service.namespace != namespace || ingresses.contains(where: $0.isNamed)
            })
        else { return false }
        let isBroken: Bool = state.findings(in: namespace, present: present).contains { past in
            if past.key == finding.key { return true }
            // The past cannot be asked whether a pod listened on an undeclared port.
            guard !past.isLatent, !separate.contains(past.key),
                !past.hasReason(.wrongTargetPort) || past.object == finding.object
            else { return false }
            // An object that has come back since then stays.
            guard past.hasReason(.notFound), !isSuspect(past.object) else {
                return matters(past.object)
            }
            return past.affects.first.map(matters) == true && !existsNow(past.object)
        }
        guard !isBroken else { return false }
        // These refuse only new pods.
        let guards: Set<ObjectID> = Set(writes.map(\.object)).filter {
            ["LimitRange", "Namespace"].contains($0.kind) && isSuspect($0)
        }
        let awaitingRequests: Set<ObjectID> =
            finding.hasReason(.requestsFail) ? needed : needed.intersection(lastChanged(by: writes))
        let doubted: Set<ObjectID> = awaitingRequests.union(
            finding.pods.isEmpty && guards.isEmpty ? [] : finding.path)
        return doubted.allSatisfy {
            isProven(
                $0, in: state, writes, guards: guards, needsRequest: awaitingRequests.contains($0))
        }
    }

    /// What was changed shortly before a host's outage. The cause that was found may be only a failed repair of that change.
    private func lastChanged(by writes: [HistoricWrite]) -> [ObjectID] {
        guard let success = finding.outages.map(\.lastSuccess).min() else { return [] }
        return writes.filter {
            $0.action == .changed && $0.seconds >= success.seconds - Self.stableSeconds
        }.map(\.object)
    }

    /// Whether a host that fails now had an outage then too. Going back there would revert the repair of that outage.
    private func wasDown(at time: WallTime) -> Bool {
        present.recordedOutages.contains { record in
            // The write that caused an outage can be dated a little after its start, by another clock.
            finding.outages.contains { $0.id == record.host }
                && time.seconds(since: record.start) > 2 && time <= record.end ?? time
        }
    }

    private func existsNow(_ id: ObjectID) -> Bool {
        if case .object = present.answers[.object(id)] { return true }
        return present.lists[id.kind]?.contains { ObjectID($0) == id } == true
    }

    private func isProven(
        _ id: ObjectID, in state: PastState, _ writes: [HistoricWrite], guards: Set<ObjectID>,
        needsRequest: Bool
    ) -> Bool {
        guard Self.rollingKinds.contains(id.kind),
            let workload = state.objects[id].map(Workload.init), !workload.isIdle
        else { return true }
        let configuration: [ObjectID] = workload.template.spec.references(in: namespace).map(
            \.object)
        let earlier: [HistoricWrite] = writes.filter { $0.revision <= state.revision }
        let last: HistoricWrite? = earlier.first {
            $0.action != .created && configuration.contains($0.object)
                || guards.contains($0.object) && $0.object.kind == "LimitRange"
                || guards.contains($0.object) && $0.action == .changed
        }
        let wasReplaced: Bool =
            last != nil || earlier.contains { $0.object == id && $0.action == .changed }
        // Beside the path, only a workload that was changed has anything to prove.
        guard wasReplaced || finding.path.contains(id) else { return true }
        return state.currentPods(of: workload.object).contains { pod in
            // While a rollout lasts, the requests that succeed may be those of the old pods.
            if wasReplaced, needsRequest, let lastSuccess,
                let ready = pod.condition("Ready", is: "True")?.lastTransitionTime,
                ready.seconds + Self.drainSeconds > lastSuccess.seconds
            {
                return false
            }
            guard let last else { return true }
            let start: WallTime =
                pod.status.containerStatuses.compactMap { $0.state.running?.startedAt }.min()
                ?? pod.creation
            return start.seconds >= last.seconds && Int64(pod.resourceVersion) ?? 0 > last.revision
        }
    }

    /// Whether the object protects others, by refusing what they may not do.
    static func isGuard(_ id: ObjectID) -> Bool {
        id.kind == "Namespace"
            || id.kind != "HorizontalPodAutoscaler"
                && PrecedingChange.restrictingKinds.contains(id.kind)
    }
}
