package import Primitives

package enum SettingsText {
    /// The text of a small file in UTF-8, or in UTF-16 with a byte order mark, as PowerShell
    /// writes it. Byte order marks are dropped.
    package static func decode(_ bytes: Bytes) -> String {
        var text: String = String(decoding: bytes, as: UTF8.self)
        if bytes.starts(with: [0xFF, 0xFE]) || bytes.starts(with: [0xFE, 0xFF]) {
            let high: Int = bytes[0] == 0xFF ? 1 : 0
            let units: [UInt16] = stride(from: 0, to: bytes.count - 1, by: 2).map {
                UInt16(bytes[$0 + high]) << 8 | UInt16(bytes[$0 + 1 - high])
            }
            text = String(decoding: units, as: UTF16.self)
        }
        text.unicodeScalars.removeAll { $0 == "\u{FEFF}" }
        return text
    }
}
