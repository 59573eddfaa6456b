internal import ModelKinds
internal import Planning
import ResourceModel

/// What is told of a model deployment.
extension ModelRollout {
    mutating func writeStatus() {
        var status: JSON = ["observedGeneration": .integer(deployment.generation)]
        status["url"] = .string(
            "http://\(serviceName).\(deployment.namespace).svc.cluster.local")
        let total = revisions.values.reduce(0) { $0 + $1.total }
        let ready = revisions.values.reduce(0) { $0 + $1.ready }
        status["replicas"] = .integer(Int64(total))
        status["readyReplicas"] = .integer(Int64(ready))
        status["selector"] = .string("\(ModelRevision.deploymentLabel)=\(deployment.name)")
        status["modelStatus"] = modelStatus
        status["conditions"] = conditions
        status["traffic"] = trafficTargets
        status["rollout"] = progress?.json
        status["fallback"] = fallback?.json
        status["scaling"] = scaling.status
        if case let all = queries, !all.isEmpty { status["queries"] = .array(all.map(\.json)) }
        status["servingModel"] = servingModel.map(JSON.string)
        let deleted: [String] = deployment.modelsInUse(in: observed).filter {
            observed[.model][ObjectKey(deployment.namespace, $0)]?.isTerminating == true
        }
        status["deletedModels"] = deleted.isEmpty ? nil : .array(deleted.map(JSON.string))
        if case let contract = servingContract, !contract.isAbsent { status["contract"] = contract.json }
        status["apiKeys"] = apiKeys?.status
        status["latestReadyRevision"] = stable.map(JSON.string)
        status["latestCreatedRevision"] =
            targetName.map(JSON.string) ?? deployment.json.value(at: "status.latestCreatedRevision")
        tellOfInvalidSpec()
        plan.updateStatus(of: deployment, to: status)
    }

    private var servingModel: String? {
        guard let stable,
            let entry = observed[.controllerRevision][ObjectKey(deployment.namespace, stable)]
        else { return nil }
        let model: JSON? = entry.json["data"]["spec"]["model"]
        return (model["name"].stringValue ?? ModelVolume(uri: model["uri"].stringValue ?? "").shortURI)
            + (model["version"].stringValue.map { ":" + $0 } ?? "")
    }

    /// Says so once, when it begins.
    private mutating func tellOfInvalidSpec() {
        guard case .failure(let problem) = target, !problem.isPending else { return }
        let before = deployment.json.value(at: "status.modelStatus.lastFailureInfo.message")
        guard before.stringValue != problem.message else { return }
        tell(.warning, problem.reason, problem.message)
    }

    private var trafficTargets: JSON {
        .array(
            traffic.sorted { ($0.value, $0.key) > ($1.value, $1.key) }.map { name, percent in
                [
                    "revisionName": .string(name), "percent": .integer(Int64(percent)),
                    "latestRevision": .bool(name == targetName),
                ]
            })
    }

    /// How far the change is, in KServe's words.
    private var transition: String {
        if case .failure(let problem) = target, problem.isPending { return "InProgress" }
        guard case .success(let revision) = target else { return "InvalidSpec" }
        if isBlocked { return "BlockedByFailedLoad" }
        let isDone: Bool = stable == revision.name && !preparesStable
        return isDone && (isLoaded(revision.name) || isAsleep(revision.name))
            ? "UpToDate" : "InProgress"
    }

    private func isLoaded(_ revision: String) -> Bool {
        revisions[revision].map { $0.isReady && $0.available > 0 } ?? false
    }

    private func isAsleep(_ revision: String) -> Bool {
        scaling.replicas == 0 && revisions[revision]?.replicas == 0
    }

    private var modelStatus: JSON {
        var status: JSON = ["transitionStatus": .string(transition)]
        var states = JSON.emptyObject
        if let stable {
            let isServing = revisions[stable].map { $0.available > 0 } ?? false
            states["activeModelState"] = isAsleep(stable) ? "Standby" : isServing ? "Loaded" : "Loading"
        }
        if let name = targetName { states["targetModelState"] = .string(state(of: name)) }
        status["states"] = states
        let copies = targetName.map(pods(of:)) ?? []
        let failed = copies.count { pod in
            guard pod.isActive, !pod.isReady else { return false }
            return pod.restartCount > 0 || ModelReport(of: pod.json)?.reason == "FetchFailed"
        }
        status["copies"] = [
            "failedCopies": .integer(Int64(failed)),
            "totalCopies": .integer(Int64(copies.count(where: \.isActive))),
        ]
        status["lastFailureInfo"] = failure
        if targetName != nil { status["targetVersion"] = RegistryPin(of: deployment).map { .string($0.version) } }
        return status
    }

