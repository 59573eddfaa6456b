internal import ModelRouting
internal import Planning
internal import ResourceModel

/// `status.rollout`: the attempt to put a revision into service.
struct RolloutState {
    enum Phase: String {
        /// The candidate's replicas for the next stage are starting.
        case loading = "Loading"
        case checking = "Checking"
        case shadowing = "Shadowing"
        case progressing = "Progressing"
        /// The manual canary, which never ends by itself.
        case paused = "Paused"
        /// The candidate has all requests, and can still be rolled back.
        case verifying = "Verifying"
        case rolledBack = "RolledBack"
    }

    /// Identifies the attempt; nil until the candidate has a Deployment.
    var id: String?
    var revision: String
    var phase: Phase
    /// The index of the stage.
    var step: Int?
    /// The candidate's share of requests; nil while it is not on trial.
    var percent: Int?
    /// When the candidate first was ready.
    var startTime: WallTime?
    var stepStartTime: WallTime?
    /// The candidate's requests before this stage.
    var stepStartRequests: Int?
    var progressDeadlineSeconds: Int?
    var message: String?
}

extension RolloutState {
    init?(_ json: JSON?) {
        guard let json else { return nil }
        func integer(_ name: String) -> Int? { json[name].integerValue.map { Int($0) } }
        self.init(
            id: json["id"].stringValue, revision: json["revision"].stringValue ?? "",
            phase: json["phase"].stringValue.flatMap(Phase.init) ?? .loading,
            step: integer("step"), percent: integer("percent"),
            startTime: WallTime(json["startTime"]), stepStartTime: WallTime(json["stepStartTime"]),
            stepStartRequests: integer("stepStartRequests").map { max(0, $0) },
            progressDeadlineSeconds: integer("progressDeadlineSeconds"),
            message: json["message"].stringValue)
    }

    var json: JSON {
        var json: JSON = ["revision": .string(revision), "phase": .string(phase.rawValue)]
        json["id"] = id.map(JSON.string)
        json["step"] = step.map(JSON.init(count:))
        json["percent"] = percent.map(JSON.init(count:))
        json["startTime"] = startTime?.json
        json["stepStartTime"] = stepStartTime?.json
        json["stepStartRequests"] = stepStartRequests.map(JSON.init(count:))
        json["progressDeadlineSeconds"] = progressDeadlineSeconds.map(JSON.init(count:))
        json["message"] = message.map(JSON.string)
        return json
    }

    mutating func rollBack() { (phase, percent) = (.rolledBack, nil) }
}

/// `status.fallback`: the revision that is started again if the promoted one fails.
struct RolloutFallback {
    /// Of the rollout that replaced it.
    let id: String
    let revision: String
    /// When its successor first was ready.
    var startTime: WallTime?
    let endTime: WallTime?
}

extension RolloutFallback {
    init?(_ json: JSON?) {
        guard let id = json["id"].stringValue, let revision = json["revision"].stringValue else {
            return nil
        }
        self.init(
            id: id, revision: revision, startTime: WallTime(json["startTime"]),
            endTime: WallTime(json["endTime"]))
    }

    var json: JSON {
        var json: JSON = ["id": .string(id), "revision": .string(revision)]
        json["startTime"] = startTime?.json
        json["endTime"] = endTime?.json
        return json
    }
}
