internal import Objects
internal import Primitives
internal import ResourceModel

/// The parts of objects that have addresses of their own: status, scale, and what holds a
/// namespace.
struct Subresources: Sendable {
    let store: ObjectStore
    let registry: ResourceRegistry
    let decoder: RequestDecoder
    let access: RequestAuthorizer
    let reader: ObjectReader
    let writer: ObjectWriter
    let deleter: ObjectDeleter
    let tokens: TokenIssuer
    let usage: ResourceUsage
    let surroundings: ServerEnvironment

    /// Answers a request for a part of an object.
    func answer(
        subresource: String, _ call: ResourceCall, _ verb: String
    ) async throws(APIFailure) -> Answer {
        guard call.resource.kind.isNamespaced == (call.address.namespace != nil) else {
            throw .pageNotFound
        }
        switch subresource {
        case "status" where call.kind.hasStatus: return try await answer(.status, call, verb)
        case "approval" where call.resource.isSigningRequests:
            return try await answer(.approval, call, verb)
        case "resize" where call.kind.traits.podSpecPath == "spec":
            return try await answer(.resize, call, verb)
        case "ephemeralcontainers" where call.kind.traits.podSpecPath == "spec":
            return try await answer(.ephemeralContainers, call, verb)
        case "finalize" where call.resource.isNamespace:
            guard verb == "update" else { throw .methodNotAllowed(call.kind, verb) }
            return try await writer.update(call, .finalizers)
        case "scale":
            guard let paths = call.kind.scale else { throw .pageNotFound }
            return try await scale(call, verb, paths)
        case "token" where call.kind.group.isEmpty && call.kind.kind == "ServiceAccount":
            guard verb == "create" else { throw .methodNotAllowed(call.kind, verb) }
            return try await tokens.issueToken(call)
        case "binding" where call.isOfPods, "eviction" where call.isOfPods:
            guard verb == "create" else { throw .methodNotAllowed(call.kind, verb) }
            if subresource == "binding" { return try await bind(call) }
            return try await evict(call)
        case "usage" where call.kind.group.isEmpty && call.kind.kind == "Node":
            guard verb == "update" else { throw .methodNotAllowed(call.kind, verb) }
            return try await usage.recordUsage(call)
        default: throw .pageNotFound
        }
    }

    private func answer(
        _ part: ObjectAdmission.Part, _ call: ResourceCall, _ verb: String
    ) async throws(APIFailure) -> Answer {
        if call.resource.isSigningRequests, verb != "get" {
            try await access.authorizeSigner(part == .approval ? "approve" : "sign", call)
        }
        switch verb {
        case "get": return try await reader.get(call)
        case "update": return try await writer.update(call, part)
        case "patch": return try await writer.patch(call, part)
        default: throw .methodNotAllowed(call.kind, verb)
        }
    }

    private func scale(
        _ call: ResourceCall, _ verb: String, _ paths: ScalePaths
    ) async throws(APIFailure) -> Answer {
        switch verb {
        case "get":
            guard let object = try await call.store.object(call.key) else {
                throw .notFound(call.kind, call.name)
            }
            return scaleAnswer(try call.resource.parse(object), paths)
        case "update":
            let options = try WriteOptions(call.request, type: "UpdateOptions")
            let body = try decoder.body(of: call.request).json
            return try await rescaled(call, options, paths) { (_: JSON) throws(APIFailure) in body }
        case "patch" where call.request.contentType == RequestBody.applyType:
            return try await applyScale(call, paths)
        case "patch":
            let options = try WriteOptions(call.request, type: "PatchOptions")
            let patch = try decoder.patcher(call, allowsStrategic: !call.resource.isCustom)
            return try await rescaled(call, options, paths) { (present: JSON) throws(APIFailure) in
                try patch(present)
            }
        default: throw .methodNotAllowed(call.kind, verb)
        }
    }

    /// The applier of a Scale owns the replicas of the object itself, and conflicts with their owners.
    private func applyScale(_ call: ResourceCall, _ paths: ScalePaths) async throws(APIFailure)
        -> Answer
    {
        let options = try ObjectWriter.applyOptions(call)
        let wanted = try decoder.body(of: call.request).json
        var configuration: JSON = ["metadata": ["name": .string(call.name)]]
        if let replicas = wanted["spec"]["replicas"] {
            guard replicas.integerValue != nil else {
                throw .badRequest("spec.replicas must be a whole number")
            }
            configuration.setValue(replicas, at: paths.specReplicas)
        }
        let (object, _) = try await writer.apply(configuration, call, options, .main) {
            (present: JSON?) throws(APIFailure) in
            guard let present else { throw .notFound(call.kind, call.name) }
            try Self.check(wanted, of: present, call)
        }
        return scaleAnswer(try call.resource.parse(object), paths)
    }

