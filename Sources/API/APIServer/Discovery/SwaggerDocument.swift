internal import ResourceModel

/// The OpenAPI v2 (Swagger) document of everything that is served. Helm, Terraform and older
/// kubectl validate by it, so where v2 cannot say what a schema allows, it says nothing.
struct SwaggerDocument {
    private static let metadataName: String = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta"
    private static let preserves: String = "x-kubernetes-preserve-unknown-fields"
    private static let identity: String = "x-kubernetes-group-version-kind"

    private var definitions: [String: JSON] = [:]
    private var paths: [String: JSON] = [:]

    init(resources: [ServedResource], table: SchemaTable) {
        var schemas: SchemaDocument = SchemaDocument(table: table)
        var custom: [String: JSON] = [:]
        for resource in resources {
            let item: String = schemas.add(resource)
            let list: String = schemas.addList(resource, item: item)
            var own: JSONObject = JSONObject()
            OpenAPIDocument.add(resource, item: item, list: list, to: &own)
            for member in own.members { paths[member.name] = Self.path(member.value) }
            guard let given = resource.definedVersion["schema"]["openAPIV3Schema"] else { continue }
            var root: JSON = Self.schema(given, isResource: true)
            for name in ["apiVersion", "kind", "metadata"] where root["properties"][name] != nil {
                root["properties"][name]["description"] = resource.kind.schema.field(name).map {
                    .string($0.summary)
                }
            }
            // Clients find the kind only on an object.
            root["type"] = "object"
            root[Self.preserves] = nil
            root[Self.identity] = [SchemaDocument.identity(of: resource.kind)]
            root[SchemaDocument.selectableFields] = resource.selectableFields
            custom[item] = root
        }
        for member in schemas.components.members {
            definitions[member.name] = custom[member.name] ?? Self.schema(member.value)
        }
    }

    var json: JSON {
        func sorted(_ members: [String: JSON]) -> JSON {
            .object(
                JSONObject(
                    uniqueMembers: members.sorted { $0.key < $1.key }.map {
                        JSONObject.Member($0.key, $0.value)
                    }))
        }
        return [
            "swagger": "2.0",
            "info": ["title": "Kubernetes", "version": .string(ServerFacts.kubernetesVersion)],
            "paths": sorted(paths), "definitions": sorted(definitions),
        ]
    }

    /// Adds an aggregated server's paths below a prefix, and the definitions that are new.
    mutating func merge(_ other: JSON, below prefix: String) {
        for member in other["paths"].objectValue?.members ?? [] where member.name.hasPrefix(prefix)
        {
            paths[member.name] = Self.inlining(other["parameters"], in: member.value)
        }
        for member in other["definitions"].objectValue?.members ?? []
        where definitions[member.name] == nil {
            definitions[member.name] = member.value
        }
    }

    private static func inlining(_ shared: JSON?, in value: JSON) -> JSON {
        var result: JSON = value
        let prefix: String = "#/parameters/"
        result["parameters"]?.withItems { items in
            items = items.map { item in
                item["$ref"].stringValue.flatMap { shared[String($0.dropFirst(prefix.count))] }
                    ?? item
            }
        }
        for method in SwaggerProtobuf.methods.keys {
            if let operation = result[method] { result[method] = inlining(shared, in: operation) }
        }
        return result
    }

    /// A path item or an operation of v3.
    private static func path(_ given: JSON) -> JSON {
        var result: JSON = given
        result["parameters"]?.withItems { items in
            for index in items.indices {
                items[index]["type"] = items[index]["schema"]["type"]
                items[index]["schema"] = nil
            }
        }
        if let response = given["responses"]["200"]["content"]["application/json"]["schema"] {
            result["responses"] = ["200": ["description": "OK", "schema": schema(response)]]
        }
        for method in SwaggerProtobuf.methods.keys {
            if let operation = result[method] { result[method] = path(operation) }
        }
        return result
    }

    /// A schema of v3 without what v2 lacks.
    private static func schema(_ given: JSON, isResource: Bool = false) -> JSON {
        guard given.objectValue != nil else { return given }
        var result: JSON = given
        if let target = (given["$ref"] ?? given["allOf"][0]["$ref"]).stringValue {
            result["$ref"] = .string(
                "#/definitions/" + target.dropFirst("#/components/schemas/".count))
        }
        // A quantity, or an integer or string: clients take a number for a string.
        if given["type"] == nil, given["oneOf"].arrayValue?.contains(["type": "string"]) == true {
            result["type"] = "string"
        }
        for name in ["allOf", "oneOf", "anyOf", "not", "nullable", "default"] { result[name] = nil }
        if given["nullable"] == true || given[preserves] == true {
            for name in ["type", "items", "properties", "additionalProperties"] {
                result[name] = nil
            }
        }
        for name in ["items", "additionalProperties"] {
            if let inner = result[name] { result[name] = schema(inner) }
        }
        result["properties"]?.withMembers { members in
            members.transformValues { _, value in value = schema(value) }
        }
        // Null is dropped before the check, and a default is filled in after it.
        result["required"]?.withItems { names in
            names.removeAll { name in
                let property: JSON? = given["properties"][name.stringValue ?? ""]
                return property["nullable"] == true || property["default"] != nil
                    || given["additionalProperties"]["nullable"] == true
            }
        }
        if result["required"] == [] { result["required"] = nil }
        if isResource || given["x-kubernetes-embedded-resource"] == true, result["type"] != nil {
            result["properties"]["apiVersion"] = ["type": "string"]
            result["properties"]["kind"] = ["type": "string"]
            result["properties"]["metadata"] = ["$ref": .string("#/definitions/" + metadataName)]
        }
        return result
    }
}
