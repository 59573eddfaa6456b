package import Messages
internal import ResourceModel

/// What a server tells a node to do with one of its volumes.
package struct VolumeTask: Sendable, Equatable {
    package enum Action: String, Sendable {
        case idle
        case backup
        case restore
        /// Stop the pods and take a last backup, so that another node can take over.
        case handOver
    }

    package var action: Action = .idle
    /// The ID of the request behind it; empty for what the schedule or an annotation asks.
    package var request: String = ""
    /// When the node asks again, in seconds.
    package var checkSeconds: Int64 = 30
    /// Whether a restore leaves a volume with data as it is.
    package var prefersKept: Bool = false
    /// Whether a restore takes the directory of the deleted claim, which this node has kept.
    package var takesKept: Bool = false
    /// The one file or directory that a restore brings back, from the root of the volume.
    package var path: String?
    /// Whether a volume without any backup starts empty.
    package var mayStartEmpty: Bool = false
    /// Whether a restore backs up the files once their pods have stopped.
    package var savesFirst: Bool = false
    /// The kept directory that a restore puts in place, instead of a backup.
    package var kept: String?
    /// The other volumes of its pods, which a backup saves at the same instant.
    package var partners: [String] = []

    package init() {}

    /// An action of a later version is not ours to perform.
    package init(_ task: KeelsonV1.VolumeTask) {
        action = Action(rawValue: task.action) ?? .idle
        request = task.request
        checkSeconds = min(3_600, max(1, task.checkSeconds ?? 30))
        prefersKept = task.prefersKept
        mayStartEmpty = task.mayStartEmpty
        savesFirst = task.savesFirst
        kept = task.kept
        // A server of an earlier release leaves it to the node.
        takesKept = task.takesKept ?? task.prefersKept
        path = task.path
        partners = task.partners
    }

    package var message: KeelsonV1.VolumeTask {
        KeelsonV1.VolumeTask(
            action: action.rawValue, request: request, checkSeconds: checkSeconds,
            prefersKept: prefersKept, mayStartEmpty: mayStartEmpty, savesFirst: savesFirst,
            kept: kept, takesKept: takesKept, path: path,
            partners: partners.isEmpty ? nil : partners)
    }
}
