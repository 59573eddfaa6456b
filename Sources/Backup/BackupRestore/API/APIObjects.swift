package import APIClient
package import BackupPlan
internal import Objects
internal import Primitives
package import ResourceModel

/// A resource in one version, as discovery lists it.
package struct ServedKind: Sendable {
    /// As in `deployments.apps`.
    package let name: String
    package let isNamespaced: Bool
    let apiVersion: String
    let kind: String
    let verbs: [String]

    package init(
        name: String, apiVersion: String, kind: String, isNamespaced: Bool, verbs: [String]
    ) {
        (self.name, self.apiVersion, self.kind) = (name, apiVersion, kind)
        (self.isNamespaced, self.verbs) = (isNamespaced, verbs)
    }

    func path(in namespace: String?, name object: String? = nil) throws(BackupError) -> String {
        let place: ObjectName = ObjectName(kind: name, name: "")
        var segments: [String] = isNamespaced ? namespace.map { ["namespaces", $0] } ?? [] : []
        segments += [place.resource, object].compactMap(\.self)
        guard !segments.contains(where: ["", ".", ".."].contains) else {
            throw BackupError(description: "its name is invalid")
        }
        return
            ([place.group.isEmpty ? "/api" : "/apis", apiVersion]
            + segments.map(ObjectClient.escaped)).joined(separator: "/")
    }

    func path(of object: ObjectName) throws(BackupError) -> String {
        try path(in: object.namespace, name: object.name)
    }
}

/// An API server, with the permissions of the user who restores.
package protocol RestoreAPI: AnyObject {
    typealias Response = (result: Result<JSON, any Error>, warnings: [String])

    /// The preferred version of each resource comes first.
    func discover(isFresh: Bool) async throws -> [ServedKind]
    /// Sends independent requests concurrently.
    func send(_ requests: [APIRequest]) async -> [Response]
    func describe(_ error: any Error) -> String
    func warn(_ text: String)
}

extension RestoreAPI {
    @discardableResult
    func call(_ request: APIRequest) async throws -> JSON {
        try await send([request])[0].result.get()
    }
}

