internal import ModelKinds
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
    init?(_ status: ModelsV1alpha1.ModelRolloutStatus) {
        guard !status.isAbsent else { return nil }
        self.init(
            id: status[optional: \.id], revision: status.revision,
            phase: Phase(rawValue: status.phase) ?? .loading, step: status.step,
            percent: status.percent, startTime: status.startTime,
            stepStartTime: status.stepStartTime,
            stepStartRequests: status.stepStartRequests.map { max(0, $0) },
            progressDeadlineSeconds: status[optional: \.progressDeadlineSeconds]?.count,
            message: status[optional: \.message])
    }

    var json: JSON {
        ModelsV1alpha1.ModelRolloutStatus.with {
            $0.revision = revision
            $0.phase = phase.rawValue
            $0[optional: \.id] = id
            $0.step = step
            $0.percent = percent
            $0.startTime = startTime
            $0.stepStartTime = stepStartTime
            $0.stepStartRequests = stepStartRequests
            $0[optional: \.progressDeadlineSeconds] = progressDeadlineSeconds.map(
                Seconds.init(integerLiteral:))
            $0[optional: \.message] = message
        }.json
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
    init?(_ status: ModelsV1alpha1.ModelFallbackStatus) {
        guard let id = status[optional: \.id], let revision = status[optional: \.revision] else {
            return nil
        }
        self.init(id: id, revision: revision, startTime: status.startTime, endTime: status.endTime)
    }

    var json: JSON {
        ModelsV1alpha1.ModelFallbackStatus.with {
            $0.id = id
            $0.revision = revision
            $0.startTime = startTime
            $0.endTime = endTime
        }.json
    }
}
