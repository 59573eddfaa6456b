package import Diagnosis
internal import Objects
package import ResourceModel

/// Whether one object runs the version that it declares.
package enum MemberHealth: Equatable, Sendable {
    case ready(hasPods: Bool)
    case waiting(String)
    /// A rollout with checks and deadlines of its own, which the set's timeout does not cut short.
    case supervised(String)
    /// Like `waiting`, but a rollback would not end it.
    case held(String)
    case failed(String)

    /// - Parameter reportingKinds: the custom kinds whose controllers write a status.
    package init(_ json: JSON, rules: DiagnosisRules, reportingKinds: Set<String> = []) {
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
        if let health = MemberHealth(builtIn: json) {
            self = health
        } else if reportingKinds.contains(id.groupKind), !Self.isAnswered(json) {
            self = .held(
                "no controller has answered \(id). If none is meant to, give the set --ignore \(id.objectID.kind):status"
            )
        } else {
            self =
                Conditions(of: json)["Ready"] == nil
                ? .ready(hasPods: false) : Self.condition("Ready", of: json)
        }
    }

    /// Nil for a kind that has no rule of its own.
    init?(builtIn json: JSON) {
        let id = MemberID(json)
        let hasPods: Bool = !id.isJob && json.value(at: IgnoredFields.replicas) != 0
        switch id.groupKind {
        case "Job.batch" where Job(json).spec.suspend == true: self = .ready(hasPods: false)
        case "Deployment.apps", "StatefulSet.apps", "DaemonSet.apps", "Job.batch", "Pod":
            switch Readiness.progress(json, readiness: .exists) {
            case .waiting(let text): self = .waiting(text)
            // A Deployment keeps the condition of an earlier rollout for a moment.
            case .failed(let text):
                self = id.groupKind == "Deployment.apps" ? .waiting(text) : .failed(text)
            case .done, .none: self = .ready(hasPods: hasPods)
            }
        // Both kinds have these fields.
        case "ReplicaSet.apps", "ReplicationController":
            let set = AppsV1.ReplicaSet(json)
            let (ready, wanted): (Int, Int) = (set.status.availableReplicas, set.spec.replicas ?? 1)
            self =
                ready >= wanted && set.status.observedGeneration >= set.generation
                ? .ready(hasPods: hasPods)
                : .waiting("\(id) has \(ready) of \(wanted) pods available")
        // A set answers for its own commits, so its parent waits for it and never goes back.
        case MemberID.setKind:
            let ready: MemberHealth = Self.condition("Ready", of: json)
            self =
                ManifestSet(json).spec.suspend
                ? .ready(hasPods: false)
                : !Self.isAnswered(json)
                    ? .held("\(id) has not started")
                    : ready.obstacle.map(MemberHealth.held) ?? ready
        case MemberID.definitionKind: self = Self.condition("Established", of: json)
        default: return nil
        }
    }

    private static func condition(_ type: String, of json: JSON) -> MemberHealth {
        Readiness.hasCondition(json, type, "True")
            ? .ready(hasPods: false)
            : .waiting(
                "\(MemberID(json)) is not \(type): "
                    + MetaV1.Condition(Conditions(of: json)[type] ?? .null).message)
    }

    /// Whether a controller has seen the present spec.
    package static func isAnswered(_ json: JSON) -> Bool {
        guard let observed = json.value(at: "status.observedGeneration").integerValue else {
            return json["status"].objectValue?.members.isEmpty == false
        }
        return observed >= Resource(json).generation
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
        case .waiting(let text), .supervised(let text), .held(let text), .failed(let text): text
        }
    }

    private var severity: Int {
        switch self {
        case .ready(let hasPods): hasPods ? 1 : 0
        case .held: 2
        case .supervised: 3
        case .waiting: 4
        case .failed: 5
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
