internal import CommandSupport
internal import HostSystem

/// Turns SIGINT, SIGTERM and SIGHUP into an error of the next wait, so that what was started is
/// removed.
enum Interruption {
    /// Tries a request four times: a machine that is slow or in trouble drops some.
    static func retrying<Value>(_ request: () throws -> Value) throws -> Value {
        for _ in 0..<3 {
            if case .success(let value) = Result(catching: request) { return value }
            _ = try wait(.seconds(1)) { () -> Bool? in nil }
        }
        return try request()
    }

    /// Polls until `step` has a result; nil after the timeout.
    static func wait<Value>(_ timeout: Duration, for step: () throws -> Value?) throws -> Value? {
        let deadline: ContinuousClock.Instant = .now + timeout
        repeat {
            if InterruptFlag.isRaised { throw CommandFailure("interrupted") }
            if let value = try step() { return value }
            Standard.pause(.milliseconds(250))
        } while .now < deadline
        return nil
    }
}
