internal import Kinds
internal import ResourceModel

/// The CustomResourceDefinitions of the kinds that Keelson has built in.
enum ModelDefinitions {
    /// By a column's name. A path can only select, so it may show less than Keelson's column.
    private static let columnPaths: [String: String] = [
        "Age": ".metadata.creationTimestamp", "Format": ".spec.format.name",
        "Version": ".spec.version", "Phase": ".status.phase", "Parents": ".spec.lineage.parents",
        "URI": ".spec.uri", "SHA256": ".status.sha256", "Disabled": ".spec.disabled",
        "Formats": ".spec.supportedModelFormats[*].name", "Containers": ".spec.containers[*].name",
        "URL": ".status.url", "Ready": ".status.conditions[?(@.type=='Ready')].status",
        "Prev": ".status.traffic[?(@.latestRevision==false)].percent",
        "Latest": ".status.traffic[?(@.latestRevision==true)].percent",
        "Status": ".status.modelStatus.transitionStatus",
    ]

    static func definition(of kind: KindDefinition) -> JSON {
        var paths: [String: String] = columnPaths
        paths["Model"] = kind.scale == nil ? ".spec.modelName" : ".status.servingModel"
        return CRDExport.definition(of: kind, columnPaths: paths)
    }
}
