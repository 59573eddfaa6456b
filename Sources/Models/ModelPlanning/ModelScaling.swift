internal import GatewayModel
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
        let minimum: Int? = deployment.integer("spec.minReplicas")
        // `replicas` defaults to 1, so only a higher value can be meant as a floor.
        let least: Int = fixed <= 1 && minimum == 0 ? 0 : fixed
        let most: Int = deployment.integer("spec.maxReplicas") ?? max(fixed, minimum == 0 ? 1 : 0)
        guard least < most, least > 0 || minimum == 0 else {
            (replicas, isStopped) = (fixed, fixed == 0)
            return
        }
        let before: JSON? = deployment.json["status"]["scaling"]
        let current: Int = before["desiredReplicas"].integerValue.map { Int($0) } ?? fixed
        var needed: WallTime = WallTime(before["lastNeededTime"]) ?? now
        let delay: Int64 = Int64(deployment.integer("spec.scaleDownDelaySeconds") ?? 60)
        let limit: Int? = deployment.integer("spec.containerConcurrency").flatMap {
            $0 > 0 ? $0 : nil
        }
        let perReplica: Double = Double(
            max(1, deployment.integer("spec.scaleTarget") ?? limit ?? 4))
        var demand: Int = Int((max(load.inFlight, Double(load.queued)) / perReplica).rounded(.up))
        let idleLeft: Int64 = load.lastActive + delay - now.seconds
        if idleLeft > 0 { demand = max(1, demand) }
        demand = min(max(demand, least), most)
        var desired: Int = min(max(current, least), most)
        // The delay starts when the model can serve, however long it loads.
        let isLoading: Bool = desired > 0 && deployment.integer("status.readyReplicas") ?? 0 == 0
        let hasPeak: Bool = demand >= desired && demand > max(1, least)
        if demand > desired || ((hasPeak || isLoading) && now.seconds(since: needed) >= 1) {
            (desired, needed) = (max(demand, desired), now)
        } else if demand < desired, !isLoading, now.seconds(since: needed) >= delay {
            desired = demand
        }
        (replicas, isStopped) = (desired, false)
        status = ["desiredReplicas": JSON(count: desired), "lastNeededTime": needed.json]
        guard desired > least, !isLoading else { return }
        let left: Int64 = delay - now.seconds(since: needed)
        recheckSeconds = max(1, left > 0 ? left : idleLeft)
    }
}
