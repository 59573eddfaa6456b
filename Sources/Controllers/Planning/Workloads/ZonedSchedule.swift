import Primitives
import ResourceModel

/// A cron schedule in local time. As in Kubernetes, a time that a clock change skips has no run,
/// and one that it repeats has two.
struct ZonedSchedule {
    private let schedule: CronSchedule
    private let zone: TimeZoneRules

    init?(_ text: String, in zone: TimeZoneRules) {
        guard let schedule = CronSchedule(text) else { return nil }
        self.schedule = schedule
        // An interval does not depend on the wall clock.
        self.zone = text.contains("@every") ? .utc : zone
    }

    func next(after seconds: Int64) -> Int64? {
        var seconds: Int64 = seconds
        while true {
            let period: TimeZoneRules.Period = zone.period(at: seconds + 1)
            guard let local = schedule.next(after: seconds + period.offset) else { return nil }
            if local - period.offset < period.end { return local - period.offset }
            // A time that is skipped every year never comes.
            guard period.end < Self.horizon else { return nil }
            seconds = period.end - 1
        }
    }

    func last(after start: Int64, through end: Int64) -> Int64? {
        var end: Int64 = end
        while start < end {
            let period: TimeZoneRules.Period = zone.period(at: end)
            let from: Int64 = period.start > start ? period.start - 1 : start
            if let local = schedule.last(after: from + period.offset, through: end + period.offset)
            {
                return local - period.offset
            }
            end = from
        }
        return nil
    }

    /// The year 2200.
    private static let horizon: Int64 = 7_258_118_400
}
