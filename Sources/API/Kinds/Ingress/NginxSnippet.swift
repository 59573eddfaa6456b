/// The directives of a snippet of nginx's configuration.
struct NginxSnippet {
    /// The directives that refuse no request, and change nothing of it that a backend could trust.
    private static let tuning: Set<String> = [
        "access_log", "add_header", "charset", "chunked_transfer_encoding",
        "client_body_buffer_size", "client_body_timeout", "client_max_body_size", "expires",
        "grpc_read_timeout", "grpc_send_timeout", "gzip", "gzip_types", "keepalive_timeout",
        "large_client_header_buffers", "more_clear_headers",
        "more_set_headers", "proxy_buffering", "proxy_cache_bypass", "proxy_hide_header",
        "proxy_http_version", "proxy_read_timeout",
        "proxy_send_timeout", "server_tokens", "underscores_in_headers",
    ]
    /// The gateway writes these itself, and does not pass on a client's.
    private static let ownHeaders: Set<String> = [
        "connection", "content-length", "host", "transfer-encoding", "upgrade", "x-forwarded-for",
        "x-forwarded-host", "x-forwarded-proto", "x-real-ip",
    ]

    /// From `proxy_set_header`. A value that cannot be computed is empty, which removes the client's header.
    private(set) var headers: [IngressHeader] = []
    /// Whether a directive has less effect than in nginx.
    private(set) var isPartlyIgnored: Bool = false

    /// Nil if a directive may restrict access.
    init?(_ text: String) {
        guard let directives = Self.directives(in: text) else { return nil }
        for words in directives {
            guard words[0] == "proxy_set_header" else {
                guard Self.tuning.contains(words[0]) else { return nil }
                isPartlyIgnored = true
                continue
            }
            guard words.count == 3, IngressHeader.isName(words[1]) else { return nil }
            let name: String = words[1].lowercased()
            let isKnown: Bool = IngressHeader.isTemplate(words[2])
            if !Self.ownHeaders.contains(name) {
                headers.append(IngressHeader(name: name, value: isKnown ? words[2] : ""))
            }
            isPartlyIgnored = isPartlyIgnored || !isKnown || name == "host"
        }
    }

    /// As in nginx, a quote or a comment begins only where a word does. Nil for a block, or for what is unclear.
    private static func directives(in text: String) -> [[String]]? {
        var all: [[String]] = [[]]
        var rest: Substring.UnicodeScalarView = text[...].unicodeScalars
        while let first = rest.popFirst() {
            var word: String = ""
            switch first {
            case _ where first.isASCII && first.properties.isWhitespace: continue
            case ";":
                all.append([])
                continue
            case "#":
                rest = rest.drop { $0 != "\n" }
                continue
            case "\"", "'":
                while let next = rest.first, next != first {
                    rest.removeFirst()
                    word.unicodeScalars.append(next == "\\" ? rest.popFirst() ?? next : next)
                }
                guard rest.popFirst() != nil else { return nil }
            default:
                word.unicodeScalars.append(first)
                while let next = rest.first, next != ";", !next.properties.isWhitespace {
                    word.unicodeScalars.append(rest.removeFirst())
                }
                guard word.unicodeScalars.allSatisfy({ $0.isASCII && $0 != "\\" }) else {
                    return nil
                }
            }
            all[all.count - 1].append(word)
        }
        return all.filter { !$0.isEmpty }
    }
}

/// A header that replaces the client's. Its value may have some of nginx's variables.
package struct IngressHeader: Equatable, Sendable {
    /// The gateway's `IngressVariables` computes them, and also each that begins with `http_`.
    private static let variables: Set<Substring> = [
        "best_http_host", "escaped_request_uri", "host", "pass_access_scheme", "remote_addr",
        "remote_user", "request_method", "request_uri", "scheme",
    ]

    /// In lower case.
    package let name: String
    package let value: String

    static func isName(_ text: String) -> Bool {
        (1...256).contains(text.utf8.count)
            && text.allSatisfy {
                $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-" || $0 == "_")
            }
    }

    /// Whether a text may stand in a header, and has only variables that the gateway knows.
    static func isTemplate(_ text: String) -> Bool {
        let references: [Substring] = Array(
            text.split(separator: "$", omittingEmptySubsequences: false).dropFirst())
        return text.utf8.count <= 4_096 && text.utf8.allSatisfy { (0x20...0x7E).contains($0) }
            && references.count <= 16
            && references.map { $0.prefix { $0.isLetter || $0.isNumber || $0 == "_" } }
                .allSatisfy { variables.contains($0) || $0.hasPrefix("http_") }
    }
}
