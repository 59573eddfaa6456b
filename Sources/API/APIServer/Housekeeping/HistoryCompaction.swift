internal import APIClient
internal import Logging
internal import Primitives
internal import StoreModel

/// Has the store forget what no client comes back to. Without it each renewal of a lease and each
/// report of a node is kept for ever, until the store's quota is used up and it takes no more
/// writes. Kubernetes' API servers do the same to etcd. Of several servers the first one does it.
struct HistoryCompaction: Sendable {
    /// History that is younger stays (as with Kubernetes' `--etcd-compaction-interval`).
    static let interval = Duration.seconds(300)

    let client: any KeyValueClient
    let clock: Clockwork
    let log: Logger

    /// Runs until its task is cancelled.
    func run() async {
        var revision: Revision?
        while !Task.isCancelled {
            revision = await step(after: revision)
            // Cancelled while asleep: the loop ends.
            try? await clock.sleep(for: Self.interval)
        }
    }

    /// Forgets what was before `earlier`, the store's revision an interval ago; answers with the
    /// present one.
    func step(after earlier: Revision?) async -> Revision? {
        var revision = earlier
        do throws(KeyValueFailure) {
            let root = KeyRange(key: Bytes(RegistryKeys.root.utf8))
            let answer = try await client.range(
                RangeRequest(root, isCountOnly: true), isSerializable: false)
            revision = answer.revision
            if let earlier { try await client.compact(earlier) }
        } catch .store(.compacted) {
            // Somebody else was faster, or nothing has been written since the last time.
        } catch {
            log.warning("compaction failed", metadata: ["reason": "\(error)"])
        }
        return revision
    }
}
