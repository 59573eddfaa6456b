internal import Glibc

/// The time zone of the user: `TZ`, or else the machine's.
///
/// SAFETY: the system fills in a value that outlives the call.
package enum LocalTime {
    /// Seconds by which its clocks are ahead of UTC at so many seconds since 1970.
    package static func offsetSeconds(at seconds: Int64) -> Int64 {
        var time = time_t(seconds)
        var parts = unsafe tm()
        tzset()
        return unsafe localtime_r(&time, &parts) == nil ? 0 : Int64(parts.tm_gmtoff)
    }
}
