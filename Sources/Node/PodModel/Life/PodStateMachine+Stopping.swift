internal import Objects
internal import ResourceModel

extension PodStateMachine {
    /// Connections to a pod that ends are waited for so long, and for half of its grace period at
    /// most.
    private static let drainMilliseconds: Int64 = 10_000

    package var graceSeconds: Int64 {
        let grace: Seconds? =
            Pod(pod).metadata.deletionGracePeriodSeconds ?? podSpec.terminationGracePeriodSeconds
        let seconds = Int64(grace?.count ?? 30)
        // Any number may stand for "for ever".
        return seconds < 0 ? 1 : min(seconds, Int64(Int32.max))
    }

    /// A probe that has failed may have its own grace period.
    private func graceSeconds(of name: String, _ reason: PodAction.StopReason) -> Int64 {
        guard case .probeFailed(let purpose) = reason else { return graceSeconds }
        let probe: CoreV1.Probe? =
            purpose == .startup ? container(name).startupProbe : container(name).livenessProbe
        return probe?.terminationGracePeriodSeconds.map { Int64(Int32(clamping: $0.count)) }
            ?? graceSeconds
    }

    mutating func stop(_ name: String, _ reason: PodAction.StopReason) {
        guard let run = view.containers.last(where: { $0.name == name && $0.isRunning }) else {
            return
        }
        // An eviction gives no grace, as with the kubelet's hard thresholds.
        let hasGrace: Bool = rejection?.reason != "Evicted" && reason != .allRestart
        var deadline: Duration = now + .seconds(hasGrace ? graceSeconds(of: name, reason) : 0)
        if case .resumed = reason { deadline = self[name].stopsBy ?? deadline }
        if reason == .podEnds {
            // Sidecars, which end later, share the pod's one grace period.
            deadline = min(deadline, podEndsAt ?? deadline)
            podEndsAt = deadline
        }
        // A second deletion may give it less time than it was promised.
        if let promised = self[name].stopsBy, promised <= deadline { return }
        let next: ContainerStop = stop(run, reason, by: deadline)
        outbox.append(.stop(next))
        if reason == .podEnds { outbox += sidecarHooks(in: view, beside: next).map(PodEffect.stop) }
    }

    /// A sidecar gets its signal after the other containers, but its hook at once, as with the
    /// kubelet. A proxy uses that time to drain its connections.
    private mutating func sidecarHooks(in view: RuntimeView, beside first: ContainerStop)
        -> [ContainerStop]
    {
        var hooks: [ContainerStop] = []
        for run in view.containers where run.isRunning && first.runsPreStop {
            let spec: Container = container(run.name)
            guard spec.isSidecar, spec.lifecycle?.preStop != nil, self[run.name].stopsBy == nil,
                self[run.name].hookedRun != run.id
            else { continue }
            (self[run.name].hookedRun, self[run.name].stopsBy) = (run.id, first.deadline)
            var hook: ContainerStop = first
            (hook.id, hook.name, hook.sendsSignal) = (run.id, run.name, false)
            hooks.append(hook)
        }
        return hooks
    }

    /// The next stage of stops when the machine shuts down: the containers, then one sidecar after
    /// the other. It is outside the rounds, which may wait for an API server that has gone first.
    ///
    /// A pod that always restarts does so at the next boot. Another fails, as in Kubernetes: its
    /// exit code would not tell that its work was cut short.
    package mutating func shutdownStops(
        of view: RuntimeView, by deadline: Duration, at now: Duration
    )
        -> [ContainerStop]
    {
        self.now = now
        var situation: PodSituation = PodSituation()
        (situation.containers, situation.isEnding) = (observations(of: view), true)
        let actions: [PodAction] = PodPlan.actions(for: pod, situation)
        let running: [ContainerRun] = view.containers.filter {
            $0.isRunning && actions.contains(.stop(container: $0.name, reason: .podEnds))
        }
        if !running.isEmpty, RestartPolicy(of: pod) != .always, rejection == nil,
            !PodPhase.isOver(pod, situation.containers)
        {
            rejection = ("Terminated", "Pod was terminated in response to imminent node shutdown.")
        }
        let stops: [ContainerStop] = running.map { stop($0, .podEnds, by: deadline) }
        return stops + stops.flatMap { sidecarHooks(in: view, beside: $0) }
    }

    private mutating func stop(
        _ run: ContainerRun, _ reason: PodAction.StopReason, by deadline: Duration
    ) -> ContainerStop {
        var stop: ContainerStop = ContainerStop(id: run.id, name: run.name, deadline: deadline)
        defer { self[run.name].stopsBy = deadline }
        stop.record = rejection.map { .podFailure(reason: $0.reason, message: $0.message) }
        if stop.record == nil, canRestartAll, PodPhase.isOver(pod, observations(of: view)) {
            stop.record = .podEnd
        }
        // One that is being stopped has had its hook, and its requests are not waited for again.
        guard self[run.name].stopsBy == nil, rejection?.reason != "Evicted" else { return stop }
        let message: String =
            switch reason {
            case .podEnds: "Stopping container \(run.name)"
            case .probeFailed(let purpose):
                "Container \(run.name) failed \(purpose.rawValue.lowercased()) probe, will be restarted"
            case .imageChanged: Self.imageChangeMessage(run.name)
            case .resized: "Container \(run.name) resize requires restart"
            case .allRestart: "Stopping container \(run.name) to restart all containers"
            case .hookFailed: "FailedPostStartHook"
            case .resumed(let message): message
            }
        // A restart of all containers is on record in their epochs.
        if reason != .podEnds, reason != .allRestart { stop.record = .restart(message: message) }
        record(.normal("Killing", message).about(run.name))
        stop.followsPreStop = self[run.name].hookedRun == run.id
        stop.runsPreStop =
            graceSeconds(of: run.name, reason) > 0 && reason != .allRestart && !stop.followsPreStop
        guard reason == .podEnds else { return stop }
        // At shutdown its endpoints may never leave, so hook and signal keep most of the time.
        let spare: Int64 =
            isShuttingDown ? min(Self.drainMilliseconds, (deadline - now).milliseconds / 6) : .max
        stop.drainMilliseconds = [
            min(spare, graceSeconds * 900), min(spare, Self.drainMilliseconds, graceSeconds * 500),
        ]
        return stop
    }
}

extension Duration {
    /// In whole milliseconds, rounded up.
    package var milliseconds: Int64 {
        components.seconds * 1_000
            + (components.attoseconds + 999_999_999_999_999) / 1_000_000_000_000_000
    }
}
