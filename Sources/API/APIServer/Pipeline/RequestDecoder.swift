internal import Admission
internal import Kinds
internal import Patching
package import ResourceModel

/// The stage that reads a body: an object as its kind has it, or a patch.
package struct RequestDecoder: Sendable {
    let registry: ResourceRegistry

    /// An object from a body, and what its client should be warned of.
    struct GivenObject: Sendable {
        var object: JSON
        var warnings: [String]

        /// As headers of the answer.
        var warningHeaders: [(name: String, value: String)] {
            warnings.map { ("warning", "299 - \(GoText.quoted($0))") }
        }
    }

    /// The body of a request, whatever it is.
    package func body(of request: HTTPRequest) throws(APIFailure) -> RequestBody {
        let contents = registry.contents
        return try RequestBody(request) { apiVersion, kind in
            // Kubernetes still takes the beta version, which client-go's `Evict` sends.
            if kind == "Eviction", ["policy/v1", "policy/v1beta1"].contains(apiVersion) {
                return .named("policy.v1.Eviction")
            }
            let known = contents.resources.first {
                $0.kind.apiVersion == apiVersion && $0.kind.kind == kind
            }
            return known?.kind.schema
                ?? BuiltInKinds.virtual.first {
                    $0.kind == kind
                        && ($0.group.isEmpty || apiVersion == "\($0.group)/\($0.version)")
                }?.schema
        }
    }

    /// The object in the body of a request for a resource, read as its kind has it.
    func object(
        of call: ResourceCall, _ options: WriteOptions
    ) throws(APIFailure) -> GivenObject {
        let body = try body(of: call.request)
        return try decoded(body.json, body.duplicates, call.resource, options)
    }

    /// Reads a parsed object as its kind has it.
    func decoded(
        _ json: JSON, _ duplicates: [String], _ resource: ServedResource, _ options: WriteOptions
    ) throws(APIFailure) -> GivenObject {
        var json = json
        let kind = resource.kind
        if case .object = json {
            if (json["apiVersion"].stringValue ?? "").isEmpty {
                json["apiVersion"] = .string(kind.apiVersion)
            }
            if (json["kind"].stringValue ?? "").isEmpty { json["kind"] = .string(kind.kind) }
        }
        if let version = json["apiVersion"].stringValue, let name = json["kind"].stringValue {
            guard version == kind.apiVersion else {
                throw .badRequest(
                    "the API version in the data (\(version)) does not match the expected API "
                        + "version (\(kind.apiVersion))")
            }
            if resource.isCustom, name != kind.kind {
                throw .invalid(
                    GroupName(name, group: kind.group), json["metadata"]["name"].stringValue ?? "",
                    [.invalid("kind", .string(name), "must be \(kind.kind)")])
            }
            guard name == kind.kind else {
                throw .badRequest(
                    "\(name) in version \(GoText.quoted(kind.version)) cannot be handled as a "
                        + kind.kind)
            }
        }
        let decoded = try resource.rules.decode(
            json, duplicates: duplicates, options.fieldValidation)
        return GivenObject(object: decoded.object, warnings: decoded.warnings)
    }

    private static let jsonPatchType = "application/json-patch+json"
    private static let mergeType = "application/merge-patch+json"
    private static let strategicType = "application/strategic-merge-patch+json"

    /// What a patch makes of an object.
    typealias Patcher = (JSON) throws(APIFailure) -> JSON

    /// Reads the patch in a body.
    func patcher(_ call: ResourceCall, allowsStrategic: Bool) throws(APIFailure) -> Patcher {
        let type = call.request.contentType
        let allowed =
            [Self.jsonPatchType, Self.mergeType] + (allowsStrategic ? [Self.strategicType] : [])
            + [RequestBody.applyType]
        guard allowed.contains(type) else { throw .unsupportedMediaType(allowed) }
        let json: JSON
        do throws(JSONError) {
            json = try JSON(parsing: call.request.body)
        } catch {
            throw .badRequest("invalid JSON: \(error)")
        }
        do throws(PatchFailure) {
            if type == Self.jsonPatchType {
                let patch = try JSONPatch(json)
                return { (object: JSON) throws(APIFailure) in
                    try Self.failing { () throws(PatchFailure) in try patch.applied(to: object) }
                }
            }
        } catch {
            throw error.apiFailure
        }
        if type == Self.mergeType {
            return { (object: JSON) throws(APIFailure) in
                try Self.failing { () throws(PatchFailure) in
                    try MergePatch.applied(json, to: object)
                }
            }
        }
        let patch = StrategicMergePatch(call.kind.schema, table: registry.table)
        return { (object: JSON) throws(APIFailure) in
            try Self.failing { () throws(PatchFailure) in try patch.applied(json, to: object) }
        }
    }

    private static func failing(
        _ body: () throws(PatchFailure) -> JSON
    ) throws(APIFailure) -> JSON {
        do throws(PatchFailure) {
            return try body()
        } catch {
            throw error.apiFailure
        }
    }
}
