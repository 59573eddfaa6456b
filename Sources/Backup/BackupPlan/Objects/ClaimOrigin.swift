package import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// The annotations that tell a restored claim's node which data belongs in its volume
/// (docs/internals/formats/backup-policy.md).
package enum ClaimOrigin {
    static let time: String = "backup.keelson.dev/restore-time"
    package static let source: String = "backup.keelson.dev/restore-source"

    /// `NAMESPACE/NAME/UID`.
    package static func name(of claim: PersistentVolumeClaim) -> String {
        "\(claim.namespace)/\(claim.name)/\(claim.uid)"
    }

    /// A new claim is marked. One that exists has its data, and keeps the marks that it has.
    static func mark(
        _ claim: inout PersistentVolumeClaim, saved: PersistentVolumeClaim, over present: JSON?,
        _ selection: RestoreSelection
    ) {
        guard let moment = selection.moment else { return }
        if let present {
            for key in [time, source] {
                claim.metadata.annotations[key] = Resource(present).annotation(key)
            }
        } else {
            claim.metadata.annotations[time] = moment
            if !selection.isCopy { claim.metadata.annotations[source] = name(of: saved) }
        }
    }
}
