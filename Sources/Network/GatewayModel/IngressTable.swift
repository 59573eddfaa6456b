internal import RegularExpressions

/// The rules of all Ingresses, matched as the Ingress API specifies.
package struct IngressTable: Codable, Equatable, Sendable {
    package struct Rule: Codable, Equatable, Sendable {
        /// Empty for any host; `*.example.com` matches exactly one more label.
        package var host: String
        /// Empty for a default backend.
        package var path: String
        package var isExact: Bool
        package var target: GatewayListener.Target
        /// That of its Ingress.
        package var namespace: String?
        /// Set if the rule refuses all clients but its `sources`.
        package var refusal: Refusal?
        /// The clients that the rule serves, or that a refusing rule leaves to the next one.
        package var sources: IngressSources?
        /// Nil if requests without TLS are served.
        package var plainHTTP: PlainHTTP?
        /// An index into `regexes`. The expression replaces `path`, which is then for older gateways.
        package var regex: Int?
        /// An index into `options`. A rule with a password also has a `refusal`, so that an older
        /// gateway, which drops this field, serves nobody.
        package var options: Int?

        package var refuses: Bool { refusal != nil && options == nil }

        package init(host: String, path: String, isExact: Bool, target: GatewayListener.Target) {
            self.host = host
            self.path = path
            self.isExact = isExact
            self.target = target
        }

        /// Makes the rule refuse. A path that another controller could read as a regular
        /// expression is cut to the text that all its matches begin with.
        package mutating func withhold(isPattern: Bool) {
            let text: [UInt8] = Array(path.utf8)
            let special: String = isPattern ? "^$.*+?()[]{}|\\" : "^$*+?()[]{}|\\"
            guard !isExact, isPattern || text.contains(where: special.utf8.contains) else {
                refusal = .path
                return
            }
            var literal: ArraySlice<UInt8> = text.prefix { !"^$.*+?()[]{}|\\".utf8.contains($0) }
            if let next = text.dropFirst(literal.count).first, "*?{".utf8.contains(next) {
                literal = literal.dropLast()
            }
            // An alternative outside parentheses has a start of its own.
            var depth: Int = 0
            for byte in text {
                depth += byte == UInt8(ascii: "(") ? 1 : byte == UInt8(ascii: ")") ? -1 : 0
                if byte == UInt8(ascii: "|"), depth == 0 { literal = [] }
            }
            (path, refusal) = (
                literal.isEmpty ? "/" : String(decoding: literal, as: UTF8.self), .pattern
            )
        }
    }

    package enum PlainHTTP: String, Codable, Sendable {
        case redirected, refused
    }

    package enum Refusal: String, Codable, Sendable {
        /// The rule matches by its path type.
        case path
        /// The path is the literal start of a pattern, so it matches within a segment too.
        case pattern
    }

    /// Of two equal rules the first wins.
    package var rules: [Rule] = []
    /// Paths of PEM files with a certificate chain and its key, by host pattern.
    package var certificates: [String: String] = [:]
    /// The namespaces whose rules may serve a host pattern; any, for one that is not listed.
    package var tenants: [String: [String]]?
    /// Paths that match case-insensitively at the start of a request's path.
    package var regexes: [String]?
    package var options: [IngressOptions]?
    /// The files of the Secrets that `options` name. A rule whose file is missing responds with 503.
    package var secretFiles: [String: String]?
    /// Where `/` is redirected to, by host pattern.
    package var appRoots: [String: String]?
    /// By host pattern, the host whose rules and certificate serve it.
    package var aliases: [String: String]?
    /// By host, the one to which its clients are redirected.
    package var hostRedirects: [String: String]?

    package init() {}

    /// A client that names no known host gets the first certificate.
    package func certificate(for host: String) -> String? {
        namedCertificate(for: host) ?? certificates[""]
            ?? certificates.min { $0.key < $1.key }?.value
    }

    /// The certificate of a TLS section that names the host, as opposed to a default.
    package func namedCertificate(for host: String) -> String? {
        let own: [String] = Self.patterns(of: host)
        let main: String = hostRedirects?[own[0]] ?? canonical(host)
        return (own + Self.patterns(of: main)).lazy.filter { !$0.isEmpty }
            .compactMap { certificates[$0] }.first
    }

    /// The host whose rules serve a request. One that has rules or an owner of its own is no alias.
    package func canonical(_ host: String) -> String {
        guard let aliases else { return host }
        for pattern in Self.patterns(of: host) {
            if let main = aliases[pattern] { return main }
            if tenants?[pattern] != nil { break }
        }
        return host
    }

    /// The most specific first.
    package static func patterns(of authority: String) -> [String] {
        let host: String = name(in: authority)
        return wildcard(for: host).map { [host, $0, ""] } ?? [host, ""]
    }

    /// In lower case, and without a port or a last dot.
    fileprivate static func name(in authority: String) -> String {
        var name: Substring.UTF8View = authority[...].utf8.prefix { $0 != UInt8(ascii: ":") }
        if name.last == UInt8(ascii: ".") { name = name.dropLast() }
        var host: String = String(Substring(name))
        if host.utf8.contains(where: { $0 >= 0x80 || (0x41...0x5A).contains($0) }) {
            host = host.lowercased()
        }
        return host
    }

    fileprivate static func wildcard(for host: String) -> String? {
        host.utf8.firstIndex(of: UInt8(ascii: ".")).map {
            "*" + String(Substring(host.utf8[$0...]))
        }
    }
}