    /// Changes what the Scale of an object shows, and with it the object.
    private func rescaled(
        _ call: ResourceCall, _ options: WriteOptions, _ paths: ScalePaths,
        _ change: (JSON) throws(APIFailure) -> JSON
    ) async throws(APIFailure) -> Answer {
        let (object, _) = try await writer.modify(call, options, .main, isApply: false) {
            (present: JSON?) throws(APIFailure) in
            guard var object = present else { throw .notFound(call.kind, call.name) }
            let wanted = try change(Self.scale(of: object, paths))
            try Self.check(wanted, of: object, call)
            let replicas = wanted["spec"]["replicas"] ?? 0
            guard let count = replicas.integerValue else {
                throw .badRequest("spec.replicas must be a whole number")
            }
            object.setValue(.integer(count), at: paths.specReplicas)
            return object
        }
        return scaleAnswer(try call.resource.parse(object), paths)
    }

    private static func check(
        _ scale: JSON, of object: JSON, _ call: ResourceCall
    ) throws(APIFailure) {
        let uid: String = object["metadata"]["uid"].stringValue ?? ""
        if let wanted = scale["metadata"]["uid"].stringValue, !wanted.isEmpty, wanted != uid {
            throw .wrongUID(
                call.kind.groupVersionResource.groupResource, call.name, wanted: wanted, found: uid)
        }
        if let version = ObjectMetadata.version(of: scale),
            version != object["metadata"]["resourceVersion"].stringValue
        {
            throw .modified(call.kind, call.name)
        }
        if case let count = Int64(AutoscalingV1.Scale(scale).spec.replicas), count < 0 {
            throw .invalid(
                GroupName("Scale", group: "autoscaling"), call.name,
                [
                    .invalid(
                        "spec.replicas", .integer(count), "must be greater than or equal to 0")
                ])
        }
    }

    private func scaleAnswer(_ object: JSON, _ paths: ScalePaths) -> Answer {
        Answer(body: Self.scale(of: object, paths).encoded + [UInt8(ascii: "\n")])
    }

    /// What autoscaling/v1 Scale shows of an object.
    static func scale(of object: JSON, _ paths: ScalePaths) -> JSON {
        var metadata = JSONObject()
        for name in ["name", "namespace", "uid", "resourceVersion", "creationTimestamp"] {
            metadata[name] = object["metadata"][name]
        }
        var status: JSON = ["replicas": object.value(at: paths.statusReplicas) ?? 0]
        if let path = paths.selector, let selector = object.value(at: path) {
            status["selector"] = .string(LabelSelectorText.text(of: selector))
        }
        let replicas = object.value(at: paths.specReplicas) ?? 0
        return [
            "kind": "Scale", "apiVersion": "autoscaling/v1", "metadata": .object(metadata),
            "spec": replicas == 0 ? [:] : ["replicas": replicas], "status": status,
        ]
    }
}

/// A label selector of an object, as the text that lists take.
enum LabelSelectorText {
    static func text(of selector: JSON) -> String {
        if let text = selector.stringValue { return text }
        var parts: [String] = []
        // That of a ReplicationController is a plain map of labels.
        for member in ((selector["matchLabels"] ?? selector).objectValue?.members ?? [])
            .filter({ $0.value.stringValue != nil })
            .sorted(by: { $0.name < $1.name })
        {
            parts.append("\(member.name)=\(member.value.stringValue ?? "")")
        }
        for rule in selector["matchExpressions"].arrayValue ?? [] {
            let key = rule["key"].stringValue ?? ""
            let values = (rule["values"].arrayValue ?? []).compactMap(\.stringValue).sorted()
                .joined(separator: ",")
            switch rule["operator"].stringValue {
            case "In": parts.append("\(key) in (\(values))")
            case "NotIn": parts.append("\(key) notin (\(values))")
            case "Exists": parts.append(key)
            case "DoesNotExist": parts.append("!\(key)")
            default: break
            }
        }
        return parts.joined(separator: ",")
    }
}
