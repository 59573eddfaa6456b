internal import Environment
internal import HostSystem
internal import Objects

extension Clockwork {
    /// The clocks of this machine.
    public static var ofMachine: Clockwork {
        Clockwork(
            wall: { WallTime(seconds: HostClock.unixSeconds) },
            monotonic: { HostClock.instant },
            wait: { instant in
                let now = HostClock.instant.nanoseconds
                let time = Duration.nanoseconds(max(0, instant.nanoseconds - now))
                // Cancelled while asleep: whoever waits looks for that itself.
                try? await Task.sleep(for: time)
            })
    }
}
