internal import ResourceModel

/// ingress-nginx's forward authentication: another service is asked about each request.
package struct IngressDelegation: Sendable {
    package enum Server: Equatable, Sendable {
        case service(namespace: String, name: String, port: Int)
        /// A host that the Ingress serves itself; nil for that of the request.
        case ingress(host: String?)
    }

    /// Nil without forward authentication.
    package private(set) var server: Server?
    /// The path and query of the check.
    package private(set) var target: String = "/"
    package private(set) var method: String = "GET"
    package private(set) var signIn: String?
    package private(set) var signInParameter: String = "rd"
    /// The headers of the service's response that the backend gets, in lower case.
    package private(set) var responseHeaders: [String] = []
    package private(set) var requestHeaders: [IngressHeader] = []

    /// - Returns: nil for an annotation that is none of these.
    mutating func read(_ name: String, _ value: String) -> IngressSettings.Verdict? {
        let isURL: Bool = IngressHeader.isTemplate(value) && !value.contains(" ")
        switch name {
        case "auth-url":
            guard isURL, read(url: value) else {
                return .unenforceable(
                    expected:
                        "http://SERVICE.NAMESPACE.svc:PORT/PATH, or a URL that this Ingress controller serves"
                )
            }
        case "auth-method":
            method = value.uppercased()
            return ["GET", "HEAD", "POST"].contains(method)
                ? .honoured : .unenforceable(expected: "GET, HEAD or POST")
        case "auth-signin":
            guard isURL else { return .ignored }
            signIn = value
        case "auth-signin-redirect-param":
            guard IngressHeader.isName(value) else { return .ignored }
            signInParameter = value
        case "auth-response-headers":
            responseHeaders = value.lowercased().split { $0 == "," || $0 == " " }.map(String.init)
            return responseHeaders.count <= 100 && responseHeaders.allSatisfy(IngressHeader.isName)
                ? .honoured : .unenforceable(expected: "up to 100 names of headers")
        case _ where name.hasPrefix("auth-cache-") || name.hasPrefix("auth-keepalive"):
            return .ignored
        default: return nil
        }
        return .honoured
    }

    /// - Returns: false unless the snippet only sets headers of the check.
    mutating func read(snippet text: String) -> Bool {
        guard let snippet = NginxSnippet(text), !snippet.isPartlyIgnored else { return false }
        requestHeaders = snippet.headers
        return true
    }

    private mutating func read(url: String) -> Bool {
        guard let scheme = ["http://", "https://"].first(where: url.hasPrefix) else { return false }
        let rest: Substring = url.dropFirst(scheme.count)
        let authority: Substring = rest.prefix { $0 != "/" && $0 != "?" }
        let path: Substring = rest.dropFirst(authority.count)
        target = path.hasPrefix("/") ? String(path) : "/" + path
        let host: String = authority.prefix { $0 != ":" }.lowercased()
        let port: Int? =
            host.count == authority.count ? 80 : Int(authority.dropFirst(host.count + 1))
        let labels: [String] = host.split(separator: ".").map(String.init)
        if ["$host", "$http_host", "$best_http_host"].contains(host) {
            server = .ingress(host: nil)
        } else if !NameRule.dns1123Subdomain.allows(host) {
            return false
        } else if [["svc"], ["svc", "cluster", "local"]].contains(Array(labels.dropFirst(2))) {
            guard scheme == "http://", let port else { return false }
            server = .service(namespace: labels[1], name: labels[0], port: port)
        } else {
            server = .ingress(host: host)
        }
        return true
    }
}
