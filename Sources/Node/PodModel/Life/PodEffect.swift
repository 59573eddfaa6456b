package import Objects
package import ResourceModel

/// What `PodStateMachine` asks of its shell. The shell gives it the outcome as a `PodEvent` before it asks
/// for the next effect, except for those that run in the background.
package enum PodEffect: Sendable, Equatable {
    case observe
    case record(PodEventRecord)
    case driveVolumes
    case refreshVolumes
    case measureStorage
    /// Checks that the container may run here, and looks for its image.
    case admit(Launch, image: String?, isFirstRun: Bool)
    case createSandbox(Launch, attempt: Int)
    case createContainer(Launch, sandbox: RuntimeView.Sandbox)
    case startContainer(Launch, id: String)
    case runPostStart(Launch, id: String)
    /// Asks the node for room for the pod with new resources.
    case allocate(JSON)
    case resize(ContainerRun, resources: JSON)
    case removeContainer(ContainerRun)
    case stopSandbox(String)
    case removeSandbox(String)
    case releaseVolumes
    case releaseDevices
    /// The pod with its new status.
    case updateStatus(JSON)
    case deletePod
    /// Removes its sandboxes and directories.
    case cleanUp

    // In the background.
    case pull(container: String, image: String)
    case stop(ContainerStop)
    /// Asks `nextProbe` and probes, until that gives nil.
    case probe(ProbeKey)
}

package enum PodEvent: Sendable {
    case podChanged(JSON)
    case podVanished
    /// Something may have changed at the runtime or a driver.
    case woken
    case nodeMoved(address: String)
    case evicted(String)
    /// The node does not admit the pod.
    case rejected(reason: String, message: String)
    case shutdownBegan
    /// For a Warning that is recorded once.
    case warned(PodEventRecord)

    case observed(RuntimeView)
    case volumesDriven(VolumeDriverStatus?)
    case storageMeasured(EphemeralStorage)
    case admitted(Launch, hasImage: Bool)
    case sandboxCreated(Launch, RuntimeView.Sandbox)
    case containerCreated(Launch, id: String)
    case allocated(JSON, refusal: ResizeRejection?)
    case statusStored(JSON)
    /// Any other effect has succeeded.
    case performed(PodEffect)
    case failed(PodEffect, PodFailure)

    case pulled(container: String, image: String, PullOutcome)
    /// Whether or not it has worked.
    case stopped(container: String)
    case probed(ProbeKey, ProbeAnswer, isEarly: Bool)
}

package enum PodFailure: Error, Sendable, Equatable {
    /// The runtime or the API cannot be asked, or the pod has changed meanwhile. Nothing is said.
    case transient
    case podGone
    /// Something that a container needs is not there yet; it stays in `ContainerCreating`.
    /// `reason` is that of a Warning.
    case delay(reason: String?, message: String, milliseconds: Int64)
    case configuration(String)
    /// A container was created, and has ended instead of starting.
    case exited(String)
    case other(String)

    var message: String {
        switch self {
        case .transient, .podGone: ""
        case .delay(_, let text, _), .configuration(let text), .exited(let text), .other(let text):
            text
        }
    }
}

package enum PullOutcome: Sendable, Equatable {
    case pulled(milliseconds: Int64)
    /// The runtime was away; the registry is not to blame.
    case interrupted
    /// The pull failed, but the image was imported and has no registry.
    case imported(reason: String)
    case failed(reason: String)
}

/// One start of a container.
package struct Launch: Sendable, Equatable {
    package var name: String
    package var attempt: Int
}

package struct ContainerStop: Sendable, Equatable {
    package var id: String
    package var name: String
    package var deadline: Duration
    /// The longest waits for the gateway's requests and for Services' connections.
    package var drainMilliseconds: [Int64] = []
    package var runsPreStop: Bool = false
    /// Whether the hook has run ahead of this stop.
    package var followsPreStop: Bool = false
    /// False for the hook of a sidecar whose turn has not come.
    package var sendsSignal: Bool = true
    /// To be stored before anything else, and returned in `ContainerRun.stopRecord`.
    package var record: StopRecord?
}

package struct ProbeKey: Sendable, Equatable {
    package var name: String
    package var id: String
    package var purpose: ProbePurpose
}

/// An Event about the pod.
package struct PodEventRecord: Sendable, Equatable {
    package var isWarning: Bool
    package var reason: String
    package var message: String
    /// The container that it concerns. Nil for the whole pod.
    package var container: String?

    package func about(_ container: String) -> PodEventRecord {
        PodEventRecord(isWarning: isWarning, reason: reason, message: message, container: container)
    }

    /// The Event's `involvedObject.fieldPath`.
    package func fieldPath(in pod: Pod) -> String {
        guard let container else { return "" }
        let field: String =
            if pod.spec.containers.contains(where: { $0.name == container }) {
                "containers"
            } else if pod.spec.initContainers.contains(where: { $0.name == container }) {
                "initContainers"
            } else {
                "ephemeralContainers"
            }
        return "spec.\(field){\(container)}"
    }

    package static func normal(_ reason: String, _ message: String) -> PodEventRecord {
        PodEventRecord(isWarning: false, reason: reason, message: message)
    }

    package static func warning(_ reason: String, _ message: String) -> PodEventRecord {
        PodEventRecord(isWarning: true, reason: reason, message: message)
    }
}

/// How far a volume driver is with a pod. It becomes a condition of the pod.
package struct VolumeDriverStatus: Sendable {
    package var conditionType: String
    package var reason: String
    package var message: String
    /// Why containers wait; nil once they may start.
    package var waitingReason: String?
    /// By volume name. Containers cannot write to them.
    package var directories: [String: String] = [:]
    /// By volume name: writable directories that outlive the pod, in place of its emptyDirs.
    package var caches: [String: String] = [:]
    package var notes: [PodEventRecord] = []
    package var recheck: Duration?
    /// A second condition, which is true: what the driver has found in the volumes.
    package var finding: (type: String, reason: String, message: String)?

    package init(conditionType: String, reason: String, message: String) {
        (self.conditionType, self.reason, self.message) = (conditionType, reason, message)
    }

    var isReady: Bool { waitingReason == nil }
}
