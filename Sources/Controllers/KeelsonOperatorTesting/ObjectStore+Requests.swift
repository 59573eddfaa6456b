internal import APIClient
internal import Patching
internal import Planning
internal import ResourceModel

extension ObjectStore {
    mutating func respond(to request: APIRequest) throws(APIFailure) -> JSON {
        let target: [Substring] = request.target.split(separator: "?", maxSplits: 1)
        var path: [String] = (target.first ?? "").split(separator: "/").map(Self.unescaped)
        var query: [String: String] = [:]
        for pair in target.dropFirst().first?.split(separator: "&") ?? [] {
            let parts: [String] = pair.split(separator: "=", maxSplits: 1).map(Self.unescaped)
            query[parts.first ?? ""] = parts.dropFirst().first
        }
        if path.first == "api" { path.insert("", at: 1) }
        guard path.count >= 3 else { throw .pageNotFound }
        let version: GroupVersion = GroupVersion(group: path[1], version: path[2])
        let served: [ServedKind] = kinds.filter { $0.kind.groupVersion == version }
        path.removeFirst(3)
        if path.isEmpty { return ["resources": .array(served.map(\.discovery))] }
        var namespace: String = ""
        if path.count > 2, path[0] == "namespaces", served.contains(where: { $0.plural == path[2] })
        {
            namespace = path[1]
            path.removeFirst(2)
        }
        guard let kind = served.first(where: { $0.plural == path[0] }),
            path.count < 3 || (path[2...] == ["status"] && kind.hasStatus)
        else { throw .pageNotFound }
        let body: JSON = (try? JSON(parsing: request.body)) ?? .null
        var write: Write = Write(
            kind: kind,
            reference: ObjectReference(kind.kind, namespace, path.count > 1 ? path[1] : ""),
            manager: query["fieldManager"] ?? "unknown", isStatus: path.count > 2)
        switch (request.method, path.count) {
        case ("GET", 1) where query["watch"] == nil:
            return try list(kind.kind, namespace, query["labelSelector"] ?? "")
        case ("POST", 1):
            write.reference.name = name(for: body)
            guard objects[write.reference] == nil else {
                throw .alreadyExists(kind.resource, write.reference.name)
            }
            return try update(body, write)
        case ("GET", 2...): return try existing(write)
        case ("PUT", 2...):
            _ = try existing(write)
            return try update(body, write)
        case ("PATCH", 2...) where request.contentType == "application/apply-patch+yaml":
            if write.isStatus { _ = try existing(write) }
            return try apply(body, write, isForced: query["force"] == "true")
        case ("PATCH", 2...) where request.contentType == "application/merge-patch+json":
            guard let patched = try? MergePatch.applied(body, to: objects[write.reference] ?? .null)
            else { throw .badRequest("a merge patch must be an object") }
            _ = try existing(write)
            return try update(patched, write)
        case ("DELETE", 2):
            try checkPreconditions(body["preconditions"], against: try existing(write), write)
            delete(write.reference)
            return APIFailure.success()
        default: throw .methodNotAllowed(kind.resource, request.method)
        }
    }

    private func existing(_ write: Write) throws(APIFailure) -> JSON {
        guard let object = objects[write.reference] else {
            throw .notFound(write.kind.resource, write.reference.name)
        }
        return object
    }

    private func list(
        _ kind: GroupVersionKind, _ namespace: String, _ labels: String
    ) throws(APIFailure) -> JSON {
        guard let selector = try? LabelSelector(parsing: labels) else {
            throw .badRequest("invalid label selector: \(labels)")
        }
        let items: [JSON] = objects.filter { reference, object in
            reference.kind == kind && (namespace.isEmpty || reference.namespace == namespace)
                && selector.matches(Resource(object).labels)
        }.sorted { $0.key < $1.key }.map(\.value)
        return ["metadata": ["resourceVersion": .string(String(revision))], "items": .array(items)]
    }

    private static func unescaped(_ text: Substring) -> String {
        let parts: [Substring] = text.split(separator: "%", omittingEmptySubsequences: false)
        var bytes: [UInt8] = Array(parts[0].utf8)
        for part in parts.dropFirst() {
            bytes.append(UInt8(part.prefix(2), radix: 16) ?? UInt8(ascii: "?"))
            bytes += part.utf8.dropFirst(2)
        }
        return String(decoding: bytes, as: UTF8.self)
    }
}
