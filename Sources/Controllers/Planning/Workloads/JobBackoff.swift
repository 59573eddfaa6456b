internal import Primitives
import ResourceModel

/// How long a Job waits before it replaces failed pods.
enum JobBackoff {
    private static let backoff = Backoff(first: .seconds(10), longest: .seconds(600))
    /// The delay is at its longest well before so many failures.
    private static let failuresMax: Int = 16

    /// The delay is 10 s, and doubles with each failure since a pod succeeded.
    /// - Parameter recorded: the failures of an index, including those whose pods are deleted.
    /// - Returns: what is left of the delay.
    static func seconds(after pods: [Pod], recorded: Int = 0, at now: WallTime) -> Int64 {
        let ended: [(end: WallTime, pod: Pod)] = pods.filter(\.isFinished)
            .map { (end: end(of: $0), pod: $0) }
            .sorted { ($0.end, $0.pod.name) < ($1.end, $1.pod.name) }
        let failures: Int = ended.reversed().prefix { $0.pod.phase == .failed }.count
        guard failures > 0, let last = ended.last else { return 0 }
        let count: Int = min(max(failures, recorded), failuresMax)
        let delay: Int64 = backoff.delay(retry: count - 1).components.seconds
        return max(0, last.end.adding(seconds: delay).seconds(since: now))
    }

    /// When the pod's last container or sidecar ended.
    private static func end(of pod: Pod) -> WallTime {
        let statuses: [CoreV1.ContainerStatus] = pod.status.containerStatuses + pod.sidecarStatuses
        return statuses.compactMap { $0.state.terminated?.finishedAt }.max()
            ?? pod.readinessChange ?? pod.creation
    }
}
