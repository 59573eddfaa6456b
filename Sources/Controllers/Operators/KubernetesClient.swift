public import APIClient
public import Planning
internal import Primitives
public import ResourceModel

/// Reads and writes objects of any kind that the server serves. It adds discovery and the operator's
/// cache to `ObjectClient`.
public struct KubernetesClient: Sendable {
    /// The field manager of its writes.
    public var manager: String
    package let discovery: Discovery
    /// Receives what is written.
    var cache: Cache?

    public init(_ transport: any APITransport, manager: String) {
        self.manager = manager
        discovery = Discovery(ObjectClient(transport, manager: manager))
    }

    /// Nil if there is no such object.
    public func get(_ reference: ObjectReference) async throws(APIFailure) -> Resource? {
        let path: String = try await discovery.path(reference)
        do {
            return Resource(try await discovery.client.call(APIRequest("GET", path)))
        } catch {
            guard error.reason == .notFound else { throw error }
            return nil
        }
    }

    public func get<Kind: BuiltInKind>(_ type: Kind.Type, _ key: ObjectKey) async throws(APIFailure)
        -> Kind?
    {
        try await get(ObjectReference(Kind.groupVersionKind, key.namespace, key.name)).map {
            Kind($0.json)
        }
    }

    public func list(
        _ kind: GroupVersionKind, namespace: String = "", labelSelector: String = ""
    ) async throws(APIFailure) -> [Resource] {
        try await list(kind, namespace: namespace, labelSelector: labelSelector) { $0 }.items
    }

    /// Converts page by page, so that a long list is never in memory as a tree.
    package func list<Item>(
        _ kind: GroupVersionKind, namespace: String, labelSelector: String = "",
        convert: (Resource) -> Item
    ) async throws(APIFailure) -> (items: [Item], version: Int64) {
        var target: String = try await discovery.path(kind, namespace: namespace) + "?limit=500"
        if !labelSelector.isEmpty {
            target += "&labelSelector=" + ObjectClient.escaped(labelSelector)
        }
        let (items, version) = try await discovery.client.list(target: target, of: kind) {
            convert(Resource($0))
        }
        return (items, version)
    }

    @discardableResult
    public func create(_ object: JSON) async throws(APIFailure) -> Resource {
        let resource: Resource = Resource(object)
        let path: String = try await discovery.path(resource.kind, namespace: resource.namespace)
        return try await write("POST", path, object)
    }

    /// Replaces an object. It fails with a conflict unless its `resourceVersion` is current.
    @discardableResult
    public func update(_ object: JSON) async throws(APIFailure) -> Resource {
        try await write("PUT", try await discovery.path(Resource(object).reference), object)
    }

    @discardableResult
    public func updateStatus(_ object: JSON) async throws(APIFailure) -> Resource {
        let path: String = try await discovery.path(Resource(object).reference)
        return try await write("PUT", path + "/status", object)
    }

    /// Sends a JSON merge patch.
    @discardableResult
    public func patch(
        _ reference: ObjectReference, _ patch: JSON
    ) async throws(APIFailure) -> Resource {
        try await write("PATCH", try await discovery.path(reference), patch, as: "merge-patch+json")
    }

    /// Server-side apply: fields that this manager applied before and now omits are removed. No
    /// request is sent if the same configuration was applied last and the cache still shows it.
    /// - Parameter force: takes fields over from other managers; without it they are a conflict.
    @discardableResult
    public func apply(_ object: JSON, force: Bool = true) async throws(APIFailure) -> Resource {
        let reference: ObjectReference = Resource(object).reference
        var hasher: StableHasher = StableHasher()
        hasher.combine(Array(manager.utf8))
        hasher.combine(object.encoded)
        if let entry = cache?.update(reference.kind, { $0[reference.key] }) ?? nil,
            let applied = entry.applied, applied.hash == hasher.value
        {
            let cached: Resource = entry.resource
            if applied.version == entry.version || Self.contains(cached.json, object) {
                return cached
            }
        }
        // If the response is lost, nothing is known about what was applied last.
        cache?.update(reference.kind) { $0.setApplied(nil, at: reference.key) }
        let result: Resource = try await write(
            "PATCH", try await discovery.path(reference), object, as: "apply-patch+yaml",
            query: force ? "&force=true" : "")
        let applied: CacheEntry.Applied = .init(hash: hasher.value, version: result.version)
        cache?.update(reference.kind) { $0.setApplied(applied, at: reference.key) }
        return result
    }

    /// Succeeds if the object is already gone. Its dependents are deleted in the background.
    /// - Parameter uid: deletes only the object of this uid.
    public func delete(_ reference: ObjectReference, uid: String? = nil) async throws(APIFailure) {
        var options: JSON = [
            "apiVersion": "v1", "kind": "DeleteOptions", "propagationPolicy": "Background",
        ]
        if let uid { options["preconditions"] = ["uid": .string(uid)] }
        let request: APIRequest = APIRequest(
            "DELETE", try await discovery.path(reference), contentType: "application/json",
            body: options.encoded)
        cache?.update(reference.kind) { $0.setApplied(nil, at: reference.key) }
        do {
            _ = try await discovery.client.call(request)
        } catch {
            guard error.reason == .notFound else { throw error }
        }
    }

    private func write(
        _ method: String, _ path: String, _ body: JSON, as type: String = "json", query: String = ""
    ) async throws(APIFailure) -> Resource {
        let request: APIRequest = APIRequest(
            method, "\(path)?fieldManager=\(ObjectClient.escaped(manager))\(query)",
            contentType: "application/" + type, body: body.encoded)
        let result: Resource = Resource(try await discovery.client.call(request))
        if let cache, cache.selects(result) {
            let entry: CacheEntry = CacheEntry(result)
            cache.update(result.kind) { $0.putWritten(entry) }
        }
        return result
    }

    private static func contains(_ live: JSON?, _ wanted: JSON) -> Bool {
        switch (live, wanted) {
        case (.object(let live)?, .object(let wanted)):
            wanted.members.allSatisfy { contains(live[$0.name], $0.value) }
        case (.array(let live)?, .array(let wanted)):
            live.count == wanted.count && zip(live, wanted).allSatisfy { contains($0, $1) }
        default: live == wanted
        }
    }
}
