internal import GatewayModel
internal import ModelKinds
internal import ModelRouting
internal import Planning
internal import ResourceModel

/// How many replicas a ModelDeployment needs: up at once, down only after the load has stayed
/// lower for `scaleDownDelaySeconds`.
struct ModelScaling {
    let replicas: Int
    /// It has no replicas, and a request does not wake it.
    let isStopped: Bool
    /// `status.scaling`; nil for a fixed number of replicas.
    private(set) var status: JSON?
    /// When the answer may change although no report arrives.
    private(set) var recheckSeconds: Int64?

    init(_ deployment: ModelDeployment, load: RouteReport, at now: WallTime) {
        let fixed: Int = deployment.replicas
        let minimum: Int? = deployment.spec.minReplicas
        // `replicas` defaults to 1, so only a higher value can be meant as a floor.
        let least: Int = fixed <= 1 && minimum == 0 ? 0 : fixed
        let most: Int = deployment.spec.maxReplicas ?? max(fixed, minimum == 0 ? 1 : 0)
        guard least < most, least > 0 || minimum == 0 else {
            (replicas, isStopped) = (fixed, fixed == 0)
            return
        }
        let before: ModelsV1alpha1.ModelScalingStatus = deployment.status.scaling
        let current: Int = before.desiredReplicas ?? fixed
        var needed: WallTime = min(before.lastNeededTime ?? now, now)
        let delay = Int64(deployment.spec.scaleDownDelaySeconds?.count ?? 60)
        let usage: ModelUsage =
            deployment.spec.scaleMetrics.isEmpty ? ModelUsage() : load.usage
        // Requests that wait in a gateway are in no engine's queue yet.
        let engine: Double? = usage.engineProblem == nil ? usage.engineLoad : nil
        let work: Double =
            engine.map { $0 + Double(load.queued) } ?? max(load.inFlight, Double(load.queued))
        var demand: Int = Int((work / Double(Self.target(of: deployment))).rounded(.up))
        let idleLeft: Int64 = load.lastActive + delay - now.seconds
        if idleLeft > 0 { demand = max(1, demand) }
        demand = min(max(demand, least), most)
        var desired: Int = min(max(current, least), most)
        // The delay starts when the model can serve, however long it loads.
        let isLoading: Bool = desired > 0 && deployment.status.readyReplicas == 0
        let hasPeak: Bool = demand >= desired && demand > max(1, least)
        if demand > desired || ((hasPeak || isLoading) && now.seconds(since: needed) >= 1) {
            (desired, needed) = (max(demand, desired), now)
        } else if demand < desired, !isLoading, now.seconds(since: needed) >= delay {
            desired = demand
        }
        (replicas, isStopped) = (desired, false)
        status =
            ModelsV1alpha1.ModelScalingStatus.with {
                $0.desiredReplicas = desired
                $0.lastNeededTime = needed
                guard let problem = usage.engineProblem else { return }
                $0.message = "scaling by requests in flight, since a replica's \(problem)"
            }.json
        guard desired > least, !isLoading else { return }
        let left: Int64 = delay - now.seconds(since: needed)
        recheckSeconds = max(1, left > 0 ? left : idleLeft)
    }

    /// The load that one replica is meant to have.
    static func target(of deployment: ModelDeployment) -> Int {
        let limit: Int = deployment.spec.containerConcurrency
        return max(1, deployment.spec.scaleTarget ?? (limit > 0 ? limit : 4))
    }
}
