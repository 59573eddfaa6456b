internal import Glibc
internal import Synchronization

/// Records SIGINT, SIGTERM and SIGHUP, so that a command can take back what it has started.
package enum InterruptFlag {
    private static let flag = Atomic(false)
    /// A hangup that is ignored at the start, as under nohup, stays ignored.
    private static let signals: [Int32] = {
        let previous: sig_t? = signal(SIGHUP, SIG_IGN)
        signal(SIGHUP, previous)
        return [SIGINT, SIGTERM] + (previous == nil ? [SIGHUP] : [])
    }()

    package static var isRaised: Bool { flag.load(ordering: .relaxed) }

    package static func catchSignals() {
        // The first use initialises the flag, which a handler must not do.
        flag.store(false, ordering: .relaxed)
        for number in signals {
            signal(number) { _ in InterruptFlag.flag.store(true, ordering: .relaxed) }
        }
    }

    /// Lets the signals end the process again, and ends it if one has arrived.
    package static func releaseSignals() {
        for number in signals { signal(number, SIG_DFL) }
        if isRaised { exit(128 + SIGINT) }
    }
}
