internal import Synchronization

/// Signs of life of a download that has written nothing lately.
final class DownloadActivity: Sendable {
    private let busy: Atomic<Int> = Atomic(0)
    private let hasMoved: Atomic<Bool> = Atomic(false)

    /// Bytes have come that wait for their turn.
    func note() { hasMoved.store(true, ordering: .relaxed) }

    /// Syncing, hashing or unpacking begins (1) or ends (-1).
    func changeBusy(by step: Int) { busy.add(step, ordering: .relaxed) }

    /// Whether anything has happened since the last call.
    func take() -> Bool {
        hasMoved.exchange(false, ordering: .relaxed) || busy.load(ordering: .relaxed) > 0
    }
}
