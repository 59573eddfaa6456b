/// The UTC offsets of one time zone, read from a TZif file (RFC 8536) of version 2 or later.
package struct TimeZoneRules: Sendable {
    /// A stretch of time with one offset. Times are seconds since 1970.
    package struct Period: Sendable, Equatable {
        package var start: Int64
        /// Exclusive.
        package var end: Int64
        /// Seconds east of UTC.
        package var offset: Int64
    }

    package static let utc: TimeZoneRules = TimeZoneRules()

    private var initialOffset: Int64 = 0
    private var transitions: [(time: Int64, offset: Int64)] = []
    /// What holds after the last transition, if the zone has daylight saving time.
    private var recurring: DaylightRule?

    private init() {}

    /// Nil for what is no such file.
    package init?(tzif bytes: [UInt8]) {
        func number(at start: Int, size: Int) -> Int64 {
            let first: Int64 = Int64(Int8(bitPattern: bytes[start]))
            return bytes[start + 1..<start + size].reduce(first) { $0 << 8 | Int64($1) }
        }
        /// The numbers of transitions and types of the block at `start`, and where it ends.
        func block(at start: Int, timeSize: Int) -> (times: Int, types: Int, end: Int)? {
            guard start + 44 <= bytes.count, bytes[start...].starts(with: "TZif".utf8) else {
                return nil
            }
            let counts: [Int] = (0..<6).map { Int(number(at: start + 20 + 4 * $0, size: 4)) }
            let sizes: [Int] = [1, 1, timeSize + 4, timeSize + 1, 6, 1]
            let end: Int = zip(counts, sizes).reduce(start + 44) { $0 + $1.0 * $1.1 }
            guard counts.allSatisfy({ $0 >= 0 }), counts[4] > 0, end <= bytes.count else {
                return nil
            }
            return (counts[3], counts[4], end)
        }
        guard let first = block(at: 0, timeSize: 4), let data = block(at: first.end, timeSize: 8)
        else {
            return nil
        }
        let times: Int = first.end + 44
        let types: Int = times + 9 * data.times
        initialOffset = number(at: types, size: 4)
        for index in 0..<data.times {
            let type: Int = Int(bytes[times + 8 * data.times + index])
            guard type < data.types else { return nil }
            transitions.append(
                (number(at: times + 8 * index, size: 8), number(at: types + 6 * type, size: 4)))
        }
        recurring = DaylightRule(
            String(decoding: bytes[data.end...].dropFirst().dropLast(), as: UTF8.self))
    }

    package func period(at time: Int64) -> Period {
        var changes: [(time: Int64, offset: Int64)] = transitions
        let last: Int64 = transitions.last?.time ?? .min
        if let recurring, time >= last {
            changes += recurring.transitions(around: time).filter { $0.time > last }
        }
        let before: (time: Int64, offset: Int64)? = changes.last { $0.time <= time }
        return Period(
            start: before?.time ?? .min, end: changes.first { $0.time > time }?.time ?? .max,
            offset: before?.offset ?? initialOffset)
    }
}
