import ResourceModel

/// What one autoscaler has recommended and done lately, which `spec.behavior` limits the next
/// change by. It is not stored: after a restart, the current size is the first recommendation.
package struct ScalingHistory: Sendable {
    private var recommendations: [(time: WallTime, replicas: Int)] = []
    private var changes: [(time: WallTime, replicas: Int)] = []

    /// The longest window and period that validation allows.
    private static let memorySeconds: Int64 = 3_600

    package init() {}

    package mutating func noteChange(by replicas: Int, at now: WallTime) {
        changes.removeAll { now.seconds(since: $0.time) > Self.memorySeconds }
        changes.append((now, replicas))
    }

    /// The size nearest to `proposed` that all recommendations within the windows agree with.
    mutating func stabilized(
        _ proposed: Int, current: Int, _ behavior: ScalingBehavior?, at now: WallTime
    )
        -> Int
    {
        if recommendations.isEmpty { recommendations = [(now, current)] }
        let up = Int64(behavior?.scaleUp?.stabilizationWindowSeconds?.count ?? 0)
        let down = Int64(behavior?.scaleDown?.stabilizationWindowSeconds?.count ?? 300)
        var (least, most): (Int, Int) = (proposed, proposed)
        for (time, replicas) in recommendations {
            if now.seconds(since: time) < up { least = min(least, replicas) }
            if now.seconds(since: time) < down { most = max(most, replicas) }
        }
        recommendations.removeAll { now.seconds(since: $0.time) > max(up, down) }
        recommendations.append((now, proposed))
        // Without a behavior, Kubernetes takes the highest recommendation even above the current size.
        return behavior == nil ? most : min(max(current, least), most)
    }

    /// The furthest that the policies of one direction allow now.
    func limit(isUp: Bool, current: Int, _ behavior: ScalingBehavior?, at now: WallTime) -> Int {
        guard let rules = isUp ? behavior?.scaleUp : behavior?.scaleDown, !rules.policies.isEmpty
        else {
            return isUp ? max(2 * current, 4) : 0
        }
        guard rules.selectPolicy != "Disabled" else { return current }
        let steps: [Int] = rules.policies.map { policy in
            let period = Int64(policy.periodSeconds.count)
            let recent: Int = changes.filter { now.seconds(since: $0.time) < period }
                .reduce(0) { $0 + $1.replicas }
            let start: Int = min(max(0, current - recent), Int(Int32.max))
            let step: Int =
                policy.type == "Pods" ? policy.value : (max(1, start) * policy.value + 99) / 100
            return max(0, isUp ? start + step - current : current - start + step)
        }
        let step: Int = (rules.selectPolicy == "Min" ? steps.min() : steps.max()) ?? 0
        return isUp ? current + step : current - step
    }
}
