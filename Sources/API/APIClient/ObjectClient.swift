internal import Kinds
internal import Primitives
public import ResourceModel

/// Reads and writes objects through an API server: those of built-in kinds, and of those that it
/// was told of.
public struct ObjectClient: Sendable {
    private let transport: any APITransport
    private var manager: String
    /// The names in addresses of kinds that are not built in.
    private var resources: [GroupVersionKind: String] = [:]

    /// A client that writes as a field manager, as in `deployment-controller`.
    public init(_ transport: any APITransport, manager: String) {
        self.transport = transport
        self.manager = manager
    }

    /// The same server, written to as another manager.
    public func asManager(_ manager: String) -> ObjectClient {
        var client = self
        client.manager = manager
        return client
    }

    /// The same server, of which custom resources are known by their names in addresses, as in
    /// `widgets`; in place of those that were known before.
    package func knowing(_ resources: [GroupVersionKind: String]) -> ObjectClient {
        var client = self
        client.resources.merge(resources) { _, new in new }
        return client
    }

    /// Where an object or a collection is.
    public struct Address: Sendable, Hashable {
        /// The kind.
        public var kind: GroupVersionKind
        /// The namespace; empty for all, and for objects of the cluster.
        public var namespace: String
        /// The name; empty for a collection.
        public var name: String
        /// As in `status`; empty for the object itself.
        public var subresource: String

        /// Names it.
        public init(
            _ kind: GroupVersionKind, namespace: String = "", name: String = "",
            subresource: String = ""
        ) {
            self.kind = kind
            self.namespace = namespace
            self.name = name
            self.subresource = subresource
        }

        private static let builtIn: [GroupVersionKind: (resource: String, isNamespaced: Bool)] =
            Dictionary(BuiltInKinds.all.map { ($0.groupVersionKind, ($0.resource, $0.isNamespaced)) }) {
                first, _ in first
            }

        /// The path in addresses.
        /// - Parameter resources: the names of kinds that are not built in.
        /// - Throws: `.pageNotFound` for a kind that is neither built in nor among them.
        func path(_ resources: [GroupVersionKind: String]) throws(APIFailure) -> String {
            let known = Self.builtIn[kind]
            guard let resource = known?.resource ?? resources[kind] ?? ReleasedNames.resources[kind]
            else { throw .pageNotFound }
            var path = kind.group.isEmpty ? "/api" : "/apis/\(kind.group)"
            path += "/\(kind.version)"
            if known?.isNamespaced ?? true, !namespace.isEmpty {
                path += "/namespaces/\(ObjectClient.escaped(namespace))"
            }
            path += "/\(resource)"
            if !name.isEmpty { path += "/\(ObjectClient.escaped(name))" }
            if !subresource.isEmpty { path += "/\(subresource)" }
            return path
        }
    }

    /// All objects of a kind, and the version as of which they are.
    /// - Parameter fieldSelector: as in `spec.nodeName=n1`; empty for all.
    public func list(
        _ kind: GroupVersionKind, fieldSelector: String = ""
    ) async throws(APIFailure) -> (objects: [JSON], resourceVersion: Int64) {
        try await list(target: target(kind, "limit=500", fieldSelector: fieldSelector), of: kind)
    }

    /// - Parameter fields: the paths that a Keelson server is to send; none for whole objects.
    package func target(
        _ kind: GroupVersionKind, _ query: String, fieldSelector: String, fields: [String] = []
    ) throws(APIFailure) -> String {
        try Address(kind).path(resources) + "?" + query
            + (fieldSelector.isEmpty ? "" : "&fieldSelector=\(Self.escaped(fieldSelector))")
            + (fields.isEmpty ? "" : "&fields=" + fields.map(Self.escaped).joined(separator: ","))
    }

    /// Follows the pages of a list whose target has a query.
    /// - Parameter kind: nil takes it from the list.
    /// - Parameter fetched: the first page, if the caller has it.
    /// - Parameter kept: gives what is kept of an object, as its page arrives.
    package func list<Item>(
        target first: String, of kind: GroupVersionKind? = nil, beginningWith fetched: JSON? = nil,
        keeping kept: (JSON) -> Item = { (object: JSON) -> JSON in object }
    ) async throws(APIFailure) -> (objects: [Item], resourceVersion: Int64) {
        var objects: [Item] = []
        var token = ""
        while true {
            let target = first + (token.isEmpty ? "" : "&continue=\(Self.escaped(token))")
            let page: JSON = if token.isEmpty, let fetched { fetched } else { try await call(APIRequest("GET", target)) }
            // The items of a list do not say what they are.
            objects += (page["items"].arrayValue ?? []).map { item in
                var item = item
                item["apiVersion"] =
                    kind.map { .string($0.group.isEmpty ? $0.version : "\($0.group)/\($0.version)") }
                    ?? page["apiVersion"] ?? item["apiVersion"]
                item["kind"] =
                    (kind?.kind ?? page["kind"].stringValue.map { String($0.dropLast("List".count)) })
                    .map(JSON.string) ?? item["kind"]
                return kept(item)
            }
            token = page["metadata"]["continue"].stringValue ?? ""
            guard token.isEmpty else { continue }
            guard let version = Int64(page["metadata"]["resourceVersion"].stringValue ?? "") else {
                throw .serviceUnavailable("a list of \(kind?.description ?? first) has no resourceVersion")
            }
            return (objects, version)
        }
    }

