/// How the requests of one Ingress are proxied. Secrets are keys of `IngressTable.secretFiles`.
package struct IngressOptions: Codable, Equatable, Sendable {
    package struct Authentication: Codable, Equatable, Sendable {
        package let secret: String
        package let realm: String
        /// The clients that need no password.
        package let exempt: IngressSources?

        package init(secret: String, realm: String, exempt: IngressSources?) {
            self.secret = secret
            self.realm = realm
            self.exempt = exempt
        }
    }

    package struct BackendTLS: Codable, Equatable, Sendable {
        /// The client certificate and its key, if any, are in the CA's file name with this suffix.
        package static let identitySuffix: String = ".client"

        /// Whether requests that came without TLS go on without it.
        package var followsClient: Bool = false
        package var secret: String?
        package var verifies: Bool = false
        package var verifyDepth: Int?
        /// Nil for `SERVICE.NAMESPACE.svc`.
        package var name: String?
        package var sendsServerName: Bool = false
        package var ciphers: String?
        package var versions: [String]?

        package init() {}
    }

    package var authentication: Authentication?
    package var forwardedPrefix: String?
    package var bodyBytesMax: Int?
    package var connectSeconds: Int?
    package var readSeconds: Int?
    package var sendSeconds: Int?
    package var rewriteTarget: String?
    package var usesHTTP2: Bool = false
    package var tls: BackendTLS?

    package init() {}
}
