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

    /// Forward authentication. Its texts may have the variables of `IngressVariables`.
    package struct Delegation: Codable, Equatable, Sendable {
        /// The Service that is asked; nil if the check goes through the Ingress's own rules.
        package var service: GatewayListener.Target?
        /// Nil for that of the request.
        package var host: String?
        package var method: String = "GET"
        package var target: String = "/"
        package var signIn: String?
        package var requestHeaders: [String: String] = [:]
        package var responseHeaders: [String] = []

        package init() {}
    }

    package struct CORS: Codable, Equatable, Sendable {
        package let origins: [String]
        package let headers: [String: String]

        package init(origins: [String], headers: [String: String]) {
            self.origins = origins
            self.headers = headers
        }

        /// The value of `Access-Control-Allow-Origin`; nil if the origin is not allowed. A `*` in a host stands for one label.
        package func allowedOrigin(_ origin: String?) -> String? {
            if origins.contains("*") { return "*" }
            guard let given = origin?.lowercased() else { return nil }
            let isAllowed: Bool = origins.contains { pattern in
                let parts: [Substring] = pattern.split(
                    separator: "*", omittingEmptySubsequences: false)
                guard parts.count == 2 else { return pattern == given }
                let label: Substring = given.dropFirst(parts[0].count).dropLast(parts[1].count)
                return given.hasPrefix(parts[0]) && given.hasSuffix(parts[1]) && !label.isEmpty
                    && label.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") }
            }
            return isAllowed ? origin : nil
        }
    }

    /// With a `delegation` and no passwords, its Secret is empty. An older gateway then serves nobody.
    package var authentication: Authentication?
    package var delegation: Delegation?
    /// They replace the client's. An empty one is only removed.
    package var requestHeaders: [String: String]?
    package var redirect: String?
    package var redirectStatus: Int?
    package var cors: CORS?
    /// The name of the cookie that keeps a client at one replica.
    package var cookieName: String?
    package var cookieAttributes: [String]?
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
