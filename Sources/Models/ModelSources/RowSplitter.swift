/// Cuts a CSV or JSON Lines file into batches of whole rows. The model's server parses them.
package struct RowSplitter {
    private static let lineFeed: UInt16 = 0x0A
    private static let carriageReturn: UInt16 = 0x0D
    private static let quote: UInt16 = 0x22

    private let isCSV: Bool
    /// The bytes of a code unit, which are two in UTF-16.
    private let width: Int
    private let isBigEndian: Bool
    /// The byte order mark of UTF-16, which every batch needs.
    package let mark: [UInt8]
    package var buffer: [UInt8]

    /// - Parameter start: the first bytes of the file.
    /// - Parameter charset: the declared one, which tells UTF-16 that has no byte order mark.
    package init(start: [UInt8], isCSV: Bool, charset: String? = nil) {
        self.isCSV = isCSV
        let marks: [[UInt8]] = [[0xFE, 0xFF], [0xFF, 0xFE], [0xEF, 0xBB, 0xBF]]
        mark = marks.first { start.starts(with: $0) } ?? []
        let name: String = (charset ?? "").lowercased().filter { $0 != "-" && $0 != "_" }
        width = mark.count == 2 || name.hasPrefix("utf16") ? 2 : 1
        isBigEndian = mark.isEmpty ? name == "utf16be" : mark == marks[0]
        buffer = Array(start.dropFirst(mark.count))
    }

    /// Removes the rows up to the first that ends at or after this many bytes.
    /// - Returns: nil if the buffer ends before that row does.
    package mutating func take(atLeast bytes: Int) -> [UInt8]? {
        guard let end = endOfRow(atLeast: bytes) else { return nil }
        defer { buffer.removeFirst(end) }
        return Array(buffer[..<end])
    }

    @inline(__always)
    private func unit(at index: Int) -> UInt16 {
        guard width == 2 else { return UInt16(buffer[index]) }
        let little: UInt16 = UInt16(buffer[index]) | UInt16(buffer[index + 1]) << 8
        return isBigEndian ? little.byteSwapped : little
    }

    private func endOfRow(atLeast bytes: Int) -> Int? {
        var isQuoted: Bool = false
        // A quote in the middle of a field, as in `5" pipe`, opens nothing.
        var mayOpenQuote: Bool = true
        var isBlank: Bool = true
        var end: Int = 0
        // The unit after a carriage return decides whether the line ends there.
        while end + 2 * width <= buffer.count {
            let current: UInt16 = unit(at: end)
            end += width
            if current == Self.quote, isCSV, isQuoted || mayOpenQuote {
                isQuoted.toggle()
                (mayOpenQuote, isBlank) = (true, false)
            } else if isQuoted || current == Self.carriageReturn && unit(at: end) == Self.lineFeed {
                continue
            } else if current == Self.lineFeed || current == Self.carriageReturn {
                // The server takes blank lines at the end of a batch for the end of the file.
                if end >= bytes, !isBlank { return end }
                (mayOpenQuote, isBlank) = (true, true)
            } else {
                // The delimiters are comma, semicolon, tab and vertical bar, and spaces may follow.
                mayOpenQuote =
                    current == 0x2C || current == 0x3B || current == 0x09 || current == 0x7C
                    || current == 0x20 && mayOpenQuote
                isBlank = false
            }
        }
        return nil
    }
}
