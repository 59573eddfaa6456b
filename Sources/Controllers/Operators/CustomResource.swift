public import ResourceModel

/// A kind whose CustomResourceDefinition is derived from its `Spec` and `Status`.
public protocol CustomResource: ResourceType {
    /// Default: the English plural of the kind, in lower case.
    static var plural: String { get }
    static var shortNames: [String] { get }
    /// OpenAPI keywords by field, as in `["spec.replicas": ["minimum": 0, "default": 1]]`.
    static var constraints: [String: JSON] { get }
    /// Columns of `kubectl get`: a heading and a field, as in `["Image": "spec.image"]`.
    static var columns: KeyValuePairs<String, String> { get }
    /// Whether the server stores fields that the types lack. Default: true, so that an older
    /// operator does not erase what a newer one wrote.
    static var preservesUnknownFields: Bool { get }
    /// Further served versions. This type's is the storage version.
    static var otherVersions: [Conversion<Self>] { get }
}

extension CustomResource {
    public static var shortNames: [String] { [] }
    public static var constraints: [String: JSON] { [:] }
    public static var columns: KeyValuePairs<String, String> { [:] }
    public static var preservesUnknownFields: Bool { true }

    public static var otherVersions: [Conversion<Self>] { [] }

    public static var plural: String {
        let name: String = kind.lowercased()
        if ["s", "x", "z", "ch", "sh"].contains(where: { name.hasSuffix($0) }) {
            return name + "es"
        }
        if name.hasSuffix("y"), let before = name.dropLast().last, !"aeiou".contains(before) {
            return name.dropLast() + "ies"
        }
        return name + "s"
    }

    /// Its entry in the CRD's `versions`.
    static func served(isStorage: Bool) throws -> JSON {
        let schema: JSON = try rootSchema()
        var served: JSON = [
            "name": .string(version), "served": true, "storage": .bool(isStorage),
            "schema": ["openAPIV3Schema": schema],
        ]
        if Status.self != NoStatus.self { served["subresources"] = ["status": [:]] }
        if !columns.isEmpty {
            let age: JSON = [
                "name": "Age", "type": "date", "jsonPath": ".metadata.creationTimestamp",
            ]
            served["additionalPrinterColumns"] = .array(try printerColumns(schema) + [age])
        }
        return served
    }

    /// The CustomResourceDefinition, without the address of its conversion webhook.
    /// - Throws: `OperatorError` naming a field whose schema cannot be derived.
    public static func definition() throws -> JSON {
        let versions: [JSON] = try [served(isStorage: true)] + otherVersions.map { try $0.served() }
        var names: JSON = [
            "kind": .string(kind), "plural": .string(plural),
            "singular": .string(kind.lowercased()),
        ]
        if !shortNames.isEmpty { names["shortNames"] = .array(shortNames.map(JSON.string)) }
        let spec: JSON = [
            "group": .string(group), "scope": isNamespaced ? "Namespaced" : "Cluster",
            "names": names, "versions": .array(versions),
        ]
        return [
            "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
            "metadata": ["name": .string("\(plural).\(group)")], "spec": spec,
        ]
    }

    private static func rootSchema() throws -> JSON {
        let probe: SchemaProbe = SchemaProbe(preservesUnknownFields: preservesUnknownFields)
        var schema: JSON = ["type": "object"]
        schema["properties"]["spec"] = try probe.child("spec").derive(Spec.self).schema
        if Status.self != NoStatus.self {
            var status: JSON = try probe.child("status").derive(Status.self).schema
            status["required"] = nil
            schema["properties"]["status"] = status
        }
        for (path, keywords) in constraints.sorted(by: { $0.key < $1.key }) {
            guard constrain(&schema, at: path.split(separator: ".")[...], with: keywords) else {
                throw OperatorError("\(kind).constraints: there is no field \(path)")
            }
        }
        if schema["properties"]["spec"]["required"] != nil {
            schema["required"] = ["spec"]
        } else if schema["properties"]["spec"]["type"] == "object" {
            // The defaults of its fields then apply to an object without a spec too.
            schema["properties"]["spec"]["default"] = JSON.emptyObject
        }
        return schema
    }

    private static func printerColumns(_ schema: JSON) throws -> [JSON] {
        try columns.map { heading, path in
            let field: JSON? = path.split(separator: ".").reduce(Optional(schema)) {
                $0["properties"][String($1)]
            }
            guard let type = field["type"], type != "object", type != "array" else {
                throw OperatorError("\(kind).columns: \(path) is not a scalar field")
            }
            return ["name": .string(heading), "type": type, "jsonPath": .string("." + path)]
        }
    }

    /// A path leads through arrays to the fields of their items.
    private static func constrain(
        _ schema: inout JSON, at path: ArraySlice<Substring>, with keywords: JSON
    ) -> Bool {
        guard let name = path.first.map(String.init) else {
            for keyword in keywords.objectValue?.members ?? [] {
                schema[keyword.name] = keyword.value
            }
            return true
        }
        if schema["items"] != nil {
            return constrain(&schema["items", default: .null], at: path, with: keywords)
        }
        guard var field = schema["properties"][name],
            constrain(&field, at: path.dropFirst(), with: keywords)
        else { return false }
        schema["properties"][name] = field
        if field["default"] != nil {
            let required: [JSON] = (schema["required"].arrayValue ?? []).filter {
                $0 != .string(name)
            }
            schema["required"] = required.isEmpty ? nil : .array(required)
        }
        return true
    }
}
