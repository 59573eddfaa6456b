internal import RegularExpressions
internal import ResourceModel

/// OpenAPI's formats of texts, as far as custom resources are held to them. Where Kubernetes' rule
/// is a long one (`email`, `uri`, `duration`), only what it always demands is looked at; a format
/// that is not known allows everything.
package enum StringFormat {
    /// Whether a text may stand where a format is demanded.
    package static func allows(_ text: String, _ format: String) -> Bool {
        // `date-time` and `datetime` are the same.
        switch format.filter({ $0 != "-" }) {
        case "datetime": Timestamp.problem(text.uppercased()) == nil
        case "date": text.utf8.count == 10 && Timestamp.problem(text + "T00:00:00Z") == nil
        case "uuid": isUUID(text, version: nil)
        case "uuid3": isUUID(text, version: "3")
        case "uuid4": isUUID(text, version: "4")
        case "uuid5": isUUID(text, version: "5")
        case "ipv4": isV4(text) || (text.contains(".") && IPAddress.isV6(text))
        case "ipv6": IPAddress.isV6(text)
        case "cidr": isRange(text)
        case "byte": Base64.firstWrongByte(text) == nil
        case "email": isEmail(text)
        case "uri": isURI(text)
        case "duration": isDuration(text)
        case "", "password": true
        case let name: patterns[name]?.matches(text) ?? true
        }
    }

    /// 32 hexadecimal digits; each of the four dashes may be left out.
    private static func isUUID(_ text: String, version: Character?) -> Bool {
        var rest = text[...]
        var digits: [Character] = []
        for count in [8, 4, 4, 4, 12] {
            if !digits.isEmpty, rest.first == "-" { rest = rest.dropFirst() }
            digits += Array(rest.prefix(count))
            rest = rest.dropFirst(count)
        }
        guard rest.isEmpty, digits.count == 32,
            digits.allSatisfy({ $0.isASCII && $0.isHexDigit })
        else { return false }
        guard let version else { return true }
        return digits[12] == version && (version == "3" || "89abAB".contains(digits[16]))
    }

    /// Numbers may begin with zeros here, as in Kubernetes.
    private static func isV4(_ text: String) -> Bool {
        let numbers = text.split(separator: ".", omittingEmptySubsequences: false).map { number in
            let digits = number.drop { $0 == "0" }
            return digits.isEmpty ? number.suffix(1) : digits
        }
        return IPAddress.isV4(numbers.joined(separator: "."))
    }

    /// An address and how many of its bits count.
    private static func isRange(_ text: String) -> Bool {
        let parts = text.split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == 2, parts[1].utf8.allSatisfy({ (0x30...0x39).contains($0) }),
            let bits = Int(parts[1])
        else { return false }
        let address = String(parts[0])
        return isV4(address) ? bits <= 32 : IPAddress.isV6(address) && bits <= 128
    }

    private static func isEmail(_ text: String) -> Bool {
        guard let mark = text.lastIndex(of: "@") else { return false }
        return mark != text.startIndex && text.index(after: mark) != text.endIndex
    }

    /// With a scheme, or a path from the root on.
    private static func isURI(_ text: String) -> Bool {
        guard !text.utf8.contains(where: { $0 < 0x20 || $0 == 0x7F }) else { return false }
        if text == "*" || text.hasPrefix("/") { return true }
        guard let mark = text.firstIndex(of: ":") else { return false }
        let scheme = text[..<mark]
        guard let first = scheme.first, first.isLetter else { return false }
        return scheme.allSatisfy { character in
            character.isASCII
                && (character.isLetter || character.isNumber || "+-.".contains(character))
        }
    }

    /// A number with a unit stands somewhere in it (`1h30m`, `22 ns`, `PT5M`): Kubernetes asks for
    /// no more.
    private static func isDuration(_ text: String) -> Bool {
        if ["0", "+0", "-0"].contains(text) { return true }
        var rest = text[...]
        while let start = rest.firstIndex(where: { $0.isASCII && $0.isNumber }) {
            rest = rest[start...].drop { $0 == "." || ($0.isASCII && $0.isNumber) }
            rest = rest.drop { $0.isWhitespace }
            let unit = rest.prefix { ($0.isASCII && $0.isLetter) || microSigns.contains($0) }
            if isUnit(unit.lowercased()) { return true }
            rest = rest.dropFirst(unit.count)
        }
        return false
    }

    /// Two letters that look the same.
    private static let microSigns: [Character] = ["\u{B5}", "\u{3BC}"]
    private static let shortUnits = [
        "ns", "us", "\u{B5}s", "\u{3BC}s", "ms", "s", "m", "h", "hr", "d", "w", "wk",
    ]
    private static let longUnits = [
        "nano", "micro", "milli", "sec", "min", "hour", "day", "week",
    ]

    private static func isUnit(_ text: String) -> Bool {
        shortUnits.contains(text) || longUnits.contains { text.hasPrefix($0) }
    }
}
