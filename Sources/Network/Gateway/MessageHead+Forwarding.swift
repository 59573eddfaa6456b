internal import Glibc
internal import HostSystem
internal import NIOCore

/// What RFC 9110 and RFC 9112 ask of a gateway, for both HTTP versions.
extension MessageHead {
    /// Checks a request's Host and target, and turns an absolute target into a path (RFC 9112 §3.2).
    mutating func checkTarget(needsHost: Bool) throws(Refusal) {
        let hosts: Int = fields.count { $0.name == "host" }
        guard hosts <= 1, hosts == 1 || !needsHost else {
            throw Refusal(message: "a request needs exactly one Host header")
        }
        // SAFETY: the pointer is used within the closure.
        let isValid: Bool? = unsafe fields.first { $0.name == "host" }?.value
            .withUnsafeReadableBytes { unsafe Self.isAuthority($0) }
        guard isValid != false else { throw Refusal(message: "invalid Host header") }
        guard target.utf8.allSatisfy({ $0 > 0x20 && $0 != 0x7F && $0 != UInt8(ascii: "#") }) else {
            throw Refusal(message: "invalid request target")
        }
        if target.utf8.first == UInt8(ascii: "/") || (target == "*" && method == "OPTIONS") {
            return
        }
        let bytes: [UInt8] = Array(target.utf8)
        let scheme: String? = ["http://", "https://"].first { scheme in
            bytes.starts(with: scheme.utf8) { $0 | 0x20 == $1 }
        }
        let rest: ArraySlice<UInt8> = bytes.dropFirst(scheme?.utf8.count ?? bytes.count)
        let authority: ArraySlice<UInt8> = rest.prefix { !"/?".utf8.contains($0) }
        guard !authority.isEmpty, authority.first != UInt8(ascii: ":"), Self.isAuthority(authority)
        else { throw Refusal(message: "invalid request target") }
        let path: ArraySlice<UInt8> = rest.dropFirst(authority.count)
        target =
            (path.first == UInt8(ascii: "/") ? "" : "/") + String(decoding: path, as: UTF8.self)
        fields.removeAll { $0.name == "host" }
        fields.append(HeaderField(name: "host", value: ByteBuffer(bytes: authority)))
    }

    /// `host[:port]` of RFC 3986 §3.2, without escapes and sub-delimiters, which no DNS name has.
    static func isAuthority(_ bytes: some Collection<UInt8>) -> Bool {
        let isLiteral: Bool = bytes.first == UInt8(ascii: "[")
        var rest = bytes.dropFirst(isLiteral ? 1 : 0).drop { byte in
            (0x61...0x7A).contains(byte | 0x20) || (0x30...0x39).contains(byte) || byte == 0x2D
                || byte == 0x2E || byte == 0x5F || byte == 0x7E || (isLiteral && byte == 0x3A)
        }
        guard !isLiteral || rest.popFirst() == UInt8(ascii: "]") else { return false }
        return rest.isEmpty
            || (rest.first == 0x3A && rest.dropFirst().allSatisfy { (0x30...0x39).contains($0) })
    }

    /// Counts this hop (RFC 9110 §7.6.2).
    /// - Returns: false if the gateway is to be the request's last recipient.
    mutating func decrementMaxForwards() -> Bool {
        guard method == "OPTIONS" || method == "TRACE" else { return true }
        (fields, lines) = (allFields, nil)
        guard let index = fields.firstIndex(where: { $0.name == "max-forwards" }),
            let left = UInt(fields[index].text)
        else { return true }
        guard left > 0 else { return false }
        fields[index].value = ByteBuffer(string: String(left - 1))
        return true
    }

    /// Replaces what the client says of itself with what the Ingress knows.
    mutating func setForwardedHeaders(_ client: IngressClient) {
        if lines?.mayDescribeClient == true { (fields, lines) = (allFields, nil) }
        fields.removeAll { $0.describesClient }
        let address: ByteBuffer = ByteBuffer(string: client.address)
        fields.append(HeaderField(name: "x-forwarded-for", value: address))
        fields.append(HeaderField(name: "x-real-ip", value: address))
        fields.append(HeaderField("x-forwarded-host", client.host))
        fields += client.proxyFields
        fields.append(client.usesTLS ? .forwardedProtocols.https : .forwardedProtocols.http)
    }
}

extension HeaderField {
    /// RFC 9110 §7.6.3, by the version that the request came in.
    static func via(_ request: MessageHead) -> HeaderField {
        request.isHTTP2 ? vias.2 : request.isVersion10 ? vias.0 : vias.1
    }

    fileprivate static let forwardedProtocols: (http: HeaderField, https: HeaderField) = (
        HeaderField("x-forwarded-proto", "http"), HeaderField("x-forwarded-proto", "https")
    )

    private static let vias: (HeaderField, HeaderField, HeaderField) = (
        HeaderField("via", "1.0 keelson"), HeaderField("via", "1.1 keelson"),
        HeaderField("via", "2 keelson")
    )

    /// RFC 9110 §6.5.1. Some servers merge trailers into the head.
    var mayBeTrailer: Bool { name != "host" && name != "content-length" && !describesClient }

    /// CGI and WSGI servers read an underscore as a hyphen.
    var describesClient: Bool {
        guard name.utf8.first == UInt8(ascii: "x") else { return name == "forwarded" }
        let plain: String = String(
            decoding: name.utf8.map { $0 == 0x5F ? 0x2D : $0 }, as: UTF8.self)
        return plain.hasPrefix("x-forwarded-") || plain == "x-real-ip"
    }

    static var secondsSince1970: Int { Int(HostClock.unixSeconds) }

    /// RFC 9110 §5.6.7.
    static func date(secondsSince1970 seconds: Int) -> HeaderField {
        var clock: time_t = seconds
        var parts: tm = unsafe tm()
        // SAFETY: both pointers are to local variables, and no pointer in `parts` is read.
        _ = unsafe gmtime_r(&clock, &parts)
        func two(_ number: Int32) -> String { (number < 10 ? "0" : "") + String(number) }
        let days: [String] = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"]
        let months: [String] = [
            "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
        ]
        let day: String = unsafe "\(days[Int(parts.tm_wday)]), \(two(parts.tm_mday))"
        let month: String = unsafe "\(months[Int(parts.tm_mon)]) \(parts.tm_year + 1_900)"
        let time: String = unsafe "\(two(parts.tm_hour)):\(two(parts.tm_min)):\(two(parts.tm_sec))"
        return HeaderField("date", "\(day) \(month) \(time) GMT")
    }
}
