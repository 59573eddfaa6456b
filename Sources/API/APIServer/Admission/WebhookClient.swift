internal import CEL
internal import HTTPClient
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import Synchronization

/// Why a webhook or an aggregated API server gave no usable response.
struct CallFailure: Error, CustomStringConvertible {
    var description: String

    init(_ description: String) { self.description = description }
}

/// Reaches the HTTPS servers that a `clientConfig` names, by URL or by Service.
package final class WebhookClient: Sendable {
    struct Endpoint: Sendable {
        /// Scheme, host and port to connect to.
        var origin: String
        var path: String = ""
        /// For a Service: the DNS name that its certificate must have.
        var serverName: String?
        /// How errors show it.
        var url: String
    }

    private static let poolsMax: Int = 256
    private static let responseBytesMax: Int = 64 << 20

    private let store: ObjectStore
    private let pools: Mutex<[[Bytes?]: HTTPConnectionPool]> = Mutex([:])
    private let turn: Atomic<Int> = Atomic(0)

    init(store: ObjectStore) { self.store = store }

    /// Posts a review and returns the response.
    func post(_ review: JSON, to config: JSON, timeoutSeconds: Int64) async throws(CallFailure)
        -> JSON
    {
        let endpoint: Endpoint = try await endpoint(of: config)
        let query: String = "?timeout=\(timeoutSeconds)s"
        let request: HTTPClient.HTTPRequest = HTTPClient.HTTPRequest(
            "POST", endpoint.origin + endpoint.path + query,
            headers: [
                HTTPHeader("Content-Type", "application/json"),
                HTTPHeader("Accept", "application/json"),
            ],
            body: review.encoded, connectTimeout: .seconds(timeoutSeconds),
            timeout: .seconds(timeoutSeconds))
        let status: Int
        let body: Bytes
        do throws(HTTPFailure) {
            let answer: HTTPAnswer = try await send(request, to: endpoint, Self.identity(config))
            status = answer.status
            body = try await answer.body(bytesMax: Self.responseBytesMax)
        } catch {
            let reason: String =
                error == .timedOut ? "context deadline exceeded" : error.description
            throw CallFailure("Post \(GoText.quoted(endpoint.url + query)): \(reason)")
        }
        guard (200...206).contains(status) else {
            let excerpt: String = String(decoding: body.prefix(256), as: UTF8.self).trimmed
            throw CallFailure(
                "the server responded with status \(status): \(GoText.quoted(excerpt))")
        }
        do {
            return try JSON(parsing: body)
        } catch {
            throw CallFailure("the response is not JSON: \(error)")
        }
    }

    /// Trusts the `caBundle` of a configuration, or the system's CAs if it has none.
    static func identity(_ config: JSON) -> HTTPIdentity {
        let bundle: Bytes =
            Base64.decode(AdmissionregistrationV1.WebhookClientConfig(config).caBundle) ?? []
        return HTTPIdentity(authorities: bundle.isEmpty ? nil : bundle)
    }

    func send(
        _ given: HTTPClient.HTTPRequest, to endpoint: Endpoint, _ trust: HTTPIdentity
    ) async throws(HTTPFailure) -> HTTPAnswer {
        var identity: HTTPIdentity = trust
        identity.serverName = endpoint.serverName
        var request: HTTPClient.HTTPRequest = given
        // No proxy of the environment leads into the cluster.
        if endpoint.serverName != nil { request.proxy = "" }
        let key: [Bytes?] = [
            identity.authorities, identity.certificate, endpoint.serverName.map { Bytes($0.utf8) },
            identity.trustsAnyone ? [] : nil,
        ]
        let pool: HTTPConnectionPool = pools.withLock { pools in
            if let known = pools[key] { return known }
            if pools.count >= Self.poolsMax { pools = [:] }
            let fresh: HTTPConnectionPool = HTTPConnectionPool(identity)
            pools[key] = fresh
            return fresh
        }
        return try await pool.send(request)
    }

    /// A Service is reached at one of its ready endpoints, which works without Service rules on
    /// this machine.
    func endpoint(of config: JSON) async throws(CallFailure) -> Endpoint {
        let config = AdmissionregistrationV1.WebhookClientConfig(config)
        guard let service = config.service else {
            let url: String = config.url ?? ""
            guard url.hasPrefix("https://") else {
                throw CallFailure("the URL must start with https://")
            }
            return Endpoint(origin: url, url: url)
        }
        let name: String = service.name
        let namespace: String = service.namespace
        let port = Int64(service.port ?? 443)
        let given: String = service.path ?? ""
        let path: String = given.isEmpty || given.hasPrefix("/") ? given : "/" + given
        let addresses: [String]
        do throws(APIFailure) {
            addresses = try await self.addresses(of: name, in: namespace, port: port)
        } catch {
            throw CallFailure(error.message)
        }
        guard !addresses.isEmpty else {
            throw CallFailure("no endpoints available for service \(GoText.quoted(name))")
        }
        let host: String = "\(name).\(namespace).svc"
        let index: Int = turn.wrappingAdd(1, ordering: .relaxed).oldValue % addresses.count
        return Endpoint(
            origin: "https://" + addresses[index], path: path, serverName: host,
            url: "https://\(host):\(port)\(path)")
    }

    private func addresses(of name: String, in namespace: String, port: Int64)
        async throws(APIFailure) -> [String]
    {
        let services: RegistryKeys = RegistryKeys(
            group: "", resource: "services", isNamespaced: true)
        guard let stored = try await store.object(services.key(namespace: namespace, name: name)),
            let spec = try? CoreV1.Service(JSON(parsing: stored.bytes)).spec
        else { throw .notFound(GroupName("service", group: ""), name) }
        if spec.type == "ExternalName" { return ["\(spec.externalName):\(port)"] }
        guard let exposed = spec.ports.first(where: { $0.port == port })
        else {
            throw .serviceUnavailable(
                "no service port \(port) found for service \(GoText.quoted(name))")
        }
        let slices: RegistryKeys = RegistryKeys(
            group: "discovery.k8s.io", resource: "endpointslices", isNamespaced: true)
        let found: Revised<RangeResponse> = try await store.range(
            RangeRequest(slices.range(namespace: namespace)))
        return found.answer.keyValues.flatMap { keyValue -> [String] in
            guard
                StoredObject(keyValue.value)?.value(at: "metadata.labels")[
                    "kubernetes.io/service-name"] == .string(name),
                let slice = try? DiscoveryV1.EndpointSlice(JSON(parsing: keyValue.value)),
                let number = slice.ports.first(where: { $0.name ?? "" == exposed.name })?.port
            else { return [] }
            return slice.endpoints.filter { $0.conditions.ready != false }.compactMap(
                \.addresses.first
            )
            .map { $0.contains(":") ? "[\($0)]:\(number)" : "\($0):\(number)" }
        }
    }
}
