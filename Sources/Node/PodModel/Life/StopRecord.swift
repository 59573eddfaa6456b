package import ResourceModel

/// Why the node stopped a container. It is stored before the container gets its signal, because a
/// process that exits with 0 on SIGTERM looks like one that has finished its work.
package enum StopRecord: Sendable, Equatable {
    /// The container is to start again, whatever its exit code. Under the restart policy `Never`
    /// it starts again only for another image.
    case restart(message: String)
    /// The node has failed the pod, as in an eviction.
    case podFailure(reason: String, message: String)
    /// The pod has finished, so the exit of a sidecar does not restart all containers.
    case podEnd

    package init?(_ json: JSON) {
        if json["podEnd"] == true {
            self = .podEnd
            return
        }
        guard let message = json["message"].stringValue else { return nil }
        self =
            json["podFailure"].stringValue.map { .podFailure(reason: $0, message: message) }
            ?? .restart(message: message)
    }

    package var json: JSON {
        switch self {
        case .podEnd: ["podEnd": true]
        case .restart(let message): ["message": .string(message)]
        case .podFailure(let reason, let message):
            ["podFailure": .string(reason), "message": .string(message)]
        }
    }
}

extension PodStateMachine {
    static func imageChangeMessage(_ container: String) -> String {
        "Container \(container) definition changed, will be restarted"
    }

    /// Shows a container as waiting if only the node's stop has made it exit with 0, or if it was
    /// stopped for another image, which starts whatever the restart policy.
    func markInterrupted(_ observations: inout [ContainerObservation], in view: RuntimeView) {
        for (index, container) in observations.enumerated() {
            guard let run = view.latest(container.name),
                case .restart(let message)? = run.stopRecord,
                let end = run.termination, let spec = spec(of: run.name),
                message == Self.imageChangeMessage(run.name)
                    || end.exitCode == 0 && RestartRules(spec, in: pod).policy != .never
            else { continue }
            observations[index].isInterrupted = true
            guard !container.isWaiting else { continue }
            observations[index].lastTermination = end
            observations[index].state = .waiting(reason: "ContainerCreating", message: message)
        }
    }
}
