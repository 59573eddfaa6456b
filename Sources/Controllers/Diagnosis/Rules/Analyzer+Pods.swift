internal import Objects
internal import ResourceModel

/// Pods that are not scheduled, not started, or do not go away.
extension Analyzer {
    /// How long a step of a pod's start may take before that alone is a problem, in seconds.
    enum Grace {
        static let scheduling: Int = 5
        /// For something that has failed once and is being retried.
        static let retry: Int = 20
        static let readiness: Int = 60
        static let start: Int = 90
        static let initialization: Int = 300
        static let download: Int = 1_800
    }

    /// The newest pod comes first, since it has the present template.
    func podFindings(of workload: Workload) -> [Finding] {
        var findings: [Finding] = []
        for group in workload.groups.sorted(by: { $1.pod.creation < $0.pod.creation }) {
            let pod: Pod = group.pod
            let lost: [String] =
                lostNodes.isEmpty || pod.isFinished ? [] : group.nodes.filter(lostNodes.contains)
            for node in lost { graph.link(workload.id, needs: ObjectID("Node", "", node)) }
            guard lost.isEmpty, !pod.spec.containers.isEmpty,
                var finding = finding(of: pod, workload)
            else { continue }
            finding.pods = [ObjectID(pod)]
            if finding.logSource == nil {
                finding.nextCommand = "keelson describe " + ObjectID(pod).arguments
            }
            if !pod.isReady {
                finding.since =
                    pod.condition("Ready", is: "False")?.lastTransitionTime ?? pod.creation
            }
            findings.append(finding)
        }
        return findings
    }

    private func finding(of pod: Pod, _ workload: Workload) -> Finding? {
        if pod.isTerminating {
            guard age(pod.metadata.deletionTimestamp) > Grace.readiness else { return nil }
            let cause: String =
                pod.finalizers.isEmpty
                ? "node \(pod.spec.nodeName) has not stopped it"
                : "it has the finalizers " + pod.finalizers.joined(separator: ", ")
            return Finding(
                workload.id, .stuckTerminating, "pod \(pod.name) is not deleted: \(cause)")
        }
        if pod.isFinished {
            // An owner replaces a failed pod, but the next one will exceed the same limit.
            let willRecur: Bool =
                pod.status.reason == "Evicted" && pod.status.message.contains("exceeds the")
                && age(pod.creation) < 600
                && workload.activePods.contains { $0.controller == pod.controller }
            return pod.phase == .failed && (pod.controller == nil || willRecur)
                ? failedPod(pod, of: workload) : nil
        }
        guard pod.nodeName != nil || pod.phase != .pending else {
            return unscheduled(pod, of: workload)
        }
        for status in pod.status.initContainerStatuses + pod.status.containerStatuses {
            if let finding = containerFinding(status, of: pod, workload) { return finding }
        }
        if pod.phase == .pending { return unstarted(pod, of: workload) }
        guard !pod.isReady, pod.status.containerStatuses.allSatisfy(\.ready),
            let unready = pod.condition("Ready", is: "False"),
            age(unready.lastTransitionTime) > Grace.readiness
        else { return nil }
        let cause: String =
            unready.message.isEmpty
            ? "node \(pod.spec.nodeName) does not report on it" : unready.message
        return Finding(workload.id, .notReady, "pod \(pod.name) is not ready: \(cause)")
    }

    func failedPod(_ pod: Pod, of workload: Workload) -> Finding {
        for status in pod.status.initContainerStatuses + pod.status.containerStatuses
        where pod.status.reason.isEmpty {
            if let end = status.state.terminated, end.exitCode != 0 {
                return termination(end, status, of: pod, workload)
            }
        }
        let reason: String = pod.status.reason.isEmpty ? "Failed" : pod.status.reason
        return Finding(
            workload.id, Finding.ReportedReason(rawValue: reason),
            reason.detailed(pod.status.message))
    }

