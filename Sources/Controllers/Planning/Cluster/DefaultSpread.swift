/// kube-scheduler's default topology spread for one group of replicas: `ScheduleAnyway` over nodes
/// with a `maxSkew` of 3, and over zones with one of 5.
///
/// Nodes of one zone with equally many replicas form a tier, and have the same score. So a scan of
/// the nodes keeps the best of each tier, and only those few are scored.
struct DefaultSpread {
    private static let maxSkew: (node: Double, zone: Double) = (3, 5)

    /// By the place of the node: its replicas times the number of zones. Adding its zone gives its tier.
    private(set) var tierBases: [Int]
    /// Every tier is less.
    private(set) var tierCount: Int
    private var inZone: [Int]

    /// - Parameter nodes: ordered by name, as `replicas` are.
    init(
        of pod: SchedulingPod, _ replicas: [ReplicaIndex.Entry], among nodes: [NodeState],
        _ rooms: [FreeResources], zoneCount: Int
    ) {
        tierBases = [Int](repeating: 0, count: nodes.count)
        inZone = [Int](repeating: 0, count: zoneCount)
        tierCount = zoneCount
        let end: Int = rooms.count
        var next: Int = 0
        for (_, nameHash, count) in replicas {
            var place: Int = next
            while place < end, rooms[place].nameHash != nameHash { place += 1 }
            // Pods can outlive their node.
            guard place < end else { continue }
            next = place + 1
            let zone: Int = rooms[place].zone
            // Replicas on nodes that the pod does not accept do not count for their zone.
            if zone == 0 || !pod.choosesNodes || NodeChoice.allows(nodes[place].node, for: pod.pod)
            {
                add(count, at: place, zone: zone)
            }
        }
    }

    mutating func add(_ count: Int, at place: Int, zone: Int) {
        tierBases[place] += count * inZone.count
        inZone[zone] += count
        tierCount = max(tierCount, tierBases[place] + inZone.count)
    }

    /// By tier, from 0 to 100, by the formula of the plugin PodTopologySpread.
    /// - Parameter tiers: those of the nodes where the pod fits, which are `nodeCount`.
    func scores(of tiers: [Int], nodeCount: Int) -> [Int64] {
        var isUsed = [Bool](repeating: false, count: inZone.count)
        for tier in tiers { isUsed[tier % inZone.count] = true }
        let zoneCount: Int = isUsed.count { $0 }
        let weight: (node: Double, zone: Double) = (
            Self.logarithm(nodeCount + 2), Self.logarithm(zoneCount + 2)
        )
        let crowding: [Int64] = tiers.map { tier in
            let (count, zone): (Int, Int) = tier.quotientAndRemainder(dividingBy: inZone.count)
            var sum: Double = Double(count) * weight.node + Self.maxSkew.node - 1
            if zone != 0 { sum += Double(inZone[zone]) * weight.zone + Self.maxSkew.zone - 1 }
            return Int64(sum + 0.5)
        }
        let (low, high): (Int64, Int64) = (crowding.min() ?? 1, crowding.max() ?? 1)
        var scores = [Int64](repeating: 0, count: tierCount)
        for (tier, value) in zip(tiers, crowding) {
            scores[tier] = 100 * (high + low - value) / high
        }
        return scores
    }

    /// The natural one, by the series of atanh: a pure module has no libm.
    static func logarithm(_ number: Int) -> Double {
        let value = Double(number)
        let ratio: Double = (value.significand - 1) / (value.significand + 1)
        let series: Double = stride(from: 21, through: 1, by: -2).reduce(0) {
            $0 * ratio * ratio + 1 / $1
        }
        return Double(value.exponent) * 0.693_147_180_559_945 + 2 * ratio * series
    }
}
