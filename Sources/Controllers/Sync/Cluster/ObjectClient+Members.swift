internal import APIClient
internal import Objects
internal import ResourceModel
internal import SyncPlanning

extension MemberKind {
    /// - Parameter namespace: empty for all.
    func path(in namespace: String) -> String {
        (type.group.isEmpty ? "/api/" : "/apis/") + "\(type.groupVersion)"
            + (isNamespaced && !namespace.isEmpty
                ? "/namespaces/\(ObjectClient.escaped(namespace))/" : "/") + resource
    }

    func path(of id: MemberID) -> String {
        path(in: id.namespace) + "/" + ObjectClient.escaped(id.name)
    }
}

extension ObjectClient {
    /// That of aggregated discovery.
    static let discoveryType: String =
        "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"

    func find(_ path: String) async throws(APIFailure) -> JSON? {
        do {
            return try await call(APIRequest("GET", path))
        } catch {
            guard error.code == 404 else { throw error }
            return nil
        }
    }

    /// Server-side apply, which takes fields over from other managers.
    func apply(_ object: JSON, at path: String, isDryRun: Bool = false) async throws(APIFailure)
        -> JSON
    {
        try await apply(encoded: object.encoded, at: path, isDryRun: isDryRun)
    }

    func apply(encoded body: [UInt8], at path: String, isDryRun: Bool = false)
        async throws(APIFailure) -> JSON
    {
        try await call(
            APIRequest(
                "PATCH", path + Self.writeQuery(isDryRun) + "&force=true",
                contentType: "application/apply-patch+yaml", body: body))
    }

    func patch(operations: JSON, at path: String, isDryRun: Bool = false) async throws(APIFailure)
        -> JSON
    {
        try await call(
            APIRequest(
                "PATCH", path + Self.writeQuery(isDryRun),
                contentType: "application/json-patch+json", body: operations.encoded))
    }

    /// An object that is gone, or whose name another has taken, is no error.
    func delete(
        at path: String, uid: String? = nil, propagation: String = "Background",
        isDryRun: Bool = false
    )
        async throws(APIFailure)
    {
        var options: JSON = [
            "apiVersion": "v1", "kind": "DeleteOptions", "propagationPolicy": .string(propagation),
            "dryRun": isDryRun ? ["All"] : [],
        ]
        options["preconditions"] = uid.map { ["uid": .string($0)] }
        do {
            _ = try await call(
                APIRequest("DELETE", path, contentType: "application/json", body: options.encoded))
        } catch {
            guard error.code == 404 || error.code == 409 else { throw error }
        }
    }

    /// Tries whether an object could be created, if none had its name.
    func tryCreating(_ object: DeclaredObject) async throws(APIFailure) {
        do {
            _ = try await call(
                APIRequest(
                    "POST", object.kind.path(in: object.id.namespace) + Self.writeQuery(true),
                    contentType: "application/json", body: object.document.bytes))
        } catch {
            guard error.code == 409 || ServerRefusal.alreadyAllocated.matches(error) else {
                throw error
            }
        }
    }

    static func writeQuery(_ isDryRun: Bool) -> String {
        "?fieldManager=\(Inventory.manager)&fieldValidation=Strict"
            + (isDryRun ? "&dryRun=All" : "")
    }

    func servedKinds() async throws(APIFailure) -> [MemberKind] {
        var kinds: [MemberKind] = []
        for root in ["/api", "/apis"] {
            var request = APIRequest("GET", root)
            request.headers["accept"] = Self.discoveryType
            kinds += MemberKind.discovered(in: try await call(request))
        }
        return kinds
    }
}

/// The connection of one set. It sends no write after the leadership has ended.
struct SetTransport: APITransport {
    let base: any APITransport
    let mayWrite: @Sendable () -> Bool
    var impersonated: String?

    func send(_ given: APIRequest) async throws(APIFailure) -> any APIAnswer {
        guard !Task.isCancelled, given.method == "GET" || mayWrite() else {
            throw .serviceUnavailable("the controller is stopping")
        }
        var request: APIRequest = given
        if let impersonated { request.headers["impersonate-user"] = impersonated }
        return try await base.send(request)
    }
}

extension Error {
    var text: String { (self as? APIFailure)?.message ?? "\(self)" }
}
