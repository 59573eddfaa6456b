internal import Objects
internal import ResourceModel

/// The topmost built-in owner of some pods, or a pod without one.
final class Workload {
    static let kinds: [String] = [
        "Deployment", "ReplicaSet", "StatefulSet", "DaemonSet", "ReplicationController", "CronJob",
        "Job",
    ]

    let id: ObjectID
    let object: Resource
    let template: CoreV1.PodTemplateSpec
    /// Its ReplicaSets or Jobs.
    var children: [Resource] = []
    var groups: [PodGroup] = []

    init(_ object: Resource) {
        id = ObjectID(object)
        self.object = object
        template = Self.template(of: object)
    }

    static func template(of object: Resource) -> CoreV1.PodTemplateSpec {
        switch object.json[string: "kind"] {
        case "Pod": CoreV1.PodTemplateSpec(object.json)
        case "CronJob": CronJob(object.json).spec.jobTemplate.spec.template
        // The other kinds have it at the same path.
        default: Deployment(object.json).spec.template
        }
    }

    var activePods: [Pod] { groups.map(\.pod).filter(\.isActive) }

    /// Nil for the kinds that keep no number of pods running.
    var replicas: (desired: Int, ready: Int)? {
        switch id.kind {
        case "Pod", "Job", "CronJob": return nil
        case "DaemonSet":
            let status: AppsV1.DaemonSetStatus = DaemonSet(object.json).status
            return (status.desiredNumberScheduled, status.numberReady)
        default:
            let scaled = Deployment(object.json)
            return (scaled.spec.replicas ?? 1, scaled.status.readyReplicas)
        }
    }

    /// Whether it is a Deployment with at least half of its replicas ready. The pods of other kinds
    /// cannot stand in for each other.
    func isServing(without failing: Set<ObjectID> = []) -> Bool {
        guard id.kind == "Deployment", let desired = replicas?.desired else { return false }
        var ready: Int = 0
        for group in groups
        where group.pod.isReady && group.pod.isActive && !failing.contains(ObjectID(group.pod)) {
            ready += group.nodes.count
        }
        return ready > 0 && ready >= desired - ready
    }

    /// Whether it starts no pods on purpose: scaled to zero, suspended, finished or being deleted.
    var isIdle: Bool {
        if object.isTerminating { return true }
        switch id.kind {
        case "Pod": return Pod(object).isFinished
        case "Job": return Job(object.json).spec.suspend == true || object.hasEnded
        case "CronJob": return CronJob(object.json).spec.suspend == true
        default: return replicas?.desired == 0
        }
    }
}

extension ObjectView {
    /// The condition of a type, if it has this status.
    func condition(_ type: String, is status: String) -> MetaV1.Condition? {
        Conditions(self)[type].map { MetaV1.Condition($0) }.flatMap {
            $0.status == status ? $0 : nil
        }
    }

    /// For a Job.
    var hasEnded: Bool { Conditions(self).isTrue("Complete") || Conditions(self).isTrue("Failed") }
}
