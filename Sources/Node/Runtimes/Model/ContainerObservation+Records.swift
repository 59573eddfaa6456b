package import PodModel
internal import ResourceModel

extension ContainerRecord {
    /// The label that has the image as the pod named it.
    package static let imageLabel: String = "dev.keelson.image"
    package static let epochLabel: String = "dev.keelson.epoch"
    /// Set if the runtime has honoured `recursiveReadOnly`.
    package static let recursiveReadOnlyLabel: String = "dev.keelson.recursive-read-only"

    package var run: ContainerRun {
        var run = ContainerRun(
            id: id, name: spec.name, attempt: spec.attempt, sandboxID: spec.sandboxID, state: observed)
        (run.containerID, run.imageID) = (containerID, imageReference)
        (run.image, run.logPath) = (spec.labels[Self.imageLabel], spec.log.path)
        run.epoch = spec.labels[Self.epochLabel].flatMap { Int($0) } ?? 0
        run.user = user
        run.hasRecursiveReadOnly = spec.labels[Self.recursiveReadOnlyLabel] != nil
        return run
    }

    /// As in `containerID` of a status.
    package var containerID: String { "\(runtimeName)://\(id)" }

    /// How it ended, in the words of a status; nil if it has not.
    package var termination: ContainerObservation.Termination? {
        state.exit.map(termination)
    }

    private func termination(_ exit: ContainerExit) -> ContainerObservation.Termination {
        ContainerObservation.Termination(
            exitCode: exit.code, signal: exit.signal, reason: exit.reason.rawValue,
            message: exit.message, startedAt: Self.text(exit.startedAt),
            finishedAt: Self.text(exit.finishedAt), containerID: containerID)
    }

    fileprivate var observed: ContainerObservation.State {
        switch state {
        case .created: .waiting(reason: "ContainerCreating")
        case .running(_, let startedAt): .running(startedAt: Self.text(startedAt))
        case .exited(let exit): .terminated(termination(exit))
        }
    }

    private static func text(_ nanoseconds: Int64) -> String {
        nanoseconds == 0 ? "" : Timestamp.text(seconds: nanoseconds / 1_000_000_000)
    }
}
