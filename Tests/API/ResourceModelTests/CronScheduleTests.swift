import ResourceModel
import Testing

@Suite struct CronScheduleTests {
    @Test(arguments: ["* * * * *", "*/5 0 1,15 * mon-fri", "0 0 ? * SUN", "@daily", "@every 1h30m"])
    func `cron's columns are times`(text: String) { #expect(CronSchedule.problem(in: text) == nil) }

    @Test(arguments: [
        ("* * * *", "expected exactly 5 fields, found 4: [* * * *]"),
        ("60 * * * *", "minute 60 is not between 0 and 59: 60"),
        ("* * * * 5-1", "beginning of range (5) beyond end of range (1): 5-1"),
        ("*/0 * * * *", "step of minute should be a positive number: */0"),
        ("x * * * *", "failed to parse minute from x"),
        ("1-2-3 * * * *", "too many hyphens: 1-2-3"),
        ("*/1/2 * * * *", "too many slashes: */1/2"),
        ("@weakly", "unrecognized descriptor: @weakly"),
    ])
    func `what is no time says why`(text: String, problem: String) {
        #expect(CronSchedule.problem(in: text) == problem)
        #expect(CronSchedule(text) == nil)
    }

    /// From Friday, 15 January 2027, 08:00:30 on.
    @Test(arguments: [
        ("* * * * *", "2027-01-15T08:01:00Z"),
        ("0 8 * * *", "2027-01-16T08:00:00Z"),
        ("*/20 8-9 * * *", "2027-01-15T08:20:00Z"),
        ("50/4 7,8 * * *", "2027-01-15T08:50:00Z"),
        ("@hourly", "2027-01-15T09:00:00Z"),
        ("@midnight", "2027-01-16T00:00:00Z"),
        ("@weekly", "2027-01-17T00:00:00Z"),
        ("@monthly", "2027-02-01T00:00:00Z"),
        ("@yearly", "2028-01-01T00:00:00Z"),
        ("@every 1h30m5s", "2027-01-15T09:30:35Z"),
        ("@every 1.5h", "2027-01-15T09:30:30Z"),
        ("@every 90500ms", "2027-01-15T08:02:00Z"),
        ("0 0 29 feb *", "2028-02-29T00:00:00Z"),
        ("0 0 * * mon-tue", "2027-01-18T00:00:00Z"),
        // Either day will do if both are restricted; a star leaves it to the other.
        ("0 0 20 * mon", "2027-01-18T00:00:00Z"),
        ("0 0 17 * mon", "2027-01-17T00:00:00Z"),
        ("0 0 */1 * wed", "2027-01-20T00:00:00Z"),
        ("0 0 */2 * wed", "2027-01-17T00:00:00Z"),
    ])
    func `a schedule names the next time`(text: String, next: String) throws {
        let schedule = try #require(CronSchedule(text))
        let start = try #require(Timestamp.seconds("2027-01-15T08:00:30Z"))
        let time = try #require(schedule.next(after: start))
        #expect(Timestamp.text(seconds: time) == next)
        // It is the only one from there to itself.
        #expect(schedule.last(after: start, through: time) == time)
        #expect(schedule.last(after: start, through: time - 1) == nil)
        #expect(schedule.last(after: time, through: time) == nil)
    }

    @Test(arguments: ["0 0 31 2 *", "0 0 30-31 feb ?", "@every now", "@every 0s", "@every 5"])
    func `what never comes has no next time`(text: String) throws {
        let schedule = try #require(CronSchedule(text))
        #expect(schedule.next(after: 1_800_000_000) == nil)
        #expect(schedule.last(after: 0, through: 1_800_000_000) == nil)
    }

    @Test(arguments: ["7 */5 * * *", "0 12 29 2 *", "30 6 1 * fri", "@every 7m"])
    func `the last time is the one to which the next ones lead`(text: String) throws {
        let schedule = try #require(CronSchedule(text))
        let start: Int64 = 1_800_000_000
        let end = start + 5 * 365 * 86_400
        var time = start
        while let next = schedule.next(after: time), next <= end { time = next }
        #expect(schedule.last(after: start, through: end) == time)
    }
}
