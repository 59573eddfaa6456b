struct Token {
    enum Kind {
        case literal(Value)
        /// Without its sign, which the parser needs for the least integer.
        case integer(UInt64)
        case identifier
        /// A field name in backticks.
        case quotedName
        case symbol
        case end
    }

    var kind: Kind
    var text: String
    var offset: Int
}

struct Lexer {
    static let codePointsMax: Int = 100_000

    private let source: [Unicode.Scalar]
    private var position: Int = 0

    static func tokens(of source: [Unicode.Scalar]) throws(Issue) -> [Token] {
        guard source.count <= codePointsMax else {
            throw Issue(
                0,
                "expression code point size exceeds limit: size: \(source.count), "
                    + "limit \(codePointsMax)")
        }
        var lexer: Lexer = Lexer(source: source)
        var tokens: [Token] = []
        while true {
            lexer.skipSpace()
            let start: Int = lexer.position
            guard start < source.count else {
                return tokens + [Token(kind: .end, text: "<EOF>", offset: start)]
            }
            let kind: Token.Kind = try lexer.next()
            tokens.append(Token(kind: kind, text: lexer.text(from: start), offset: start))
        }
    }

    /// The character ahead if it is ASCII, else NUL.
    private func peek(_ distance: Int = 0) -> Character {
        let index: Int = position + distance
        return index < source.count && source[index].isASCII ? Character(source[index]) : "\0"
    }

    private func text(from start: Int) -> String {
        String(String.UnicodeScalarView(source[start..<min(position, source.count)]))
    }

    private mutating func skip(while condition: (Character) -> Bool) {
        while position < source.count, condition(peek()) { position += 1 }
    }

    private mutating func skipSpace() {
        while true {
            skip(while: \.isWhitespace)
            guard peek() == "/", peek(1) == "/" else { return }
            skip { $0 != "\n" }
        }
    }

    private mutating func next() throws(Issue) -> Token.Kind {
        let start: Int = position
        let first: Character = peek()
        if first.isNumber || first == "." && peek(1).isNumber { return try number() }
        skip { $0.isLetter || $0.isNumber || $0 == "_" }
        let word: String = text(from: start)
        if peek() == "\"" || peek() == "'", ["", "r", "b", "br"].contains(word.lowercased()) {
            return .literal(try quoted(prefix: word.lowercased(), start: start))
        }
        switch word {
        case "": break
        case "true", "false": return .literal(.bool(word == "true"))
        case "null": return .literal(.null)
        case "in": return .symbol
        default: return .identifier
        }
        if ["==", "!=", "<=", ">=", "&&", "||"].contains(String([first, peek(1)])) {
            position += 2
            return .symbol
        }
        position += 1
        if "()[]{}.,?:+-*/%!<>".contains(first) { return .symbol }
        if first == "`" {
            skip { $0.isLetter || $0.isNumber || "_.-/ ".contains($0) }
            position += 1
            if peek(-1) == "`", position > start + 2 { return .quotedName }
        }
        throw .syntax(start, "token recognition error at: '\(text(from: start))'")
    }

    private mutating func number() throws(Issue) -> Token.Kind {
        let start: Int = position
        var magnitude: UInt64?
        if peek() == "0", peek(1) == "x", peek(2).isHexDigit {
            position += 2
            skip(while: \.isHexDigit)
            magnitude = UInt64(text(from: start + 2), radix: 16)
        } else {
            skip(while: \.isNumber)
            let wholeEnd: Int = position
            if peek() == ".", peek(1).isNumber {
                position += 1
                skip(while: \.isNumber)
            }
            if "eE".contains(peek()), peek("+-".contains(peek(1)) ? 2 : 1).isNumber {
                position += 2
                skip(while: \.isNumber)
            }
            if position > wholeEnd {
                guard let real = Double(text(from: start)), real.isFinite else {
                    throw Issue(start, "invalid double literal")
                }
                return .literal(.double(real))
            }
            magnitude = UInt64(text(from: start))
        }
        let isUnsigned: Bool = "uU".contains(peek())
        if isUnsigned { position += 1 }
        guard let magnitude else {
            throw Issue(start, "invalid \(isUnsigned ? "uint" : "int") literal")
        }
        return isUnsigned ? .literal(.uint(magnitude)) : .integer(magnitude)
    }

    private mutating func quoted(prefix: String, start: Int) throws(Issue) -> Value {
        let quote: Character = peek()
        let length: Int = peek(1) == quote && peek(2) == quote ? 3 : 1
        let isBytes: Bool = prefix.hasPrefix("b")
        let isRaw: Bool = prefix.hasSuffix("r")
        position += length
        var bytes: [UInt8] = []
        while !(0..<length).allSatisfy({ peek($0) == quote }) {
            guard position < source.count, length == 3 || (peek() != "\n" && peek() != "\r") else {
                throw .syntax(start, "unterminated string literal")
            }
            if peek() == "\\", !isRaw {
                bytes += try escape(isBytes: isBytes)
            } else {
                bytes += source[position].utf8
                position += 1
            }
        }
        position += length
        return isBytes ? .bytes(bytes) : .utf8(bytes)
    }

    private static let escapes: [Character: UInt8] = [
        "a": 7, "b": 8, "f": 12, "n": 10, "r": 13, "t": 9, "v": 11, "\\": 92, "?": 63, "\"": 34,
        "'": 39, "`": 96,
    ]

    private mutating func escape(isBytes: Bool) throws(Issue) -> [UInt8] {
        let start: Int = position
        let letter: Character = peek(1)
        position += 2
        if let byte = Self.escapes[letter] { return [byte] }
        let isOctal: Bool = "0123".contains(letter)
        let count: Int =
            switch letter {
            case "x", "X": 2
            case "u" where !isBytes: 4
            case "U" where !isBytes: 8
            default: isOctal ? 3 : 0
            }
        if isOctal { position -= 1 }
        let digits: String = String((0..<count).map { peek($0) })
        position += count
        guard digits.allSatisfy(\.isHexDigit), let code = UInt32(digits, radix: isOctal ? 8 : 16),
            let scalar = Unicode.Scalar(code)
        else { throw .syntax(start, "invalid escape sequence '\(text(from: start))'") }
        return isBytes ? [UInt8(truncatingIfNeeded: code)] : Array(scalar.utf8)
    }
}