/// An `IngressTable` prepared for requests.
package final class IngressMatcher: Sendable {
    private struct Entry {
        var rule: IngressTable.Rule
        /// Normalised; for a prefix without its last slash.
        var path: [UInt8]
        /// The higher wins.
        var rank: (length: Int, kind: Int)
        var regex: RegularExpression?

        init(_ rule: IngressTable.Rule) {
            self.rule = rule
            // A rule may hold a % that is no escape.
            let normal: RequestPath? =
                (try? RequestPath(rule.path))
                ?? (try? RequestPath(
                    rule.path.split(separator: "%", omittingEmptySubsequences: false).joined(
                        separator: "%25")))
            path =
                (rule.refusal == nil ? normal?.bytes : normal?.lenientBytes)
                ?? Array(rule.path.utf8)
            rank = (path.count, rule.isExact ? 2 : rule.refusal == .pattern ? 1 : 0)
            if !rule.isExact, rule.refusal != .pattern, path.last == UInt8(ascii: "/") {
                path.removeLast()
            }
        }

        /// A refusal must hold however the backend of a shorter rule reads the path.
        func matches(_ request: RequestPath) -> Bool {
            if let regex {
                return regex.groups(in: request.bytes, count: 0) != nil
                    || rule.refusal != nil
                        && regex.groups(in: request.lenientBytes, count: 0) != nil
            }
            let given: [UInt8] = rule.refusal == nil ? request.bytes : request.lenientBytes
            if rule.isExact { return given == path }
            return given.starts(with: path)
                && (rule.refusal == .pattern || given.count == path.count
                    || given[path.count] == UInt8(ascii: "/"))
        }
    }

    private let entries: [String: [Entry]]
    private let tenants: [String: [String]]
    private let hasWildcards: Bool
    private let regexes: [RegularExpression?]
    private let appRoots: [String: String]?

    package init(_ table: IngressTable) {
        hasWildcards = (table.rules.map(\.host) + (table.tenants ?? [:]).keys).contains {
            $0.utf8.first == UInt8(ascii: "*")
        }
        let sources: [String] = table.regexes ?? []
        // The agent has checked them. A rule whose expression fails here matches by its path.
        let compiled: [RegularExpression?] = sources.map {
            try? RegularExpression("(?is)^" + $0, matchesBytes: true)
        }
        let all: [Entry] = table.rules.map { rule in
            var entry = Entry(rule)
            if let index = rule.regex, sources.indices.contains(index) {
                entry.regex = compiled[index]
                entry.rank = (sources[index].utf8.count, rule.isExact ? 2 : 1)
            }
            return entry
        }
        // The sort is stable.
        entries = Dictionary(grouping: all, by: \.rule.host).mapValues {
            $0.sorted { $0.rank > $1.rank }
        }
        tenants = table.tenants ?? [:]
        regexes = compiled
        appRoots = table.appRoots
    }

    /// `$0` to `$9` of a rule that has matched; nil if it has no regular expression.
    package func groups(of rule: IngressTable.Rule, in path: RequestPath) -> [ArraySlice<UInt8>]? {
        guard let index = rule.regex, regexes.indices.contains(index), let regex = regexes[index]
        else { return nil }
        return regex.groups(in: path.bytes, count: 10)
            ?? regex.groups(in: path.lenientBytes, count: 10)
    }

    /// Only the most specific host pattern that is in use can redirect `/`.
    package func appRoot(host: String) -> String? {
        guard let appRoots else { return nil }
        return IngressTable.patterns(of: host).first { entries[$0] != nil || tenants[$0] != nil }
            .flatMap { appRoots[$0] }
    }

    /// What a host's own rules leave over goes to wider rules only of the namespaces that may
    /// serve the host.
    package func rule(host: String, path: RequestPath, client: String = "") -> IngressTable.Rule? {
        var allowed: [String]?
        func match(_ pattern: String) -> IngressTable.Rule? {
            allowed = allowed ?? tenants[pattern]
            return entries[pattern]?.first {
                $0.matches(path) && allowed?.contains($0.rule.namespace ?? "") != false
                    && (!$0.rule.refuses || $0.rule.sources?.admits(client) != true)
            }?.rule
        }
        // This is the order of `patterns(of:)`, without an array for each request.
        let name: String = IngressTable.name(in: host)
        return match(name)
            ?? (hasWildcards ? IngressTable.wildcard(for: name).flatMap(match) : nil) ?? match("")
    }
}