/// The objects of an API, as they were last read or written.
package final class APIObjects {
    /// So many objects of a kind cost less in a list than one by one.
    private static let listMin: Int = 8

    private let api: any RestoreAPI
    private var known: [ObjectName: JSON?] = [:]
    private var served: [String: [ServedKind]] = [:]

    package init(_ api: any RestoreAPI) { self.api = api }

    private func discover(isFresh: Bool = false) async throws {
        guard served.isEmpty || isFresh else { return }
        served = Dictionary(grouping: try await api.discover(isFresh: isFresh), by: \.name)
    }

    /// - Returns: in this version if that is served, or else in the preferred one.
    func kind(_ resource: String, apiVersion: String? = nil) async throws -> ServedKind? {
        try await discover()
        return served[resource]?.first { $0.apiVersion == apiVersion } ?? served[resource]?.first
    }

    /// A server offers a kind a moment after it has taken its CRD.
    func awaitKind(_ resource: String) async throws {
        let deadline: ContinuousClock.Instant = .now + .seconds(30)
        repeat {
            try await Task.sleep(for: .milliseconds(100))
            try await discover(isFresh: true)
        } while served[resource] == nil && .now < deadline
    }

    /// What a reference by kind means; nil if the kind is not served.
    func name(_ name: String, kind: String, group: String, in namespace: String?) async throws
        -> ObjectName?
    {
        try await discover()
        return served.values.joined().first {
            $0.kind == kind && ObjectName(kind: $0.name, name: "").group == group
        }
        .map { ObjectName(kind: $0.name, namespace: $0.isNamespaced ? namespace : nil, name: name) }
    }

    func note(_ object: JSON?, as name: ObjectName) { known[name] = .some(object) }
    func forget(_ name: ObjectName) { known[name] = nil }

    func find(_ name: ObjectName, apiVersion: String? = nil) async throws -> JSON? {
        if let object = known[name] { return object }
        guard let kind = try await kind(name.kind, apiVersion: apiVersion) else { return nil }
        var object: JSON?
        do {
            object = try await api.call(APIRequest("GET", try kind.path(of: name)))
        } catch let failure as APIFailure where failure.code == 404 {}
        note(object, as: name)
        return object
    }

    func respond(to query: LiveObjects.Query) async throws -> [ObjectName: JSON] {
        switch query {
        case .object(let name): return try await find(name).map { [name: $0] } ?? [:]
        case .list(let resource, let namespace):
            guard let kind = try await kind(resource) else { return [:] }
            return try await list(kind, in: namespace)
        case .referent(let kind, let text, let namespace, _):
            let place: ObjectName =
                try await name(text, kind: kind.name, group: kind.group, in: namespace)
                ?? ObjectName(kind: "", name: text)
            return [place: try await find(place) ?? .null]
        case .mayCreate(let name):
            try await authorize(
                "POST", kind(name.kind)?.path(in: name.namespace), "application/json")
        case .mayWriteStatus(let name):
            try await authorize(
                "PATCH", kind(name.kind).map { try $0.path(of: name) + "/status" },
                "application/merge-patch+json")
        }
        return [:]
    }

    /// Sends an empty dry run, since authorization comes before all other checks.
    private func authorize(_ method: String, _ path: String?, _ type: String) async throws {
        guard let path else { return }
        do {
            try await api.call(
                APIRequest(
                    method, path + "?dryRun=All", contentType: type, body: JSON.emptyObject.encoded)
            )
        } catch let failure as APIFailure where !RestorePlanner.isUnauthorized(failure) {}
    }

    package func findIfPermitted(_ name: ObjectName) async throws -> JSON? {
        do {
            return try await find(name)
        } catch let failure as APIFailure where failure.code == 403 {
            return nil
        }
    }

    /// Reads an object until a condition holds.
    /// - Returns: whether it did in time.
    func poll(_ name: ObjectName, for timeout: Duration, until holds: (JSON?) -> Bool) async throws
        -> Bool
    {
        let deadline: ContinuousClock.Instant = .now + timeout
        repeat {
            forget(name)
            if holds(try await find(name)) { return true }
            try await Task.sleep(for: .milliseconds(100))
        } while .now < deadline
        return false
    }

    func list(_ kind: ServedKind, in namespace: String?, labels: String = "") async throws
        -> [ObjectName: JSON]
    {
        var (found, token): ([ObjectName: JSON], String) = ([:], "")
        repeat {
            let query: String =
                "?limit=500&labelSelector=\(ObjectClient.escaped(labels))&continue=\(ObjectClient.escaped(token))"
            let page: JSON = try await api.call(
                APIRequest("GET", try kind.path(in: namespace) + query))
            for var item in page["items"].arrayValue ?? [] {
                item["apiVersion"] = .string(kind.apiVersion)
                item["kind"] = .string(kind.kind)
                let key: ObjectKey = Resource(item).key
                found[
                    ObjectName(
                        kind: kind.name, namespace: kind.isNamespaced ? key.namespace : nil,
                        name: key.name)] = item
            }
            token = page["metadata"]["continue"].stringValue ?? ""
        } while !token.isEmpty
        return found
    }

    /// All objects that can be deleted and that the user may list, except Events.
    package func inventory(in namespace: String?, of includes: (ServedKind) -> Bool) async throws
        -> [ObjectName: JSON]
    {
        try await discover()
        var found: [ObjectName: JSON] = [:]
        for kind in served.values.compactMap(\.first)
        where ["list", "delete"].allSatisfy(kind.verbs.contains)
            && !["events", "events.events.k8s.io"].contains(kind.name) && includes(kind)
        {
            do {
                found.merge(try await list(kind, in: namespace)) { $1 }
            } catch let failure as APIFailure where [403, 404].contains(failure.code) {}
        }
        return found
    }

    /// Has objects of one kind read anew.
    func refresh(_ names: [ObjectName], apiVersion: String?) async throws {
        for name in names { forget(name) }
        guard names.count >= Self.listMin, let first = names.first,
            let kind = try await kind(first.kind, apiVersion: apiVersion)
        else { return }
        do {
            let items: [ObjectName: JSON] = try await list(
                kind,
                in: names.allSatisfy { $0.namespace == first.namespace } ? first.namespace : nil)
            for name in names { note(items[name], as: name) }
        } catch is APIFailure {
            // A user may be allowed to get them, and each reports its own failure.
        }
    }

    /// One that is forbidden, or whose conversion webhook is down, has no entry.
    package func read(_ names: [ObjectName]) async throws -> [ObjectName: JSON?] {
        var found: [ObjectName: JSON?] = [:]
        for batch in Dictionary(grouping: names, by: \.kind).values {
            try await refresh(batch, apiVersion: nil)
            for name in batch {
                do {
                    found[name] = .some(try await find(name))
                } catch let failure as APIFailure
                    where failure.code == 403 || failure.message.contains("conversion webhook for")
                {}
            }
        }
        return found
    }

    /// Deletes exactly this object. No error if it has gone, as with its owner.
    func delete(_ name: ObjectName, _ object: JSON, propagation: String = "Background") async throws
    {
        guard let kind = try await kind(name.kind) else { return }
        let options = MetaV1.DeleteOptions.with {
            $0.propagationPolicy = propagation
            $0.preconditions.uid = Resource(object).uid
        }
        do {
            try await api.call(
                APIRequest(
                    "DELETE", try kind.path(of: name), contentType: "application/json",
                    body: options.json.encoded))
        } catch let failure as APIFailure where failure.code == 404 {}
    }
}
