internal import ResourceModel

/// The pods of a ReplicaSet that were evicted or rejected, and have been replaced.
struct FinishedReplicas {
    private static let keptMax: Int = 5
    private static let backOffSecondsMax: Int64 = 60

    /// The oldest first.
    private let pods: [Pod]

    init(of set: ReplicaSet, among candidates: [Pod]) {
        pods = candidates.filter {
            $0.isFinished && !$0.isTerminating && $0.controller?.uid == set.uid
        }
        .sorted { ($0.creation, $0.name) < ($1.creation, $1.name) }
    }

    /// The first stays, since it says for how long this has gone on, and so do the latest.
    var surplus: ArraySlice<Pod> { pods.dropFirst().dropLast(Self.keptMax - 1) }

    /// A node that has rejected a pod, as for a host port, would reject the next at once. The pause
    /// is as long as the time since the first failure, so it doubles; nil if it is over.
    func backOffSeconds(at now: WallTime) -> Int64? {
        guard let first = pods.first, let last = pods.last, last.creation <= now,
            last.status.message.hasPrefix("Pod was rejected")
        else { return nil }
        let pause: Int64 = min(
            Self.backOffSecondsMax, last.creation.seconds(since: first.creation) + 1)
        let left: Int64 = pause - now.seconds(since: last.creation)
        return left > 0 ? left : nil
    }
}
