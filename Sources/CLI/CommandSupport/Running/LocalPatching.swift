internal import ClusterAccess
internal import Kinds
internal import ModelKinds
package import Patching
package import ResourceModel

extension ResourceKind {
    /// How its objects are merged; nil for custom kinds, which take no strategic patches.
    package var strategy: StrategicMergePatch? {
        BuiltInKinds.served.first { $0.group == group && $0.version == version && $0.kind == kind }
            .map { StrategicMergePatch($0.schema, table: BuiltInKinds.schemaTable) }
    }

    /// The patch of client-side apply, and its type.
    package func threeWayPatch(last: JSON?, wanted: JSON, live: JSON) -> (patch: JSON, type: PatchType) {
        let known = strategy
        let merger = known ?? StrategicMergePatch(ObjectSchema(kind, "", []))
        let patch = merger.threeWay(last: last, wanted: wanted, live: live)
        return (patch, known == nil ? .merge : .strategic)
    }

    /// The merge patch that changes one version of an object as a strategic merge patch would.
    func mergePatch(for strategic: JSON, on live: JSON) throws -> JSON {
        let wanted: JSON = try applying(strategic, type: .strategic, to: live)
        var patch: JSON = StrategicMergePatch(ObjectSchema(kind, "", []))
            .threeWay(last: live, wanted: wanted, live: live)
        // It replaces lists whole, so it must not be applied to a later version.
        let version: String = "metadata.resourceVersion"
        patch.setValue(wanted.value(at: version) ?? live.value(at: version), at: version)
        return patch
    }

    /// An object after a patch, without the defaults and checks of a server.
    package func applying(_ patch: JSON, type: PatchType, to object: JSON) throws -> JSON {
        do {
            switch (type, strategy) {
            case (.json, _): return try JSONPatch(patch).applied(to: object)
            case (.merge, _): return try MergePatch.applied(patch, to: object)
            case (.strategic, let strategy?): return try strategy.applied(patch, to: object)
            default: break
            }
        } catch {
            throw CommandFailure(error.message)
        }
        throw CommandFailure(
            "cannot apply strategic merge patch for \(apiVersion), Kind=\(kind) locally, try"
                + " --type merge")
    }
}
