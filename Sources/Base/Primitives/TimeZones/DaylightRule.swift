/// The POSIX `TZ` text that ends a TZif file, as in `CET-1CEST,M3.5.0,M10.5.0/3`.
struct DaylightRule: Sendable {
    /// The `week`th `weekday` of a month (5 is the last), at a local time.
    private struct Change: Sendable {
        var month: Int64
        var week: Int64
        var weekday: Int64
        var seconds: Int64
    }

    private let standard: Int64
    private let daylight: Int64
    private let changes: [Change]

    /// Nil for a zone without daylight saving time.
    init?(_ text: String) {
        let parts: [Substring] = text.split(separator: ",")
        guard parts.count == 3 else { return nil }
        // Names are letters, or anything in angle brackets.
        var isQuoted: Bool = false
        let offsets: [Int64] = parts[0].split { character in
            if character == "<" || character == ">" { isQuoted = character == "<" }
            return isQuoted || character == ">" || character.isLetter
        }.compactMap(Self.seconds)
        changes = parts[1...].compactMap { part in
            let halves: [Substring] = part.dropFirst().split(separator: "/")
            let date: [Int64] =
                halves.first?.split(separator: ".").compactMap { Int64(Int8($0) ?? 0) } ?? []
            guard part.first == "M", date.count == 3, (1...12).contains(date[0]),
                let seconds = halves.count > 1 ? Self.seconds(halves[1]) : 7_200
            else { return nil }
            return Change(month: date[0], week: date[1], weekday: date[2], seconds: seconds)
        }
        guard let west = offsets.first, changes.count == 2 else { return nil }
        standard = -west
        daylight = offsets.count > 1 ? -offsets[1] : 3_600 - west
    }

    /// `[+-]hh[:mm[:ss]]`
    private static func seconds(_ text: Substring) -> Int64? {
        let numbers: [Int64] = text.split(separator: ":").compactMap {
            Int16($0).map { abs(Int64($0)) }
        }
        guard !numbers.isEmpty else { return nil }
        let sum: Int64 = zip(numbers, [3_600, 60, 1]).reduce(0) { $0 + $1.0 * $1.1 }
        return text.first == "-" ? -sum : sum
    }

    /// Those of the year of a moment and of the years before and after it, in order.
    func transitions(around time: Int64) -> [(time: Int64, offset: Int64)] {
        let year: Int64 = GregorianCalendar.date(daysSince1970: time / 86_400).year
        var found: [(time: Int64, offset: Int64)] = []
        for year in year - 1...year + 1 {
            found.append((localTime(of: changes[0], in: year) - standard, daylight))
            found.append((localTime(of: changes[1], in: year) - daylight, standard))
        }
        return found.sorted { $0.time < $1.time }
    }

    private func localTime(of change: Change, in year: Int64) -> Int64 {
        let first: Int64 = GregorianCalendar.daysSince1970(year: year, month: change.month, day: 1)
        // 1970 began on a Thursday.
        let gap: Int64 = ((change.weekday - first - 4) % 7 + 7) % 7
        var day: Int64 = first + gap + 7 * (change.week - 1)
        if GregorianCalendar.date(daysSince1970: day).month != change.month { day -= 7 }
        return day * 86_400 + change.seconds
    }
}
