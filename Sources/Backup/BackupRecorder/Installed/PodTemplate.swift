internal import Kinds
internal import Patching
package import ResourceModel
internal import VolumeProtocol

/// An administrator's changes to the pod of the recorder or of a worker: a strategic merge patch.
package enum PodTemplate {
    package static func apply(_ template: JSON?, to pod: JSON) throws -> JSON {
        guard let template else { return pod }
        do {
            return try StrategicMergePatch(
                KindDefinition.pod.schema, table: BuiltInKinds.schemaTable
            )
            .applied(template, to: pod)
        } catch {
            throw VolumeError("invalid pod template: " + error.message)
        }
    }
}
