internal import Objects
internal import ResourceModel

/// After a restore of the cluster or the loss of a disk, a pod's status names containers that the runtime does not have.
/// They count as attempts that have ended, so the restart policy decides whether they run again.
extension PodStateMachine {
    func lostContainers(in view: RuntimeView) -> [ContainerRun] {
        let status: PodStatus = Pod(pod).status
        let statuses: [ContainerStatus] =
            status.initContainerStatuses + status.containerStatuses
            + status.ephemeralContainerStatuses
        // The final status of a pod that has been cleaned up stays as it is.
        if view.containers.isEmpty, isTerminating || PodPhase.isToldToBeOver(pod),
            statuses.allSatisfy({ $0.state.running == nil })
        {
            return []
        }
        // Init containers do not run again in a sandbox that has got past them.
        let initialized: String? = Pod(pod).spec.containers.compactMap {
            view.latest($0.name)?.sandboxID
        }
        .first { $0 == sandbox.current?.id }
        return statuses.compactMap { status in
            guard var run = ContainerRun(lastStartedIn: status, sandboxID: initialized ?? "") else {
                return nil
            }
            let known: [ContainerRun] = view.runs(of: status.name)
            guard let successor = known.first else { return run }
            // The lost container stays the `lastState` of the one that replaces it.
            guard known.count == 1, successor.attempt > 0 else { return nil }
            if run.containerID == successor.containerID {
                guard let last = status.lastState.terminated,
                    last.containerID != successor.containerID
                else { return nil }
                run.state = .terminated(ContainerObservation.Termination(last))
            }
            run.attempt = successor.attempt - 1
            return run
        }
    }
}

extension ContainerRun {
    /// Nil if the container has never started.
    fileprivate init?(lastStartedIn status: ContainerStatus, sandboxID: String) {
        let state: CoreV1.ContainerState = status.state
        let reportedID: String = status.containerID
        let end: ContainerObservation.Termination
        if let running = state.running {
            end = ContainerObservation.Termination(
                exitCode: 137, reason: "ContainerStatusUnknown",
                message: "The container was running, but the node no longer has it",
                startedAt: running.startedAt?.json.stringValue ?? "", finishedAt: "",
                containerID: reportedID)
        } else if let reported = state.terminated ?? status.lastState.terminated {
            end = ContainerObservation.Termination(reported)
        } else {
            return nil
        }
        self.init(
            id: "lost-" + status.name, name: status.name,
            attempt: min(max(status.restartCount, 0), 1 << 30),
            sandboxID: sandboxID, state: .terminated(end))
        containerID = reportedID
        imageID = status.imageID
        if let waiting = state.waiting {
            stopRecord = .restart(message: waiting.message)
        }
    }
}

extension ContainerObservation.Termination {
    fileprivate init(_ state: CoreV1.ContainerStateTerminated) {
        self.init(
            exitCode: Int32(clamping: state.exitCode), signal: Int32(clamping: state.signal),
            reason: state.reason, message: state.message,
            startedAt: state.startedAt?.json.stringValue ?? "",
            finishedAt: state.finishedAt?.json.stringValue ?? "", containerID: state.containerID)
    }
}
