package import Environment
internal import Glibc

/// The machine's clocks. Nothing else reads the time of day, and `make tidy` keeps it so.
///
/// SAFETY: the kernel fills a local.
package enum HostClock {
    /// Nanoseconds since 1970.
    package static func now() -> Int64 { read(CLOCK_REALTIME) }

    package static var unixSeconds: Int64 { now() / 1_000_000_000 }
    package static var unixMilliseconds: Int64 { now() / 1_000_000 }

    /// From an arbitrary start. It never goes back.
    package static var instant: MonotonicInstant {
        MonotonicInstant(nanoseconds: read(CLOCK_MONOTONIC))
    }

    private static func read(_ clock: clockid_t) -> Int64 {
        var time = timespec()
        unsafe clock_gettime(clock, &time)
        return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
    }
}
