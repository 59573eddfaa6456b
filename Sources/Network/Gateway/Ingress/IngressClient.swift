internal import GatewayModel
internal import NIOCore

/// Who has sent a request to the Ingress, and how.
struct IngressClient {
    var address: String
    var host: String
    var usesTLS: Bool
    /// Further headers of a trusted proxy that the backend gets.
    var proxyFields: [HeaderField] = []

    var scheme: String { usesTLS ? "https" : "http" }

    /// Takes a trusted proxy's word. Each proxy appends its peer to X-Forwarded-For, so the client
    /// is the last address that is no trusted proxy; it may have made up those before it.
    mutating func readForwardedHeaders(of request: MessageHead, proxies: IngressSources) {
        let fields: [HeaderField] = request.allFields
        func values(_ name: String) -> [String] {
            fields.filter { $0.name == name }.flatMap(\.tokens)
        }
        for hop in values("x-forwarded-for").reversed() {
            guard proxies.admits(address), let next = Self.address(in: hop) else { break }
            address = next
        }
        if let scheme = values("x-forwarded-proto").first {
            usesTLS = scheme == "https" || scheme == "wss"
        }
        if let name = values("x-forwarded-host").first, MessageHead.isAuthority(name.utf8) {
            host = name
        }
        proxyFields = fields.filter {
            $0.name == "x-forwarded-port" || $0.name == "x-forwarded-prefix"
        }
    }

    /// Some proxies add a port, and a dual-stack one writes IPv4 addresses as IPv6.
    private static func address(in hop: String) -> String? {
        var text: Substring = hop.hasPrefix("[") ? hop.dropFirst().prefix { $0 != "]" } : hop[...]
        if text.hasPrefix("::ffff:"), text.contains(".") { text = text.dropFirst(7) }
        if text.count(where: { $0 == ":" }) == 1 { text = text.prefix { $0 != ":" } }
        // The caller stops at what is no address.
        return (try? SocketAddress(ipAddress: String(text), port: 0))?.ipAddress
    }
}
