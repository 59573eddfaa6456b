package import ModelKinds
internal import ModelRouting
internal import Primitives

/// Finds the libraries' versions in the bytes of a model's file, piece by piece. A pickle is searched,
/// and never loaded.
package struct LibraryScanner {
    /// More than a key with its value, which may lie across two pieces.
    private static let overlapBytes: Int = 256

    package private(set) var found = ModelLibraries()
    private var window: Bytes = []
    private var hasBooster: Bool = false

    package init() {}

    package mutating func take(_ piece: ArraySlice<UInt8>) {
        window = Bytes(window.suffix(Self.overlapBytes)) + piece
        func has(_ text: String) -> Bool { window[...].search(Bytes(text.utf8)) != nil }
        hasBooster = hasBooster || has("gradient_booster")
        found.hasTreeClassifier = found.hasTreeClassifier || has("TreeClassifier")
        var rest: ArraySlice<UInt8> = window[...]
        while let key = rest.search(Bytes("version".utf8)) {
            rest = rest[key.upperBound...]
            let value: ArraySlice<UInt8> = rest.prefix(Self.overlapBytes / 2)
            func follows(_ text: String) -> Bool {
                window[..<key.lowerBound].suffix(text.utf8.count).elementsEqual(text.utf8)
            }
            if follows("_sklearn_") {
                found.note(.sklearn, Self.pickledText(value))
            } else if follows("mlflow_") {
                found.note(.mlflow, Self.text(value, upTo: "\n", without: ": '\"\r"))
            } else if hasBooster, follows("\"") || follows("\u{7}") {
                found.note(.xgboost, Self.boosterVersion(value))
            }
        }
    }

    /// Empty if the end is missing.
    private static func text(
        _ bytes: ArraySlice<UInt8>, upTo end: Unicode.Scalar, without skipped: String = ""
    ) -> String {
        let whole: ArraySlice<UInt8> =
            bytes.firstIndex(of: UInt8(ascii: end)).map { bytes[..<$0] } ?? []
        return String(decoding: whole.filter { !skipped.utf8.contains($0) }, as: UTF8.self)
    }

    /// The next string, by the opcodes of Python's pickletools; empty if none follows.
    private static func pickledText(_ bytes: ArraySlice<UInt8>) -> String {
        var rest: ArraySlice<UInt8> = bytes
        while let opcode = rest.popFirst() {
            switch opcode {
            // MEMOIZE, and the end of a line of protocol 0.
            case 0x94, 0x0A: continue
            // PUT, BINPUT, LONG_BINPUT and FRAME.
            case 0x70: rest = rest.drop { $0 != 0x0A }
            case 0x71: rest = rest.dropFirst()
            case 0x72: rest = rest.dropFirst(4)
            case 0x95: rest = rest.dropFirst(8)
            // UNICODE, SHORT_BINUNICODE and BINUNICODE.
            case 0x56: return text(rest, upTo: "\n")
            case 0x8C, 0x58:
                let count = Int(rest.first ?? 0)
                let value: ArraySlice<UInt8> = rest.dropFirst(opcode == 0x58 ? 4 : 1).prefix(count)
                return value.count == count ? String(decoding: value, as: UTF8.self) : ""
            default: return ""
            }
        }
        return ""
    }

    /// An array of three numbers, in JSON or in the UBJSON that XGBoost also puts in its pickles.
    private static func boosterVersion(_ bytes: ArraySlice<UInt8>) -> String {
        let header: Bytes = Bytes("[#L".utf8) + [0, 0, 0, 0, 0, 0, 0, 3]
        let numbers: [UInt8]
        if bytes.starts(with: header) {
            let items = Bytes(bytes.dropFirst(header.count).prefix(6))
            numbers = stride(from: 1, to: items.count, by: 2)
                .filter { items[$0 - 1] == UInt8(ascii: "i") }.map { items[$0] }
        } else {
            let list: String = text(bytes, upTo: "]", without: " \t\r\n")
            guard list.hasPrefix("\":[") else { return "" }
            numbers = list.dropFirst(3).split(separator: ",").compactMap { UInt8($0) }
        }
        return numbers.count == 3 ? numbers.map { String($0) }.joined(separator: ".") : ""
    }
}
