package import ResourceModel

/// A request as admission sees it.
package struct AdmissionRequest: Sendable {
    package enum Operation: String, Sendable {
        case create = "CREATE"
        case update = "UPDATE"
        case delete = "DELETE"
        case connect = "CONNECT"
    }

    package var operation: Operation
    package var kind: GroupVersionKind
    package var resource: GroupVersionResource
    package var subresource: String = ""
    /// Other versions in which the same objects are served (`matchPolicy: Equivalent`).
    package var equivalentVersions: [String] = []
    /// Empty for a cluster-scoped resource.
    package var namespace: String = ""
    package var name: String = ""
    package var object: JSON?
    package var oldObject: JSON?
    package var userInfo: JSON = .emptyObject
    package var options: JSON = .null
    package var isDryRun: Bool = false
    /// The Namespace that the object is in.
    package var namespaceObject: JSON?

    package init(_ operation: Operation, _ kind: GroupVersionKind, _ resource: GroupVersionResource)
    {
        self.operation = operation
        self.kind = kind
        self.resource = resource
    }

    package func isCore(_ name: String) -> Bool {
        resource.group.isEmpty && resource.resource == name
    }

    package func forbidden(_ problem: String) -> APIFailure {
        let shown: String =
            name.isEmpty ? object["metadata"]["generateName"].stringValue ?? "" : name
        return .forbidden(resource.groupResource, shown, problem)
    }

    /// The `request` of an AdmissionReview in a version, without its uid and objects.
    package func attributes(version: String) -> JSON {
        func triple(_ group: String, _ version: String, _ key: String, _ name: String) -> JSON {
            ["group": .string(group), "version": .string(version), key: .string(name)]
        }
        let kindVersion: String = kind.group == resource.group ? version : kind.version
        var json: JSON = [
            "kind": triple(kind.group, kindVersion, "kind", kind.kind),
            "resource": triple(resource.group, version, "resource", resource.resource),
            "requestKind": triple(kind.group, kind.version, "kind", kind.kind),
            "requestResource": triple(
                resource.group, resource.version, "resource", resource.resource),
            "operation": .string(operation.rawValue), "userInfo": userInfo,
            "dryRun": .bool(isDryRun), "options": options,
        ]
        for (key, text) in [
            ("subResource", subresource), ("requestSubResource", subresource), ("name", name),
            ("namespace", isCore("namespaces") ? name : namespace),
        ] where !text.isEmpty {
            json[key] = .string(text)
        }
        return json
    }
}

extension Optional where Wrapped == JSON {
    var items: [JSON] { arrayValue ?? [] }
    var texts: [String] { items.compactMap(\.stringValue) }
    var text: String { stringValue ?? "" }
    var members: [JSONObject.Member] { objectValue?.members ?? [] }
}
