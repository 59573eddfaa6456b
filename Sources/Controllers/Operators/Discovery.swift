package import APIClient
package import Planning
internal import Primitives
package import ResourceModel
internal import Synchronization

/// Finds the URLs of kinds by asking the server, once for each kind.
package final class Discovery: Sendable {
    package struct APIResource: Sendable {
        var plural: String
        package var isNamespaced: Bool
    }

    package let client: ObjectClient
    private let known: Mutex<[GroupVersionKind: APIResource]> = Mutex([:])

    init(_ client: ObjectClient) {
        self.client = client
    }

    /// - Throws: a 400 for a kind that is not served, which must not pass for a missing object.
    package func resource(for kind: GroupVersionKind) async throws(APIFailure) -> APIResource {
        if let resource = known.withLock({ $0[kind] }) { return resource }
        guard !kind.version.isEmpty, !kind.kind.isEmpty else {
            throw .badRequest("an object needs an apiVersion and a kind")
        }
        var resources: [JSON] = []
        do {
            resources =
                try await client.call(APIRequest("GET", Self.root(kind)))["resources"].arrayValue
                ?? []
        } catch {
            guard error.code == 404 else { throw error }
        }
        for entry in resources where entry["kind"].stringValue == kind.kind {
            guard let name = entry["name"].stringValue, !name.contains("/") else { continue }
            let found: APIResource = APIResource(
                plural: name, isNamespaced: entry["namespaced"] == true)
            known.withLock { $0[kind] = found }
            return found
        }
        throw .badRequest("the server does not serve \(kind)")
    }

    /// The path of a collection; of all namespaces if `namespace` is empty.
    package func path(_ kind: GroupVersionKind, namespace: String) async throws(APIFailure)
        -> String
    {
        let resource: APIResource = try await resource(for: kind)
        guard resource.isNamespaced, !namespace.isEmpty else {
            return "\(Self.root(kind))/\(resource.plural)"
        }
        return "\(Self.root(kind))/namespaces/\(try Self.segment(namespace))/\(resource.plural)"
    }

    package func path(_ object: ObjectReference) async throws(APIFailure) -> String {
        if object.namespace.isEmpty, try await resource(for: object.kind).isNamespaced {
            throw .badRequest("\(object) needs a namespace")
        }
        let name: String = try Self.segment(object.name)
        return try await path(object.kind, namespace: object.namespace) + "/" + name
    }

    private static func root(_ kind: GroupVersionKind) -> String {
        (kind.group.isEmpty ? "/api/" : "/apis/\(ObjectClient.escaped(kind.group))/")
            + ObjectClient.escaped(kind.version)
    }

    /// These names would address the collection, or what is above it.
    private static func segment(_ name: String) throws(APIFailure) -> String {
        guard BytePath(name).isFileName else {
            throw .badRequest("invalid name \"\(name)\"")
        }
        return ObjectClient.escaped(name)
    }
}
