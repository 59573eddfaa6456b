package import Objects
internal import ResourceModel

/// Which pods have read the change of a ConfigMap or Secret. Only they can speak against it, for a set's
/// verdict as for an undo.
package struct ConfigurationReaders: Sendable {
    private static let podsMax: Int = 3

    private let object: ObjectID
    /// The pods that still run with the earlier values, each with the workload that would restart it.
    private var stale: [ObjectID: ObjectID?] = [:]
    private var readers: Set<ObjectID> = []

    /// - Parameter pods: each with its owners at every level.
    package init(
        of object: ObjectID, changedAt seconds: Int64, among pods: [(pod: Pod, owners: [ObjectID])]
    ) {
        self.object = object
        for (pod, owners) in pods where pod.isActive && pod.namespace == object.namespace {
            guard pod.spec.references(in: pod.namespace).contains(where: { $0.object == object })
            else { continue }
            if Self.isStale(pod, object, changedAt: seconds) {
                let workload: ObjectID? = owners.first { Undo.rollingKinds.contains($0.kind) }
                stale.updateValue(workload, forKey: ObjectID("Pod", pod.namespace, pod.name))
            } else {
                readers.insert(ObjectID("Pod", pod.namespace, pod.name))
            }
        }
    }

    package var isUsed: Bool { !readers.isEmpty || !stale.isEmpty }

    /// Whether pods use it, and none has the new values.
    package var isUnread: Bool { readers.isEmpty && !stale.isEmpty }

    /// Whether a finding is about a program that fails, and whose pods all have the earlier values.
    package func areStale(podsOf finding: Finding) -> Bool {
        (finding.hasReason(.requestsFail) || finding.logSource != nil)
            && finding.pods.contains { stale.keys.contains($0) }
            && readers.isDisjoint(with: finding.pods)
    }

    /// Without `keelson`.
    var restartCommands: [String] {
        Set(stale.values.compactMap(\.self)).sorted().map { "rollout restart " + $0.arguments }
    }

    /// Names the pods that have the earlier values; nil if there are none.
    var stalePods: String? {
        guard !stale.isEmpty else { return nil }
        let names: String = stale.keys.sorted().prefix(Self.podsMax).map(\.shortName)
            .joined(separator: ", ")
        let more: String =
            stale.count > Self.podsMax ? " and \(stale.count - Self.podsMax) more" : ""
        return
            "\(names)\(more) started before the change of \(object), and may still have its old values"
    }

    /// `stalePods`, and how to restart them.
    package var advice: String? {
        let line: String = restartCommands.map { "keelson " + $0 }.joined(separator: " && ")
        return stalePods.map { $0 + (line.isEmpty ? "" : ". To restart, run: " + line) }
    }

    /// A program reads its configuration when it starts. Only the files of a mounted ConfigMap count as read
    /// at once: to err about a Secret would bring a revoked credential back.
    private static func isStale(_ pod: Pod, _ object: ObjectID, changedAt seconds: Int64) -> Bool {
        (pod.status.initContainerStatuses + pod.status.containerStatuses).contains { status in
            let isInit: Bool = pod.spec.initContainers.contains { $0.name == status.name }
            let start: WallTime? =
                status.state.running?.startedAt
                ?? (isInit ? status.state.terminated?.startedAt : nil)
            guard let start, start.seconds < seconds else { return false }
            var container: Container = pod.spec.container(status.name)
            if object.kind == "ConfigMap", status.state.running != nil {
                container.volumeMounts = container.volumeMounts.filter {
                    !$0.subPath.isEmpty || !$0.subPathExpr.isEmpty
                }
            }
            var spec: PodSpec = pod.spec
            spec.initContainers = []
            spec.containers = [container]
            return spec.references(in: pod.namespace).contains { $0.object == object }
        }
    }
}
