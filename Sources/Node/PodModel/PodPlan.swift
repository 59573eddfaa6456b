internal import Objects
package import ResourceModel

/// What a node has to do next for a pod.
package enum PodAction: Sendable, Equatable {
    /// Start the container of this name; `attempt` counts its starts from 0.
    case start(container: String, attempt: Int)
    /// End it, for this reason; its restart, if any, is planned once it has ended.
    case stop(container: String, reason: StopReason)
    /// Look again so much later: a container waits for its restart, `wait` in all.
    case wait(container: String, remaining: Duration, wait: Duration)

    /// Why a container is ended.
    package enum StopReason: Sendable, Equatable {
        /// The pod is being deleted, or has ended.
        case podEnds
        /// A probe that must not fail has.
        case probeFailed(ProbePurpose)
        /// The hook that belongs to its start has.
        case hookFailed
        /// The pod names another image for it.
        case imageChanged
        /// Its `resizePolicy` wants a restart for the new resources.
        case resized
        /// A rule with `RestartAllContainers` has matched.
        case allRestart
        /// The agent had begun to stop it before its own restart.
        case resumed(message: String)
    }
}

/// What a node knows when it plans for a pod.
package struct PodSituation: Sendable {
    /// The containers that were ever made.
    package var containers: [ContainerObservation] = []
    /// Whether the pod is to end: deleted, or rejected.
    package var isEnding = false
    /// The failed probe of each running container that has one.
    package var failedProbes: [String: ProbePurpose] = [:]
    /// The containers whose latest start had a hook that failed.
    package var failedHooks: Set<String> = []
    /// How long each ended container has to wait for its restart: what is left, and the whole.
    package var waits: [String: (remaining: Duration, whole: Duration)] = [:]
    /// Whether a driver's volume is not there yet: nothing is started before it is.
    package var lacksVolumes = false
    /// The containers whose latest run was in a sandbox that has ended, as after a reboot.
    package var inLostSandbox: Set<String> = []
    /// The containers whose latest run is of an image that the pod does not name any more.
    package var withOldImage: Set<String> = []
    /// The containers whose latest attempt was created and never started.
    package var unstarted: Set<String> = []
    /// The running containers that get their new resources by a restart.
    package var resized: Set<String> = []
    /// The containers whose latest run the node has begun to stop for a restart, each with the reason.
    package var begunStops: [String: String] = [:]

    package var hasSandbox: Bool = false

    /// Nothing known.
    package init() {}
}

/// Plans the next steps of a pod: initial containers one after the other, then the main ones
/// together, each again as the restart policy says. A pure function; a plan that was carried out
/// leads to an empty one until something happens.
package enum PodPlan {
    /// The next steps, in order.
    package static func actions(for pod: JSON, _ situation: PodSituation) -> [PodAction] {
        let steps = steps(for: pod, situation)
        guard situation.lacksVolumes else { return steps }
        return steps.filter { if case .start = $0 { false } else { true } }
    }

    private static func steps(for pod: JSON, _ situation: PodSituation) -> [PodAction] {
        let found = Dictionary(situation.containers.map { ($0.name, $0) }) { first, _ in first }
        if situation.isEnding || PodPhase.isOver(pod, situation.containers) {
            // Sidecars end after the others, the last one first.
            let running = situation.containers.filter(\.isRunning).map(\.name)
            let sidecars = PodContainers.sidecars(of: pod).compactMap { $0["name"].stringValue }
                .filter { found[$0]?.isRunning == true }
            let sidecarNames = Set(sidecars)
            let others = running.filter { !sidecarNames.contains($0) }
            return (others.isEmpty ? Array(sidecars.suffix(1)) : others)
                .map { .stop(container: $0, reason: .podEnds) }
        }
        var actions: [PodAction] = situation.containers.filter { $0.isSuperseded && $0.isRunning }
            .map { .stop(container: $0.name, reason: .allRestart) }
        guard actions.isEmpty else { return actions }
        // Once there is a sandbox, also beside init containers: those may be what is debugged.
        for spec in PodContainers.ephemeral(of: pod) where situation.hasSandbox {
            let name: String = spec["name"].stringValue ?? ""
            actions += steps(name, found[name], .never, situation)
        }
        for spec in PodContainers.initial(of: pod) {
            let name = spec["name"].stringValue ?? ""
            let goesOn = Container(spec).isSidecar
            let container = found[name]
            if !goesOn, let container, situation.inLostSandbox.contains(name) {
                // What it set up in the sandbox is gone.
                return actions + restart(name, attempt: container.restartCount + 1, situation)
            }
            if !goesOn, container?.termination?.exitCode == 0, container?.isSuperseded == false { continue }
            actions += steps(name, container, RestartRules(spec, in: pod), situation)
            guard goesOn else { return actions }
            if container?.isStarted == true { continue }
            // A sidecar that has ended holds nothing up if the start has already got past it.
            let later: [String] = PodContainers.all(of: pod).map { Container($0).name }.drop { $0 != name }
                .filter { $0 != name && !situation.inLostSandbox.contains($0) }
            guard later.contains(where: { found[$0]?.isSuperseded == false }) else { return actions }
        }
        for spec in PodContainers.main(of: pod) {
            let name = spec["name"].stringValue ?? ""
            actions += steps(name, found[name], RestartRules(spec, in: pod), situation)
        }
        return actions
    }

    private static func steps(
        _ name: String, _ container: ContainerObservation?, _ rules: RestartRules,
        _ situation: PodSituation
    ) -> [PodAction] {
        guard let container else { return [.start(container: name, attempt: 0)] }
        if container.isRunning {
            if situation.failedHooks.contains(name) {
                return [.stop(container: name, reason: .hookFailed)]
            }
            if situation.withOldImage.contains(name) {
                return [.stop(container: name, reason: .imageChanged)]
            }
            if situation.resized.contains(name) { return [.stop(container: name, reason: .resized)] }
            if let message = situation.begunStops[name] { return [.stop(container: name, reason: .resumed(message: message))] }
            guard let purpose = situation.failedProbes[name] else { return [] }
            return [.stop(container: name, reason: .probeFailed(purpose))]
        }
        guard !situation.unstarted.contains(name),
            let end = container.termination ?? container.lastTermination
        else {
            // It could not be made; it is tried again as if for the first time.
            return restart(name, attempt: container.restartCount, situation)
        }
        guard container.isSuperseded || container.isInterrupted || rules.restarts(exitCode: end.exitCode) else { return [] }
        return restart(name, attempt: container.restartCount + 1, situation)
    }

    private static func restart(
        _ name: String, attempt: Int, _ situation: PodSituation
    ) -> [PodAction] {
        if let wait = situation.waits[name] {
            return [.wait(container: name, remaining: wait.remaining, wait: wait.whole)]
        }
        return [.start(container: name, attempt: attempt)]
    }
}
