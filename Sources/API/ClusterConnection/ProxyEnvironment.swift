internal import FoundationEssentials
internal import Glibc

/// `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY` as Go reads them. libcurl's rules differ: it reads
/// `ALL_PROXY`, ignores `HTTP_PROXY`, prefers lower case, and knows no ports in `NO_PROXY`.
package struct ProxyEnvironment: Sendable {
    package static let ofProcess: ProxyEnvironment =
        ProxyEnvironment(ProcessInfo.processInfo.environment)

    /// Go would send 0.0.0.0 to the proxy, which would take it for itself.
    private static let thisMachine: [Substring] = ["127.0.0.0/8", "::1", "0.0.0.0"]

    private let https: String
    private let http: String
    private let exceptions: [Substring]

    package init(_ environment: [String: String]) {
        func value(_ name: String) -> String {
            [name, name.lowercased()].compactMap { environment[$0] }.first { !$0.isEmpty } ?? ""
        }
        https = value("HTTPS_PROXY")
        http = value("HTTP_PROXY")
        exceptions = value("NO_PROXY").lowercased().split { $0 == "," || $0.isWhitespace }
    }

    /// The proxy for a URL, in libcurl's terms; empty for a direct connection.
    package func proxy(for url: String) -> String {
        let origin: Origin = Origin(url)
        let proxy: String = origin.scheme == "https" ? https : http
        guard !proxy.isEmpty, origin.host != "localhost",
            !(exceptions + Self.thisMachine).contains(where: { Self.matches($0, origin) })
        else { return "" }
        guard proxy.contains("://") else { return "http://" + proxy }
        return proxy.replacing("socks5://", with: "socks5h://")
    }

    private static func matches(_ entry: Substring, _ origin: Origin) -> Bool {
        if entry == "*" { return true }
        let address: [UInt8]? = bytes(of: origin.host)
        let network: [Substring] = entry.split(separator: "/")
        if network.count == 2 {
            guard let address, let base = bytes(of: String(network[0])),
                base.count == address.count, let length = Int(network[1]),
                (0...8 * base.count).contains(length)
            else { return false }
            return (0..<length).allSatisfy { bit in
                let difference: UInt8 = base[bit / 8] ^ address[bit / 8]
                return difference & (0x80 >> UInt8(bit % 8)) == 0
            }
        }
        let (host, port): (String, String) = Origin.split(entry)
        guard !host.isEmpty, port.isEmpty || port == origin.port else { return false }
        if let address { return bytes(of: host) == address }
        let domain: String = host.hasPrefix("*.") ? String(host.dropFirst()) : host
        if domain.hasPrefix(".") { return origin.host.hasSuffix(domain) }
        return origin.host == domain || origin.host.hasSuffix("." + domain)
    }

    // SAFETY: `inet_pton` writes at most 16 bytes.
    private static func bytes(of address: String) -> [UInt8]? {
        var bytes: [UInt8] = [UInt8](repeating: 0, count: 16)
        if unsafe inet_pton(AF_INET, address, &bytes) == 1 { return Array(bytes[..<4]) }
        return unsafe inet_pton(AF_INET6, address, &bytes) == 1 ? bytes : nil
    }
}
