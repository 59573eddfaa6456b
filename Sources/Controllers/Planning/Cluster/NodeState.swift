import ResourceModel

/// A pod with what the scheduler reads from it again and again.
struct SchedulingPod {
    let pod: Pod
    let requests: Amounts
    let ports: Set<String>
    let terms: [AffinityTerm]
    let priority: Int
    private let tolerations: [Toleration]

    /// - Parameter isPlaced: its tolerations are not needed.
    init(_ pod: Pod, isPlaced: Bool = false) {
        self.pod = pod
        requests = pod.requests
        ports = pod.hostPorts
        terms = AffinityTerm.all(of: pod)
        priority = pod.priority
        tolerations = isPlaced ? [] : Toleration.all(of: pod)
    }

    func tolerates(_ taint: Taint) -> Bool { tolerations.contains { $0.tolerates(taint) } }
}

/// A node and what is in use on it.
struct NodeState {
    let node: Resource
    private let taints: [Taint]
    private let allocatable: Amounts
    private(set) var residents: [SchedulingPod] = []
    /// The affinity terms of all residents.
    private(set) var terms: [AffinityTerm] = []
    private var used: Amounts = Amounts()
    /// With a default for pods that request nothing.
    private var usedForScore: Amounts = Amounts()
    private var ports: Set<String> = []

    init(_ node: Resource, residents: [SchedulingPod] = []) {
        self.node = node
        allocatable = Amounts(node.json["status"]["allocatable"] ?? node.json["status"]["capacity"])
        taints = Taint.all(of: node)
        for resident in residents { add(resident) }
    }

    mutating func add(_ pod: SchedulingPod) {
        used = used + pod.requests
        usedForScore = usedForScore + pod.requests.forScore
        ports.formUnion(pod.ports)
        terms += pod.terms
        residents.append(pod)
    }

    func untoleratedTaint(for pod: SchedulingPod) -> Taint? {
        taints.first {
            ($0.effect == "NoSchedule" || $0.effect == "NoExecute") && !pod.tolerates($0)
        }
    }

    /// Why a pod cannot run here: the verdict of the first filter that rejects it.
    func problems(for pod: SchedulingPod) -> [String] {
        let cordon: Taint = Taint(key: "node.kubernetes.io/unschedulable", effect: "NoSchedule")
        if node.json.value(at: "spec.unschedulable") == true, !pod.tolerates(cordon) {
            return ["node(s) were unschedulable"]
        }
        if let taint = untoleratedTaint(for: pod) {
            return ["node(s) had untolerated taint {\(taint.key): \(taint.value)}"]
        }
        if !NodeChoice.allows(node, for: pod.pod) {
            return ["node(s) didn't match Pod's node affinity/selector"]
        }
        if !ports.isDisjoint(with: pod.ports) {
            return ["node(s) didn't have free ports for the requested pod ports"]
        }
        var shortages: [String] =
            Int64(residents.count) >= allocatable["pods"] ? ["Too many pods"] : []
        for (name, amount) in pod.requests.values
        where amount > 0 && amount > allocatable[name] - used[name] {
            shortages.append("Insufficient \(name)")
        }
        return shortages
    }

    /// The number of PreferNoSchedule taints that a pod does not tolerate.
    func reluctance(for pod: SchedulingPod) -> Int64 {
        Int64(taints.count { $0.effect == "PreferNoSchedule" && !pod.tolerates($0) })
    }

    /// The percentages of CPU and of memory that would stay free, added up.
    func freeShare(with pod: SchedulingPod) -> Int64 {
        let used: Amounts = usedForScore + pod.requests.forScore
        return ["cpu", "memory"].reduce(0) { sum, name in
            let (have, need): (Int64, Int64) = (allocatable[name], used[name])
            return sum + (have > need ? Int64(Double(have - need) * 100 / Double(have)) : 0)
        }
    }
}

extension Amounts {
    /// With 100m of CPU and 200 MiB of memory where none is requested, as Kubernetes assumes.
    fileprivate var forScore: Amounts {
        var amounts: Amounts = self
        if self["cpu"] == 0 { amounts = amounts + Self.assumedCPU }
        if self["memory"] == 0 { amounts = amounts + Self.assumedMemory }
        return amounts
    }

    private static let assumedCPU: Amounts = Amounts(["cpu": "100m"])
    private static let assumedMemory: Amounts = Amounts(["memory": "200Mi"])
}
