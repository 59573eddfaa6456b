/// Everything a gateway needs to serve without the API server. It is stored as JSON
/// (docs/formats/models.md), so a new field must be optional.
package struct GatewayConfiguration: Codable, Equatable, Sendable {
    package var listeners: [GatewayListener] = []
    /// By `NAMESPACE/NAME` of the Service.
    package var routes: [String: Route] = [:]
    package var ingress: IngressTable?

    package init() {}
}

package struct GatewayListener: Codable, Hashable, Sendable {
    package enum Target: Codable, Hashable, Sendable {
        case route(key: String, port: String)
        /// Routes by the `model` field of the body to the models of one namespace.
        case openAI(namespace: String)
        case ingress(usesTLS: Bool)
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
package struct Route: Codable, Equatable, Sendable {
    package var namespace: String = ""
    package var name: String = ""
    /// Nil for a plain Service behind an Ingress.
    package var model: String?
    /// The port that the OpenAI-style endpoint leads to.
    package var mainPort: String = "http"
    /// Ports that speak HTTP/2 without TLS to every request, not only to gRPC calls.
    package var http2Ports: [String] = []
    /// Weights by revision. A revision that is not listed gets nothing.
    package var shares: [String: Int] = [:]
    package var replicas: [Replica] = []
    package var timeoutSeconds: Int?
    /// Requests that may wait while no replica is ready; 0 refuses them at once.
    package var queueLimit: Int = 0
    package var queueSeconds: Int = 0
    package var trial: Trial?

    package init() {}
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

/// A new revision that is being compared with the stable one.
package struct Trial: Codable, Equatable, Sendable {
    /// Counting starts again when this changes.
    package var id: String
    package var candidate: String
    package var stable: String
    /// Whether the candidate gets copies of the stable revision's requests.
    package var shadows: Bool = false
    package var margins: RolloutMargins = RolloutMargins()

    package init(id: String, candidate: String, stable: String) {
        self.id = id
        self.candidate = candidate
        self.stable = stable
    }
}
