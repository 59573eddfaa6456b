/// What an annotation for another Ingress controller means (docs/guides/INGRESS.md), unless
/// `IngressSettings` implements it.
enum IngressAnnotation: Sendable {
    case allowedSources
    case deniedSources
    /// If true, HTTP is redirected for hosts that have TLS.
    case redirect
    /// If true, HTTP is redirected for all hosts.
    case forcedRedirect
    /// If true, HTTP is not served.
    case tlsOnly
    /// If false, HTTP is not served.
    case allowsHTTP
    /// A list of listeners or protocols.
    case entryPoints
    /// Directives of nginx.
    case snippet
    /// A restriction that the gateway lacks, unless its value turns it off.
    case restriction
    /// It does not decide who is served.
    case tuning
    /// Authentication, middleware, and all that the table lacks.
    case unknown

    /// Nil for an annotation that is not meant for an Ingress controller.
    init?(key: String) {
        let parts: [String] = key.utf8.split(separator: 0x2F).map {
            String(decoding: $0, as: UTF8.self)
        }
        if let meaning = Self.byKey[key] {
            self = meaning
        } else if parts.count == 2,
            Self.domains.contains(where: { parts[0] == $0 || parts[0].hasSuffix("." + $0) })
        {
            self =
                Self.byName[parts[1]]
                ?? (Self.tuningFamilies.contains { parts[1].hasPrefix($0) } ? .tuning : .unknown)
        } else {
            return nil
        }
    }

    private static let domains: [String] = [
        "ingress.kubernetes.io", "nginx.org", "nginx.com", "appprotect.f5.com", "haproxy.org",
        "haproxy.com", "haproxy-ingress.github.io",
        "haproxy.router.openshift.io", "konghq.com", "projectcontour.io", "apisix.apache.org",
        "ingress.cilium.io", "ingress.pomerium.io",
    ]

    /// Those of domains that have other uses too.
    private static let byKey: [String: IngressAnnotation] = [
        "kubernetes.io/ingress.allow-http": .allowsHTTP, "zalando.org/skipper-filter": .unknown,
        "zalando.org/skipper-predicate": .unknown,
    ]

    /// The controllers have copied names from each other, so a name means the same in all their domains.
    private static let names: [IngressAnnotation: [String]] = [
        .allowedSources: [
            "whitelist-source-range", "allowlist-source-range", "whitelist", "allow-list",
            "inbound-cidrs",
        ],
        .deniedSources: [
            "denylist-source-range", "blocklist-source-range", "blacklist", "deny-list",
        ],
        .redirect: ["ssl-redirect"],
        .forcedRedirect: [
            "force-ssl-redirect", "redirect-to-https", "http-to-https", "force-https",
        ],
        .tlsOnly: ["router.tls"],
        .allowsHTTP: ["allow-http"],
        .entryPoints: ["router.entrypoints", "frontend-entry-points", "protocols"],
        .snippet: [
            "server-snippet", "configuration-snippet", "server-snippets", "location-snippets",
        ],
        .restriction: [
            "enable-modsecurity", "enable-owasp-core-rules", "enable-global-auth",
            "auth-tls-verify-client", "ssl-passthrough", "tls-passthrough", "scheme",
        ],
        .tuning: [
            "add-base-url", "app-root", "backend-protocol", "backends", "balance-algorithm",
            "certificate-arn", "check", "connection-proxy-header",
            "cookie-persistence", "custom-headers", "custom-http-errors", "default-backend",
            "enable-access-log", "enable-cors",
            "enable-opentelemetry", "enable-opentracing", "enable-rewrite-log", "enable-websocket",
            "fail-timeout", "forwarded-for", "from-to-www-redirect",
            "group.name", "group.order", "grpc-services", "http2-push-preload",
            "https-redirect-status-code", "keepalive", "lb-method", "load-balance",
            "max-conns", "max-fails", "mergeable-ingress-type", "num-retries", "path-rewrite",
            "preserve-host", "preserve-trailing-slash", "protocol",
            "request-timeout", "response-timeout", "retry-on", "rewrite-target", "rewrites",
            "router.pathmatcher", "router.priority",
            "router.tls.certresolver", "rule-type", "satisfy", "secure-backends", "server-alias",
            "server-proto", "server-ssl", "server-tokens", "service-upstream",
            "ssl-ciphers", "ssl-policy", "ssl-prefer-server-ciphers", "ssl-redirect-code",
            "ssl-redirect-port", "ssl-services", "strip-path", "success-codes",
            "tags", "target-type", "use-port-in-redirects", "use-regex", "x-forwarded-prefix",
        ],
    ]

    /// The beginnings of further names that mean `tuning`.
    private static let tuningFamilies: [String] = [
        "affinity", "canary", "client-body-", "client-max-", "cors-", "fastcgi-", "health", "hsts",
        "limit-", "mirror-", "opentelemetry-", "opentracing-",
        "permanent-redirect", "proxy-", "rate-limit", "router.observability.",
        "router.tls.domains.", "service.", "session-cookie-",
        "temporal-redirect", "timeout", "upstream-", "websocket-",
    ]

    private static let byName: [String: IngressAnnotation] = Dictionary(
        uniqueKeysWithValues: names.flatMap { meaning, list in list.map { ($0, meaning) } })
}
