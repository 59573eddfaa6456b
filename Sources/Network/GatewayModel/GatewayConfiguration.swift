package import JSONModel

/// Everything a gateway needs to serve without the API server. It is stored as JSON
/// (docs/internals/formats/models.md), so a new field must be optional.
package struct GatewayConfiguration: Codable, Equatable, Sendable {
    package var listeners: [GatewayListener] = []
    /// By `NAMESPACE/NAME` of the Service.
    package var routes: [String: Route] = [:]
    package var ingress: IngressTable?
    /// Nil while the cluster has no NetworkPolicy.
    package var clients: ClientPolicy?
    /// Nil without a pod network.
    package var peers: PeerNetwork?
    /// Whether requests through the Ingress are logged.
    package var logsRequests: Bool?
    /// The front proxies whose `X-Forwarded-` headers the Ingress believes.
    package var trustedProxies: IngressSources?

    package init() {}
}

package struct GatewayListener: Codable, Hashable, Sendable {
    package enum Target: Codable, Hashable, Sendable {
        case route(key: String, port: String)
        /// The gateway's extension chooses among the routes of one namespace.
        case namespace(namespace: String)
        case ingress(usesTLS: Bool)

        private enum CodingKeys: String, CodingKey {
            case route, ingress
            case namespace = "openAI"
        }
    }

    package var address: String
    package var port: Int
    package var target: Target

    package init(address: String, port: Int, target: Target) {
        self.address = address
        self.port = port
        self.target = target
    }

    package var place: String { "\(address):\(port)" }
}

/// How the requests to one Service are shared among its replicas.
package struct Route: Equatable, Sendable {
    package var namespace: String = ""
    package var name: String = ""
    /// The port that a namespace's entry leads to.
    package var mainPort: String = "http"
    /// Ports that speak HTTP/2 without TLS to every request, not only to gRPC calls.
    package var http2Ports: [String] = []
    /// Weights by revision. A revision that is not listed gets nothing.
    package var shares: [String: Int] = [:]
    package var replicas: [Replica] = []
    package var timeoutSeconds: Int?
    /// The most requests that all gateways have at one replica; others wait in their queues.
    package var concurrencyLimit: Int?
    package var backlog: Backlog.Settings?
    /// A pod of this node that the gateway's extension sends requests of its own to.
    package var callee: Replica?
    /// Requests that may wait while no replica is ready; 0 refuses them at once.
    package var queueLimit: Int = 0
    package var queueSeconds: Int = 0
    /// The settings of the gateway's extension; empty for a plain Service behind an Ingress.
    package var policy: JSON = .emptyObject

    package init() {}
}

/// The members of `policy` stand beside the others.
extension Route: Codable {
    private enum CodingKeys: String, CodingKey {
        case namespace, name, mainPort, http2Ports, shares, replicas, timeoutSeconds, queueLimit
        case queueSeconds, concurrencyLimit, backlog, callee
    }

    package init(from decoder: any Decoder) throws {
        let values: KeyedDecodingContainer<CodingKeys> = try decoder.container(
            keyedBy: CodingKeys.self)
        namespace = try values.decode(String.self, forKey: .namespace)
        name = try values.decode(String.self, forKey: .name)
        mainPort = try values.decode(String.self, forKey: .mainPort)
        http2Ports = try values.decode([String].self, forKey: .http2Ports)
        shares = try values.decode([String: Int].self, forKey: .shares)
        replicas = try values.decode([Replica].self, forKey: .replicas)
        timeoutSeconds = try values.decodeIfPresent(Int.self, forKey: .timeoutSeconds)
        concurrencyLimit = try values.decodeIfPresent(Int.self, forKey: .concurrencyLimit)
        backlog = try values.decodeIfPresent(Backlog.Settings.self, forKey: .backlog)
        callee = try values.decodeIfPresent(Replica.self, forKey: .callee)
        queueLimit = try values.decode(Int.self, forKey: .queueLimit)
        queueSeconds = try values.decode(Int.self, forKey: .queueSeconds)
        policy = try CodableJSON(from: decoder).json
        for key in values.allKeys { policy[key.rawValue] = nil }
    }

    package func encode(to encoder: any Encoder) throws {
        var values: KeyedEncodingContainer<CodingKeys> = encoder.container(keyedBy: CodingKeys.self)
        try values.encode(namespace, forKey: .namespace)
        try values.encode(name, forKey: .name)
        try values.encode(mainPort, forKey: .mainPort)
        try values.encode(http2Ports, forKey: .http2Ports)
        try values.encode(shares, forKey: .shares)
        try values.encode(replicas, forKey: .replicas)
        try values.encodeIfPresent(timeoutSeconds, forKey: .timeoutSeconds)
        try values.encodeIfPresent(concurrencyLimit, forKey: .concurrencyLimit)
        try values.encodeIfPresent(backlog, forKey: .backlog)
        try values.encodeIfPresent(callee, forKey: .callee)
        try values.encode(queueLimit, forKey: .queueLimit)
        try values.encode(queueSeconds, forKey: .queueSeconds)
        try CodableJSON(policy).encode(to: encoder)
    }
}

package struct Replica: Codable, Equatable, Sendable {
    package var address: String
    package var revision: String
    /// Port numbers by the Service's port names.
    package var ports: [String: Int]

    package init(address: String, revision: String, ports: [String: Int]) {
        self.address = address
        self.revision = revision
        self.ports = ports
    }
}
