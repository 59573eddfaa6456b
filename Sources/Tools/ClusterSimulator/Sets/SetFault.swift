internal import ArgumentParser
internal import Objects
internal import Primitives
internal import ResourceModel
internal import Sync
internal import SyncPlanning

/// A deliberate fault between a set's planner and its loop. It needs no special build.
enum SetFault: String, CaseIterable, ExpressibleByArgument, Sendable {
    case overlooksStartedPods
    /// A pod without a claim of its own is taken to touch no data.
    case overlooksDataOverNetwork
    case skipsBackup
    case missesRollouts
    case skipsSettling
    case prunesClaims
}

/// The shipped planner, whose events or actions a fault changes.
struct FaultyPlanner: SetPlanning {
    private let fault: SetFault
    private var planner: SetPlanner
    private var invented: [SetEvent] = []
    private var hasBeenReady: Bool

    init(_ fault: SetFault, _ given: ManifestSet, commits: [Int: RenderedCommit], at now: SetTime) {
        var set: ManifestSet = given
        if fault == .skipsSettling { set.spec.minReady = "0s" }
        (self.fault, hasBeenReady) = (fault, set.status.lastReady != 0)
        planner = SetPlanner(set, commits: commits, at: now)
    }

    mutating func plan(_ events: [SetEvent], at time: SetTime) -> [SetAction] {
        let all: [SetEvent] = exchange(&invented, with: []) + events.compactMap(distorted)
        var actions: [SetAction] = []
        for action in planner.plan(all, at: time) { actions.append(distorted(action)) }
        return actions
    }

    private func distorted(_ event: SetEvent) -> SetEvent? {
        switch (fault, event) {
        case (.overlooksStartedPods, .podsListed(let survey)):
            return .podsListed(PodSurvey(survey.query))
        case (.overlooksDataOverNetwork, .podsListed(var survey)):
            survey.claims = []
            return .podsListed(survey)
        case (.missesRollouts, .observed(let id, _)):
            return hasBeenReady && id.groupKind == "Deployment.apps" ? nil : event
        default: return event
        }
    }

    private mutating func distorted(_ action: SetAction) -> SetAction {
        switch (fault, action) {
        case (.skipsBackup, .startStep(let task)):
            guard case .backUp = task.step else { break }
            invented.append(.stepEnded(attempt: task.attempt, .complete))
            return .stopStep
        case (.prunesClaims, .findPrunable(var set, let commit)):
            set.spec.prune = "All"
            return .findPrunable(set, commit)
        case (_, .saveStatus(let status)): hasBeenReady = status.lastReady != 0
        default: break
        }
        return action
    }
}
