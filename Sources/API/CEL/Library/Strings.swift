internal import RegularExpressions

extension Library {
    /// Indices count code points.
    static func strings() -> [Overload] {
        var all: [Overload] = [
            Overload(".contains string string bool") {
                .bool(try !occurrences(of: $0[1].octets, in: $0[0].octets, 1, $0.meter).isEmpty)
            },
            Overload(".startsWith string string bool", isLinear: false) { call in
                try call.meter.charge(tenths: call[1].size)
                return .bool(call[0].text.utf8.starts(with: call[1].text.utf8))
            },
            Overload(".endsWith string string bool", isLinear: false) { call in
                try call.meter.charge(tenths: call[1].size)
                return .bool(
                    call[0].text.utf8.reversed().starts(with: call[1].text.utf8.reversed()))
            },
            Overload(".charAt string int string") { call in
                let scalars: [Unicode.Scalar] = call[0].scalars
                return text(scalars[try index(call[1], scalars.count)...].prefix(1))
            },
            Overload(".lowerAscii string string") { .utf8(shifted($0[0], 0x41...0x5A)) },
            Overload(".upperAscii string string") { .utf8(shifted($0[0], 0x61...0x7A)) },
            Overload(".reverse string string") { text($0[0].scalars.reversed()) },
            Overload(".trim string string") { call in
                var rest: ArraySlice<Unicode.Scalar> = call[0].scalars.drop {
                    $0.properties.isWhitespace
                }
                while rest.last?.properties.isWhitespace == true { rest.removeLast() }
                return text(rest)
            },
            Overload("strings.quote string string") { quoted($0[0]) },
            Overload(".format string list:dyn string") {
                try StringFormatter(meter: $0.meter).format($0[0].text, $0[1].items)
            },
        ]
        for extra in ["", "int"] {
            all += [
                Overload(".indexOf string string \(extra) int") { try search($0, isLast: false) },
                Overload(".lastIndexOf string string \(extra) int") {
                    try search($0, isLast: true)
                },
                Overload(".substring string int \(extra) string", substring),
                Overload(".replace string string string \(extra) string", replace),
                Overload(".split string string \(extra) list:string", split),
            ]
        }
        return all + ["", "string"].map { Overload(".join list:string \($0) string", join) }
    }

    private static func text(_ scalars: some Sequence<Unicode.Scalar>) -> Value {
        .string(String(String.UnicodeScalarView(scalars)))
    }

    private static func shifted(_ value: Value, _ letters: ClosedRange<UInt8>) -> [UInt8] {
        value.text.utf8.map { letters.contains($0) ? $0 ^ 0x20 : $0 }
    }

    private static func index(_ value: Value, _ count: Int) throws -> Int {
        guard value.integer >= 0, value.integer <= count else {
            throw EvaluationError("index out of range: \(value.integer)")
        }
        return Int(value.integer)
    }

    /// The offsets of up to `limit` matches that do not overlap; all if it is negative. An empty
    /// needle matches at each boundary of a code point.
    private static func occurrences(
        of needle: [UInt8], in text: [UInt8], _ limit: Int64, _ meter: CostMeter
    ) throws -> [Int] {
        var found: [Int] = []
        var start: Int = 0
        while start + needle.count <= text.count, found.count != limit {
            var length: Int = 0
            while length < needle.count, text[start + length] == needle[length] { length += 1 }
            try meter.charge(tenths: length / 10)
            let isMatch: Bool =
                length == needle.count && (start == text.count || text[start] & 0xC0 != 0x80)
            if isMatch { found.append(start) }
            start += isMatch ? max(1, length) : 1
        }
        return found
    }

    private static func search(_ call: Call, isLast: Bool) throws -> Value {
        let scalars: [Unicode.Scalar] = call[0].scalars
        let needle: [Unicode.Scalar] = call[1].scalars
        var start: Int =
            try call.optional(2).map { try index($0, scalars.count) }
            ?? (isLast ? scalars.count : 0)
        while start >= 0, start <= scalars.count {
            if scalars[start...].starts(with: needle) { return .count(start) }
            try call.meter.charge(tenths: needle.count / 10)
            start += isLast ? -1 : 1
        }
        return .int(-1)
    }

