package import Diagnosis
package import Objects
package import ResourceModel

/// What a `SetPlanner` asks for. Actions are performed one at a time, in their order.
package enum SetAction: Sendable {
    // Records. If one fails, the actions after it are dropped, and a new planner starts from the saved status.

    case saveStatus(SyncV1alpha1.ManifestSetStatus)
    case updateCommit(RenderedCommit, revision: Int)
    case saveRestorePoint([JSON], number: Int)
    case removeBlobs(exceptRevisions: [Int], restorePoints: [Int])
    case recordInventory(Inventory)
    /// Tells the other sets what this one has found in its source; nil if the commit could not be read.
    case announce(commit: String, wanted: Set<MemberID>?)

    // Background tasks, which end with an event. Each cancels the earlier task of its kind.

    case setTimer(Duration)
    case readSource(SourceRequest)
    case validate(Candidate, changed: Set<MemberID>)
    case awaitDependencies(SyncV1alpha1.Revision)
    case watch(WatchPlan)
    case startStep(StepTask)
    case stopStep
    case askSiblings(commit: String)

    // Requests. Their result, or `SetEvent.failed`, is among the planner's next events.

    case saveCandidate(RenderedCommit, revision: Int)
    case reconcile([ObjectTask], reportingKinds: Set<String>)
    case listPods(PodQuery)
    case listClaims(namespaces: [String])
    case diagnose(RenderedCommit, DiagnosisScope)
    /// Deletes the pods of an abandoned revision, for which a StatefulSet would wait for ever.
    case replaceStuckPods(DeclaredObject, version: Int64)
    /// Writes Helm's own records, for a commit that was applied or has failed.
    case recordReleases(RenderedCommit, failure: String?)
    case reviewHooks(HookReview)
    /// Takes objects out of the set, so that no prune deletes them.
    case disown([MemberID])
    case findPrunable(ManifestSet, RenderedCommit)
    /// Tries the deletions as a dry run, and then saves the objects as a restore point.
    case preparePrune(SetPrune, restorePoint: Int)
    case prune(SetPrune)
}

/// Which findings of a diagnosis are wanted.
package enum DiagnosisScope: Sendable {
    case all
    /// Those of some objects, and of what they need.
    case about([ObjectID])
    /// Also those of what needs them.
    case onPaths([ObjectID])
}

/// What has to be watched to see all members of a set.
package struct WatchPlan: Equatable, Sendable {
    package let kinds: Set<MemberKind>
    /// Empty for all.
    package let namespace: String
    package let reportingKinds: Set<String>

    init(_ commit: RenderedCommit) {
        kinds = Set(commit.objects.values.lazy.map(\.kind))
        namespace = Inventory(of: Array(commit.objects.keys)).onlyNamespace
        reportingKinds = commit.reportingKinds
    }
}

/// One attempt at a step that waits for others: a backup, or hooks.
package struct StepTask: Sendable {
    package let attempt: Int
    /// The same for all attempts, also after a restart, so that a hook runs only once.
    package let token: String
    package let step: SyncStep
    package let set: ManifestSet
    package let risk: RollbackRisk
}

/// The objects that a set has written and no longer declares.
package struct SetPrune: Sendable {
    package var decision = PruneDecision(candidates: [], survivors: [])
    /// By group and kind.
    package var kinds: [String: MemberKind] = [:]
    /// The manifests of all that will be deleted.
    package var restorePoint: [JSON] = []
    /// The Helm releases whose objects go, and that the commit no longer has.
    package var endedReleases: [ChartRelease] = []
    /// Whether there is any such object, be it deleted or kept.
    package var hasCandidates: Bool = false
    /// Whether one is kept because another set has it, or may have it, in its source.
    package var awaitsOtherSet: Bool = false
    /// Whether the other sets of the source had read the commit before the search began.
    package var areSiblingsCurrent: Bool = false

    package init() {}

    package var warnings: [String] {
        decision.kept.map { id, reason in
            switch reason {
            case .policy(let text): "\(id) is not pruned: \(text)"
            case .dependent(let other): "\(id) is not pruned: \(other) would be deleted with it"
            }
        }
    }
}