    /// What happens to the objects of a kind after a version, with bookmarks.
    /// - Throws: `.expired` if the version is too old: list again.
    package func watch(
        _ kind: GroupVersionKind, after resourceVersion: Int64, fieldSelector: String = "", fields: [String] = []
    ) async throws(APIFailure) -> ObjectWatch {
        let query: String = ObjectWatch.query(after: "\(resourceVersion)")
        let target: String = try target(kind, query, fieldSelector: fieldSelector, fields: fields)
        return ObjectWatch(try await stream(target))
    }

    /// Sends a GET whose body the caller reads as it arrives.
    package func stream(_ target: String) async throws(APIFailure) -> any APIAnswer {
        let answer = try await transport.send(APIRequest("GET", target))
        guard answer.status == 200 else {
            throw Self.failure(answer.status, try await Self.json(answer))
        }
        return answer
    }

    /// An object in a version that may be outdated, which lets a node's cache answer.
    package func getCached(_ address: Address) async throws(APIFailure) -> JSON {
        try await call(APIRequest("GET", try address.path(resources) + "?resourceVersion=0"))
    }

    /// An object.
    /// - Throws: `.notFound` if there is none.
    public func get(_ address: Address) async throws(APIFailure) -> JSON {
        try await call(APIRequest("GET", try address.path(resources)))
    }

    /// Creates an object and answers with it as it is stored.
    public func create(_ object: JSON, at address: Address) async throws(APIFailure) -> JSON {
        try await call(request("POST", address, object))
    }

    /// Replaces an object; it must name the version on which it is based.
    public func update(_ object: JSON, at address: Address) async throws(APIFailure) -> JSON {
        try await call(request("PUT", address, object))
    }

    /// Applies a JSON merge patch.
    public func patch(_ address: Address, _ patch: JSON) async throws(APIFailure) -> JSON {
        try await call(
            request("PATCH", address, patch, contentType: "application/merge-patch+json"))
    }

    /// Deletes an object, provided that it has this uid, and is of this version if one is given.
    public func delete(
        _ address: Address, uid: String, resourceVersion: String? = nil,
        propagation: String = "Background", graceSeconds: Int64? = nil
    ) async throws(APIFailure) {
        var preconditions: JSON = ["uid": .string(uid)]
        if let resourceVersion { preconditions["resourceVersion"] = .string(resourceVersion) }
        var options: JSON = [
            "apiVersion": "v1", "kind": "DeleteOptions",
            "propagationPolicy": .string(propagation),
            "preconditions": preconditions,
        ]
        if let graceSeconds { options["gracePeriodSeconds"] = .integer(graceSeconds) }
        _ = try await call(
            APIRequest(
                "DELETE", try address.path(resources), contentType: "application/json",
                body: options.encoded))
    }

    private func request(
        _ method: String, _ address: Address, _ body: JSON,
        contentType: String = "application/json"
    ) throws(APIFailure) -> APIRequest {
        APIRequest(
            method, "\(try address.path(resources))?fieldManager=\(Self.escaped(manager))",
            contentType: contentType, body: body.encoded)
    }

    package func call(_ request: APIRequest) async throws(APIFailure) -> JSON {
        let answer = try await transport.send(request)
        let json = try await Self.json(answer)
        guard (200..<300).contains(answer.status) else { throw Self.failure(answer.status, json) }
        return json
    }

    /// What a server says of a failure; it may be a proxy that says something else.
    static func failure(_ status: Int, _ json: JSON) -> APIFailure {
        APIFailure(status: json) ?? APIFailure(status, .unknown, "the server returned HTTP \(status)")
    }

    private static func json(_ answer: any APIAnswer) async throws(APIFailure) -> JSON {
        let body = try await answer.body()
        do {
            return try JSON(parsing: body)
        } catch {
            // A proxy, or a server that is about to stop, may say something else than a Status.
            guard (200..<300).contains(answer.status) else { return .null }
            throw .serviceUnavailable("the response (HTTP \(answer.status)) is not JSON")
        }
    }

    /// A text as it goes into a path or a query.
    package static func escaped(_ text: String) -> String {
        func isPlain(_ byte: UInt8) -> Bool {
            switch Unicode.Scalar(byte) {
            case "a"..."z", "A"..."Z", "0"..."9", "-", ".", "_", "~": true
            default: false
            }
        }
        if text.utf8.allSatisfy(isPlain) { return text }
        return text.utf8.reduce(into: "") { escaped, byte in
            if isPlain(byte) {
                escaped.unicodeScalars.append(Unicode.Scalar(byte))
            } else {
                escaped += "%" + (byte < 16 ? "0" : "") + String(byte, radix: 16, uppercase: true)
            }
        }
    }
}
