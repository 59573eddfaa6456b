internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// The annotations that tell a restored claim's node which data belongs in its volume
/// (docs/internals/formats/backup-policy.md).
enum ClaimOrigin {
    static let time: String = "backup.keelson.dev/restore-time"
    static let source: String = "backup.keelson.dev/restore-source"

    /// `NAMESPACE/NAME/UID`.
    static func name(of claim: PersistentVolumeClaim) -> String {
        "\(claim.namespace)/\(claim.name)/\(claim.uid)"
    }

    /// A new claim is marked. One that exists has its data, and keeps the marks that it has.
    static func marked(
        _ step: RestoreStep, saved: Bytes, over present: Bytes?, _ selection: RestoreSelection
    ) -> RestoreStep {
        // What is encrypted at rest is written as it is.
        guard let moment = selection.moment, step.name.kind == "persistentvolumeclaims",
            var claim = try? PersistentVolumeClaim(JSON(parsing: step.value)),
            let original = try? PersistentVolumeClaim(JSON(parsing: saved))
        else { return step }
        if let present {
            let live: Resource? = try? Resource(JSON(parsing: present))
            for key in [time, source] { claim.metadata.annotations[key] = live?.annotation(key) }
        } else {
            claim.metadata.annotations[time] = moment
            if !selection.isCopy { claim.metadata.annotations[source] = name(of: original) }
        }
        var step: RestoreStep = step
        step.value = claim.json.encoded
        return step
    }
}

extension RestorePlan {
    /// `NAMESPACE/NAME/UID` of the claim in the backup that a step restores; nil for other objects.
    package func origin(of step: RestoreStep) -> String? {
        guard step.name.kind == "persistentvolumeclaims",
            let saved = image.entry(step.name),
            let claim = try? PersistentVolumeClaim(JSON(parsing: saved.value))
        else { return nil }
        return selection.isCopy ? claim.annotation(ClaimOrigin.source) : ClaimOrigin.name(of: claim)
    }
}
