import Glibc

/// Tells that a server has not done something too early. Nobody is too late by it.
struct Stopwatch {
    private let start = Stopwatch.now

    /// Since it was made.
    var milliseconds: Int64 { Self.now - start }

    private static var now: Int64 {
        var time = timespec()
        clock_gettime(CLOCK_MONOTONIC, &time)
        return Int64(time.tv_sec) * 1_000 + Int64(time.tv_nsec) / 1_000_000
    }
}
