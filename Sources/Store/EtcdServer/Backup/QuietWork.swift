internal import Dispatch
internal import Glibc
internal import Synchronization

/// Long work that is in no hurry: each piece on a thread of its own, which gives way to those that
/// serve clients.
///
/// SAFETY: a piece is retained for its thread, which releases it; without a thread, here.
final class QuietWork: Sendable {
    /// Pieces at once. Each may hold a view of the backend, of which LMDB allows 126.
    static let piecesMax = 8
    /// A thread that is this nice gets a tenth of what another gets where both want a processor.
    private static let niceness: Int32 = 10

    private let running = DispatchGroup()
    private let count = Atomic<Int>(0)

    /// Starts a piece; answers whether there was room for it.
    func start(_ body: @escaping @Sendable () -> Void) -> Bool {
        guard count.wrappingAdd(1, ordering: .relaxed).newValue <= Self.piecesMax else {
            count.wrappingSubtract(1, ordering: .relaxed)
            return false
        }
        running.enter()
        let isStarted = Self.detach {
            // Linux takes 0 for the calling thread alone. Without it the work is done all the same.
            _ = setpriority(__priority_which_t(PRIO_PROCESS.rawValue), 0, Self.niceness)
            body()
            self.end()
        }
        if !isStarted { end() }
        return isStarted
    }

    /// Waits until none is left.
    func wait() {
        running.wait()
    }

    var runningCount: Int { count.load(ordering: .relaxed) }

    private func end() {
        count.wrappingSubtract(1, ordering: .relaxed)
        running.leave()
    }

    private final class Piece {
        let body: @Sendable () -> Void

        init(_ body: @escaping @Sendable () -> Void) { self.body = body }
    }

    /// Runs `body` on a new thread, which nobody joins; answers whether there is one. A thread of a
    /// pool would stay nice: only root may take that back.
    private static func detach(_ body: @escaping @Sendable () -> Void) -> Bool {
        let piece = unsafe Unmanaged.passRetained(Piece(body))
        var thread = pthread_t()
        let code = unsafe pthread_create(
            &thread, nil,
            { piece in
                unsafe Unmanaged<Piece>.fromOpaque(piece!).takeRetainedValue().body()
                return nil
            }, piece.toOpaque())
        if code == 0 { pthread_detach(thread) } else { unsafe piece.release() }
        return code == 0
    }
}
