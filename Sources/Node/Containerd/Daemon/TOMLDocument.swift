internal import Primitives
internal import Runtimes

/// The keys of a TOML file with the text of their values: enough to merge files key by key. Values
/// are not interpreted, so containerd judges them.
struct TOMLDocument {
    private var values: [[String]: String] = [:]
    /// In the order of their first appearance.
    private(set) var keys: [[String]] = []

    /// - Throws: with file and line, for broken syntax and for arrays of tables.
    init(_ text: String, path: String) throws(RuntimeFailure) {
        var scanner: Scanner = Scanner(Bytes(text.utf8), path: path)
        var table: [String] = []
        while scanner.skipBlanks(acrossLines: true) {
            if scanner.take("[[") { throw scanner.failure("arrays of tables are not supported") }
            if scanner.take("[") {
                table = try scanner.key()
                guard scanner.take("]") else { throw scanner.failure("expected ]") }
            } else {
                try assignment(below: table, &scanner)
            }
            if scanner.skipBlanks(acrossLines: false) {
                throw scanner.failure("expected the end of the line")
            }
        }
    }

    private mutating func assignment(below table: [String], _ scanner: inout Scanner)
        throws(RuntimeFailure)
    {
        let key: [String] = table + (try scanner.key())
        guard key.count <= 64 else { throw scanner.failure("tables are nested too deeply") }
        guard scanner.take("=") else { throw scanner.failure("expected =") }
        guard scanner.take("{") else {
            self[key] = try scanner.value()
            return
        }
        while !scanner.take("}") {
            try assignment(below: key, &scanner)
            _ = scanner.take(",")
        }
    }

    subscript(key: [String]) -> String? {
        get { values[key] }
        set {
            if values[key] == nil { keys.append(key) }
            values[key] = newValue
        }
    }

    mutating func merge(_ other: TOMLDocument) {
        for key in other.keys { self[key] = other[key] }
    }

    var text: String {
        let tables: [[String]: [[String]]] = Dictionary(grouping: keys) { Array($0.dropLast()) }
        var text: String = ""
        for (table, keys) in tables.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
            if !table.isEmpty { text += "[\(table.map(Self.spelling).joined(separator: "."))]\n" }
            for key in keys {
                text += "\(Self.spelling(key[key.count - 1])) = \(values[key] ?? "")\n"
            }
        }
        return text
    }

    private static func spelling(_ name: String) -> String {
        !name.isEmpty && name.utf8.allSatisfy(Scanner.isBare) ? name : tomlString(name)
    }

    private struct Scanner {
        private let bytes: Bytes
        private let path: String
        private var position: Int

        init(_ bytes: Bytes, path: String) {
            self.bytes = bytes
            self.path = path
            position = bytes.starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0
        }

        static func isBare(_ byte: UInt8) -> Bool {
            (0x61...0x7A).contains(byte | 0x20) || (0x30...0x39).contains(byte) || byte == 0x5F
                || byte == 0x2D
        }

        private var next: UInt8? { position < bytes.count ? bytes[position] : nil }

        func failure(_ reason: String) -> RuntimeFailure {
            .invalid("\(path):\(bytes[..<position].count { $0 == 0x0A } + 1): \(reason)")
        }

        /// Skips blanks and comments.
        /// - Returns: whether something follows, on this line unless `acrossLines`.
        mutating func skipBlanks(acrossLines: Bool) -> Bool {
            while let byte = next {
                if byte == UInt8(ascii: "#") {
                    position = bytes[position...].firstIndex(of: 0x0A) ?? bytes.count
                } else if " \t\r".utf8.contains(byte) || acrossLines && byte == 0x0A {
                    position += 1
                } else {
                    return byte != 0x0A
                }
            }
            return false
        }

        mutating func take(_ token: String) -> Bool {
            guard skipBlanks(acrossLines: false), bytes[position...].starts(with: token.utf8) else {
                return false
            }
            position += token.utf8.count
            return true
        }

        mutating func key() throws(RuntimeFailure) -> [String] {
            var names: [String] = []
            repeat {
                _ = skipBlanks(acrossLines: false)
                let start: Int = position
                if try skipString() {
                    let name: ArraySlice<UInt8> = bytes[(start + 1)..<(position - 1)]
                    guard !name.contains(0x5C) else { throw failure("a key has a backslash") }
                    names.append(String(decoding: name, as: UTF8.self))
                    continue
                }
                while next.map(Self.isBare) == true { position += 1 }
                guard position > start else { throw failure("expected a key") }
                names.append(String(decoding: bytes[start..<position], as: UTF8.self))
            } while take(".")
            return names
        }

        /// The text of a string, a scalar or an array.
        mutating func value() throws(RuntimeFailure) -> String {
            _ = skipBlanks(acrossLines: false)
            let start: Int = position
            var depth: Int = 0
            repeat {
                if try skipString() { continue }
                guard let byte = next else { throw failure("the file ends inside a value") }
                if "[{".utf8.contains(byte) {
                    depth += 1
                } else if depth == 0 {
                    while next.map({ Self.isBare($0) || ".:+".utf8.contains($0) }) == true {
                        position += 1
                    }
                    break
                } else if "]}".utf8.contains(byte) {
                    depth -= 1
                }
                position += 1
            } while depth > 0 && skipBlanks(acrossLines: true)
            guard position > start, depth == 0 else { throw failure("expected a value") }
            return String(decoding: bytes[start..<position], as: UTF8.self)
        }

        /// - Returns: whether there was one.
        private mutating func skipString() throws(RuntimeFailure) -> Bool {
            guard let quote = next, "\"'".utf8.contains(quote) else { return false }
            let isLong: Bool = bytes[position...].starts(with: [quote, quote, quote])
            let end: Bytes = Bytes(repeating: quote, count: isLong ? 3 : 1)
            position += end.count
            while !bytes[position...].starts(with: end) {
                guard let byte = next, isLong || byte != 0x0A else {
                    throw failure("a string is not closed")
                }
                position = min(bytes.count, position + (byte == 0x5C && quote == 0x22 ? 2 : 1))
            }
            position += end.count
            return true
        }
    }
}
