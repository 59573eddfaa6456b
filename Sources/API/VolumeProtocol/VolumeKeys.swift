internal import ClusterRecords
internal import Objects
package import ResourceModel

/// The names that servers, nodes and commands share for volume backups
/// (docs/internals/formats/volume-backups.md).
package enum VolumeKeys {
    package static let route: String = "/keelson/v1/volumes"
    /// The largest file of a restic repository that passes through a server.
    package static let fileBytesMax: Int = 32 << 20

    /// On a claim or a namespace: `"false"` opts out. The claim's value wins.
    package static let enabled: String = "backup.keelson.dev/enabled"
    /// On a restored claim: the moment and the claim whose data it gets.
    package static let restoreTime: String = "backup.keelson.dev/restore-time"
    package static let restoreSource: String = "backup.keelson.dev/restore-source"

    /// On a claim of a stock Kubernetes whose restore by release 5a81f3e4 has not finished.
    package static let filling: String = "backup.keelson.dev/filling"
    /// On a claim of a stock Kubernetes: `"false"` has it read without a VolumeSnapshot.
    package static let snapshot: String = "backup.keelson.dev/snapshot"
    /// On a pod.
    package static let preCommand: String = "backup.keelson.dev/pre-command"
    package static let postCommand: String = "backup.keelson.dev/post-command"
    package static let container: String = "backup.keelson.dev/container"
    package static let timeoutSeconds: String = "backup.keelson.dev/timeout-seconds"

    /// With a node's name, the key of a map from each deleted volume that it keeps to its `time` and
    /// `bytes`.
    package static let keptPrefix: String = RecordKey.keptVolumes
    /// In such a record: the directories that have no PersistentVolume. No volume has this name.
    package static let orphans: String = "_orphans"
    /// The outcome of an overwrite that its command has taken back.
    package static let cancelled: String = "the restore was cancelled, and the volume is unchanged"
    package static let noDirectory: String = "the volume has no directory"
    package static let overwriteAdvice: String =
        "To back up the volume and replace its files, restore again with --overwrite-volumes"
    /// On a Node: the same as text, where the node or its server is of release a6afa5f.
    package static let kept: String = "backup.keelson.dev/kept-volumes"

    // On a PersistentVolume. Its node can write them, so they never grant access.
    package static let lastBackup: String = "backup.keelson.dev/last-backup"
    package static let lastBytes: String = "backup.keelson.dev/last-backup-bytes"
    package static let activity: String = "backup.keelson.dev/activity"
    package static let error: String = "backup.keelson.dev/error"
    /// The `VolumeResult` that belongs to the error.
    package static let failure: String = "backup.keelson.dev/failure"
    /// Changes with each request, which wakes the node.
    package static let request: String = "backup.keelson.dev/request"
    /// JSON: the `id` of the last request that ended, with its `message` or `error`.
    package static let outcome: String = "backup.keelson.dev/outcome"
    /// While set, no container starts on the volume.
    package static let hold: String = "backup.keelson.dev/hold"
    /// The nodes that may still have an outdated copy, separated by commas.
    package static let movedFrom: String = "backup.keelson.dev/moved-from"
    /// The restores of the cluster and of the claim that the volume has caught up with.
    package static let settledCluster: String = "backup.keelson.dev/settled-cluster"
    package static let settledClaim: String = "backup.keelson.dev/settled-claim"

    package static func annotation(_ key: String, of object: JSON?) -> String? {
        Resource(object ?? .null).annotation(key)
    }

    /// Whether a PersistentVolume is a file system that nodes mount for its pods: CSI or NFS.
    package static func isMounted(_ volume: JSON?) -> Bool {
        let spec: PersistentVolumeSpec = PersistentVolume(volume ?? .null).spec
        return (spec.csi != nil || spec.nfs != nil) && spec.volumeMode != "Block"
    }

    /// What names a claim's last restore; nil if it has had none.
    package static func mark(of claim: JSON?) -> String? {
        let parts: [String?] = [restoreSource, restoreTime].map { annotation($0, of: claim) }
        return parts == [nil, nil] ? nil : parts.map { $0 ?? "" }.joined(separator: "@")
    }

    /// A merge patch that sets annotations, and removes those that are nil.
    package static func patch(_ annotations: [String: String?]) -> JSON {
        Resource.annotationPatch(annotations)
    }

    /// As in `1.5 GiB`.
    package static func size(_ bytes: Int64) -> String {
        guard bytes >= 1_024 else { return "\(bytes) B" }
        let power: Int = min(4, (63 - bytes.leadingZeroBitCount) / 10)
        let tenths: Int64 = Int64((Double(bytes) / Double(1 << (10 * power)) * 10).rounded())
        return "\(tenths / 10).\(tenths % 10) " + ["KiB", "MiB", "GiB", "TiB"][power - 1]
    }
}

package struct VolumeError: Error, Equatable, CustomStringConvertible {
    /// The failures that a caller handles differently from others. A worker pod sends the raw value.
    package enum Cause: String, Sendable {
        /// The worker's user may not read a file of the volume.
        case accessDenied
        /// restic has skipped files, usually because they were deleted while it ran.
        case skippedFiles
        /// The path of a single-file restore is wrong, so another attempt would fail too.
        case invalidPath
    }

    package let description: String
    /// Whether a backup starts over after it.
    package let isTransient: Bool
    package let cause: Cause?

    package init(_ description: String, isTransient: Bool = false, cause: Cause? = nil) {
        self.description = description
        self.isTransient = isTransient
        self.cause = cause
    }

    /// The text of any error, without the wrapping of a Status.
    package static func text(of error: any Error) -> String {
        (error as? APIFailure)?.message ?? "\(error)"
    }
}
