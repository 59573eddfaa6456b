internal import Objects
package import ResourceModel

/// A pod's `status` as its node reports it.
package enum PodStatusReport {
    /// The conditions that every pod gets from its node.
    static let conditionTypes: Set<String> = [
        "PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady", "PodScheduled",
    ]

    /// What the node knows beside the containers. Times are as the API writes them.
    package struct Facts: Sendable {
        /// Now.
        package var now: String
        /// When the node took the pod.
        package var startTime: String
        /// The address of the node.
        package var hostAddress: String
        /// The address of the pod; empty before it has one.
        package var podAddress: String
        /// Why the node will not run it at all, as in `Evicted`; makes it Failed.
        package var rejection: (reason: String, message: String)?
        /// How far the volumes of a driver are; nil if it has none.
        package var volumes: VolumeDriverStatus?

        /// What is known.
        package init(
            now: String, startTime: String, hostAddress: String, podAddress: String,
            rejection: (reason: String, message: String)? = nil, volumes: VolumeDriverStatus? = nil
        ) {
            self.now = now
            self.startTime = startTime
            self.hostAddress = hostAddress
            self.podAddress = podAddress
            self.rejection = rejection
            self.volumes = volumes
        }
    }

    /// The status of a pod: what `pod` says already, with everything that the node decides. A
    /// final phase stays; a condition that did not change keeps its time.
    package static func status(
        of pod: JSON, _ containers: [ContainerObservation], _ facts: Facts
    ) -> JSON {
        var status = pod["status"] ?? .emptyObject
        // Where the containers are not known any more, what was told of them stays.
        if containers.isEmpty, PodPhase.isToldToBeOver(pod) { return status }
        if containers.isEmpty, isCleanedUp(pod) {
            let hasSucceeded: Bool = (status["containerStatuses"].arrayValue ?? []).allSatisfy {
                $0["state"]["terminated"]["exitCode"] == 0
            }
            status["phase"] = .string((hasSucceeded ? PodPhase.succeeded : .failed).rawValue)
            return status
        }
        let phase = phase(of: pod, containers, facts)
        // As with the kubelet, the end is reported once nothing runs: it gives the pod's resources to others.
        let isEnding: Bool =
            phase.isFinal && !PodPhase.isToldToBeOver(pod) && containers.contains(where: \.isRunning)
        let rejection: (reason: String, message: String)? = isEnding ? nil : facts.rejection
        status["phase"] = isEnding ? status["phase"] ?? "Pending" : .string(phase.rawValue)
        status["reason"] = rejection.map { .string($0.reason) }
        status["message"] = rejection.map { .string($0.message) }
        status["startTime"] = .string(facts.startTime)
        status["hostIP"] = .string(facts.hostAddress)
        status["hostIPs"] = [["ip": .string(facts.hostAddress)]]
        if !facts.podAddress.isEmpty {
            status["podIP"] = .string(facts.podAddress)
            status["podIPs"] = [["ip": .string(facts.podAddress)]]
        }
        let initial = PodContainers.initial(of: pod)
        if !initial.isEmpty {
            var listed: JSON = statuses(initial, containers, pod, facts)
            // An init container counts as ready once it has done its work.
            listed.withItems { items in
                for (index, spec) in initial.enumerated() where !Container(spec).isSidecar {
                    items[index]["ready"] = .bool(items[index]["state"]["terminated"]["exitCode"] == 0)
                }
            }
            status["initContainerStatuses"] = listed
        }
        let ephemeral = PodContainers.ephemeral(of: pod)
        if !ephemeral.isEmpty {
            var listed: JSON = statuses(ephemeral, containers, pod, facts)
            listed.withItems { items in
                for index in items.indices {
                    (items[index]["ready"], items[index]["started"]) = (false, nil)
                }
            }
            status["ephemeralContainerStatuses"] = listed
        }
        status["containerStatuses"] = statuses(
            PodContainers.main(of: pod), containers, pod, facts)
        for (type, problem) in conditions(of: pod, containers, phase, facts) {
            let isCompleted: Bool = type == "Initialized" && phase == .succeeded
            set(type, holds: problem == nil || isCompleted, problem, at: facts.now, in: &status)
        }
        let isRestarting: Bool = containers.contains(where: \.isSuperseded)
        if isRestarting || Conditions(of: pod)["AllContainersRestarting"] != nil {
            let note: Note? = isRestarting ? Note(reason: "RestartAllContainersStarted", message: "") : nil
            set("AllContainersRestarting", holds: isRestarting, note, at: facts.now, in: &status)
        }
        // A pod that is evicted for its own storage limit has itself to blame.
        if let rejection,
            rejection.reason == "Terminated" || rejection.message.hasPrefix("The node was low on")
        {
            let note = Note(reason: "TerminationByKubelet", message: rejection.message)
            set("DisruptionTarget", holds: true, note, at: facts.now, in: &status)
        }
        if let volumes = facts.volumes {
            let note = Note(reason: volumes.reason, message: volumes.message)
            set(volumes.conditionType, holds: volumes.isReady, note, at: facts.now, in: &status)
            if let (type, reason, message) = volumes.finding {
                set(type, holds: true, Note(reason: reason, message: message), at: facts.now, in: &status)
            }
        }
        return status
    }

    /// Whether a pod has ended on its way out, and is there only because somebody still holds it.
    private static func isCleanedUp(_ pod: JSON) -> Bool {
        let statuses = pod.value(at: "status.containerStatuses").arrayValue ?? []
        return pod.value(at: "metadata.deletionTimestamp").stringValue != nil
            && !statuses.isEmpty && statuses.allSatisfy { $0["state"]["running"] == nil }
    }

    private static func phase(
        of pod: JSON, _ containers: [ContainerObservation], _ facts: Facts
    ) -> PodPhase {
        let before = pod.value(at: "status.phase").stringValue.flatMap(PodPhase.init(rawValue:))
        if let before, before.isFinal { return before }
        guard facts.rejection == nil else { return .failed }
        // Nothing of a deleted pod starts again, whatever its restart policy.
        guard pod["metadata"]["deletionTimestamp"] != nil, !containers.contains(where: \.isRunning) else {
            return PodPhase(of: pod, containers)
        }
        let hasSucceeded: Bool = PodContainers.main(of: pod).allSatisfy { spec in
            containers.first { .string($0.name) == spec["name"] }?.termination?.exitCode == 0
        }
        return hasSucceeded ? .succeeded : .failed
    }

    private static func statuses(
        _ specs: [JSON], _ containers: [ContainerObservation], _ pod: JSON, _ facts: Facts
    ) -> JSON {
        // The containers share 12 KiB for their termination messages, as with the kubelet.
        let bytesMax: Int = (12 << 10) / max(1, PodContainers.includingEphemeral(of: pod).count)
        let found = Dictionary(containers.map { ($0.name, $0) }) { first, _ in first }
        return .array(
            specs.map { spec in
                let name = spec["name"].stringValue ?? ""
                let observed = found[name] ?? ContainerObservation(name: name, state: unseen(pod, facts))
                return observed.status(of: Container(spec), messageBytesMax: bytesMax)
            })
    }

    /// What was never seen waits for its volumes, for others, or is about to be made.
    private static func unseen(_ pod: JSON, _ facts: Facts) -> ContainerObservation.State {
        if let volumes = facts.volumes, let reason = volumes.waitingReason {
            return .waiting(reason: reason, message: volumes.message)
        }
        return .waiting(
            reason: PodContainers.initial(of: pod).isEmpty ? "ContainerCreating" : "PodInitializing")
    }

    /// Why a condition does not hold, or what else there is to say about it.
    private struct Note {
        var reason: String
        var message: String
    }

    private static func conditions(
        of pod: JSON, _ containers: [ContainerObservation], _ phase: PodPhase, _ facts: Facts
    ) -> [(String, Note?)] {
        let incomplete = PodPhase.unfinishedInitialContainers(of: pod, containers)
        let ready = Set(containers.filter(\.isReady).map(\.name))
        let unready = (PodContainers.sidecars(of: pod) + PodContainers.main(of: pod))
            .compactMap { $0["name"].stringValue }.filter { !ready.contains($0) }
        var initialized: Note?
        var containersReady: Note?
        if phase == .succeeded {
            containersReady = Note(reason: "PodCompleted", message: "")
            initialized = containersReady
        } else {
            if !incomplete.isEmpty {
                initialized = Note(
                    reason: "ContainersNotInitialized",
                    message: "containers with incomplete status: [\(list(incomplete))]")
            }
            if phase == .failed {
                containersReady = Note(reason: "PodFailed", message: "")
            } else if !unready.isEmpty {
                containersReady = Note(
                    reason: "ContainersNotReady",
                    message: "containers with unready status: [\(list(unready))]")
            }
        }
        let hasStarted = containers.contains { !$0.containerID.isEmpty }
        let sandbox = hasStarted && (!phase.isFinal || containers.contains(where: \.isRunning)) ? nil : Note(reason: "", message: "")
        return [
            ("PodReadyToStartContainers", sandbox), ("Initialized", initialized),
            ("Ready", containersReady ?? closedGates(of: pod)), ("ContainersReady", containersReady),
            ("PodScheduled", nil),
        ]
    }

    /// The `readinessGates` whose conditions are not true.
    private static func closedGates(of pod: JSON) -> Note? {
        let messages: [String] = Pod(pod).spec.readinessGates.compactMap { gate in
            let type: String = GoText.quoted(gate.conditionType)
            guard let found = Pod(pod).status.conditions.first(where: { $0.type == gate.conditionType }) else {
                return "corresponding condition of pod readiness gate \(type) does not exist."
            }
            return found.status == "True"
                ? nil : "the status of pod readiness gate \(type) is not \"True\", but \(found.status)"
        }
        return messages.isEmpty
            ? nil : Note(reason: "ReadinessGatesNotReady", message: messages.joined(separator: ", "))
    }

    private static func list(_ names: [String]) -> String { names.joined(separator: " ") }

    private static func set(
        _ type: String, holds: Bool, _ note: Note?, at now: String, in status: inout JSON
    ) {
        var conditions = Conditions(of: ["status": status])
        var condition: JSON = [
            "type": .string(type), "status": holds ? "True" : "False", "lastProbeTime": .null,
            "lastTransitionTime": .string(now),
        ]
        if let note, !note.reason.isEmpty { condition["reason"] = .string(note.reason) }
        if let note, !note.message.isEmpty { condition["message"] = .string(note.message) }
        conditions.put(condition)
        status["conditions"] = conditions.json
    }
}
