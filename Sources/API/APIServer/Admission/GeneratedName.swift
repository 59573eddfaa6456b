/// Names and identities that the server makes up.
enum GeneratedName {
    /// Letters and digits that make no words (as in Kubernetes).
    private static let alphabet = Array("bcdfghjklmnpqrstvwxz2456789")
    private static let suffixCount = 5
    /// Beyond this a prefix is cut, so that the name is a label.
    private static let prefixMax = 63 - suffixCount

    /// A name that begins with a prefix.
    static func name(_ prefix: String, random: UInt64) -> String {
        var rest = random
        var suffix = ""
        for _ in 0..<suffixCount {
            suffix.append(alphabet[Int(rest % UInt64(alphabet.count))])
            rest /= UInt64(alphabet.count)
        }
        return String(prefix.prefix(prefixMax)) + suffix
    }

    /// A random UUID (RFC 9562, version 4).
    static func uid(_ high: UInt64, _ low: UInt64) -> String {
        let bits = [high & ~0xF000 | 0x4000, low & ~(0b11 << 62) | 0b10 << 62]
        var text: [UInt8] = []
        text.reserveCapacity(36)
        for place in 0..<32 {
            if (8...20).contains(place), place % 4 == 0 { text.append(UInt8(ascii: "-")) }
            let digit = UInt8(bits[place / 16] >> (60 - place % 16 * 4) & 15)
            text.append(digit < 10 ? UInt8(ascii: "0") + digit : UInt8(ascii: "a") + digit - 10)
        }
        return String(decoding: text, as: UTF8.self)
    }
}
