internal import ClusterAccess
internal import ClusterConnection
internal import CommandSupport
internal import Dispatch
internal import HostSystem
internal import Messages
internal import ResourceModel
internal import Synchronization
internal import VolumeProtocol

/// Has Ctrl-C cancel the overwrites that Keelson's nodes have been asked for. On a stock Kubernetes the command
/// does that work itself, and stops.
final class OverwriteInterrupt: Sendable {
    /// Nil until the requests have been made.
    private let requests = Mutex<[KeelsonV1.RestoredVolume]?>(nil)
    private let isOver = Atomic(false)
    private let stopped = DispatchGroup()

    /// Signals wait from here on, so that no request is made without being cancelled.
    init(_ session: Session, isActive: Bool) {
        guard isActive else { return }
        InterruptFlag.catchSignals()
        let endpoint: ClusterEndpoint = session.client.endpoint
        DispatchQueue(label: "keelson.interrupt").async(group: stopped) { [self] in
            while !InterruptFlag.isRaised, !isOver.load(ordering: .relaxed) {
                Standard.pause(.milliseconds(20))
            }
            // A server that hangs must not keep the command from ending.
            for _ in 0..<1_500
            where !isOver.load(ordering: .relaxed) && requests.withLock({ $0 == nil }) {
                Standard.pause(.milliseconds(20))
            }
            if InterruptFlag.isRaised { cancel(ClusterClient(endpoint) { _ in }) }
            InterruptFlag.releaseSignals()
        }
    }

    func watch(_ volumes: [KeelsonV1.RestoredVolume]) {
        requests.withLock { $0 = volumes.filter(\.overwrites) }
    }

    func end() {
        isOver.store(true, ordering: .relaxed)
        stopped.wait()
    }

    private func cancel(_ client: ClusterClient) {
        for volume in requests.withLock({ $0 }) ?? [] {
            let path: String =
                "\(VolumeKeys.route)/claims/\(volume.namespace)/\(volume.name)/cancel"
            let text: String
            do {
                let response = try KeelsonV1.ClaimResponse(
                    client.call("POST", path, KeelsonV1.ClaimRequest(request: volume.id).json))
                text =
                    response.request == nil
                    ? "its files are being replaced, or have been. The undo command brings them back"
                    : VolumeKeys.cancelled
            } catch {
                text =
                    "its restore cannot be cancelled, and goes on: " + VolumeError.text(of: error)
            }
            Standard.complain(
                PlainText.line("error: volume \(volume.namespace)/\(volume.name): " + text))
        }
    }
}
