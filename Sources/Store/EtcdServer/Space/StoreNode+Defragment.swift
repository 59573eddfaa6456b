internal import Dispatch
internal import Environment
internal import HostSystem
internal import Logging
internal import NIOCore
internal import Primitives
internal import ReplicatedStore

extension StoreNode {
    /// Rewrites the backend's file without its free space and without compacted values. Commits
    /// wait meanwhile; reads and writes go on. `done` is told what went wrong, if anything.
    func defragment(_ done: @escaping (_ failure: String?) -> Void) {
        let began: MonotonicInstant = HostClock.instant
        metrics.runningDefragmentations += 1
        wait { [unowned self] in
            if member.waitsForSpace {
                defragmented(.backend(.noSpace), began, done)
                return true
            }
            guard member.purgeCompacted() else { return false }
            let caretaker: BackendCaretaker = member.caretaker
            let done: LoopBound<(String?) -> Void> = LoopBound(done)
            jobs.async { [self] in
                let failure: MemberFailure? = Self.failure(of: caretaker)
                loop.execute { self.defragmented(failure, began, done.value) }
            }
            return true
        }
    }

    private static func failure(of caretaker: BackendCaretaker) -> MemberFailure? {
        do {
            try caretaker.defragment()
            return nil
        } catch {
            return error
        }
    }

    private func defragmented(
        _ failure: MemberFailure?, _ began: MonotonicInstant, _ done: (String?) -> Void
    ) {
        guard !hasEnded else { return }
        metrics.runningDefragmentations -= 1
        metrics.defragmentations.observe(nanoseconds: HostClock.instant.nanoseconds(since: began))
        do throws(MemberFailure) {
            if let failure { throw failure }
            try member.refreshBackend()
            let milliseconds: Int64 = HostClock.instant.nanoseconds(since: began) / 1_000_000
            log.info("defragmented", metadata: ["milliseconds": "\(milliseconds)"])
            done(nil)
        } catch {
            log.error("defragmentation failed", metadata: ["error": "\(error.text)"])
            done(error.text)
        }
    }
}
