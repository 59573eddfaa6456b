internal import ResourceModel

extension StringMap {
    /// The merge patch that makes this map equal to another, or nil if it is equal already.
    package func patch(to wanted: StringMap) -> StringMap? {
        var patch: JSON = .emptyObject
        for (key, _) in wanted.entries + entries where self[key] != wanted[key] {
            patch[key] = wanted[key].map(JSON.string) ?? JSON.null
        }
        return patch == .emptyObject ? nil : StringMap(patch)
    }
}

extension ObjectView {
    /// A patch of metadata that the API refuses if the object has changed since it was cached.
    func patchingMetadata(_ change: (inout MetaV1.ObjectMeta) -> Void) -> Action {
        var metadata = MetaV1.ObjectMeta(.emptyObject)
        change(&metadata)
        metadata.resourceVersion = resourceVersion
        return .patch(reference, ["metadata": metadata.json])
    }
}
