/// A message in protobuf's text format, as far as the conformance files use it.
final class TextProto {
    var bytes: [UInt8] = []
    var fields: [(name: String, value: TextProto)] = []

    var text: String { String(decoding: bytes, as: UTF8.self) }
    subscript(name: String) -> TextProto? { all(name).first }
    func all(_ name: String) -> [TextProto] { fields.filter { $0.name == name }.map(\.value) }

    init(scalar: [UInt8]) { bytes = scalar }

    init(_ rest: inout ArraySlice<UInt8>) {
        while let first = Self.peek(&rest) {
            if "}>".utf8.contains(first) {
                rest.removeFirst()
                return
            }
            let name = String(decoding: Self.word(&rest), as: UTF8.self)
            if let next = Self.peek(&rest), "{<".utf8.contains(next) {
                rest.removeFirst()
                fields.append((name, TextProto(&rest)))
            } else if let next = rest.first, "'\"".utf8.contains(next) {
                var joined: [UInt8] = []
                while let quote = Self.peek(&rest), "'\"".utf8.contains(quote) {
                    joined += Self.quoted(&rest)
                }
                fields.append((name, TextProto(scalar: joined)))
            } else {
                fields.append((name, TextProto(scalar: Self.word(&rest))))
            }
        }
    }

    private static func peek(_ rest: inout ArraySlice<UInt8>) -> UInt8? {
        while true {
            rest = rest.drop { $0 <= 32 || $0 == 58 || $0 == 44 || $0 == 59 }
            guard rest.first == UInt8(ascii: "#") else { return rest.first }
            rest = rest.drop { $0 != 10 }
        }
    }

    private static func word(_ rest: inout ArraySlice<UInt8>) -> [UInt8] {
        let word = rest.prefix { $0 > 32 && !":,{}<>".utf8.contains($0) }
        rest = rest.dropFirst(max(1, word.count))
        return Array(word)
    }

    private static func quoted(_ rest: inout ArraySlice<UInt8>) -> [UInt8] {
        let quote = rest.removeFirst()
        var result: [UInt8] = []
        func number(_ count: Int, radix: Int) -> UInt32 {
            let digits = rest.prefix(count).prefix {
                UInt8(String(Unicode.Scalar($0)), radix: radix) != nil
            }
            rest = rest.dropFirst(digits.count)
            return UInt32(String(decoding: digits, as: UTF8.self), radix: radix) ?? 0
        }
        while let byte = rest.popFirst(), byte != quote {
            guard byte == 92, let next = rest.first else {
                result.append(byte)
                continue
            }
            if (48...55).contains(next) {
                result.append(UInt8(number(3, radix: 8)))
                continue
            }
            rest.removeFirst()
            switch Unicode.Scalar(next) {
            case "x", "X": result.append(UInt8(number(2, radix: 16)))
            case "u": result += Unicode.Scalar(number(4, radix: 16))!.utf8
            case "U": result += Unicode.Scalar(number(8, radix: 16))!.utf8
            default:
                let control = Array("abtnvfr".utf8).firstIndex(of: next)
                result.append(control.map { UInt8($0 + 7) } ?? next)
            }
        }
        return result
    }
}
