/// Converts between dates and days since 1970-01-01.
///
/// Years are counted from March, so that a leap day ends its year, in cycles of 400 years with
/// 146,097 days.
package enum GregorianCalendar {
    /// The date must be valid.
    package static func daysSince1970(year: Int64, month: Int64, day: Int64) -> Int64 {
        let shifted: Int64 = month <= 2 ? year - 1 : year
        let (cycle, yearOfCycle): (Int64, Int64) =
            shifted.quotientAndRemainderFloored(dividingBy: 400)
        let dayOfYear: Int64 = (153 * ((month + 9) % 12) + 2) / 5 + day - 1
        let dayOfCycle: Int64 = yearOfCycle * 365 + yearOfCycle / 4 - yearOfCycle / 100 + dayOfYear
        return cycle * 146_097 + dayOfCycle - 719_468
    }

    package static func date(daysSince1970 days: Int64) -> (year: Int64, month: Int64, day: Int64) {
        let (cycle, day): (Int64, Int64) =
            (days + 719_468).quotientAndRemainderFloored(dividingBy: 146_097)
        let yearOfCycle: Int64 = (day - day / 1460 + day / 36_524 - day / 146_096) / 365
        let dayOfYear: Int64 = day - (365 * yearOfCycle + yearOfCycle / 4 - yearOfCycle / 100)
        let shifted: Int64 = (5 * dayOfYear + 2) / 153
        let month: Int64 = shifted < 10 ? shifted + 3 : shifted - 9
        let year: Int64 = cycle * 400 + yearOfCycle + (month <= 2 ? 1 : 0)
        return (year, month, dayOfYear - (153 * shifted + 2) / 5 + 1)
    }
}

extension Int64 {
    /// The quotient rounded down and the remainder, which is never negative.
    package func quotientAndRemainderFloored(dividingBy divisor: Int64) -> (Int64, Int64) {
        let (quotient, remainder): (Int64, Int64) = quotientAndRemainder(dividingBy: divisor)
        return remainder < 0 ? (quotient - 1, remainder + divisor) : (quotient, remainder)
    }
}
