internal import Primitives
import ResourceModel

/// How long a Job waits before it replaces failed pods.
enum JobBackoff {
    private static let backoff = Backoff(first: .seconds(10), longest: .seconds(600))
    /// The delay is at its longest well before so many failures.
    private static let failuresMax: Int = 16

    /// The delay is 10 s, and doubles with each failure since a pod succeeded.
    /// - Parameter recorded: the failures in a row, including those whose pods are gone.
    /// - Returns: what is left of the delay.
    static func seconds(after pods: [Pod], recorded: Int, at now: WallTime) -> Int64 {
        // A pod that the Job itself has deleted, as on suspension, is not recorded as a failure.
        let countsDeleted: Bool = recorded > pods.count { $0.phase == .failed }
        let ended: [(end: WallTime, pod: Pod)] = pods.filter {
            $0.isFinished || countsDeleted && $0.isTerminating
        }
        .map { (end: end(of: $0), pod: $0) }
        .sorted { ($0.end, $0.pod.name) < ($1.end, $1.pod.name) }
        let failures: Int = ended.reversed().prefix { $0.pod.phase != .succeeded }.count
        guard failures > 0, let last = ended.last else { return 0 }
        let count: Int = min(max(failures, recorded), failuresMax)
        let delay: Int64 = backoff.delay(retry: count - 1).components.seconds
        return max(0, last.end.adding(seconds: delay).seconds(since: now))
    }

    /// When the pod's last container or sidecar ended, or else when it became unready or was deleted.
    private static func end(of pod: Pod) -> WallTime {
        let statuses: [CoreV1.ContainerStatus] = pod.status.containerStatuses + pod.sidecarStatuses
        let grace = Int64(pod.metadata.deletionGracePeriodSeconds?.count ?? 0)
        let deletion: WallTime? = pod.metadata.deletionTimestamp?.adding(seconds: -grace)
        return statuses.compactMap { $0.state.terminated?.finishedAt }.max()
            ?? (pod.isReady ? nil : pod.readinessChange) ?? deletion ?? pod.creation
    }
}