    private func state(of revision: String) -> String {
        if failure["modelRevisionName"].stringValue == revision {
            if failure["reason"] == "Unschedulable" { return "Pending" }
            if failure["reason"] == "RolloutAborted" { return "Standby" }
            // One bad replica does not unload a stable revision.
            if revision != stable || revisions[revision]?.available == 0 { return "FailedToLoad" }
        }
        guard let present = revisions[revision] else { return "Pending" }
        if isAsleep(revision) { return "Standby" }
        if present.available > 0 { return "Loaded" }
        return present.total > 0 ? "Loading" : "Pending"
    }

    private var conditions: JSON {
        var conditions = Conditions(deployment)
        func set(_ type: String, _ status: String, _ reason: String, _ message: String) {
            conditions.set(type, status, reason, message, at: now)
        }
        switch target {
        case .failure(let problem) where problem.isPending:
            set("RuntimeReady", "Unknown", "Resolving", problem.message)
        case .failure(let problem): set("RuntimeReady", "False", problem.reason, problem.message)
        case .success: set("RuntimeReady", "True", "RuntimeFound", "A runtime serves the format")
        }
        if let name = targetName, isLoaded(name), !isBlocked {
            set("ModelLoaded", "True", "ModelLoaded", "All replicas have loaded the model")
        } else if let reason = failure["reason"].stringValue {
            set("ModelLoaded", "False", reason, failure["message"].stringValue ?? reason)
        } else if let name = targetName, isAsleep(name) {
            set("ModelLoaded", "False", "ScaledToZero", "The deployment is scaled to zero")
        } else if case .failure(let problem) = target {
            set("ModelLoaded", "Unknown", "Resolving", problem.message)
        } else if let progress = targetName.flatMap(download(of:)) {
            set("ModelLoaded", "Unknown", "Fetching", "Downloading \(progress)")
        } else if let name = targetName, isStarting(name) {
            set(
                "ModelLoaded", "Unknown", ModelFindings.startingReason,
                "A replica is installing the model's packages and loading it")
        } else {
            set("ModelLoaded", "Unknown", "Loading", "The model is being loaded")
        }
        conditions.remove(ModelDeploymentPlanner.refusalCondition)
        reportLibraries(in: &conditions)
        let (isServing, reason, message) = routes
        set("RoutesReady", isServing ? "True" : "False", reason, message)
        if isServing, isUnproven {
            set(
                "Ready", isBlocked ? "False" : "Unknown", isBlocked ? "RevisionRefused" : "Proving",
                isBlocked ? message : "An earlier revision serves while the requested one starts")
        } else {
            set("Ready", isServing ? "True" : "False", reason, message)
        }
        reportReplicas(in: &conditions)
        return conditions.json
    }

    /// Whether a new revision on the Python server has yet to pass its example and its comparison.
    private var isUnproven: Bool {
        guard case .success(let revision) = target, revision.name != stable else { return false }
        return Self.awaitsLock(revision.name, revision.template, of: deployment, in: observed)
            || lastFailure.reason == Self.comparisonReason
    }

    /// Whether requests are served, and what there is to say about that.
    private var routes: (isServing: Bool, reason: String, message: String) {
        if isServiceNameTaken {
            let message = "Service \(serviceName) exists and is not owned by this ModelDeployment"
            return (false, "ServiceNameTaken", message)
        }
        if service == nil { return (false, "ServiceMissing", "The Service is being created") }
        if let problem = settings.gateways?.problem(of: Resource(deployment.json), in: observed) {
            return (false, "GatewayNotReady", problem)
        }
        if let stable, isAsleep(stable) {
            return scaling.isStopped
                ? (false, "ScaledToZero", "Scaled to zero; requests are refused")
                : (true, "ScaledToZero", "Scaled to zero; a request starts a replica")
        }
        let isServing = traffic.contains { name, share in
            share > 0 && (revisions[name].map { $0.available > 0 } ?? false)
        }
        let failure = failure["message"].stringValue
        if !isServing { return (false, "NoReadyCopies", failure ?? "No replica is ready") }
        let message = failure.map { stable == targetName ? $0 : "An earlier revision serves: \($0)" }
        return (true, "Serving", message ?? "The requested revision is serving")
    }
}
