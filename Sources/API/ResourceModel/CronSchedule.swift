internal import Primitives

/// Times in cron's five columns, in UTC: minute, hour, day of the month, month, day of the week.
package struct CronSchedule: Sendable {
    private let rule: Rule

    private enum Rule: Sendable {
        case calendar(CronCalendar)
        /// So long after the time before; nil if the text does not tell how long.
        case every(seconds: Int64?)
    }

    private struct Problem: Error {
        var description: String
    }

    /// Reads a schedule; nil if there is a `problem` in it.
    package init?(_ text: String) {
        do {
            rule = try Self.parse(text)
        } catch {
            return nil
        }
    }

    /// What is wrong with a schedule; nil if it is right.
    package static func problem(in text: String) -> String? {
        do {
            _ = try parse(text)
            return nil
        } catch {
            return error.description
        }
    }

    /// The first time after a moment, both in seconds since 1970; nil if there never is one, as on
    /// 31 February.
    package func next(after seconds: Int64) -> Int64? {
        switch rule {
        case .calendar(let calendar): return calendar.next(after: seconds)
        case .every(let delay): return delay.map { seconds + $0 }
        }
    }

    /// The last time after `start` that is not after `end`, all in seconds since 1970; nil if there
    /// is none.
    package func last(after start: Int64, through end: Int64) -> Int64? {
        guard start < end else { return nil }
        switch rule {
        case .calendar(let calendar):
            guard let last = calendar.last(through: end), last > start else { return nil }
            return last
        case .every(let seconds):
            guard let delay = seconds, end - start >= delay else { return nil }
            return end - (end - start) % delay
        }
    }
}

/// Reading.
extension CronSchedule {
    private struct Column {
        var name: String
        var bounds: ClosedRange<Int>
        var names: [String] = []
    }

    private static let columns = [
        Column(name: "minute", bounds: 0...59),
        Column(name: "hour", bounds: 0...23),
        Column(name: "day of month", bounds: 1...31),
        Column(
            name: "month", bounds: 1...12,
            names: [
                "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec",
            ]),
        Column(
            name: "day of week", bounds: 0...6,
            names: ["sun", "mon", "tue", "wed", "thu", "fri", "sat"]),
    ]

    private static let words = [
        "@yearly": "0 0 1 1 *", "@annually": "0 0 1 1 *", "@monthly": "0 0 1 * *",
        "@weekly": "0 0 * * 0", "@daily": "0 0 * * *", "@midnight": "0 0 * * *",
        "@hourly": "0 * * * *",
    ]

    private static func parse(_ text: String) throws(Problem) -> Rule {
        if text.hasPrefix("@every "), text.utf8.count > 7 {
            return .every(seconds: seconds(text.dropFirst(7)))
        }
        if text.hasPrefix("@") {
            guard let columns = words[text] else {
                throw Problem(description: "unrecognized descriptor: \(text)")
            }
            return try parse(columns)
        }
        let parts = text.split(whereSeparator: \.isWhitespace)
        guard parts.count == columns.count else {
            throw Problem(
                description:
                    "expected exactly \(columns.count) fields, found \(parts.count): [\(text)]")
        }
        var choices: [CronChoice] = []
        for (part, column) in zip(parts, columns) {
            var choice = CronChoice()
            for item in part.split(separator: ",", omittingEmptySubsequences: false) {
                let more = try parse(item, of: column)
                choice.values.formUnion(more.values)
                choice.isAny = choice.isAny || more.isAny
            }
            choices.append(choice)
        }
        return .calendar(CronCalendar(choices))
    }

