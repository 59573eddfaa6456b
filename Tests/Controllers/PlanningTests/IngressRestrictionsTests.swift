import Kinds
import Objects
import Primitives
import ResourceModel
import Testing

@Suite struct IngressRestrictionsTests {
    private func read(_ name: String, _ value: String) -> IngressRestrictions {
        let key = name.contains("/") ? name : "nginx.ingress.kubernetes.io/" + name
        return IngressRestrictions(
            of: Resource(["metadata": ["annotations": [key: .string(value)]]]))
    }

    static let meanings: [(String, String, String)] = [
        ("whitelist-source-range", "0.0.0.0/0,::/0", "served"),
        ("whitelist-source-range", "10.0.0.0/33", "closed"),
        ("denylist-source-range", "10.0.0", "closed"),
        ("haproxy.org/deny-list", "patterns/ips", "closed"),
        ("auth-url", "http://login.team.svc:4180/auth", "served"),
        ("auth-url", "https://$host/oauth2/auth", "served"), ("auth-url", "ftp://a", "closed"),
        ("auth-url", "https://login.team.svc/", "closed"),
        ("auth-url", "http://a/$cookie_a", "closed"),
        ("auth-snippet", "return 200;", "closed"), ("limit-rps", "5", "ignored"),
        ("server-alias", "~^a", "ignored"), ("affinity", "ip", "ignored"),
        ("configuration-snippet", "proxy_set_header X-User $remote_user;", "served"),
        ("configuration-snippet", "proxy_set_header X-User $ssl_client_s_dn;", "ignored"),
        ("configuration-snippet", "proxy_set_header $a b;", "closed"), ("auth-url", "", "served"),
        ("never-heard-of", "x", "closed"),
        ("enable-global-auth", "false", "served"), ("enable-modsecurity", "true", "closed"),
        ("cors-allow-origin", "*", "served"), ("proxy-body-size", "8m", "served"),
        ("proxy-body-size", "8Mi", "ignored"),
        ("proxy-body-size", "9223372036854775807g", "ignored"),
        ("proxy-read-timeout", "-1", "ignored"), ("app-root", "/", "ignored"),
        ("auth-type", "basic", "closed"), ("auth-type", "digest", "closed"),
        ("auth-secret", "a", "closed"),
        ("rewrite-target", "/$2", "served"), ("rewrite-target", "/$cookie_a", "closed"),
        ("rewrite-target", "/a\r\nb", "closed"),
        ("ingress.kubernetes.io/rewrite-target", "/", "ignored"),
        ("backend-protocol", "https", "served"), ("backend-protocol", "FCGI", "closed"),
        ("proxy-ssl-verify", "on", "ignored"),
        ("cert-manager.io/issuer", "a", "served"),
        ("server-snippet", "deny all;", "closed"),
        ("server-snippet", "location /a { return 403; }", "closed"),
        ("configuration-snippet", "# it's safe\nmore_set_headers \"A: b; c\";", "ignored"),
        ("configuration-snippet", "add_header a b#c; deny all;", "closed"),
        ("configuration-snippet", "add_header a b'; deny all; add_header a b';", "closed"),
        ("ssl-redirect", "false", "served"), ("ssl-redirect", "True", "redirectedIfHostHasTLS"),
        ("force-ssl-redirect", "true", "redirected"),
        ("kubernetes.io/ingress.allow-http", "false", "refused"),
        ("konghq.com/protocols", "https", "refused"), ("konghq.com/plugins", "a", "closed"),
        ("traefik.ingress.kubernetes.io/router.entrypoints", "web, websecure", "served"),
        ("traefik.ingress.kubernetes.io/router.entrypoints", "websecure", "refused"),
        ("traefik.ingress.kubernetes.io/router.entrypoints", "vpn", "closed"),
        ("traefik.ingress.kubernetes.io/router.tls", "true", "refused"),
        ("traefik.ingress.kubernetes.io/router.tls.options", "mutual", "closed"),
    ]

    @Test(arguments: meanings)
    func `an annotation is judged by its meaning and value`(
        name: String, value: String, expected: String
    ) {
        let found = read(name, value)
        let outcome =
            !found.unenforceable.isEmpty
            ? "closed" : !found.ignored.isEmpty ? "ignored" : "\(found.plainHTTP)"
        #expect(outcome == expected)
        #expect(found.allowed == nil)
    }

    @Test(arguments: [
        ("users", true), ("own/users", true), ("other/users", false), ("../users", false),
    ])
    func `an Ingress names only Secrets of its namespace`(name: String, isValid: Bool) {
        let annotations: JSON = [IngressSecret.annotationPrefix + "auth-secret": .string(name)]
        let ingress = NetworkingV1.Ingress([
            "metadata": ["namespace": "own", "annotations": annotations]
        ])
        #expect(IngressSecret.all(of: ingress).map(\.name) == (isValid ? ["users"] : []))
    }

    @Test(arguments: [
        ("$2y$17$" + String(repeating: "a", count: 53), true),
        ("$2y$31$" + String(repeating: "a", count: 53), false),
        ("$6$rounds=999999999$a$b", false), ("$6$a$b", true), ("$apr1$cut", false),
        ("plain", false), ("", false),
    ])
    func `a password hash has a known form and a bounded cost`(hash: String, isUsable: Bool) {
        let secret = CoreV1.Secret(["data": ["ann": .string(Base64.encode(hash.utf8))]])
        #expect(IngressSecret.Use.passwordMap.fits(secret) == isUsable)
        #expect((IngressSecret.Use.passwordMap.flaw(in: secret) == nil) == isUsable)
    }

    @Test func `a header whose value cannot be computed is still taken from the client`() {
        let found = read("configuration-snippet", "proxy_set_header 'X-User' $ssl_client_s_dn;")
        #expect(found.requestHeaders.map { [$0.name, $0.value] } == [["x-user", ""]])
    }

    @Test(arguments: [
        ("auth-tls-verify-client", "on", true), ("server-snippet", "deny all;", true),
        ("configuration-snippet", "deny all;", false), ("server-snippet", "gzip on;", false),
    ])
    func `some restrictions hold for the whole host`(name: String, value: String, isWide: Bool) {
        #expect((read(name, value).hostWideRefusal != nil) == isWide)
    }

    @Test func `source ranges are addresses or CIDRs`() {
        let expected: [ClosedRange<UInt32>] = [7...7, 256...511]
        #expect(
            read("allowlist-source-range", "0.0.1.9/24, 0.0.0.7,0.0.1.0/25").allowed == expected)
        #expect(read("allowlist-source-range", "::/0").allowed?.isEmpty == true)
        #expect(read("denylist-source-range", "0.0.0.0/0").denied == [0...UInt32.max])
    }
}
