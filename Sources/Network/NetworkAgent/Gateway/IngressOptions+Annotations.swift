internal import GatewayModel
internal import Kinds
internal import Planning

extension IngressOptions {
    init(_ restrictions: IngressRestrictions) {
        self.init()
        let settings: IngressSettings = restrictions.settings
        authentication = settings.passwords.map {
            Authentication(
                secret: $0.id, realm: settings.realm,
                exempt: settings.satisfiesAny
                    ? IngressSources(allowed: restrictions.allowed, denied: []) : nil)
        }
        if !restrictions.requestHeaders.isEmpty {
            requestHeaders = Dictionary(restrictions.requestHeaders.map { ($0.name, $0.value) }) {
                $1
            }
        }
        add(settings.site)
        add(settings.delegation)
        rewriteTarget = settings.rewriteTarget
        forwardedPrefix = settings.forwardedPrefix
        bodyBytesMax = settings.bodyBytesMax
        connectSeconds = settings.connectSeconds
        readSeconds = settings.readSeconds
        sendSeconds = settings.sendSeconds
        usesHTTP2 = [.grpc, .grpcs].contains(settings.backendProtocol)
        guard settings.backendProtocol.mayUseTLS else { return }
        var backend = BackendTLS()
        backend.followsClient = settings.backendProtocol == .automatic
        backend.secret = settings.backendSecret?.id
        backend.verifies = settings.verifiesBackend
        backend.verifyDepth = settings.verifyDepth
        backend.name = settings.backendName
        backend.sendsServerName = settings.sendsServerName
        backend.ciphers = settings.ciphers
        backend.versions = settings.tlsVersions
        tls = backend
    }

    private mutating func add(_ site: IngressSite) {
        if let location = site.redirect {
            (redirect, redirectStatus) = (location, site.redirectStatus)
        }
        if site.allowsCORS { cors = CORS(origins: site.corsOrigins, headers: site.corsHeaders) }
        guard site.hasAffinity else { return }
        cookieName = site.cookieName
        cookieAttributes = site.cookieAttributes.sorted(by: <).map {
            $0.value.isEmpty ? $0.key : "\($0.key)=\($0.value)"
        }
    }

    /// The caller adds the route of a Service.
    private mutating func add(_ given: IngressDelegation) {
        guard let server = given.server else { return }
        var check = Delegation()
        switch server {
        case .service(let namespace, let name, _): check.host = "\(name).\(namespace).svc"
        case .ingress(let host): check.host = host
        }
        (check.method, check.target) = (given.method, given.target)
        check.responseHeaders = given.responseHeaders
        check.requestHeaders = Dictionary(given.requestHeaders.map { ($0.name, $0.value) }) { $1 }
        check.signIn = given.signIn.map { url in
            let parameter: String = given.signInParameter + "="
            guard !url.contains("?" + parameter), !url.contains("&" + parameter) else { return url }
            return url + (url.contains("?") ? "&" : "?") + parameter
                + "$scheme://$http_host$escaped_request_uri"
        }
        delegation = check
        authentication = authentication ?? Authentication(secret: "", realm: "", exempt: nil)
    }
}