    /// One item of a column: `*`, `?`, a number or a range, with or without a step.
    private static func parse(
        _ item: Substring, of column: Column
    ) throws(Problem) -> CronChoice {
        let steps = item.split(separator: "/", omittingEmptySubsequences: false)
        guard steps.count <= 2 else { throw Problem(description: "too many slashes: \(item)") }
        let step = steps.count == 2 ? Int(steps[1]) ?? 0 : 1
        guard step >= 1 else {
            throw Problem(
                description: "step of \(column.name) should be a positive number: \(item)")
        }
        let (low, high) = (column.bounds.lowerBound, column.bounds.upperBound)
        if steps[0] == "*" || steps[0] == "?" {
            return CronChoice(column.bounds, step: step, isAny: step == 1)
        }
        let ends = steps[0].split(separator: "-", omittingEmptySubsequences: false)
        guard ends.count <= 2 else { throw Problem(description: "too many hyphens: \(item)") }
        let numbers = ends.compactMap { number($0, of: column) }
        guard numbers.count == ends.count else {
            throw Problem(description: "failed to parse \(column.name) from \(item)")
        }
        for number in numbers where !column.bounds.contains(number) {
            throw Problem(
                description: "\(column.name) \(number) is not between \(low) and \(high): \(item)")
        }
        if numbers.count == 2 {
            guard numbers[0] <= numbers[1] else {
                throw Problem(
                    description: "beginning of range (\(numbers[0])) beyond end of range "
                        + "(\(numbers[1])): \(item)")
            }
            return CronChoice(numbers[0]...numbers[1], step: step)
        }
        // A single number with a step stands for all from there on.
        return CronChoice(numbers[0]...(steps.count == 2 ? high : numbers[0]), step: step)
    }

    private static func number(_ text: Substring, of column: Column) -> Int? {
        if let place = column.names.firstIndex(of: text.lowercased()) {
            return place + column.bounds.lowerBound
        }
        return text.utf8.allSatisfy { (0x30...0x39).contains($0) } ? Int(text) : nil
    }

    /// The length of `1h30m` or the like, in whole seconds and at least one; nil if it is none.
    private static func seconds(_ text: Substring) -> Int64? {
        let milliseconds: Int64? =
            DurationText.nanoseconds(String(text)).map { $0 / 1_000_000 }
            ?? DurationText.wholeMilliseconds(String(text), units: ["h", "m", "s"])
        return milliseconds.flatMap { $0 > 0 ? max(1, $0 / 1_000) : nil }
    }
}

/// What a column allows.
private struct CronChoice: Sendable {
    var values: Set<Int> = []
    /// Whether it leaves the choice to the others.
    var isAny = false

    init() {}

    init(_ range: ClosedRange<Int>, step: Int, isAny: Bool = false) {
        values = Set(range.filter { ($0 - range.lowerBound) % step == 0 })
        self.isAny = isAny
    }
}

/// The minutes that all columns allow.
private struct CronCalendar: Sendable {
    /// In order, from 0 to 1439.
    private let minutesOfDay: [Int64]
    private let daysOfMonth: CronChoice
    private let months: CronChoice
    private let daysOfWeek: CronChoice

    /// From one 29 February to the next there are eight years at most.
    private static let daysMax: Int64 = 2922

    /// - Parameter choices: one for each column.
    init(_ choices: [CronChoice]) {
        let minutes = choices[0].values.sorted()
        minutesOfDay = choices[1].values.sorted().flatMap { hour in
            minutes.map { Int64(60 * hour + $0) }
        }
        daysOfMonth = choices[2]
        months = choices[3]
        daysOfWeek = choices[4]
    }

    func next(after seconds: Int64) -> Int64? {
        let (first, second) = seconds.quotientAndRemainderFloored(dividingBy: 86_400)
        for day in first...first + Self.daysMax where contains(day: day) {
            let minute = minutesOfDay.first { day > first || 60 * $0 > second }
            if let minute { return 86_400 * day + 60 * minute }
        }
        return nil
    }

    func last(through seconds: Int64) -> Int64? {
        let (last, second) = seconds.quotientAndRemainderFloored(dividingBy: 86_400)
        for day in (last - Self.daysMax...last).reversed() where contains(day: day) {
            let minute = minutesOfDay.last { day < last || 60 * $0 <= second }
            if let minute { return 86_400 * day + 60 * minute }
        }
        return nil
    }

    private func contains(day: Int64) -> Bool {
        let date = GregorianCalendar.date(daysSince1970: day)
        guard months.values.contains(Int(date.month)) else { return false }
        // 1970 began on a Thursday.
        let (_, weekday) = (day + 4).quotientAndRemainderFloored(dividingBy: 7)
        let isDayOfMonth = daysOfMonth.values.contains(Int(date.day))
        let isDayOfWeek = daysOfWeek.values.contains(Int(weekday))
        // As in cron, one of them suffices if both are restricted.
        return daysOfMonth.isAny || daysOfWeek.isAny
            ? isDayOfMonth && isDayOfWeek : isDayOfMonth || isDayOfWeek
    }
}
