/// Dates as mail has them.
package enum CalendarText {
    private static let days = ["Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed"]
    private static let months = [
        "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
    ]

    /// A time as in `Mon, 02 Jan 2006 15:04:05 +0000`.
    /// - Parameter offset: how many seconds the clock is ahead of UTC.
    package static func rfc1123(seconds: Int64, offset: Int64) -> String {
        let local = seconds + offset
        // 2006-01-02T15:04:05Z
        let parts = Timestamp.text(seconds: local).split { "-T:Z".contains($0) }.map(String.init)
        let day = (local - ((local % 86_400) + 86_400) % 86_400) / 86_400
        let weekday = days[Int(((day % 7) + 7) % 7)]
        let month = months[(Int(parts[1]) ?? 1) - 1]
        let minutes = offset.magnitude / 60
        let zone = [minutes / 60, minutes % 60].map { $0 < 10 ? "0\($0)" : "\($0)" }.joined()
        let clock = parts[3...5].joined(separator: ":")
        let date = "\(weekday), \(parts[2]) \(month) \(parts[0])"
        return "\(date) \(clock) \(offset < 0 ? "-" : "+")\(zone)"
    }
}
