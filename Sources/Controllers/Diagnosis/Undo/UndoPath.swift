internal import Objects
internal import ResourceModel

/// The objects on a finding's path, and the rules that find their last good state.
package struct UndoPath: Sendable {
    /// A moment to look at: a revision, or a time alone.
    package struct Moment: Sendable {
        package let revision: Int64?
        package let seconds: Int64
    }

    static let rollingKinds: Set<String> = ["Deployment", "StatefulSet", "DaemonSet"]
    static let configurationKinds: Set<String> = ["ConfigMap", "Secret"]
    /// The kinds that the undo also takes back beside the path.
    package static let releaseKinds: Set<String> = rollingKinds.union(configurationKinds).union([
        "Ingress", "Service",
    ])
    /// Writes this close together are one release, and the states between them never served.
    private static let releaseSeconds: Int64 = 1
    /// A change after which the application was healthy for this long is not blamed.
    private static let trialSeconds: Int64 = 30

    let finding: Finding
    /// An empty name stands for all objects of the kind.
    package let objects: Set<ObjectID>
    package let namespace: String
    /// The objects of the path, and all that they need.
    let needed: Set<ObjectID>
    private let present: ClusterSnapshot
    /// The keys of the other present findings, which have undo lines of their own.
    private let separate: Set<String>

    package init(_ finding: Finding, in report: DiagnosisReport, of snapshot: ClusterSnapshot) {
        self.finding = finding
        present = snapshot
        separate = Set(report.findings.map(\.key)).subtracting([finding.key])
        let suspects: [ObjectID] = finding.suspects.map(\.object)
        let namespace: String =
            (finding.path.reversed() + suspects).first { !$0.namespace.isEmpty }?.namespace ?? ""
        self.namespace = namespace
        // Nothing is down for a latent finding, so only its own suspects go back.
        let path: [ObjectID] =
            finding.isLatent
            ? [] : finding.path.filter { !namespace.isEmpty && $0.namespace == namespace }
        let configuration: [ObjectID] = path.filter { Self.rollingKinds.contains($0.kind) }.flatMap
        { report.graph.needs(of: $0) }
        .filter { Self.configurationKinds.contains($0.kind) }
        objects = Set(suspects + path + configuration)
        needed = Set(report.graph.closure(of: path))
    }

    package func contains(_ id: ObjectID) -> Bool {
        objects.contains(id) || objects.contains(id.sibling(id.kind, ""))
    }

    /// Whether the application itself fails. That can happen without any change, whereas a quota or a
    /// taint can lie in wait through good states until the next pod is created.
    package var mayFailUnchanged: Bool {
        finding.hasReason(.requestsFail)
            || finding.logSource != nil && !finding.hasReason(.jobFailed, .oomKilled)
    }

    /// The moments that may have been good, the latest first.
    /// - Parameter writes: The latest first.
    package func candidates(_ writes: [HistoricWrite]) -> [Moment] {
        let onset: Int64 = finding.since?.seconds ?? present.now.seconds
        let lastProof: Int64 =
            finding.hasReason(.requestsFail) ? finding.lastSuccess?.seconds ?? 0 : onset
        var moments: [Moment] = []
        for (index, write) in writes.enumerated() {
            let trialEnd: Int64 = write.seconds + Self.trialSeconds
            if mayFailUnchanged,
                trialEnd < min(lastProof, index > 0 ? writes[index - 1].seconds : .max)
            {
                moments.append(Moment(revision: nil, seconds: trialEnd))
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
            guard !isMidRelease, !isRecreation, write.seconds <= onset + 2 else { continue }
            moments.append(Moment(revision: write.revision - 1, seconds: write.seconds))
        }
        return moments
    }

    /// A state is good if the diagnosis finds nothing on the path in it. Where pods fail now, a pod must
    /// also have become ready with that state's configuration: older pods prove nothing.
    package func isGood(_ state: PastState, _ writes: [HistoricWrite]) -> Bool {
        guard !objects.contains(where: { state.objects[$0]?.isTerminating == true }) else {
            return false
        }
        let isBroken: Bool = state.findings(in: namespace, present: present).contains { past in
            if past.key == finding.key { return true }
            // The past cannot be asked whether a pod listened on an undeclared port.
            guard !past.isLatent, !separate.contains(past.key),
                !past.hasReason(.wrongTargetPort) || past.object == finding.object
            else { return false }
            if contains(past.object) { return true }
            // An object that has come back since then stays, because it is not on the path.
            return past.affects.first.map(contains) == true && past.hasReason(.notFound)
                && !existsNow(past.object)
        }
        guard !isBroken else { return false }
        return finding.pods.isEmpty || finding.path.allSatisfy { isProven($0, in: state, writes) }
    }

    private func existsNow(_ id: ObjectID) -> Bool {
        if case .object = present.answers[.object(id)] { return true }
        return present.lists[id.kind]?.contains { ObjectID($0) == id } == true
    }

    private func isProven(_ id: ObjectID, in state: PastState, _ writes: [HistoricWrite]) -> Bool {
        guard Self.rollingKinds.contains(id.kind),
            let workload = state.objects[id].map(Workload.init), !workload.isIdle
        else { return true }
        let configuration: [ObjectID] = workload.template.spec.references(in: namespace).map(
            \.object)
        let last: HistoricWrite? = writes.first {
            $0.revision <= state.revision && $0.action != .created
                && configuration.contains($0.object)
        }
        return state.currentPods(of: workload.object).contains { pod in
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
