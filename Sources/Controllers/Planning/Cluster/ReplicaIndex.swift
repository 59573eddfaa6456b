import Primitives
import ResourceModel

/// The pods that count as replicas of one another: those of one controller or, without a controller,
/// those of a namespace with equal labels.
struct ReplicaGroup: Hashable, Sendable {
    private static let workloads: [JSON] = ["ReplicaSet", "StatefulSet", "ReplicationController"]

    private let namespace: String
    private let identity: String
    /// Other groups are spread only if a Service selects them.
    let isAlwaysSpread: Bool

    init(of pod: Pod) {
        let controller: OwnerReference? = pod.controller
        namespace = pod.namespace
        identity =
            controller?.uid
            ?? (pod.labels.objectValue?.members ?? [])
            .map { $0.name + "=" + ($0.value.stringValue ?? "") }.sorted().joined(separator: ",")
        isAlwaysSpread = Self.workloads.contains(controller?.json["kind"] ?? .null)
    }
}

/// How many pods of each group each node has, so that spreading a pod reads no other pod.
struct ReplicaIndex: Sendable {
    typealias Entry = (node: String, nameHash: Int, count: Int)

    private var groups: [ReplicaGroup: [Entry]] = [:]

    /// The same in every process, so that a plan repeats.
    static func hash(ofNode name: String) -> Int {
        var hasher = StableHasher()
        hasher.combine(Bytes(name.utf8))
        return Int(truncatingIfNeeded: hasher.value)
    }

    /// Ordered by node name.
    subscript(group: ReplicaGroup) -> [Entry] { groups[group] ?? [] }

    mutating func count(_ change: Int, of group: ReplicaGroup, on node: String) {
        var entries: [Entry] = groups.removeValue(forKey: group) ?? []
        let place: Int = entries.firstPlace { $0.node >= node }
        if place == entries.count || entries[place].node != node {
            entries.insert((node, Self.hash(ofNode: node), 0), at: place)
        }
        entries[place].count += change
        if entries[place].count == 0 { entries.remove(at: place) }
        if !entries.isEmpty { groups[group] = entries }
    }
}

/// Gives the zones of the nodes small numbers. 0 stands for no zone.
struct ZoneIndex: Sendable {
    static let label: String = "topology.kubernetes.io/zone"

    private var zones: [(name: String?, nodes: Int)] = [(nil, 1)]

    /// Every number is less.
    var count: Int { zones.count }

    mutating func retain(_ name: String?) -> Int {
        let number: Int =
            zones.firstIndex { $0.name == name } ?? zones.firstIndex { $0.nodes == 0 } ?? count
        if number == count { zones.append((name, 0)) }
        zones[number] = (name, zones[number].nodes + 1)
        return number
    }

    mutating func release(_ number: Int) { zones[number].nodes -= 1 }
}
