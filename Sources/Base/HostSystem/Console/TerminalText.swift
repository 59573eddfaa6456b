/// Makes text from objects and servers safe to print: a terminal shows it and obeys none of it.
package enum TerminalText {
    /// The colour sequences that commands emit themselves, after their ESC.
    private static let colours: [String] = ["[0m", "[1m", "[2m", "[31m", "[32m", "[33m"]

    /// Escapes control characters other than newline and tab: `^[` for ESC and `\r` for carriage
    /// return as kubectl does, caret notation for the rest of C0, and `\u009b` for C1.
    package static func escaped(_ text: String, keepsColours: Bool = false) -> String {
        let mayHaveAny: Bool = text.utf8.contains {
            ($0 < 0x20 && $0 != 0x0A && $0 != 0x09) || $0 == 0x7F || $0 == 0xC2
        }
        guard mayHaveAny else { return text }
        var result: String.UnicodeScalarView = String.UnicodeScalarView()
        var rest: Substring.UnicodeScalarView = text[...].unicodeScalars
        while let scalar = rest.popFirst() {
            switch scalar.value {
            case 0x09, 0x0A: result.append(scalar)
            case 0x1B
            where keepsColours && colours.contains { rest.starts(with: $0.unicodeScalars) }:
                result.append(scalar)
            case 0x0D: result += "\\r".unicodeScalars
            case 0..<0x20, 0x7F: result += ["^", Unicode.Scalar(UInt8(scalar.value) ^ 0x40)]
            case 0x80..<0xA0: result += ("\\u00" + String(scalar.value, radix: 16)).unicodeScalars
            default: result.append(scalar)
            }
        }
        return String(result)
    }
}
