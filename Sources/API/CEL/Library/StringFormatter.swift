/// `'%s has %d'.format([name, count])`.
struct StringFormatter {
    let meter: CostMeter

    private static let precisionMax: Int = 100

    func format(_ template: String, _ arguments: [Value]) throws -> Value {
        var rest: ArraySlice<Unicode.Scalar> = Array(template.unicodeScalars)[...]
        var result: String = ""
        var used: Int = 0
        while let scalar = rest.popFirst() {
            guard scalar == "%", rest.first != "%" else {
                result.unicodeScalars.append(scalar)
                if scalar == "%" { rest.removeFirst() }
                continue
            }
            var precision: Int? = 6
            if rest.first == "." {
                let digits: ArraySlice<Unicode.Scalar> = rest.dropFirst().prefix {
                    $0.value &- 0x30 < 10
                }
                precision = Int(String(String.UnicodeScalarView(digits)))
                rest = rest.dropFirst(digits.count + 1)
            }
            guard let verb = rest.popFirst(), let precision, precision <= Self.precisionMax else {
                throw EvaluationError("could not parse formatting clause")
            }
            guard used < arguments.count else {
                throw EvaluationError("index \(used) out of range")
            }
            let piece: String = try clause(verb, precision, arguments[used])
            try meter.charge(tenths: piece.utf8.count)
            result += piece
            used += 1
        }
        return .string(result)
    }

    private func clause(_ verb: Unicode.Scalar, _ precision: Int, _ value: Value) throws -> String {
        let radix: Int? = ["d": 10, "b": 2, "o": 8, "x": 16, "X": 16][verb]
        switch (verb, value) {
        case ("s", _), ("d", .double): return try text(value)
        case ("b", .bool(let flag)): return flag ? "1" : "0"
        case ("x", .string), ("x", .bytes), ("X", .string), ("X", .bytes):
            return value.octets.map {
                String(Int($0) + 0x100, radix: 16, uppercase: verb == "X").dropFirst()
            }.joined()
        case ("f", _), ("e", _):
            guard let number = value.real else { break }
            guard number.isFinite else { return try text(value) }
            let digits: String = try decimal(number.magnitude, precision, isScientific: verb == "e")
            return (number.sign == .minus ? "-" : "") + digits
        case (_, .int(let number)):
            if let radix { return String(number, radix: radix, uppercase: verb == "X") }
        case (_, .uint(let number)):
            if let radix { return String(number, radix: radix, uppercase: verb == "X") }
        default: break
        }
        throw EvaluationError("error during formatting: %\(verb) cannot format \(value.typeName)")
    }

    private func text(_ value: Value) throws -> String {
        try meter.charge(tenths: 1 + value.size)
        switch value {
        case .double(let number) where number.isInfinite:
            return number < 0 ? "-Infinity" : "Infinity"
        case .list(let items, _): return "[\(try items.map(text).joined(separator: ", "))]"
        case .map(let map):
            let entries: [(String, String)] = try map.entries
                .map { (try text($0.key), try text($0.value)) }
                .sorted { $0.0.utf8.lexicographicallyPrecedes($1.0.utf8) }
            return "{\(entries.map { "\($0): \($1)" }.joined(separator: ", "))}"
        case .optional, .opaque, .quantity:
            throw EvaluationError("error during formatting: %s cannot format \(value.typeName)")
        default: return value.plainText
        }
    }

    /// Rounds the exact decimal expansion, half to even.
    private func decimal(_ number: Double, _ precision: Int, isScientific: Bool) throws -> String {
        let power: Int = number == 0 ? 0 : Int(number.exponent) - 52
        let mantissa: UInt64 = number == 0 ? 0 : UInt64(number.significand * 0x1p52)
        try meter.charge(tenths: power * power / 20)
        // Least significant first. m / 2^k is m * 5^k / 10^k.
        var digits: [UInt8] = String(mantissa).utf8.reversed().map { $0 - 0x30 }
        for _ in 0..<abs(power) { Self.multiply(&digits, by: power < 0 ? 5 : 2, adding: 0) }
        let places: Int = max(0, -power)
        var exponent: Int = digits.count - 1 - places
        let dropped: Int = (isScientific ? digits.count - 1 : places) - precision
        if dropped > 0 {
            digits += Array(repeating: 0, count: max(0, dropped + 1 - digits.count))
            let isAboveHalf: Bool = digits[..<(dropped - 1)].contains { $0 != 0 }
            let breaksTie: Bool = isAboveHalf || !digits[dropped].isMultiple(of: 2)
            let roundsUp: Bool = digits[dropped - 1] > (breaksTie ? 4 : 5)
            digits.removeFirst(dropped)
            Self.multiply(&digits, by: 1, adding: roundsUp ? 1 : 0)
        } else {
            digits = Array(repeating: 0, count: -dropped) + digits
        }
        if isScientific, digits.count > precision + 1 {
            digits.removeFirst()
            exponent += 1
        }
        digits += Array(repeating: 0, count: max(0, precision + 1 - digits.count))
        var bytes: [UInt8] = digits.map { $0 + 0x30 }
        if precision > 0 { bytes.insert(UInt8(ascii: "."), at: precision) }
        let plain: String = String(decoding: bytes.reversed(), as: UTF8.self)
        guard isScientific else { return plain }
        return
            "\(plain)e\(exponent < 0 ? "-" : "+")\(abs(exponent) < 10 ? "0" : "")\(abs(exponent))"
    }

    private static func multiply(_ digits: inout [UInt8], by factor: UInt8, adding: UInt8) {
        var carry: UInt8 = adding
        for index in digits.indices {
            let product: UInt8 = digits[index] * factor + carry
            digits[index] = product % 10
            carry = product / 10
        }
        if carry > 0 { digits.append(carry) }
    }
}
