internal import Primitives

/// The cluster that a seed begins with. Seeds leave different things out, which makes each cheap and
/// varies what the faults meet.
struct Setup: Sendable {
    let servers: Int
    let agents: Int
    var serversRunPods: Bool
    /// Whether the machines keep their join tokens in their units.
    let keepsTokens: Bool
    let hasModel: Bool
    let hasDaemonSet: Bool
    /// Without claims, no volume ties the StatefulSet's pods to their nodes.
    let hasClaims: Bool
    var hasBackups: Bool

    /// - Parameter isFull: leaves nothing out.
    init(seed: UInt64, isFull: Bool) {
        var random = SplitMix64(seed: mix64(seed))
        func has(_ chance: Double) -> Bool { random.chance(chance) || isFull }
        (servers, agents) = (has(0.35) ? 3 : 1, has(0.15) ? 3 : 2)
        (serversRunPods, keepsTokens) = (has(0.2), has(0.5))
        (hasModel, hasDaemonSet, hasBackups) = (has(0.2), has(0.15), isFull)
        hasClaims = has(0.7)
    }
}
