import ResourceModel

/// A pod with what the scheduler reads from it again and again.
final class SchedulingPod: Sendable {
    let pod: Pod
    let key: ObjectKey
    let requests: Amounts
    /// With 100m of CPU and 200 MiB of memory where none is requested, as Kubernetes assumes.
    let scored: (cpu: Int64, memory: Int64)
    let ports: Set<HostPortClaim>
    let terms: [AffinityTerm]
    let priority: Int
    /// Nil while it terminates.
    let group: ReplicaGroup?
    /// Whether it has a node selector or a node affinity.
    let choosesNodes: Bool
    private let tolerations: [Toleration]

    /// - Parameter isPlaced: its tolerations are not needed.
    init(_ pod: Pod, isPlaced: Bool = false) {
        let requests: Amounts = pod.requests
        self.pod = pod
        self.requests = requests
        key = pod.key
        scored = (
            requests.cpu == 0 ? 100 : requests.cpu,
            requests.memory == 0 ? 200 << 20 : requests.memory
        )
        ports = pod.hostPorts
        terms = AffinityTerm.all(of: pod)
        priority = pod.priority
        group = pod.isTerminating ? nil : ReplicaGroup(of: pod)
        choosesNodes = !pod.spec.nodeSelector.isEmpty || pod.spec.affinity?.nodeAffinity != nil
        tolerations = isPlaced ? [] : pod.spec.tolerations
    }

    func tolerates(_ taint: Taint) -> Bool { tolerations.contains { $0.tolerates(taint) } }
}

/// A node with what the scheduler reads from it again and again.
final class SchedulingNode: Sendable {
    let node: Resource
    let name: String
    let nameHash: Int
    let taints: [Taint]
    let allocatable: Amounts
    let isCordoned: Bool
    let imageSizes: [String: Int]
    /// Its number in a `ZoneIndex`.
    let zone: Int

    init(_ node: Resource, zone: Int = 0) {
        self.zone = zone
        self.node = node
        name = node.name
        nameHash = ReplicaIndex.hash(ofNode: name)
        allocatable = Amounts(Node(node.json).allocatable)
        taints = Node(node.json).spec.taints
        isCordoned = Node(node.json).spec.unschedulable
        imageSizes = ImageLocality.sizes(on: Node(node.json))
    }
}

/// What the pods of one node take together.
final class NodeLoad: Sendable {
    static let empty: NodeLoad = NodeLoad([])

    let residents: [SchedulingPod]
    /// The affinity terms of all residents.
    let terms: [AffinityTerm]
    let used: Amounts
    let scored: (cpu: Int64, memory: Int64)
    let ports: Set<HostPortClaim>
    let priorityMin: Int

    /// - Parameter base: the pods that are there already.
    init(_ pods: [SchedulingPod], onTopOf base: NodeLoad? = nil) {
        var terms: [AffinityTerm] = base?.terms ?? []
        var used: Amounts = base?.used ?? Amounts()
        var scored: (cpu: Int64, memory: Int64) = base?.scored ?? (0, 0)
        var ports: Set<HostPortClaim> = base?.ports ?? []
        var priorityMin: Int = base?.priorityMin ?? .max
        for pod in pods {
            used = used + pod.requests
            scored = (scored.cpu &+ pod.scored.cpu, scored.memory &+ pod.scored.memory)
            priorityMin = min(priorityMin, pod.priority)
            if !pod.ports.isEmpty { ports.formUnion(pod.ports) }
            if !pod.terms.isEmpty { terms += pod.terms }
        }
        residents = base.map { $0.residents + pods } ?? pods
        self.terms = terms
        self.used = used
        self.scored = scored
        self.ports = ports
        self.priorityMin = priorityMin
    }
}

/// A node and what is in use on it.
struct NodeState {
    private static let cordon: Taint = Taint(
        ["key": "node.kubernetes.io/unschedulable", "effect": "NoSchedule"])

    let traits: SchedulingNode
    private(set) var load: NodeLoad

    init(_ traits: SchedulingNode, _ load: NodeLoad) {
        self.traits = traits
        self.load = load
    }

    var node: Resource { traits.node }
    var residents: [SchedulingPod] { load.residents }
    var terms: [AffinityTerm] { load.terms }

    mutating func add(_ pod: SchedulingPod) { load = NodeLoad([pod], onTopOf: load) }

    func untoleratedTaint(for pod: SchedulingPod) -> Taint? {
        traits.taints.first {
            ($0.effect == .noSchedule || $0.effect == .noExecute) && !pod.tolerates($0)
        }
    }

    /// Why a pod cannot run here: the verdict of the first filter that rejects it.
    func problems(for pod: SchedulingPod) -> [String] {
        if traits.isCordoned, !pod.tolerates(Self.cordon) { return ["node(s) were unschedulable"] }
        if !traits.taints.isEmpty, let taint = untoleratedTaint(for: pod) {
            return ["node(s) had untolerated taint {\(taint.key): \(taint.value)}"]
        }
        if pod.choosesNodes, !NodeChoice.allows(node, for: pod.pod) {
            return ["node(s) didn't match Pod's node affinity/selector"]
        }
        if pod.ports.contains(where: { load.ports.contains(where: $0.conflicts) }) {
            return ["node(s) didn't have free ports for the requested pod ports"]
        }
        var shortages: [String] = []
        if Int64(load.residents.count) >= traits.allocatable.pods {
            shortages.append("Too many pods")
        }
        if pod.requests.cpu > max(0, traits.allocatable.cpu &- load.used.cpu) {
            shortages.append("Insufficient cpu")
        }
        if pod.requests.memory > max(0, traits.allocatable.memory &- load.used.memory) {
            shortages.append("Insufficient memory")
        }
        guard !pod.requests.others.isEmpty else { return shortages }
        for (name, amount) in pod.requests.others {
            let free: Int64 =
                traits.allocatable.others[name, default: 0] &- load.used.others[name, default: 0]
            if amount > max(0, free) { shortages.append("Insufficient \(name)") }
        }
        return shortages
    }

    /// The number of PreferNoSchedule taints that a pod does not tolerate.
    func reluctance(for pod: SchedulingPod) -> Int {
        traits.taints.count { $0.effect == .preferNoSchedule && !pod.tolerates($0) }
    }
}
