internal import GatewayModel
internal import NIOCore

/// Enforces `proxy-read-timeout` and `proxy-send-timeout`. Both limit a pause, not the whole request.
final class BackendWatchdog {
    /// What an exchange is waiting for.
    enum Wait {
        case client, backendToRead, backendToRespond
    }

    private let options: IngressOptions
    private let loop: any EventLoop
    private var lastProgress: NIODeadline = .now()
    private var timer: Scheduled<Void>?

    /// Nil if neither timeout is set.
    init?(_ options: IngressOptions, on loop: any EventLoop) {
        guard options.readSeconds != nil || options.sendSeconds != nil else { return nil }
        self.options = options
        self.loop = loop
    }

    func noteProgress() { lastProgress = .now() }

    func cancel() { timer.take()?.cancel() }

    /// Checks once a second, until it is cancelled or has called `expire` with the reason.
    func watch(_ wait: @escaping () -> Wait, expire: @escaping (String) -> Void) {
        timer = loop.assumeIsolated().scheduleTask(in: .seconds(1)) { [self] in
            let (name, seconds): (String, Int?) =
                switch wait() {
                case .client: ("", nil)
                case .backendToRead: ("proxy-send-timeout", options.sendSeconds)
                case .backendToRespond: ("proxy-read-timeout", options.readSeconds)
                }
            guard let seconds, .now() - lastProgress >= .seconds(Int64(seconds)) else {
                return watch(wait, expire: expire)
            }
            expire("the backend exceeded \(name) (\(seconds) s)")
        }
    }
}
