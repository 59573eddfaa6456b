internal import Kinds
internal import Primitives
internal import ResourceModel

extension ResourceRegistry {
    /// Serves the kinds that are built in.
    static func builtIn(adding added: [KindDefinition] = [], of release: KubernetesRelease = .newest) -> ResourceRegistry {
        let table = SchemaTable(BuiltInKinds.schemas.mapValues { .object($0) })
        var resources = (BuiltInKinds.all + added + [AutoscalerVersions.olderKind])
            .compactMap(release.restricting).map { ServedResource($0, table: table) }
        for index in resources.indices { resources[index].release = release }
        // What is no review is asked of an object, as a TokenRequest of a service account.
        for kind in BuiltInKinds.virtual
        where Reviews.groups.contains(kind.group) && kind.kind.hasSuffix("Review") {
            var resource = ServedResource(
                KindDefinition(
                    group: kind.group, version: kind.version, kind: kind.kind,
                    resource: kind.kind.lowercased() + "s",
                    isNamespaced: kind.kind.hasPrefix("Local"),
                    schema: kind.schema, columns: []), table: table)
            resource.isVirtual = true
            resources.append(resource)
        }
        var bindings = ServedResource(
            KindDefinition(
                group: "", version: "v1", kind: "Binding", resource: "bindings", isNamespaced: true,
                schema: .named("core.v1.Binding"), columns: []), table: table)
        bindings.isVirtual = true
        resources.append(bindings)
        var components = ServedResource(.componentStatus, table: table)
        components.isVirtual = true
        components.deprecation = "v1 ComponentStatus is deprecated in v1.19+"
        resources.append(components)
        let metadata = KindDefinition.namespace.schema.field("metadata")?.schema
        return ResourceRegistry(
            builtIn: resources, metadataSchema: metadata ?? .any(preservesUnknown: true),
            table: table)
    }
}
