internal import Transport

/// Decides what one client listener serves.
final class ClientRouter: StreamRouter {
    private let router: GRPCRouter
    private let pages: HTTPPages
    var servesGRPC: Bool = true
    var servesHTTP: Bool = true
    /// Its clients act as root.
    var isPrivileged: Bool = false
    /// Host headers that HTTP requests may have, against DNS rebinding; nil for any.
    var allowedHosts: [String]?

    init(_ router: GRPCRouter, _ pages: HTTPPages) {
        self.router = router
        self.pages = pages
    }

    /// Whether it changes nothing about what the router would do.
    var isTransparent: Bool { servesGRPC && servesHTTP && !isPrivileged && allowedHosts == nil }

    func accept(_ stream: HTTPStream) {
        stream.isPrivileged = isPrivileged
        let type: String = stream.head.header("content-type") ?? ""
        let isGRPC: Bool =
            stream.head.version == 2
            && (type == "application/grpc" || type.hasPrefix("application/grpc+")
                || type.hasPrefix("application/grpc;"))
        guard isGRPC ? servesGRPC : servesHTTP else {
            return pages.answer(stream, 404, "text/plain; charset=utf-8", "404 page not found\n")
        }
        guard isGRPC || allowedHosts?.contains(Self.host(stream.head.authority)) != false else {
            return pages.answer(
                stream, 421, "text/plain; charset=utf-8",
                "the Host header is not in --host-whitelist\n")
        }
        router.accept(stream)
    }

    /// An authority without port and brackets.
    private static func host(_ authority: String) -> String {
        authority.hasPrefix("[")
            ? String(authority.dropFirst().prefix { $0 != "]" })
            : String(authority.prefix { $0 != ":" })
    }
}

extension StoreSettings {
    /// The CORS headers of a response; none for a request that is not a browser's.
    func corsHeaders(for head: RequestHead) -> [(name: String, value: String)] {
        guard let origin = head.header("origin"),
            let allowed = corsOrigins.first(where: { $0 == "*" || $0 == origin })
        else { return [] }
        return [
            ("access-control-allow-origin", allowed),
            ("access-control-allow-methods", "POST, GET, OPTIONS, PUT, DELETE"),
            ("access-control-allow-headers", "accept, content-type, authorization"),
        ]
    }
}
