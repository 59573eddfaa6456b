package import ResourceModel

/// One evaluation of a HorizontalPodAutoscaler: the size that its target should have, and the
/// status and events that explain it.
package struct AutoscalerStep {
    package static let component: String = "horizontal-pod-autoscaler"

    package private(set) var notes: [EventNote] = []
    private let autoscaler: Resource
    private let now: WallTime
    private var conditions: Conditions
    private var fields: AutoscalingV2.HorizontalPodAutoscalerStatus
    /// Why the size changes.
    private var cause: String = ""

    package init(_ autoscaler: Resource, at now: WallTime) {
        self.autoscaler = autoscaler
        self.now = now
        conditions = Conditions(autoscaler)
        fields = HorizontalPodAutoscaler(autoscaler.json).status
        if fields.isAbsent { fields.desiredReplicas = 0 }
    }

    private var spec: AutoscalingV2.HorizontalPodAutoscalerSpec {
        HorizontalPodAutoscaler(autoscaler.json).spec
    }

    package var behavior: ScalingBehavior? { spec.behavior }

    package var metrics: [MetricSpec] {
        spec.metrics.map { MetricSpec($0.json) }
    }

    package var status: JSON {
        var status: AutoscalingV2.HorizontalPodAutoscalerStatus = fields
        status.conditions = conditions.views()
        status.observedGeneration = Int(autoscaler.generation)
        return status.json
    }

    /// The target's scale cannot be read or written.
    package mutating func fail(_ reason: String, _ message: String) {
        conditions.set("AbleToScale", "False", reason, message, at: now)
        tell(.warning, reason, message)
    }

    /// - Parameter results: one for each of `metrics`.
    /// - Returns: the size that the target should have.
    package mutating func decide(
        current: Int, _ results: [Result<ReplicaProposal, AutoscalingFailure>],
        _ history: inout ScalingHistory
    ) -> Int {
        let least: Int = spec.minReplicas ?? 1
        let most: Int = max(least, spec.maxReplicas)
        fields[optional: \.currentReplicas] = current == 0 ? nil : current
        var desired: Int = current
        var ability: (String, String) = ("SucceededGetScale", "the target's scale was read")
        // Zero replicas that a user has set pause the autoscaler.
        if current > 0, conditions.isTrue("ScaledToZero") { noteZero(false) }
        if current == 0, !conditions.isTrue("ScaledToZero") {
            conditions.set(
                "ScalingActive", "False", "ScalingDisabled",
                "scaling is disabled while the target has no replicas", at: now)
        } else if current > most || current < least {
            desired = current > most ? most : least
            cause = current > most ? "replicas above maxReplicas" : "replicas below minReplicas"
        } else if let proposal = largest(of: results, current: current) {
            let stable: Int = history.stabilized(
                proposal.replicas, current: current, behavior, at: now)
            let direction: String = proposal.replicas > stable ? "Up" : "Down"
            ability =
                stable == proposal.replicas
                ? ("ReadyForNewScale", "the recommended size matches the current size")
                : ("Scale\(direction)Stabilized", "recent recommendations hold the size")
            desired = limited(stable, current: current, least...max(least, most), history)
            cause =
                desired > current ? "\(proposal.title) above target" : "All metrics below target"
        }
        conditions.set("AbleToScale", "True", ability.0, ability.1, at: now)
        fields.desiredReplicas = desired
        return desired
    }

    /// Stored before the target is scaled to zero: after a crash in between it would otherwise stay there.
    package mutating func noteZero(_ isZero: Bool) {
        conditions.set(
            "ScaledToZero", isZero ? "True" : "False", isZero ? "ScaledToZero" : "NotScaledToZero",
            isZero ? "the autoscaler scaled the target to zero" : "the target has replicas", at: now
        )
    }

    package mutating func noteRescale(to replicas: Int) {
        if replicas > 0, conditions.isTrue("ScaledToZero") { noteZero(false) }
        fields.lastScaleTime = now
        conditions.set(
            "AbleToScale", "True", "SucceededRescale", "the target was scaled to \(replicas)",
            at: now)
        tell(.normal, "SuccessfulRescale", "New size: \(replicas); reason: \(cause)")
    }

    /// Nil if no metric is known, or one is unknown and the others would scale down.
    private mutating func largest(
        of results: [Result<ReplicaProposal, AutoscalingFailure>], current: Int
    ) -> ReplicaProposal? {
        var best: ReplicaProposal?
        var problem: AutoscalingFailure?
        var statuses: [JSON] = []
        for result in results {
            switch result {
            case .success(let proposal):
                if proposal.replicas > best?.replicas ?? -1 { best = proposal }
                statuses.append(proposal.status)
            case .failure(let failure):
                problem = problem ?? failure
                statuses.append(["type": ""])
                tell(.warning, failure.reason, failure.message)
            }
        }
        fields[optional: \.currentMetrics] =
            best == nil ? nil : statuses.map(AutoscalingV2.MetricStatus.init)
        if let problem, best?.replicas ?? -1 < current {
            conditions.set("ScalingActive", "False", problem.reason, problem.message, at: now)
            tell(.warning, "FailedComputeMetricsReplicas", problem.message)
            return nil
        }
        guard let best else { return nil }
        conditions.set(
            "ScalingActive", "True", "ValidMetricFound", "the size is computed from \(best.title)",
            at: now)
        return best
    }

    private mutating func limited(
        _ wanted: Int, current: Int, _ bounds: ClosedRange<Int>, _ history: ScalingHistory
    ) -> Int {
        let isUp: Bool = wanted > current
        let rate: Int = history.limit(isUp: isUp, current: current, behavior, at: now)
        let bound: Int = isUp ? bounds.upperBound : bounds.lowerBound
        let allowed: Int = isUp ? min(wanted, rate, bound) : max(wanted, rate, bound)
        if allowed == wanted {
            conditions.set(
                "ScalingLimited", "False", "DesiredWithinRange",
                "the desired size is within the allowed range", at: now)
        } else if allowed == bound {
            conditions.set(
                "ScalingLimited", "True", isUp ? "TooManyReplicas" : "TooFewReplicas",
                "the desired size is \(isUp ? "above maxReplicas" : "below minReplicas")", at: now)
        } else {
            conditions.set(
                "ScalingLimited", "True", isUp ? "ScaleUpLimit" : "ScaleDownLimit",
                "the desired size changes faster than the scaling policies allow", at: now)
        }
        return allowed
    }

    private mutating func tell(_ type: EventNote.Kind, _ reason: String, _ message: String) {
        notes.append(
            EventNote(
                about: autoscaler.reference, uid: autoscaler.uid, type: type, reason: reason,
                message: message, component: Self.component))
    }
}

package typealias HorizontalPodAutoscaler = AutoscalingV2.HorizontalPodAutoscaler
package typealias ScalingBehavior = AutoscalingV2.HorizontalPodAutoscalerBehavior
