internal import Primitives
internal import ResourceModel
internal import StoreModel

/// The annotations that tell a restored claim's node which data belongs in its volume
/// (docs/internals/formats/backup-policy.md).
enum ClaimOrigin {
    static let time: String = "backup.keelson.dev/restore-time"
    static let source: String = "backup.keelson.dev/restore-source"

    /// `NAMESPACE/NAME/UID`.
    static func name(of claim: JSON) -> JSON {
        .string(
            ["namespace", "name", "uid"].map { claim["metadata"][$0].stringValue ?? "" }
                .joined(separator: "/"))
    }

    static func set(_ annotation: String, to value: JSON?, in claim: inout JSON) {
        guard claim["metadata"]["annotations"][annotation] != value else { return }
        claim.setValue(claim["metadata"]["annotations"] ?? .emptyObject, at: "metadata.annotations")
        claim["metadata"]["annotations"][annotation] = value
    }

    /// A new claim is marked. One that exists has its data, and keeps the marks that it has.
    static func marked(
        _ step: RestoreStep, saved: Bytes, over present: Bytes?, _ selection: RestoreSelection
    ) -> RestoreStep {
        // What is encrypted at rest is written as it is.
        guard let moment = selection.moment, step.name.kind == "persistentvolumeclaims",
            var claim = try? JSON(parsing: step.value), let original = try? JSON(parsing: saved)
        else { return step }
        if let present {
            let there: JSON? = (try? JSON(parsing: present))["metadata"]["annotations"]
            for annotation in [time, source] { set(annotation, to: there[annotation], in: &claim) }
        } else {
            set(time, to: .string(moment), in: &claim)
            if !selection.isCopy { set(source, to: name(of: original), in: &claim) }
        }
        var step: RestoreStep = step
        step.value = claim.encoded
        return step
    }
}

extension RestorePlan {
    /// `NAMESPACE/NAME/UID` of the claim in the backup that a step restores; nil for other objects.
    package func origin(of step: RestoreStep) -> String? {
        guard step.name.kind == "persistentvolumeclaims",
            let saved = image.entry(step.name), let claim = try? JSON(parsing: saved.value)
        else { return nil }
        return selection.isCopy
            ? claim["metadata"]["annotations"][ClaimOrigin.source].stringValue
            : ClaimOrigin.name(of: claim).stringValue
    }
}
