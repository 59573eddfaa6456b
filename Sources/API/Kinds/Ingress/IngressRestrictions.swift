package import Objects
internal import ResourceModel

/// Whom an Ingress may serve, by its annotations.
package struct IngressRestrictions: Sendable {
    /// What a request without TLS gets. Of two annotations the stricter holds.
    package enum PlainHTTP: Comparable, Sendable {
        case served, redirectedIfHostHasTLS, redirected, refused
    }

    /// IPv4 addresses as numbers; nil for any client.
    package private(set) var allowed: [ClosedRange<UInt32>]?
    package private(set) var denied: [ClosedRange<UInt32>] = []
    package private(set) var plainHTTP: PlainHTTP = .served
    /// The annotations that have no effect.
    package private(set) var ignored: [String] = []
    /// The annotations that may restrict access in a way that the gateway lacks. With any, no client is served.
    package private(set) var unenforceable: [String] = []
    package private(set) var settings = IngressSettings()
    /// What the snippets set on the way to the backend.
    package private(set) var requestHeaders: [IngressHeader] = []
    /// Why a path that is meant as a regular expression cannot be matched as one.
    package private(set) var invalidPath: String?
    /// What each unenforceable setting should have been.
    private var expectations: [String: String] = [:]

    /// Why no client is served; nil if all annotations can be enforced.
    package var refusal: String? {
        unenforceable.first.map { key in
            "The gateway cannot enforce the annotation \(key), so the rules respond with 403"
                + (hostWideRefusal == nil ? "" : ", and so do all others of their hosts")
                + (expectations[key].map { ": expected \($0)" }
                    ?? ". If you need it, install Traefik")
        }
    }

    private static let switches: [String: Bool] = [
        "true": true, "on": true, "1": true, "enabled": true, "false": false, "off": false,
        "0": false, "disabled": false,
    ]
    /// The beginnings of the names that hold for all paths of a host in ingress-nginx, whichever Ingress has them.
    private static let hostWideFamilies: [String] = [
        "auth-tls-", "server-snippet", "ssl-passthrough", "tls-passthrough",
    ]
    /// The parts of names that only size a buffer or a timeout.
    private static let quietWords: [String] = ["buffer", "timeout", "temp-file-size", "keepalive"]

    /// The unenforceable annotation that closes the other Ingresses of its hosts too.
    package var hostWideRefusal: String? {
        unenforceable.first { key in Self.hostWideFamilies.contains { key.contains("/" + $0) } }
    }

    /// Whether some client is refused, or has to sign in.
    package var isProtected: Bool {
        allowed != nil || !denied.isEmpty || !unenforceable.isEmpty || settings.passwords != nil
            || settings.delegation.server != nil
    }

    /// Names the annotations without effect, apart from buffers and timeouts; nil if there are none.
    package var ignoredNotice: String? {
        let keys: [String] = ignored.filter { key in !Self.quietWords.contains { key.contains($0) }
        }
        return keys.isEmpty
            ? nil
            : "The built-in Ingress ignores all or part of \(keys.prefix(10).joined(separator: ", ")). If you need that, install Traefik"
    }

    /// For `apply`. An Ingress of another class has a controller of its own.
    static func warnings(for ingress: Resource) -> [String] {
        let name: String? =
            NetworkingV1.Ingress(ingress.json).spec.ingressClassName
            ?? ingress.annotation("kubernetes.io/ingress.class")
        guard [nil, "keelson", "nginx"].contains(name) else { return [] }
        let found = IngressRestrictions(of: ingress)
        return [found.refusal, found.invalidPath, found.ignoredNotice].compactMap(\.self)
    }

    package init(of resource: Resource) {
        let ingress = NetworkingV1.Ingress(resource.json)
        for key in ingress.metadata.annotations.entries.map(\.key).sorted() {
            guard let meaning = IngressAnnotation(key: key) else { continue }
            switch settings.read(key, of: ingress) {
            case .honoured: break
            case .ignored: ignored.append(key)
            case .unenforceable(let expected):
                unenforceable.append(key)
                expectations[key] = expected
            case nil:
                if !read(ingress.annotation(key) ?? "", as: meaning, key: key) {
                    unenforceable.append(key)
                }
            }
        }
        for path in ingress.spec.rules.flatMap({ $0.http?.paths ?? [] }).map(\.path)
        where settings.isRegex(path) {
            guard let flaw = IngressSettings.flaw(inRegex: path) else { continue }
            invalidPath =
                "The path \(GoText.quoted(String(path.prefix(100)))) is not served, because it is not a usable RE2 expression: \(flaw)"
            break
        }
    }

    /// - Returns: false if it cannot be enforced.
    private mutating func read(_ value: String, as meaning: IngressAnnotation, key: String) -> Bool
    {
        let words: [String] = value.lowercased().split { $0 == "," || $0.isWhitespace }.map(
            String.init)
        // Charts write an empty value for a setting that is left out.
        guard !words.isEmpty else { return true }
        let isOn: Bool? = words.count == 1 ? Self.switches[words[0]] : nil
        switch meaning {
        case .allowedSources:
            guard let ranges = Self.ranges(words) else { return false }
            guard !ranges.contains(0...UInt32.max) else { break }
            allowed = (allowed ?? [0...UInt32.max]).flatMap { earlier in
                ranges.filter { $0.overlaps(earlier) }.map { $0.clamped(to: earlier) }
            }
        case .deniedSources:
            guard let ranges = Self.ranges(words) else { return false }
            denied += ranges
        case .redirect: if isOn != false { plainHTTP = max(plainHTTP, .redirectedIfHostHasTLS) }
        case .forcedRedirect: if isOn != false { plainHTTP = max(plainHTTP, .redirected) }
        case .tlsOnly: if isOn != false { plainHTTP = .refused }
        case .allowsHTTP: if isOn != true { plainHTTP = .refused }
        case .entryPoints:
            guard Set(words).isDisjoint(with: ["web", "http", "grpc"]) else { break }
            plainHTTP = .refused
            // A listener of another name may be on a private network.
            return !Set(words).isDisjoint(with: ["websecure", "https", "grpcs"])
        case .snippet:
            guard let snippet = NginxSnippet(value) else { return false }
            requestHeaders += snippet.headers
            if snippet.isPartlyIgnored { ignored.append(key) }
        case .restriction: return isOn == false || words == ["internet-facing"]
        case .tuning: ignored.append(key)
        case .unknown: return false
        }
        return true
    }

    /// Nil if a word is neither an address nor a CIDR, or if there are over 1,000. Those of IPv6 match no client.
    private static func ranges(_ words: [String]) -> [ClosedRange<UInt32>]? {
        guard words.count <= 1_000 else { return nil }
        var found: Set<ClosedRange<UInt32>> = []
        for word in words {
            let address: Substring = word.prefix { $0 != "/" }
            if address.count(where: { $0 == ":" }) >= 2,
                address.allSatisfy({ $0 == ":" || $0.isHexDigit })
            {
                continue
            }
            let octets: [UInt8?] = address.split(separator: ".", omittingEmptySubsequences: false)
                .map { UInt8($0) }
            let length: UInt8? = address == word ? 32 : UInt8(word.dropFirst(address.count + 1))
            guard octets.count == 4, !octets.contains(nil), let length, length <= 32 else {
                return nil
            }
            let number: UInt32 = octets.reduce(0) { $0 << 8 | UInt32($1 ?? 0) }
            let hosts: UInt32 = UInt32.max >> length
            found.insert((number & ~hosts)...(number | hosts))
        }
        // Two CIDRs are disjoint or nested, and only the outer one is kept.
        return found.sorted { ($0.lowerBound, $1.upperBound) < ($1.lowerBound, $0.upperBound) }
            .reduce(into: [ClosedRange<UInt32>]()) {
                if $0.last?.overlaps($1) != true { $0.append($1) }
            }
    }
}

extension Strategy {
    var warningOfAnnotations: Strategy {
        var strategy: Strategy = self
        strategy.warnings = { object, _ in IngressRestrictions.warnings(for: Resource(object)) }
        return strategy
    }
}
