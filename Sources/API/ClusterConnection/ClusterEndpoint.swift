package import HTTPClient

/// Where a cluster is, and who one is there.
package struct ClusterEndpoint: Sendable {
    /// The address, without a path behind it as a rule.
    package var server: String
    /// All servers of the cluster, `server` among them; empty if only that is to be used.
    package var servers: [String] = []
    /// The address of the proxy that leads there; nil for what the environment says.
    package var proxy: String?
    /// Certificates of both sides.
    package var identity = HTTPIdentity()
    /// What goes with each request: credentials.
    package var headers: [HTTPHeader] = []
    /// Replaces the token in `headers` or the certificate in `identity` as they rotate.
    package var credentials: CredentialCache?
    /// Where objects are that name no namespace.
    package var namespace = "default"
    /// The name of the context in its file; empty without one.
    package var contextName = ""
    /// The kubeconfig that defines that context, or else the first one; nil without one.
    package var file: String?
    /// The server's data directory, if `keelson up` added the context on this machine.
    package var dataDirectory: String?
    /// Whether a token or password is configured, but not sent because the server has no TLS.
    package var withholdsCredentials: Bool = false
    /// Whether each response is logged, without headers or bodies, which may hold credentials.
    package var isVerbose: Bool = false

    package var usesTLS: Bool { server.lowercased().hasPrefix("https://") }

    /// Knows nothing but the address; `https` unless it says otherwise.
    package init(server: String) {
        let address = server.contains("://") ? server : "https://" + server
        self.server = String(address.reversed().drop { $0 == "/" }.reversed())
    }

    /// Whether a URL leads to the machine that uses it.
    package static func isLoopback(_ url: String) -> Bool {
        let place: String = ClusterEndpoint(server: url).place
        return place == "localhost" || ["127.", "localhost:", "[::1]", "0.0.0.0"].contains(where: place.hasPrefix)
    }

    /// The file and the context, for messages; empty without a file.
    package var source: String {
        file.map { "kubeconfig \($0)" + (contextName.isEmpty ? "" : ", context \(contextName)") } ?? ""
    }

    /// The host and port, for messages.
    package var place: String {
        let behind = server.split(separator: "://", maxSplits: 1).last ?? ""
        return String(behind.prefix { $0 != "/" })
    }
}
