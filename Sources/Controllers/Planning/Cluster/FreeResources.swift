/// What a node has left, as plain numbers. A scan over these retains no reference, which makes it
/// an order of magnitude faster than one over `NodeState`.
struct FreeResources {
    let podCount: Int
    let zone: Int
    let nameHash: Int
    /// Whether it has no taint and is not cordoned.
    let isOpen: Bool
    private let hasSlot: Bool
    private let free: (cpu: Int64, memory: Int64)
    private let allocatable: (cpu: Int64, memory: Int64)
    private let scored: (cpu: Int64, memory: Int64)

    init(_ state: NodeState) {
        let (traits, load): (SchedulingNode, NodeLoad) = (state.traits, state.load)
        podCount = load.residents.count
        (zone, nameHash) = (traits.zone, traits.nameHash)
        isOpen = traits.taints.isEmpty && !traits.isCordoned
        hasSlot = Int64(podCount) < traits.allocatable.pods
        allocatable = (traits.allocatable.cpu, traits.allocatable.memory)
        free = (
            max(0, allocatable.cpu &- load.used.cpu), max(0, allocatable.memory &- load.used.memory)
        )
        scored = load.scored
    }

    @inline(__always)
    func fits(cpu: Int64, memory: Int64) -> Bool {
        hasSlot && cpu <= free.cpu && memory <= free.memory
    }

    /// The percentages of CPU and of memory that would stay free, added up.
    @inline(__always)
    func freeShare(with more: (cpu: Int64, memory: Int64)) -> Int64 {
        Self.share(allocatable.cpu, scored.cpu &+ more.cpu)
            + Self.share(allocatable.memory, scored.memory &+ more.memory)
    }

    /// From 0 to 100: higher where a pod that fits evens out the use of CPU and of memory. This is
    /// the score of the plugin NodeResourcesBalancedAllocation, on the scale of `freeShare`.
    @inline(__always)
    func balance(cpu: Int64, memory: Int64) -> Int64 {
        guard allocatable.cpu > 0, allocatable.memory > 0 else { return 50 }
        func gap(_ cpu: Int64, _ memory: Int64) -> Double {
            abs(Double(cpu) / Double(allocatable.cpu) - Double(memory) / Double(allocatable.memory))
        }
        let gain: Double = gap(free.cpu, free.memory) - gap(free.cpu &- cpu, free.memory &- memory)
        return Int64(50.5 + 50 * min(1, max(-1, gain)))
    }

    @inline(__always)
    private static func share(_ have: Int64, _ need: Int64) -> Int64 {
        have > need && need >= 0 ? Int64(Double(have - need) * 100 / Double(have)) : 0
    }
}
