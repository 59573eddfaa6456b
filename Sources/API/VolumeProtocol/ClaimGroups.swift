package import Objects

/// The claims of one namespace that share a pod, directly or through other claims. An application may spread its
/// state over them, so they are backed up at one instant.
package struct ClaimGroups: Sendable {
    private var groups: [Set<String>] = []

    package init(_ pods: [Pod]) {
        for pod in pods where !pod.isFinished {
            let own = Set(pod.claimsByVolume.values)
            guard !own.isEmpty else { continue }
            let joined: [Set<String>] = groups.filter { !$0.isDisjoint(with: own) }
            groups.removeAll { !$0.isDisjoint(with: own) }
            groups.append(joined.reduce(own) { $0.union($1) })
        }
    }

    /// In order, with the claim itself; empty if no pod uses it.
    package func members(with claim: String) -> [String] {
        groups.first { $0.contains(claim) }?.sorted() ?? []
    }
}
