package import Objects
package import ResourceModel

/// A pod's phase, computed from its containers as kubelet does.
extension PodPhase {
    /// The phase of a pod whose containers are these; those not among them were never started.
    package init(of pod: JSON, _ containers: [ContainerObservation]) {
        let found = Dictionary(containers.map { ($0.name, $0) }) { first, _ in first }
        var isInitialized = true
        for spec in PodContainers.initial(of: pod) {
            switch Self.initialization(spec, of: pod, found) {
            case .done: continue
            case .failed:
                self = .failed
                return
            case .underWay: isInitialized = false
            }
        }
        if !isInitialized {
            self = .pending
            return
        }
        var (running, stopped, succeeded, absent) = (0, 0, 0, 0)
        for spec in PodContainers.main(of: pod) {
            guard let container = found[spec["name"].stringValue ?? ""] else {
                absent += 1
                continue
            }
            guard let end = container.termination ?? container.lastTermination, !container.isRunning else {
                if container.isRunning { running += 1 } else { absent += 1 }
                continue
            }
            let rules = RestartRules(spec, in: pod)
            // One that will start again counts as running.
            if container.isSuperseded || container.isInterrupted || rules.restarts(exitCode: end.exitCode)
                || container.isWaiting && rules.policy != .never
            {
                running += 1
            }
            stopped += 1
            if container.termination?.exitCode == 0 { succeeded += 1 }
        }
        if absent > 0 {
            self = .pending
        } else if running > 0 {
            self = .running
        } else if stopped == succeeded {
            self = .succeeded
        } else {
            self = .failed
        }
    }

    private enum Initialization {
        case done
        case underWay
        case failed
    }

    private static func initialization(
        _ spec: JSON, of pod: JSON, _ found: [String: ContainerObservation]
    ) -> Initialization {
        guard let container = found[spec["name"].stringValue ?? ""], !container.isSuperseded else {
            return .underWay
        }
        if Container(spec).isSidecar {
            // One that ends later on is started again, and nothing else begins anew.
            return container.isStarted || hasBegun(pod, found) ? .done : .underWay
        }
        guard let end = container.termination ?? container.lastTermination, !container.isRunning else {
            return .underWay
        }
        if container.isInterrupted { return .underWay }
        if end.exitCode == 0 { return .done }
        return RestartRules(spec, in: pod).restarts(exitCode: end.exitCode) ? .underWay : .failed
    }

    /// Whether nothing of the pod will run again.
    package var isFinal: Bool { self == .succeeded || self == .failed }

    /// Whether nothing of a pod will run again. Its status outranks what is known of its
    /// containers: a node may have lost that, as with its disk.
    package static func isOver(_ pod: JSON, _ containers: [ContainerObservation]) -> Bool {
        isToldToBeOver(pod) || PodPhase(of: pod, containers).isFinal
    }

    /// Whether the status of a pod says that it has ended.
    static func isToldToBeOver(_ pod: JSON) -> Bool {
        let told = pod.value(at: "status.phase").stringValue.flatMap(PodPhase.init(rawValue:))
        return told?.isFinal ?? false
    }

    /// The names of the initial containers that the main ones still wait for, in order.
    package static func unfinishedInitialContainers(
        of pod: JSON, _ containers: [ContainerObservation]
    ) -> [String] {
        let found = Dictionary(containers.map { ($0.name, $0) }) { first, _ in first }
        return PodContainers.initial(of: pod).compactMap { spec in
            initialization(spec, of: pod, found) == .done ? nil : spec["name"].stringValue ?? ""
        }
    }

    /// Whether a main container was ever made.
    static func hasBegun(_ pod: JSON, _ found: [String: ContainerObservation]) -> Bool {
        PodContainers.main(of: pod).contains { found[$0["name"].stringValue ?? ""]?.isSuperseded == false }
    }
}
