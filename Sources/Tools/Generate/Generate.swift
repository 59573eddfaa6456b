internal import Foundation
internal import ResourceModel

/// Writes the typed views from the server's schemas and from those in Schemas. `make views` runs
/// it in the package's root.
@main
enum Generate {
    private static let objects: String = "Sources/API/KeelsonTypes/Generated"
    private static let models: String = "Sources/Models/ModelTypes/Generated"
    private static let cluster: String = "Sources/Cluster/ClusterPlanning/Generated"
    private static let messages: [MessageSchema] = [
        .keelson, .stored, .component, .external, .kserve, .serving,
    ]
    static let directories: [String] = [objects, models, cluster] + messages.map(\.directory)

    static func main() throws {
        for (path, text) in sources()
        where FileManager.default.contents(atPath: path) != Data(text.utf8) {
            try text.write(toFile: path, atomically: true, encoding: .utf8)
        }
    }

    /// The text of each generated file, by its path. A file holds one namespace.
    static func sources() -> [String: String] {
        let catalog = ViewCatalog()
        var sources: [String: String] = [:]
        for (namespace, views) in Dictionary(grouping: catalog.schemas, by: \.key.namespace) {
            let isOfModels: Bool = namespace.hasPrefix("Models")
            // Only Kubernetes' own kinds are part of the public library.
            let isPublic: Bool = views.contains { $0.value.name.hasPrefix("io.k8s.") }
            let access: String = isPublic ? "public" : "package"
            let base: String = isOfModels ? "Objects" : "KeelsonObjectModel"
            let declarations: [String] = views.sorted { $0.key.type < $1.key.type }.map {
                view($0.key, of: $0.value, apiVersion: catalog.apiVersions[$0.key], access: access)
            }
            let directory: String =
                isOfModels ? models : namespace == "ClusterV1alpha1" ? cluster : objects
            sources["\(directory)/\(namespace).swift"] = """
                // Generated from the schemas by `make views`. Do not edit.
                // swift-format-ignore-file

                \(isPublic || directory != objects ? access : "internal") import \(base)
                \(access) import ResourceModel

                \(access) enum \(namespace) {
                \(declarations.joined(separator: "\n\n"))
                }

                """
        }
        for schema in messages { sources[schema.path] = schema.source }
        return sources
    }

    private static func view(
        _ name: ViewName, of schema: ObjectSchema, apiVersion: String?, access: String
    ) -> String {
        var isObject: Bool = false
        if case .object(let metadata)? = schema.field("metadata")?.schema {
            isObject = metadata.name.hasSuffix(".ObjectMeta")
        }
        var conformances: [String] = ["JSONView"]
        var members: [String] = [
            "\(access) var json: JSON",
            "\(access == "public" ? "@inlinable " : "")\(access) init(_ json: JSON) { self.json = json }",
        ]
        if isObject { conformances.append(apiVersion == nil ? "ObjectView" : "BuiltInKind") }
        if isObject, let apiVersion {
            members.append(
                "\(access) static var groupVersionKind: GroupVersionKind "
                    + "{ GroupVersionKind(\"\(apiVersion)\", \"\(name.type)\") }")
        }
        let inherited: [String] = isObject ? ["apiVersion", "kind", "metadata"] : []
        for field in schema.fields where !inherited.contains(field.name) {
            if !field.summary.isEmpty { members.append("/// " + field.summary) }
            members.append(ViewProperty(field: field, owner: name).declaration(access: access))
        }
        return """
                \(access) struct \(name.type): \(conformances.joined(separator: ", ")) {
            \(members.map { "        " + $0 }.joined(separator: "\n"))
                }
            """
    }
}
