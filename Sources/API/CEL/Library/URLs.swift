internal import ResourceModel

/// An absolute URL or an absolute path, by the rules of Go's `net/url`.
package struct ParsedURL: Sendable {
    package private(set) var scheme: String = ""
    package private(set) var hasUser: Bool = false
    /// With its port, and with the brackets of an IPv6 address.
    package private(set) var host: String = ""
    package private(set) var hostname: String = ""
    package private(set) var port: String = ""
    package private(set) var escapedPath: String = ""
    package private(set) var query: String = ""
    package private(set) var fragment: String = ""

    package init?(_ text: String) {
        guard !text.isEmpty, !text.utf8.contains(where: { $0 < 0x20 || $0 == 0x7F }) else {
            return nil
        }
        var rest: ArraySlice<UInt8> = Array(text.utf8)[...]
        func cut(_ mark: Unicode.Scalar) -> String {
            guard let index = rest.firstIndex(of: UInt8(ascii: mark)) else { return "" }
            defer { rest = rest[..<index] }
            return String(decoding: rest[(index + 1)...], as: UTF8.self)
        }
        fragment = cut("#")
        query = cut("?")
        if !rest.starts(with: "/".utf8), text != "*" {
            let name: ArraySlice<UInt8> = rest.prefix { Self.isPlain($0, or: "+-.") }
            guard let first = name.first, first >= 0x41,
                rest.dropFirst(name.count).starts(with: ":".utf8)
            else { return nil }
            scheme = String(decoding: name, as: UTF8.self).lowercased()
            rest = rest.dropFirst(name.count + 1)
            guard rest.starts(with: "/".utf8) else { return }
        }
        if rest.starts(with: "//".utf8), !scheme.isEmpty {
            let authority: ArraySlice<UInt8> = rest.dropFirst(2).prefix { $0 != UInt8(ascii: "/") }
            rest = rest[authority.endIndex...]
            guard read(authority: authority) else { return nil }
        }
        guard Self.unescaped(rest) != nil else { return nil }
        for byte in rest {
            if Self.isPlain(byte, or: "-_.~!$&'()*+,;=:@[]/%") {
                escapedPath.unicodeScalars.append(Unicode.Scalar(byte))
            } else {
                escapedPath += "%" + String(byte, radix: 16, uppercase: true)
            }
        }
    }

    private mutating func read(authority: ArraySlice<UInt8>) -> Bool {
        let mark: Int? = authority.lastIndex(of: UInt8(ascii: "@"))
        hasUser = mark != nil
        var name: ArraySlice<UInt8> = authority[(mark.map { $0 + 1 } ?? authority.startIndex)...]
        host = String(decoding: name, as: UTF8.self)
        guard
            authority.allSatisfy({ $0 >= 0x80 || Self.isPlain($0, or: "-_.~!$&'()*+,;=:[]<>\"%@") })
        else { return false }
        if name.last != UInt8(ascii: "]"), let colon = name.lastIndex(of: UInt8(ascii: ":")) {
            guard name[(colon + 1)...].allSatisfy({ $0 &- 0x30 < 10 }) else { return false }
            port = String(decoding: name[(colon + 1)...], as: UTF8.self)
            name = name[..<colon]
        }
        if name.first == UInt8(ascii: "[") {
            guard name.last == UInt8(ascii: "]") else { return false }
            name = name.dropFirst().dropLast()
        }
        hostname = String(decoding: name, as: UTF8.self)
        return true
    }

    private static func isPlain(_ byte: UInt8, or others: String) -> Bool {
        byte &- 0x30 < 10 || (byte | 0x20) &- 0x61 < 26 || others.utf8.contains(byte)
    }

    fileprivate static func unescaped(_ bytes: some Collection<UInt8>) -> [UInt8]? {
        var rest: ArraySlice<UInt8> = Array(bytes)[...]
        var result: [UInt8] = []
        while var byte = rest.popFirst() {
            if byte == UInt8(ascii: "%") {
                let digits: String = String(decoding: rest.prefix(2), as: UTF8.self)
                guard rest.count >= 2, let code = UInt8("0" + digits, radix: 16) else { return nil }
                byte = code
                rest = rest.dropFirst(2)
            }
            result.append(byte)
        }
        return result
    }
}

extension Library {
    static func urls() -> [Overload] {
        [
            Overload("isURL string bool") { .bool(ParsedURL($0[0].text) != nil) },
            Overload("url string URL") { call in
                _ = try url(call[0], call.meter)
                return .opaque("kubernetes.URL", call[0])
            },
            urlPart("getScheme") { $0.scheme }, urlPart("getHost") { $0.host },
            urlPart("getHostname") { $0.hostname }, urlPart("getPort") { $0.port },
            urlPart("getEscapedPath") { $0.escapedPath },
            Overload(".getQuery URL query") { queryMap(try url($0[0].content, $0.meter).query) },
        ]
    }

    private static func url(_ value: Value, _ meter: CostMeter) throws -> ParsedURL {
        try meter.charge(tenths: value.size)
        guard let url = ParsedURL(value.text) else {
            throw EvaluationError(
                "URL parse error during conversion from string: parse \(GoText.quoted(value.text)): "
                    + "invalid URI for request")
        }
        return url
    }

    private static func urlPart(
        _ name: String, _ part: @escaping @Sendable (ParsedURL) -> String
    ) -> Overload {
        Overload(".\(name) URL string") { .string(part(try url($0[0].content, $0.meter))) }
    }

    private static func queryMap(_ query: String) -> Value {
        var names: [[UInt8]] = []
        var values: [[UInt8]: [Value]] = [:]
        for pair in query.utf8.map({ $0 == 0x2B ? 0x20 : $0 }).split(separator: 0x26) {
            let key: ArraySlice<UInt8> = pair.prefix { $0 != UInt8(ascii: "=") }
            guard let name = ParsedURL.unescaped(key),
                let value = ParsedURL.unescaped(pair.dropFirst(key.count + 1))
            else { continue }
            if values[name] == nil { names.append(name) }
            values[name, default: []].append(.utf8(value))
        }
        return .map(ValueMap(names.map { (Value.utf8($0).text, .list(values[$0] ?? [])) }))
    }
}
