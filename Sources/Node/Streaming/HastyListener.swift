internal import APIClient
internal import Transport

/// A client that listens before it has streams for what it hears, and throws that away: output is
/// lost, and a command that failed can pass for one that did not. client-go did so until
/// Kubernetes 1.34 (kubernetes/kubernetes#131203).
struct HastyListener {
    /// What it needs for its streams once it listens, on a machine with much to do.
    private static let pause = Duration.milliseconds(50)
    /// The first kubectl 1 that does not hurry.
    private static let calmVersion = 34

    /// nil for a client that is known not to be one.
    /// - Parameter userAgent: as client-go writes it: `kubectl/v1.32.4 (linux/amd64)
    ///   kubernetes/59526cd`; of other programs the version says nothing about the library.
    init?(userAgent: String?) {
        guard let userAgent, userAgent.contains(" kubernetes/") else { return nil }
        let kubectl = "kubectl/v1."
        guard userAgent.hasPrefix(kubectl) else { return }
        let version = Int(userAgent.dropFirst(kubectl.count).prefix(while: \.isNumber))
        if let version, version >= Self.calmVersion { return nil }
    }

    /// Waits until it surely has its streams.
    func makesStreams(on socket: WebSocket, _ clock: Clockwork) async {
        await socket.firstSign()
        // Cancelled: nobody will be told anything.
        try? await clock.sleep(for: Self.pause)
    }
}
