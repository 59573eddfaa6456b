package import Diagnosis
internal import Objects
package import ResourceModel

/// Whether one object runs the version that it declares.
package enum MemberHealth: Equatable, Sendable {
    case ready(hasPods: Bool)
    case waiting(String)
    /// A rollout with checks and deadlines of its own, which the set's timeout does not cut short.
    case supervised(String)
    case failed(String)

    package init(_ json: JSON, rules: DiagnosisRules) {
        let id = MemberID(json)
        if let rollout = rules.rollout(json) {
            switch rollout.progress {
            case .waiting(let text):
                self =
                    rollout.isJudged
                    ? .supervised("\(id) is being judged on its requests") : .waiting(text)
            case .failed(let text): self = .failed(text)
            // Another object of the commit may be about to start a rollout, so it has to settle too.
            case .done, .none: self = .ready(hasPods: true)
            }
            return
        }
        let conditions = Conditions(of: json)
        switch id.groupKind {
        case "Job.batch" where Job(json).spec.suspend == true: self = .ready(hasPods: false)
        case "Deployment.apps", "StatefulSet.apps", "DaemonSet.apps", "Job.batch", "Pod":
            switch Readiness.progress(json, readiness: .exists) {
            case .waiting(let text): self = .waiting(text)
            // A Deployment keeps the condition of an earlier rollout for a moment.
            case .failed(let text):
                self = id.groupKind == "Deployment.apps" ? .waiting(text) : .failed(text)
            case .done, .none:
                self = .ready(hasPods: !id.isJob && json.value(at: IgnoredFields.replicas) != 0)
            }
        // A set may declare itself.
        case "ManifestSet.keelson.dev": self = .ready(hasPods: false)
        default:
            let type: String = id.isDefinition ? "Established" : "Ready"
            if conditions[type] == nil && !id.isDefinition
                || Readiness.hasCondition(json, type, "True")
            {
                self = .ready(hasPods: false)
            } else {
                self = .waiting(
                    "\(id) is not \(type): " + MetaV1.Condition(conditions[type] ?? .null).message)
            }
        }
    }

    /// The worst of several.
    package init(combining all: some Sequence<MemberHealth>) {
        self =
            all.max { ($0.severity, $1.obstacle ?? "") < ($1.severity, $0.obstacle ?? "") }
            ?? .ready(hasPods: false)
    }

    package var obstacle: String? {
        switch self {
        case .ready: nil
        case .waiting(let text), .supervised(let text), .failed(let text): text
        }
    }

    private var severity: Int {
        switch self {
        case .ready(let hasPods): hasPods ? 1 : 0
        case .supervised: 2
        case .waiting: 3
        case .failed: 4
        }
    }

    /// Says how many pods of a workload run an earlier template; nil if none does.
    package static func outdatedPods(of json: JSON) -> String? {
        let counts: (updated: Int, all: Int)
        switch MemberID(json).groupKind {
        case "Deployment.apps":
            counts = (Deployment(json).status.updatedReplicas, Deployment(json).status.replicas)
        case "StatefulSet.apps":
            counts = (StatefulSet(json).status.updatedReplicas, StatefulSet(json).status.replicas)
        case "DaemonSet.apps":
            counts = (
                DaemonSet(json).status.updatedNumberScheduled,
                DaemonSet(json).status.currentNumberScheduled
            )
        default: return nil
        }
        return counts.updated < counts.all
            ? "\(counts.updated) of \(counts.all) pods are up to date" : nil
    }

    /// A StatefulSet waits for ever for a pod of an abandoned revision that never became ready.
    package static func isStuck(_ pod: JSON, of owner: JSON) -> Bool {
        let set = StatefulSet(owner)
        let pod = Pod(pod)
        return pod.controller?.uid == set.uid && !pod.isReady && !pod.isTerminating
            && !Readiness.updatesOnDelete(owner)
            && set.status.observedGeneration == set.generation
            && ![set.status.updateRevision, set.status.currentRevision].contains(
                pod.metadata.labels["controller-revision-hash"])
    }
}
