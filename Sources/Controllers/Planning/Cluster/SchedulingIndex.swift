import ResourceModel

/// What a cache of pods or of nodes keeps parsed for the scheduler. It follows each change, so that
/// a plan reads no pod that is already placed.
struct SchedulingIndex: Sendable {
    /// The nodes that are not terminating, ordered by name.
    private(set) var nodes: [SchedulingNode] = []
    /// The pods that have not finished, by node name, each list ordered by key.
    private(set) var loads: [String: NodeLoad] = [:]
    /// The pods that are this scheduler's to place, in the order in which they are tried.
    private(set) var waiting: [WaitingPod] = []
    /// The pods of `loads` that are not terminating.
    private(set) var replicas = ReplicaIndex()
    private(set) var zones = ZoneIndex()
    /// The number of nodes that have each image.
    private(set) var imageHolders: [String: Int] = [:]

    /// - Parameters:
    ///   - old: nil for an object that was added.
    ///   - new: nil for one that was removed.
    mutating func replace(_ old: Resource?, with new: Resource?) {
        guard let object = new ?? old, !object.name.isEmpty else { return }
        switch object.json["kind"].stringValue {
        case "Node": setNode(new, named: object.name)
        case "Pod":
            if let old = old.flatMap(WaitingPod.init) {
                waiting.remove(at: waiting.firstPlace { !$0.precedes(old) })
            }
            if let new = new.flatMap(WaitingPod.init) {
                waiting.insert(new, at: waiting.firstPlace { !$0.precedes(new) })
            }
            let (from, to): (String?, String?) = (Self.host(of: old), Self.host(of: new))
            if let from, from != to { setPod(nil, at: object.key, on: from) }
            if let to { setPod(new, at: object.key, on: to) }
        default: break
        }
    }

    private static func host(of object: Resource?) -> String? {
        object.flatMap { Pod($0).isFinished ? nil : Pod($0).nodeName }
    }

    private mutating func setNode(_ node: Resource?, named name: String) {
        let place: Int = nodes.firstPlace { $0.name >= name }
        if place < nodes.count, nodes[place].name == name {
            countImages(of: nodes[place], by: -1)
            zones.release(nodes.remove(at: place).zone)
        }
        guard let node, !node.isTerminating else { return }
        let zone: Int = zones.retain(node.labels[ZoneIndex.label].stringValue)
        nodes.insert(SchedulingNode(node, zone: zone), at: place)
        countImages(of: nodes[place], by: 1)
    }

    private mutating func countImages(of node: SchedulingNode, by step: Int) {
        for name in node.imageSizes.keys {
            let count: Int = imageHolders[name, default: 0] + step
            imageHolders[name] = count == 0 ? nil : count
        }
    }

    private mutating func setPod(_ pod: Resource?, at key: ObjectKey, on node: String) {
        var pods: [SchedulingPod] = loads[node]?.residents ?? []
        let place: Int = pods.firstPlace { $0.key >= key }
        let old: SchedulingPod? =
            place < pods.count && pods[place].key == key ? pods.remove(at: place) : nil
        let new: SchedulingPod? = pod.map { SchedulingPod(Pod($0), isPlaced: true) }
        if let new { pods.insert(new, at: place) }
        if old?.group != new?.group {
            if let group = old?.group { replicas.count(-1, of: group, on: node) }
            if let group = new?.group { replicas.count(1, of: group, on: node) }
        }
        loads[node] = pods.isEmpty ? nil : NodeLoad(pods)
    }
}

/// A pod without a node. A reference, so that a long queue shifts little memory.
final class WaitingPod: Sendable {
    let pod: Pod
    private let rank: (urgency: Int, creation: WallTime, key: ObjectKey)

    fileprivate init?(_ object: Resource) {
        let pod: Pod = Pod(object)
        guard pod.nodeName == nil, pod.isActive, pod.json["kind"] == "Pod",
            pod.spec.schedulingGates.isEmpty,
            ["", SchedulerPlanner.name].contains(pod.spec.schedulerName)
        else { return nil }
        (self.pod, rank) = (pod, (~pod.priority, pod.creation, pod.key))
    }

    /// By priority, then by age.
    fileprivate func precedes(_ other: WaitingPod) -> Bool { rank < other.rank }
}

extension Array {
    /// Binary search: the first index from which on a condition holds.
    func firstPlace(where holds: (Element) -> Bool) -> Int {
        var (low, high): (Int, Int) = (0, count)
        while low < high {
            let middle: Int = (low + high) / 2
            if holds(self[middle]) { high = middle } else { low = middle + 1 }
        }
        return low
    }
}
