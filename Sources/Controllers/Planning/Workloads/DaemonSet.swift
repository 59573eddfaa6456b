import ResourceModel

/// What planners ask of a daemon set.
extension DaemonSet {
    /// What the pods run.
    var template: JSON? { spec.template }
    /// How long a pod must be ready to count as available.
    var minReadySeconds: Int { spec.minReadySeconds.count }
    /// Whether pods of earlier templates stay until somebody deletes them.
    var updatesOnDelete: Bool { json.value(at: "spec.updateStrategy.type") == "OnDelete" }
    /// Whether a new pod comes before the old one of its node goes.
    var surges: Bool { !updatesOnDelete && maxSurge(of: 1) > 0 }

    /// On how many of so many nodes there may be two pods during an update.
    func maxSurge(of nodes: Int) -> Int { limit("maxSurge", of: nodes) ?? 0 }

    /// On how many of so many nodes the pod may be missing during an update where no node has two:
    /// one at least, or nothing would ever move.
    func maxUnavailable(of nodes: Int) -> Int { max(1, limit("maxUnavailable", of: nodes) ?? 1) }

    private func limit(_ name: String, of nodes: Int) -> Int? {
        json.value(at: "spec.updateStrategy.rollingUpdate")[name].map {
            Deployment.count($0, of: nodes, isRoundedUp: true)
        }
    }
}

/// The pods of a daemon set.
extension DaemonSet {
    /// What pods put up with that are to be on every node.
    private static let tolerated = [
        ("not-ready", "NoExecute"), ("unreachable", "NoExecute"),
        ("disk-pressure", "NoSchedule"), ("memory-pressure", "NoSchedule"),
        ("pid-pressure", "NoSchedule"), ("unschedulable", "NoSchedule"),
    ]

    /// The template's specification with those tolerations. They stand for the template's own that
    /// differ in their time alone: a daemon stays for as long as its node does.
    fileprivate var podSpec: JSON {
        let network: [(String, String)] = template["spec"]["hostNetwork"] == true ? [("network-unavailable", "NoSchedule")] : []
        let added: [JSON] = (Self.tolerated + network).map { name, effect in
            [
                "key": .string("node.kubernetes.io/" + name), "operator": "Exists",
                "effect": .string(effect),
            ]
        }
        var spec = template["spec"] ?? .emptyObject
        let given = (spec["tolerations"].arrayValue ?? []).filter { toleration in
            !added.contains { other in
                ["key", "operator", "effect"].allSatisfy { toleration[$0] == other[$0] }
            }
        }
        spec["tolerations"] = .array(given + added)
        return spec
    }

    /// A pod that the scheduler can bind to one node alone. What the template says of nodes is
    /// looked at before, and not again: it may change while the pod runs.
    func pod(named name: String, on node: String, hash: String, revision: Int64) -> JSON {
        var pod = Pod.make(from: template, name: name, ownedBy: self)
        pod["metadata"]["labels"][ControllerRevision.hashLabel] = .string(hash)
        pod["metadata"]["labels"]["pod-template-generation"] = .string("\(revision)")
        pod["spec"] = podSpec
        let field: JSON = [
            "key": "metadata.name", "operator": "In", "values": [.string(node)],
        ]
        let terms: JSON = [["matchFields": [field]]]
        pod.setValue(["nodeSelectorTerms": terms], at: "spec." + Pod.requiredNodes)
        return pod
    }
}

extension Pod {
    /// Where a pod's specification says which nodes it must have.
    fileprivate static let requiredNodes =
        "affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution"

    /// The node that runs it, or the one for which a daemon set has made it.
    var destination: String? {
        if let nodeName { return nodeName }
        let terms = json.value(at: "spec." + Self.requiredNodes)["nodeSelectorTerms"].arrayValue
        let field = (terms ?? []).flatMap { $0["matchFields"].arrayValue ?? [] }.first {
            $0["key"] == "metadata.name" && $0["operator"] == "In"
        }
        return field["values"][0].stringValue
    }
}

/// Which nodes have pods of a daemon set: those on which the scheduler would put them if there
/// were always room.
struct DaemonPlacement {
    /// What a node does with a pod.
    enum Answer {
        /// Gets one if it has none.
        case takes
        /// Gets none, but keeps what it has.
        case keeps
        /// Neither gets nor keeps one.
        case refuses
    }

    private let pod: Pod
    private let tolerations: [Toleration]

    init(of set: DaemonSet) {
        let model: JSON = ["spec": set.podSpec]
        pod = Pod(model)
        tolerations = pod.spec.tolerations
    }

    func answer(of node: Resource) -> Answer {
        guard pod.nodeName == nil || pod.nodeName == node.name, NodeChoice.allows(node, for: pod)
        else { return .refuses }
        let taints = Node(node.json).spec.taints.filter { taint in
            !tolerations.contains { $0.tolerates(taint) }
        }
        if taints.contains(where: { $0.effect == .noExecute }) { return .refuses }
        let isClosed = node.isTerminating || taints.contains { $0.effect == .noSchedule }
        return isClosed ? .keeps : .takes
    }
}
