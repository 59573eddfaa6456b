/// Durations in the syntax of Go's `time.ParseDuration`, as in `1h30m` or `-1.5s`.
package enum DurationText {
    /// The nanoseconds of each unit. Go has neither days nor weeks.
    package static let units: [String: Int128] = [
        "ns": 1, "us": 1_000, "\u{B5}s": 1_000, "\u{3BC}s": 1_000, "ms": 1_000_000,
        "s": 1_000_000_000, "m": 60_000_000_000, "h": 3_600_000_000_000,
        "d": 86_400_000_000_000, "w": 604_800_000_000_000,
    ]
    package static let goUnits: [String] = ["ns", "us", "\u{B5}s", "\u{3BC}s", "ms", "s", "m", "h"]

    /// The part of a unit that the digits after a decimal point stand for.
    package static func fraction(_ digits: ArraySlice<UInt8>, of unit: Int128) -> Int128 {
        digits.prefix(18).reversed().reduce(0) { (sum: Int128, digit: UInt8) in
            (sum + Int128(digit - 0x30) * unit) / 10
        }
    }

    /// Nil if the text is malformed, has another unit, or exceeds 292 years.
    package static func nanoseconds(_ text: String, units allowed: [String] = goUnits) -> Int64? {
        sum(text, units: allowed).flatMap { Int64(exactly: $0) }
    }

    private static func sum(_ text: String, units allowed: [String]) -> Int128? {
        var rest: ArraySlice<UInt8> = Array(text.utf8)[...]
        let isNegative: Bool = rest.first == UInt8(ascii: "-")
        if isNegative || rest.first == UInt8(ascii: "+") { rest.removeFirst() }
        func take(_ condition: (UInt8) -> Bool) -> ArraySlice<UInt8> {
            let taken: ArraySlice<UInt8> = rest.prefix(while: condition)
            rest = rest.dropFirst(taken.count)
            return taken
        }
        guard !rest.isEmpty else { return nil }
        if rest == [0x30] { rest = [] }
        var total: Int128 = 0
        while !rest.isEmpty {
            let whole: ArraySlice<UInt8> = take { $0 &- 0x30 < 10 }
            let points: Int = take { $0 == UInt8(ascii: ".") }.count
            let fraction: ArraySlice<UInt8> = take { $0 &- 0x30 < 10 }
            let name: ArraySlice<UInt8> = take { $0 &- 0x30 >= 10 && $0 != UInt8(ascii: ".") }
            let symbol = String(decoding: name, as: UTF8.self)
            guard points <= 1, whole.count + fraction.count > 0,
                let unit = units[symbol], allowed.contains(symbol),
                let count = UInt64("0" + String(decoding: whole, as: UTF8.self))
            else { return nil }
            total += Int128(count) * unit + Self.fraction(fraction, of: unit)
            guard total <= 1 << 80 else { return nil }
        }
        return isNegative ? -total : total
    }

    /// Takes no sign and no fraction, and needs a unit even after 0. The duration may exceed 292 years.
    package static func wholeMilliseconds(_ text: String, units: [String]) -> Int64? {
        text == "0" || text.utf8.contains(where: "+-.".utf8.contains)
            ? nil : sum(text, units: units).map { Int64($0 / 1_000_000) }
    }
}
