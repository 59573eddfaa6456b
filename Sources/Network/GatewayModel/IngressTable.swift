/// The rules of all Ingresses, matched as the Ingress API specifies.
package struct IngressTable: Codable, Equatable, Sendable {
    package struct Rule: Codable, Equatable, Sendable {
        /// Empty for any host; `*.example.com` matches exactly one more label.
        package var host: String
        /// Empty for a default backend.
        package var path: String
        package var isExact: Bool
        package var target: GatewayListener.Target

        package init(host: String, path: String, isExact: Bool, target: GatewayListener.Target) {
            self.host = host
            self.path = path
            self.isExact = isExact
            self.target = target
        }

        fileprivate func matches(_ requested: Substring) -> Bool {
            if isExact { return requested.utf8.elementsEqual(path.utf8) }
            var prefix: Substring.UTF8View = path[...].utf8
            while prefix.last == UInt8(ascii: "/") { prefix = prefix.dropLast() }
            guard requested.utf8.starts(with: prefix) else { return false }
            let next: UInt8? = requested.utf8.dropFirst(prefix.count).first
            return next == nil || next == UInt8(ascii: "/")
        }
    }

    /// Of two equal rules the first wins.
    package var rules: [Rule] = []
    /// Paths of PEM files with a certificate chain and its key, by host pattern.
    package var certificates: [String: String] = [:]

    package init() {}

    package func target(host: String, path: Substring) -> GatewayListener.Target? {
        for pattern in Self.patterns(of: host) {
            let best: Rule? = rules.lazy.filter { $0.host == pattern && $0.matches(path) }.max {
                ($0.path.utf8.count, $0.isExact ? 1 : 0) < ($1.path.utf8.count, $1.isExact ? 1 : 0)
            }
            if let best { return best.target }
        }
        return nil
    }

    /// A client that names no known host gets the first certificate.
    package func certificate(for host: String) -> String? {
        Self.patterns(of: host).lazy.compactMap { certificates[$0] }.first
            ?? certificates.min { $0.key < $1.key }?.value
    }

    /// The most specific first.
    private static func patterns(of authority: String) -> [String] {
        let host: String = authority.prefix { $0 != ":" }.lowercased()
        guard let dot = host.firstIndex(of: ".") else { return [host, ""] }
        return [host, "*" + host[dot...], ""]
    }
}
