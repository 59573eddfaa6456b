internal import Primitives

/// How far the writing of the enforced commit has come, beyond what the status records.
struct Rollout: Sendable {
    /// A step that a background task works on.
    struct RunningStep: Sendable {
        var attempt: Int
        var retries: Int = 0
        var retryAt: Duration?
        /// What the planner has yet to act on.
        var outcome: StepOutcome?
        /// Why the last attempt has ended.
        var error: String?
        var backupFailure: SyncFailure?
        var failedHook: String?
        /// Whether the pods have been listed since it has had an outcome.
        var hasNewPods: Bool = false
    }

    /// The other sets of the source may take over what this one would prune, so they read the commit first.
    enum Siblings: Equatable, Sendable {
        case unasked
        case asked(commit: String)
        case answered
    }

    static let writeBackoff = Backoff(first: .milliseconds(200), longest: .seconds(15))
    static let stepBackoff = Backoff(first: .milliseconds(200), longest: .seconds(60))

    let schedule: SyncSchedule
    var running: RunningStep?
    /// Whether the commit has taken values or warnings that its saved form lacks.
    var hasUnsavedCommit: Bool = false
    var needsReleaseRecords: Bool = true
    var needsPrune: Bool = true
    var siblings: Siblings = .unasked
    /// The warnings of the last prune.
    var kept: [String] = []
    var awaitsOtherSet: Bool = false
    /// A new planner finds these again. All other warnings are saved with the commit.
    var recordWarnings: [String] = []
    var hookWarnings: [String] = []
    var needsHookReview: Bool = true
    /// Whether drift was corrected since the last look at the source. It may have been a `helm rollback`.
    var doubtsReleaseRecords: Bool = false
    /// Of the prune or of Helm's records.
    var failure: SyncFailure?
    var retries: Int = 0
    var nextRetry: Duration = .zero

    init(_ commit: RenderedCommit) { schedule = SyncSchedule(commit) }

    /// The reason for which an object was not pruned may have ended.
    mutating func reconsiderKept() { needsPrune = needsPrune || !kept.isEmpty }
}