    private static func substring(_ call: Call) throws -> Value {
        let scalars: [Unicode.Scalar] = call[0].scalars
        let start: Int = try index(call[1], scalars.count)
        let end: Int = try call.optional(2).map { try index($0, scalars.count) } ?? scalars.count
        guard start <= end else {
            throw EvaluationError("invalid substring range. start: \(start), end: \(end)")
        }
        return text(scalars[start..<end])
    }

    private static func pieces(_ bytes: [UInt8], cutAt cuts: [Int], length: Int) -> [Value] {
        zip([0] + cuts.map { $0 + length }, cuts + [bytes.count]).map { .utf8(bytes[$0..<$1]) }
    }

    private static func replace(_ call: Call) throws -> Value {
        let bytes: [UInt8] = call[0].octets
        let cuts: [Int] = try occurrences(
            of: call[1].octets, in: bytes, call.optional(3)?.integer ?? -1, call.meter)
        try call.meter.charge(tenths: cuts.count * call[2].size)
        let parts: [Value] = pieces(bytes, cutAt: cuts, length: call[1].size)
        return .string(parts.map(\.text).joined(separator: call[2].text))
    }

    private static func split(_ call: Call) throws -> Value {
        let bytes: [UInt8] = call[0].octets
        let limit: Int64 = call.optional(2)?.integer ?? -1
        var cuts: [Int] = try occurrences(of: call[1].octets, in: bytes, -1, call.meter)
        if call[1].size == 0 { cuts = cuts.dropFirst().dropLast() }
        if limit == 0 || bytes.count + call[1].size == 0 { return .list([]) }
        if limit > 0 { cuts = Array(cuts.prefix(Int(limit) - 1)) }
        try call.meter.charge(tenths: cuts.count)
        return .list(pieces(bytes, cutAt: cuts, length: call[1].size))
    }

    private static func join(_ call: Call) throws -> Value {
        let separator: String = call.optional(1)?.text ?? ""
        let parts: [String] = try call[0].items.map { item in
            guard let part = item.stringValue else { throw EvaluationError.noOverload }
            try call.meter.charge(tenths: part.utf8.count + separator.utf8.count)
            return part
        }
        return .string(parts.joined(separator: separator))
    }

    private static func quoted(_ value: Value) -> Value {
        let letters: [UInt8] = Array("abtnvfr".utf8)
        var result: [UInt8] = [0x22]
        for byte in value.text.utf8 {
            switch byte {
            case 7...13: result += [0x5C, letters[Int(byte) - 7]]
            case 0x22, 0x5C: result += [0x5C, byte]
            default: result.append(byte)
            }
        }
        return .utf8(result + [0x22])
    }

    static func patterns() -> [Overload] {
        var all: [Overload] = Overload.each("matches .matches", "# string string bool") {
            .bool(try pattern($0).matches($0[0].text))
        }
        all.append(
            Overload(".find string string string") {
                try matches($0, limit: 1).first ?? .string("")
            })
        for extra in ["", "int"] {
            all.append(
                Overload(".findAll string string \(extra) list:string") {
                    .list(try matches($0, limit: $0.optional(2)?.integer ?? -1))
                })
        }
        return all
    }

    private static func pattern(_ call: Call) throws -> RegularExpression {
        let regex: RegularExpression
        if case .pattern(let compiled) = call[1] {
            regex = compiled
        } else {
            regex = try RegularExpression(call[1].text)
            try call.meter.charge(regex.size)
        }
        try call.meter.charge(tenths: call[0].size * (regex.pattern.utf8.count / 4))
        return regex
    }

    private static func matches(_ call: Call, limit: Int64) throws -> [Value] {
        let regex: RegularExpression = try pattern(call)
        let bytes: [UInt8] = call[0].octets
        var found: [Value] = []
        var offset: Int = 0
        var previousEnd: Int = -1
        while offset <= bytes.count, found.count != limit,
            let range = regex.firstMatch(in: call[0].text, from: offset)
        {
            // A search may read all the rest of the text, however short its match.
            try call.meter.charge(tenths: 1 + (bytes.count - offset) / 1_000)
            if !range.isEmpty || range.lowerBound != previousEnd {
                found.append(.utf8(bytes[range]))
            }
            previousEnd = range.upperBound
            offset = range.upperBound + (range.isEmpty ? 1 : 0)
            while offset < bytes.count, bytes[offset] & 0xC0 == 0x80 { offset += 1 }
        }
        return found
    }
}

extension Value {
    fileprivate var scalars: [Unicode.Scalar] { Array(text.unicodeScalars) }
}
