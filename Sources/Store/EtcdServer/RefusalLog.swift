internal import Environment
internal import HostSystem
internal import Logging
internal import Transport

/// Logs failed TLS handshakes. Any machine can cause them, so each address and cause is logged once
/// in a period, and only a few in all. Belongs to the event loop.
final class RefusalLog {
    private static let periodSeconds: Int64 = 10
    private static let linesMax: Int = 20

    private let log: Logger
    private var periodEnd: MonotonicInstant?
    private var logged: Set<String> = []
    private var suppressed: Int = 0

    init(_ log: Logger) { self.log = log }

    /// - Parameter port: what the listener is for, as in `clients`.
    func handler(for port: String) -> TLSHandler.Refusal {
        { [self] address, error in
            let now: MonotonicInstant = HostClock.instant
            tick(now)
            periodEnd = periodEnd ?? now.adding(seconds: Self.periodSeconds)
            guard logged.count < Self.linesMax,
                logged.insert("\(port) \(address) \(error)").inserted
            else {
                suppressed += 1
                return
            }
            log.warning(
                "rejected TLS connection",
                metadata: ["for": "\(port)", "address": "\(address)", "reason": "\(error)"])
        }
    }

    func tick(_ now: MonotonicInstant) {
        guard let end = periodEnd, end <= now else { return }
        if suppressed > 0 {
            log.warning("rejected more TLS connections", metadata: ["count": "\(suppressed)"])
        }
        (periodEnd, logged, suppressed) = (nil, [], 0)
    }
}
