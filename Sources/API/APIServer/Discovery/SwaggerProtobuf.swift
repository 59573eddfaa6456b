internal import Manifests
internal import Primitives
internal import ResourceModel
internal import Wire

/// A Swagger document as gnostic's `openapi.v2.Document`, the only form that client-go reads. It
/// has what Go clients use: the structure of schemas, extensions, and the parameters of operations.
enum SwaggerProtobuf {
    /// The fields of `PathItem`.
    static let methods: [String: Int] = [
        "get": 2, "put": 3, "post": 4, "delete": 5, "options": 6, "head": 7, "patch": 8,
    ]

    static func encode(_ document: JSON) -> Bytes {
        var writer: ProtobufWriter = ProtobufWriter(capacity: 1 << 20)
        texts(of: document, ["swagger": 1], &writer)
        writer.message(2) { texts(of: document["info"], ["title": 1, "version": 2], &$0) }
        writer.message(8) { named(document["paths"], at: 2, &$0, pathItem) }
        writer.message(9) { named(document["definitions"], at: 1, &$0, schema) }
        return writer.takeBytes()
    }

    private static func texts(
        of value: JSON?, _ fields: KeyValuePairs<String, Int>, _ writer: inout ProtobufWriter
    ) {
        for (name, field) in fields { writer.write(field, value[name].stringValue ?? "") }
    }

    /// A map, as pairs of a name and a message.
    private static func named(
        _ map: JSON?, at field: Int, _ writer: inout ProtobufWriter,
        where isWanted: (String) -> Bool = { _ in true },
        _ write: (JSON, inout ProtobufWriter) -> Void
    ) {
        for member in map.objectValue?.members ?? [] where isWanted(member.name) {
            writer.message(field) { pair in
                pair.write(1, member.name)
                pair.message(2) { write(member.value, &$0) }
            }
        }
    }

    /// `Any` holds YAML, of which JSON is a part. Lists of objects are written as Kubernetes writes them.
    private static func any(_ value: JSON, _ writer: inout ProtobufWriter) {
        let isBlock: Bool = value[0].objectValue != nil
        writer.write(2, isBlock ? Array(Manifest.text(of: value).utf8) : value.encoded)
    }

    private static func extensions(of value: JSON, at field: Int, _ writer: inout ProtobufWriter) {
        named(value, at: field, &writer, where: { $0.hasPrefix("x-") }, any)
    }

    private static func pathItem(_ item: JSON, _ writer: inout ProtobufWriter) {
        for member in item.objectValue?.members ?? [] {
            guard let field = methods[member.name] else { continue }
            writer.message(field) { operation in
                texts(of: member.value, ["description": 3, "operationId": 5], &operation)
                parameters(of: member.value, at: 8, &operation)
                operation.message(9) { named(member.value["responses"], at: 1, &$0, response) }
                extensions(of: member.value, at: 13, &operation)
            }
        }
        parameters(of: item, at: 9, &writer)
    }

    private static func response(_ value: JSON, _ writer: inout ProtobufWriter) {
        writer.message(1) { response in
            texts(of: value, ["description": 1], &response)
            guard let body = value["schema"] else { return }
            response.message(2) { $0.message(1) { schema(body, &$0) } }
        }
    }

    private static func parameters(of owner: JSON, at field: Int, _ writer: inout ProtobufWriter) {
        for parameter in owner["parameters"].arrayValue ?? [] {
            let isInPath: Bool = parameter["in"] == "path"
            guard isInPath || parameter["in"] == "query" else { continue }
            var inner: ProtobufWriter = ProtobufWriter()
            inner.message(isInPath ? 4 : 3) { fields in
                fields.write(1, parameter["required"] == true)
                texts(of: parameter, ["in": 2, "name": 4, "type": isInPath ? 5 : 6], &fields)
            }
            // ParametersItem, Parameter, NonBodyParameter.
            writer.message(field) { $0.message(1) { $0.write(2, inner.takeBytes()) } }
        }
    }

    private static func schema(_ value: JSON, _ writer: inout ProtobufWriter) {
        texts(
            of: value, ["$ref": 1, "format": 2, "title": 3, "description": 4, "pattern": 13],
            &writer)
        writer.write(19, (value["required"].arrayValue ?? []).compactMap(\.stringValue))
        for choice in value["enum"].arrayValue ?? [] { writer.message(20) { any(choice, &$0) } }
        if let others = value["additionalProperties"], others != false {
            writer.message(21) { item in
                if others == true {
                    item.write(2, true)
                } else {
                    item.message(1) { schema(others, &$0) }
                }
            }
        }
        if let type = value["type"].stringValue { writer.message(22) { $0.write(1, type) } }
        if let items = value["items"] {
            writer.message(23) { $0.message(1) { schema(items, &$0) } }
        }
        if let fields = value["properties"] {
            writer.message(25) { named(fields, at: 1, &$0, schema) }
        }
        extensions(of: value, at: 31, &writer)
    }
}
