import ResourceModel

/// Gives an owner's new pods a `PodSlot` and a name. Slots are a fixed sequence, of which a pod takes
/// the first free one: a plan from a stale cache asks for a slot that is taken, and is refused.
/// Names depend on the cache's revision, so that of a deleted pod does not come back.
struct PodSlots<Owner: ObjectView> {
    private let owner: Owner
    private let cache: ObjectCache
    private var taken: Set<String> = []
    private var names: Set<String> = []
    /// By sequence, the first index that may be free.
    private var next: [String: UInt64] = [:]

    init(of owner: Owner, in cache: ObjectCache) {
        (self.owner, self.cache) = (owner, cache)
        taken = Set(cache.owned(by: owner.uid).compactMap { $0.annotation(PodSlot.annotation) })
    }

    /// Completes a pod's metadata.
    /// - Parameter sequence: a DaemonSet has one for each node, an Indexed Job for each index.
    /// - Parameter infix: stands between the owner's name and the suffix.
    mutating func assign(to pod: inout JSON, sequence: String = "", infix: String = "") {
        let seed: String = "\(owner.uid)/\(sequence)"
        var slot: String
        repeat {
            slot = ChildNames.suffix(seed, next[sequence, default: 0])
            next[sequence, default: 0] += 1
        } while !taken.insert(slot).inserted
        var (name, attempt): (String, UInt64) = ("", 0)
        repeat {
            let suffix: String = ChildNames.suffix(
                "\(seed)/\(slot)/\(cache.resourceVersion)", attempt)
            name = ChildNames.name(of: owner, infix + suffix)
            attempt += 1
        } while cache[ObjectKey(owner.namespace, name)] != nil || !names.insert(name).inserted
        var named = Pod(pod)
        named.metadata.name = name
        named.metadata.generateName = String(name.dropLast(slot.count))
        named.metadata.annotations[PodSlot.annotation] = slot
        pod = named.json
    }
}
