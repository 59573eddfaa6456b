internal import ClusterPlanning
internal import Kinds
internal import ModelKinds
internal import ResourceModel

/// The Swift name of a view. As in Go, each API group and version is a namespace.
struct ViewName: Hashable, CustomStringConvertible {
    let namespace: String
    let type: String

    var description: String { "\(namespace).\(type)" }

    /// Turns `io.k8s.api.apps.v1.Deployment` into `AppsV1.Deployment`.
    init(schemaName: String) {
        let parts: [Substring] = schemaName.split(separator: ".").suffix(3)
        type = String(parts.last ?? "")
        namespace = parts.dropLast().map { $0.prefix(1).uppercased() + $0.dropFirst() }.joined()
    }
}

/// Every object schema that a served kind refers to.
struct ViewCatalog {
    private(set) var schemas: [ViewName: ObjectSchema] = [:]
    /// The `apiVersion` of the views that are kinds.
    private(set) var apiVersions: [ViewName: String] = [:]

    init() {
        for kind in BuiltInKinds.served + ClusterKinds.all + [AutoscalerVersions.olderKind] {
            apiVersions[add(kind.schema)] = kind.apiVersion
        }
        for kind in BuiltInKinds.virtual {
            let prefix: String = kind.group.isEmpty ? "" : kind.group + "/"
            apiVersions[add(kind.schema)] = prefix + kind.version
        }
        apiVersions[add(.named("policy.v1.Eviction"))] = "policy/v1"
        for schema in BuiltInKinds.schemas.values { add(schema) }
    }

    @discardableResult
    private mutating func add(_ schema: ObjectSchema) -> ViewName {
        let name = ViewName(schemaName: schema.name)
        guard schemas[name] == nil else { return name }
        schemas[name] = schema
        for field in schema.fields { addObjects(in: field.schema) }
        return name
    }

    private mutating func addObjects(in schema: Schema) {
        switch schema {
        case .object(let object) where !object.name.isEmpty: add(object)
        case .array(let list): addObjects(in: list.items)
        case .map(let map): addObjects(in: map.values)
        default: break
        }
    }
}