    private func unscheduled(_ pod: Pod, of workload: Workload) -> Finding? {
        guard pod.spec.schedulingGates.isEmpty else { return nil }
        guard let condition = pod.condition("PodScheduled", is: "False") else {
            guard age(pod.creation) > (pod.claimIDs.isEmpty ? Grace.retry : Grace.start) else {
                return nil
            }
            var finding = Finding(
                workload.id, .notScheduled,
                "the scheduler `\(pod.spec.schedulerName)` has not placed pod \(pod.name)")
            finding.explainedBy = pod.claimIDs
            return finding
        }
        let message: String = condition.message
        let concernsClaim: Bool = message.lowercased().contains(#/persistent ?volume/#)
        let mayResolve: Bool =
            concernsClaim || !pod.status.nominatedNodeName.isEmpty
            || workload.groups.contains(where: \.pod.isTerminating)
        guard age(pod.creation) >= (mayResolve ? Grace.readiness : Grace.scheduling) else {
            return nil
        }
        var finding = Finding(
            workload.id, .unschedulable, "no node can run pod \(pod.name)".detailed(message))
        finding.suspects = [
            Suspect(
                workload.id,
                [
                    "resources", "nodeSelector", "affinity", "tolerations", "topology", "replicas",
                    "ports", "volumes",
                ])
        ]
        finding.explainedBy = concernsClaim ? pod.claimIDs : []
        for claim in finding.explainedBy {
            checkNode(ofClaim: claim)
            // A tenant can read neither the volume nor the nodes.
            if let node = object(claim)?.annotation("volume.kubernetes.io/selected-node") {
                finding.evidence.append(
                    "the volume of claim \(claim.name) was made for node \(node)")
            }
        }
        let nodes: [Node] = snapshot.all(Node.self)
        if message.contains("Insufficient") {
            finding.evidence.append(
                "it requests "
                    + pod.effectiveRequests.sorted.map { "\($0.key)=\($0.value)" }.joined(
                        separator: ", "))
        }
        for (key, value) in pod.spec.nodeSelector.entries
        where !nodes.contains(where: { $0.labels[key].stringValue == value }) {
            finding.evidence.append("it needs a node with the label \(key)=\(value)")
            finding.suspects += nodes.prefix(3).map { Suspect(ObjectID($0), ["labels." + key]) }
        }
        let closed: [Node] = nodes.filter { $0.spec.unschedulable || !$0.spec.taints.isEmpty }
        for node in closed.prefix(3) {
            let taints: String = node.spec.taints.map(\.key).joined(separator: ", ")
            finding.evidence.append(
                "node \(node.name) "
                    + (node.spec.unschedulable ? "is cordoned" : "has the taints " + taints))
            finding.outsideEvidence.formUnion(finding.evidence.suffix(1))
            finding.suspects.append(Suspect(ObjectID(node), ["unschedulable", "taints"]))
            guard closed.count == nodes.count else { continue }
            graph.link(workload.id, needs: ObjectID(node))
            finding.explainedBy.append(ObjectID(node))
        }
        return finding
    }

    func unstarted(_ pod: Pod, of workload: Workload) -> Finding? {
        let statuses: [ContainerStatus] =
            pod.status.initContainerStatuses + pod.status.containerStatuses
        let steps: [WallTime] = statuses.compactMap {
            $0.state.running?.startedAt
                ?? ($0.state.terminated ?? $0.lastState.terminated)?.finishedAt
        }
        let waited: Int = age(
            steps.max() ?? pod.condition("PodScheduled", is: "True")?.lastTransitionTime
                ?? pod.creation)
        if let running = pod.status.initContainerStatuses.last(where: {
            $0.state.running != nil && !$0.ready
        }) {
            guard waited > Grace.initialization else { return nil }
            let finding = Finding(
                workload.id, .initContainerStuck,
                "init container \(running.name) has not finished after \(waited / 60) minutes")
            return withLogs(finding, running, of: pod)
        }
        let waiting: [CoreV1.ContainerStateWaiting] = statuses.compactMap { $0.state.waiting }
        let event: CoreV1.Event? = lastEvent(of: pod) {
            $0.reason == "Pulling"
                || $0.reason.hasPrefix("Failed") && $0.reason != "FailedScheduling"
        }
        let isDownloading: Bool =
            event?.reason == "Pulling" || waiting.contains { $0.reason.hasPrefix("Fetching") }
        let warning: CoreV1.Event? = isDownloading ? nil : event
        let message: String? = waiting.map(\.message).first { !$0.isEmpty }
        // A volume that has lost its directory does not come back by waiting.
        let isFinal: Bool = message?.hasPrefix("persistentvolumeclaim ") == true
        guard
            isFinal
                || waited
                    > (isDownloading ? Grace.download : warning == nil ? Grace.start : Grace.retry)
        else { return nil }
        var finding = Finding(
            workload.id,
            Finding.ReportedReason(rawValue: warning?.reason ?? Finding.Reason.notStarted.rawValue),
            "node \(pod.spec.nodeName) has not started pod \(pod.name)".detailed(
                message ?? warning?.message))
        finding.explainedBy =
            isFinal ? [] : pod.claimIDs + pod.spec.references(in: pod.namespace).map(\.object)
        if warning?.reason != "FailedMount", !isFinal {
            let node = ObjectID("Node", "", pod.spec.nodeName)
            graph.link(workload.id, needs: node)
            finding.explainedBy.append(node)
        }
        return finding
    }
}
