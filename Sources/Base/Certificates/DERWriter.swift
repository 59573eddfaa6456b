internal import Primitives

/// Writes ASN.1 in DER (X.690), as far as token signatures need it.
enum DER {
    /// The tags in use.
    enum Tag {
        static let boolean: UInt8 = 0x01
        static let integer: UInt8 = 0x02
        static let bitString: UInt8 = 0x03
        static let objectIdentifier: UInt8 = 0x06
        static let utf8String: UInt8 = 0x0C
        static let utcTime: UInt8 = 0x17
        static let generalizedTime: UInt8 = 0x18
        static let sequence: UInt8 = 0x30
        static let set: UInt8 = 0x31

        /// `[number]` around other values.
        static func context(_ number: UInt8) -> UInt8 { 0xA0 | number }

        /// `[number]` in place of a primitive value's own tag.
        static func implicit(_ number: UInt8) -> UInt8 { 0x80 | number }
    }

    /// A value: tag, length, content.
    static func value(_ tag: UInt8, _ content: Bytes) -> Bytes {
        var bytes = [tag]
        if content.count < 0x80 {
            bytes.append(UInt8(content.count))
        } else {
            let length = bigEndian(UInt64(content.count))
            bytes.append(0x80 | UInt8(length.count))
            bytes += length
        }
        return bytes + content
    }

    static func sequence(_ parts: Bytes...) -> Bytes { value(Tag.sequence, parts.flatMap(\.self)) }

    /// A number that is not negative, from its big-endian bytes.
    static func integer(_ bytes: Bytes) -> Bytes {
        let digits = Bytes(bytes.drop { $0 == 0 })
        let needsZero = digits.first.map { $0 >= 0x80 } ?? true
        return value(Tag.integer, (needsZero ? [0] : []) + digits)
    }

    private static func bigEndian(_ number: UInt64) -> Bytes {
        (0..<8).reversed().map { UInt8(truncatingIfNeeded: number >> ($0 * 8)) }.drop { $0 == 0 }
            .map(\.self)
    }
}
