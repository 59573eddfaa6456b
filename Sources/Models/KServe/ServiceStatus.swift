internal import ModelPlanning
internal import Planning
internal import ResourceModel

/// The status of an InferenceService, from those of its ModelDeployments.
struct ServiceStatus {
    private typealias State = (status: String, reason: String, message: String)

    private(set) var warnings: [String] = []
    private let service: Resource
    private let now: WallTime
    private var status: JSON
    private var conditions: Conditions
    /// The first component that is not ready speaks for the service.
    private var overall: State = ("True", "Ready", "The service is ready")

    init(_ service: Resource, at now: WallTime) {
        (self.service, self.now, conditions) = (service, now, Conditions(service))
        status = service.json["status"] ?? .emptyObject
        status["observedGeneration"] = .integer(service.generation)
        status["deploymentMode"] = "Standard"
        if service.json["spec"]["transformer"] == nil {
            conditions.remove("TransformerReady")
            status["components"]?["transformer"] = nil
        }
    }

    static func host(of role: String, _ service: Resource) -> String {
        let name: String = GatewayContract.serviceName(of: ServiceComponent.name(role, of: service))
        return "\(name).\(service.namespace).svc.cluster.local"
    }

    var json: JSON {
        var (result, all): (JSON, Conditions) = (status, conditions)
        for type in ["IngressReady", "Ready"] {
            all.set(type, overall.status, overall.reason, overall.message, at: now)
        }
        result["conditions"] = all.json
        return result
    }

    mutating func refuse(_ problem: InvalidService) {
        overall = ("False", problem.reason, problem.message)
        conditions.set("PredictorReady", "False", problem.reason, problem.message, at: now)
        status["modelStatus"]["transitionStatus"] = "InvalidSpec"
        status["modelStatus"]["lastFailureInfo"] = [
            "reason": .string(problem.reason), "message": .string(problem.message),
        ]
    }

    /// - Parameter deployment: nil if it does not have the present spec yet.
    mutating func add(_ component: ServiceComponent, _ deployment: Resource?) {
        warnings += component.warnings
        let current: Resource? = deployment.flatMap {
            $0.integer("status.observedGeneration") == Int($0.generation)
                || Conditions($0)["Reconciled"] != nil ? $0 : nil
        }
        let state: State =
            current.map(Self.state) ?? ("Unknown", "Updating", "The spec is being applied")
        let isPredictor: Bool = component.role == "predictor"
        conditions.set(
            isPredictor ? "PredictorReady" : "TransformerReady", state.status, state.reason,
            state.message, at: now)
        if overall.status == "True", state.status != "True" { overall = state }
        let url: JSON = .string("http://" + Self.host(of: component.role, service))
        (status["url"], status["address"]) = (url, ["url": url])
        if isPredictor {
            let isShared: Bool = component.runtime?.namespace.isEmpty == true
            let name: JSON? = component.runtime.map { .string($0.name) }
            status["servingRuntimeName"] = isShared ? nil : name
            status["clusterServingRuntimeName"] = isShared ? name : nil
            status["modelStatus"] =
                current?.json["status"]["modelStatus"] ?? ["transitionStatus": "InProgress"]
        }
        guard let source = current?.json["status"] else { return }
        var entry: JSON = status["components"][component.role] ?? .emptyObject
        (entry["url"], entry["address"]) = (url, ["url": url])
        let promoted: JSON? = source["latestReadyRevision"]
        if entry["latestRolledoutRevision"] != promoted {
            entry["previousRolledoutRevision"] = entry["latestRolledoutRevision"]
        }
        entry["latestRolledoutRevision"] = promoted
        entry["latestCreatedRevision"] = source["latestCreatedRevision"]
        let ready: JSON? =
            source["rollout"]["percent"] == nil ? promoted : source["rollout"]["revision"]
        entry["latestReadyRevision"] = ready
        let targets: [JSON] = (source["traffic"].arrayValue ?? []).map { given in
            var target: JSON = given
            let isLatest: Bool = ready == nil || target["revisionName"] == ready
            (target["latestRevision"], target["tag"]) = (.bool(isLatest), isLatest ? nil : "prev")
            return target
        }
        entry["traffic"] = .array(
            targets.filter { $0["tag"] == nil } + targets.filter { $0["tag"] != nil })
        status["components"][component.role] = entry
    }

    /// As with Knative, a component is ready once its latest revision is, whatever else serves.
    private static func state(of deployment: Resource) -> State {
        let (status, conditions): (JSON?, Conditions) = (
            deployment.json["status"], Conditions(deployment)
        )
        func said(_ source: JSON?, _ value: String) -> State {
            (value, source["reason"].stringValue ?? "Loading", source["message"].stringValue ?? "")
        }
        if let refusal = conditions["Reconciled"] { return said(refusal, "False") }
        let isThrough: Bool =
            status["modelStatus"]["transitionStatus"] == "UpToDate"
            || status["rollout"]["phase"] == "Paused"
            || (status["latestReadyRevision"] != nil
                && status["latestReadyRevision"] == status["latestCreatedRevision"]
                && status["modelStatus"]["transitionStatus"] == "InProgress")
        if isThrough {
            return said(conditions["Ready"], conditions.isTrue("Ready") ? "True" : "False")
        }
        if let failure = status["modelStatus"]["lastFailureInfo"] { return said(failure, "False") }
        return said(conditions["ModelLoaded"], "Unknown")
    }
}
