internal import ModelKinds
internal import ModelPlanning
internal import Planning
internal import ResourceModel

/// The status of an InferenceService, from those of its ModelDeployments.
struct ServiceStatus {
    private typealias State = (status: String, reason: String, message: String)

    private(set) var warnings: [String] = []
    private let service: Resource
    private let now: WallTime
    private var status: KServeV1beta1.InferenceServiceStatus
    private var conditions: Conditions
    /// The first component that is not ready speaks for the service.
    private var overall: State = ("True", "Ready", "The service is ready")

    init(_ service: Resource, at now: WallTime) {
        (self.service, self.now, conditions) = (service, now, Conditions(service))
        let view = KServeV1beta1.InferenceService(service.json)
        status = view.status
        status.observedGeneration = service.generation
        status.deploymentMode = "Standard"
        if view.spec["transformer"] == nil {
            conditions.remove("TransformerReady")
            status.components["transformer"] = nil
        }
    }

    static func host(of role: String, _ service: Resource) -> String {
        let name: String = GatewayContract.serviceName(of: ServiceComponent.name(role, of: service))
        return "\(name).\(service.namespace).svc.cluster.local"
    }

    var json: JSON {
        var result: KServeV1beta1.InferenceServiceStatus = status
        var all: Conditions = conditions
        for type in ["IngressReady", "Ready"] {
            all.set(type, overall.status, overall.reason, overall.message, at: now)
        }
        result.conditions = all.list
        return result.json
    }

    mutating func refuse(_ problem: InvalidService) {
        overall = ("False", problem.reason, problem.message)
        conditions.set("PredictorReady", "False", problem.reason, problem.message, at: now)
        status.modelStatus.transitionStatus = "InvalidSpec"
        status.modelStatus.lastFailureInfo = ModelsV1alpha1.FailureInfo.with {
            $0.reason = problem.reason
            $0.message = problem.message
        }
    }

    /// - Parameter deployment: nil if it does not have the present spec yet.
    mutating func add(_ component: ServiceComponent, _ deployment: Resource?) {
        warnings += component.warnings
        let current: ModelsV1alpha1.ModelDeployment? = deployment.map {
            ModelsV1alpha1.ModelDeployment($0.json)
        }.flatMap {
            $0.status[optional: \.observedGeneration] == Int($0.generation)
                || Conditions($0)["Reconciled"] != nil ? $0 : nil
        }
        let state: State =
            current.map(Self.state) ?? ("Unknown", "Updating", "The spec is being applied")
        let isPredictor: Bool = component.role == "predictor"
        conditions.set(
            isPredictor ? "PredictorReady" : "TransformerReady", state.status, state.reason,
            state.message, at: now)
        if overall.status == "True", state.status != "True" { overall = state }
        let url: String = "http://" + Self.host(of: component.role, service)
        status.url = url
        status.address = .init(url: url)
        if isPredictor {
            let isShared: Bool = component.runtime?.namespace.isEmpty == true
            let name: String? = component.runtime.map { $0.name }
            status.servingRuntimeName = isShared ? nil : name
            status.clusterServingRuntimeName = isShared ? name : nil
            let models: ModelsV1alpha1.ModelCopiesStatus = current?.status.modelStatus ?? .absent
            status.modelStatus =
                models.isAbsent ? .with { $0.transitionStatus = "InProgress" } : models
        }
        guard let source = current?.status else { return }
        var entry: KServeV1beta1.ComponentStatus = status.components[component.role] ?? .init()
        entry.url = url
        entry.address = .init(url: url)
        let promoted: String? = source[optional: \.latestReadyRevision]
        if entry.latestRolledoutRevision != promoted {
            entry.previousRolledoutRevision = entry.latestRolledoutRevision
        }
        entry.latestRolledoutRevision = promoted
        entry.latestCreatedRevision = source[optional: \.latestCreatedRevision]
        let ready: String? =
            source.rollout.percent == nil ? promoted : source.rollout.revision
        entry.latestReadyRevision = ready
        let targets: [ModelsV1alpha1.TrafficTarget] = source.traffic.map { given in
            var target: ModelsV1alpha1.TrafficTarget = given
            let isLatest: Bool = ready == nil || target.revisionName == ready
            target.latestRevision = isLatest
            target[optional: \.tag] = isLatest ? nil : "prev"
            return target
        }
        entry.traffic = targets.filter(\.tag.isEmpty) + targets.filter { !$0.tag.isEmpty }
        status.components[component.role] = entry
    }

    /// As with Knative, a component is ready once its latest revision is, whatever else serves.
    private static func state(of deployment: ModelsV1alpha1.ModelDeployment) -> State {
        let status: ModelsV1alpha1.ModelDeploymentStatus = deployment.status
        let conditions = Conditions(deployment)
        func said(_ source: JSON?, _ value: String) -> State {
            let cause = MetaV1.Condition(source ?? .null)
            return (value, cause[optional: \.reason] ?? "Loading", cause.message)
        }
        if let refusal = conditions["Reconciled"] { return said(refusal, "False") }
        let isThrough: Bool =
            status.modelStatus.transitionStatus == "UpToDate"
            || status.rollout.phase == "Paused"
            || (!status.latestReadyRevision.isEmpty
                && status.latestReadyRevision == status.latestCreatedRevision
                && status.modelStatus.transitionStatus == "InProgress")
        if isThrough {
            return said(conditions["Ready"], conditions.isTrue("Ready") ? "True" : "False")
        }
        let failure: ModelsV1alpha1.FailureInfo = status.modelStatus.lastFailureInfo
        if !failure.isAbsent { return said(failure.json, "False") }
        return said(conditions["ModelLoaded"], "Unknown")
    }
}
