/// The path of a request as Ingress rules see it: percent-decoded, without `.` segments and
/// repeated slashes. The backend still gets the path as the client wrote it.
package struct RequestPath: Equatable, Sendable {
    package enum Problem: String, Error, Sendable {
        case relative = "the path must begin with /"
        case climbs = "the path must not contain .."
        case badEscape = "the path has a % without two hexadecimal digits, or %00"
    }

    private static let slash: UInt8 = UInt8(ascii: "/")
    private static let dot: UInt8 = UInt8(ascii: ".")

    package let bytes: [UInt8]
    /// What the most lenient backends make of it: they ignore case and `;parameters`, and take a
    /// backslash for a slash.
    package let lenientBytes: [UInt8]

    /// `..` is refused and not resolved: a backend that resolves it differently would leave the
    /// path that a rule has opened.
    package init(_ text: some StringProtocol) throws(Problem) {
        guard text.utf8.first == Self.slash else { throw .relative }
        let given: [UInt8] = Array(text.utf8)
        guard !Self.isNormal(given) else {
            bytes = given
            lenientBytes =
                given.contains { (0x41...0x5A).contains($0) }
                ? given.map { (0x41...0x5A).contains($0) ? $0 | 0x20 : $0 } : given
            return
        }
        let decoded: [UInt8] = try Self.decoded(given)
        bytes = Self.joined(decoded.split(separator: Self.slash, omittingEmptySubsequences: false))
        let segments: [ArraySlice<UInt8>] = decoded.map {
            (0x41...0x5A).contains($0) ? $0 | 0x20 : $0
        }
        .split(omittingEmptySubsequences: false) { $0 == Self.slash || $0 == UInt8(ascii: "\\") }
        .map { $0.prefix { $0 != UInt8(ascii: ";") } }
        guard !segments.contains([Self.dot, Self.dot]) else { throw .climbs }
        lenientBytes = Self.joined(segments)
    }

    /// Most paths have nothing to decode or remove.
    private static func isNormal(_ path: [UInt8]) -> Bool {
        var previous: UInt8 = 0
        for byte in path {
            switch byte {
            case UInt8(ascii: "%"), UInt8(ascii: ";"), UInt8(ascii: "\\"): return false
            case slash, dot: if previous == slash { return false }
            default: break
            }
            previous = byte
        }
        return true
    }

    private static func joined(_ segments: [ArraySlice<UInt8>]) -> [UInt8] {
        func isName(_ segment: ArraySlice<UInt8>) -> Bool { !segment.isEmpty && segment != [dot] }
        let path: [UInt8] = segments.filter(isName).flatMap { [slash] + $0 }
        return segments.last.map(isName) == true ? path : path + [slash]
    }

    private static func decoded(_ text: [UInt8]) throws(Problem) -> [UInt8] {
        var (result, rest): ([UInt8], ArraySlice<UInt8>) = ([], text[...])
        while let byte = rest.popFirst() {
            guard byte == UInt8(ascii: "%") else {
                result.append(byte)
                continue
            }
            guard let high = digit(rest.popFirst()), let low = digit(rest.popFirst()),
                high | low != 0
            else { throw .badEscape }
            result.append(high << 4 | low)
        }
        return result
    }

    private static func digit(_ byte: UInt8?) -> UInt8? {
        switch byte ?? 0 {
        case let byte where (0x30...0x39).contains(byte): byte - 0x30
        case let byte where (0x61...0x66).contains(byte | 0x20): (byte | 0x20) - 0x57
        default: nil
        }
    }
}
