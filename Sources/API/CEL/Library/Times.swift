internal import Primitives
internal import ResourceModel

extension Value {
    /// RFC 3339.
    package init?(timestamp text: String) {
        guard let seconds = Timestamp.seconds(text) else { return nil }
        let rest: [UInt8] = Array(text.utf8.dropFirst(19))
        let digits: ArraySlice<UInt8> =
            rest.first == UInt8(ascii: ".") ? rest.dropFirst().prefix { $0 &- 0x30 < 10 } : []
        let total: Int128 =
            Int128(seconds) * TimeText.second + DurationText.fraction(digits, of: TimeText.second)
        guard let value = try? TimeText.timestamp(total) else { return nil }
        self = value
    }

    /// Go's syntax, as in `1h30m` or `-1.5s`.
    package init?(duration text: String) {
        guard let nanoseconds = DurationText.nanoseconds(text) else { return nil }
        self = .duration(nanoseconds: nanoseconds)
    }
}

/// Timestamps and durations, both counted in nanoseconds.
enum TimeText {
    static let second: Int128 = 1_000_000_000

    static func duration(_ nanoseconds: Int128) throws -> Value {
        guard let exact = Int64(exactly: nanoseconds) else { throw EvaluationError.overflow }
        return .duration(nanoseconds: exact)
    }

    /// From the year 1 to 9999.
    static func timestamp(_ nanoseconds: Int128) throws -> Value {
        guard nanoseconds >= -62_135_596_800 * second, nanoseconds < 253_402_300_800 * second else {
            throw EvaluationError("timestamp overflow")
        }
        return .timestamp(nanoseconds: nanoseconds)
    }

    static func split(_ nanoseconds: Int128) -> (seconds: Int64, rest: Int64) {
        let rest: Int128 = (nanoseconds % second + second) % second
        return (Int64((nanoseconds - rest) / second), Int64(rest))
    }

    static func text(timestamp: Int128) -> String {
        let parts: (seconds: Int64, rest: Int64) = split(timestamp)
        return "\(Timestamp.text(seconds: parts.seconds).dropLast())\(decimals(parts.rest))Z"
    }

    static func text(duration: Int128) -> String {
        let parts: (seconds: Int64, rest: Int64) = split(abs(duration))
        return "\(duration < 0 ? "-" : "")\(parts.seconds)\(decimals(parts.rest))s"
    }

    private static func decimals(_ nanoseconds: Int64) -> String {
        var digits: Substring = String(1_000_000_000 + nanoseconds).dropFirst()
        while digits.last == "0" { digits.removeLast() }
        return digits.isEmpty ? "" : ".\(digits)"
    }
}

extension Library {
    static func times() -> [Overload] {
        let sum: Overload.Body = { try TimeText.timestamp($0[0].nanoseconds + $0[1].nanoseconds) }
        var all: [Overload] = [
            Overload("timestamp string timestamp") { call in
                guard let value = Value(timestamp: call[0].text) else {
                    throw conversionError(call[0], "google.protobuf.Timestamp")
                }
                return value
            },
            Overload("timestamp int timestamp") {
                try TimeText.timestamp(Int128($0[0].integer) * TimeText.second)
            },
            Overload("duration string duration") { call in
                guard let value = Value(duration: call[0].text) else {
                    throw conversionError(call[0], "google.protobuf.Duration")
                }
                return value
            },
            Overload("_+_ timestamp duration timestamp", sum),
            Overload("_+_ duration timestamp timestamp", sum),
            Overload("_+_ duration duration duration") { try arithmetic("+", $0[0], $0[1]) },
            Overload("_-_ duration duration duration") { try arithmetic("-", $0[0], $0[1]) },
            Overload("_-_ timestamp duration timestamp") {
                try TimeText.timestamp($0[0].nanoseconds - $0[1].nanoseconds)
            },
            Overload("_-_ timestamp timestamp duration") {
                try TimeText.duration($0[0].nanoseconds - $0[1].nanoseconds)
            },
        ]
        for (name, symbol) in ["Hours": "h", "Minutes": "m", "Seconds": "s", "Milliseconds": "ms"] {
            let unit: Int128 = DurationText.units[symbol] ?? 1
            all.append(
                Overload(".get\(name) duration int") { .int(Int64($0[0].nanoseconds / unit)) })
        }
        for name in [
            "FullYear", "Month", "Date", "DayOfMonth", "DayOfWeek", "DayOfYear", "Hours", "Minutes",
            "Seconds", "Milliseconds",
        ] {
            for zone in ["", "string"] {
                all.append(
                    Overload(".get\(name) timestamp \(zone) int") { .int(try part(name, $0)) })
            }
        }
        return all
    }

    private static func part(_ name: String, _ call: Call) throws -> Int64 {
        let moment: (seconds: Int64, rest: Int64) = TimeText.split(call[0].nanoseconds)
        let local: Int64 = try moment.seconds + zoneOffset(call, at: moment.seconds)
        let second: Int64 = (local % 86_400 + 86_400) % 86_400
        let days: Int64 = (local - second) / 86_400
        let date: (Int64, Int64, Int64) = GregorianCalendar.date(daysSince1970: days)
        switch name {
        case "FullYear": return date.0
        case "Month": return date.1 - 1
        case "Date": return date.2
        case "DayOfMonth": return date.2 - 1
        case "DayOfWeek": return (days % 7 + 11) % 7
        case "DayOfYear":
            return days - GregorianCalendar.daysSince1970(year: date.0, month: 1, day: 1)
        case "Hours": return second / 3_600
        case "Minutes": return second / 60 % 60
        case "Seconds": return second % 60
        default: return moment.rest / 1_000_000
        }
    }

    private static func zoneOffset(_ call: Call, at seconds: Int64) throws -> Int64 {
        guard let zone = call.optional(1)?.text, zone != "UTC", !zone.isEmpty else { return 0 }
        let numbers: [Int8?] = zone.split(separator: ":").map { Int8($0) }
        if numbers.count == 2, let hours = numbers[0], let minutes = numbers[1] {
            let distance: Int64 = abs(Int64(hours)) * 3_600 + Int64(minutes) * 60
            return zone.hasPrefix("-") ? -distance : distance
        }
        try call.meter.charge(100)
        guard let offset = call.host.zoneOffset(zone, seconds) else {
            throw EvaluationError("unknown time zone \(zone)")
        }
        return offset
    }
}
