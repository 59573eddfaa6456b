package import Objects
internal import ResourceModel

/// A commit that was rendered, and may become the next revision.
package struct Candidate: Sendable {
    package var revision: SyncV1alpha1.Revision
    package var commit: RenderedCommit

    package init(_ revision: SyncV1alpha1.Revision, _ commit: RenderedCommit) {
        self.revision = revision
        self.commit = commit
    }
}

/// What a look at the source, or the validation after it, has found.
package enum SourceResult: Sendable {
    /// The source names a commit that is known.
    case unchanged(commit: String)
    /// The digest of the inputs of a revision that lacks it.
    case inputs(SyncV1alpha1.Revision)
    /// The commit has the charts, values and manifests of the latest attempt.
    case sameInputs(SyncV1alpha1.Revision)
    case rendered(Candidate)
    /// The sets of `spec.dependsOn` lacked the commit, so it may render differently once they have it.
    case early(SyncV1alpha1.Revision, wanted: Set<MemberID>?)
    /// The wait for those sets has ended, and the source has to be read again.
    case outdated
    case validated(Candidate, CommitPlan)
    case failed(SyncV1alpha1.Revision, SyncFailure)
}

/// One look at the source. How much of it is needed depends on the commit that the source names.
package struct SourceRequest: Sendable {
    package enum Need: Equatable, Sendable {
        case nothing
        case inputs
        /// - Parameters:
        ///   - knownInputs: the digest of inputs for which no chart is rendered.
        ///   - reusesReleases: whether Helm need not run for a release whose chart and values are unchanged.
        case objects(knownInputs: String?, reusesReleases: Bool)
    }

    package let set: ManifestSet
    /// The enforced commit.
    package let before: RenderedCommit
    let isRetry: Bool
    let triesInvalid: Bool
    let seeksInputs: Bool

    package func need(atHead head: String, settings: String) -> Need {
        if !isRetry, let earlier = set.status.attempt(at: head, settings: settings) {
            guard earlier.state == .invalid else {
                // Release 0.4.0 has noted no inputs, and its charts must not run again for an unrelated commit.
                return seeksInputs && earlier.inputs.isEmpty && earlier.digest.isEmpty
                    ? .inputs : .nothing
            }
            guard triesInvalid else { return .nothing }
        }
        return .objects(
            knownInputs: isRetry ? nil : set.status.latestAttempt?.inputs,
            reusesReleases: set.status.applied && !isRetry)
    }
}

/// Decides when the source is read. There is one look at a time.
struct SourceFollower: Sendable {
    struct Look: Sendable {
        let trigger: String
        /// Whether the trigger is new.
        let isTriggered: Bool
        /// The number of the newest revision when the look began.
        let newest: Int?
        /// The revision that was enforced when the validation began.
        var validatedAgainst: Int?
        /// Whether the other sets know what it has found.
        var hasAnnounced: Bool = false
        /// What the planner has yet to act on.
        var result: SourceResult?

        var isRetry: Bool { isTriggered && trigger.hasPrefix(ManifestSet.retryPrefix) }
        var skipsBackup: Bool { isTriggered && trigger.hasPrefix(ManifestSet.withoutBackupPrefix) }
    }

    var look: Look?
    var failure: SyncFailure?
    /// The objects of the newest commit that was rendered; nil if it did not render.
    var wanted: Set<MemberID>?
    /// Says for which other sets the newest commit waits.
    var awaited: String?
    var hasSoughtInputs: Bool = false
    private(set) var nextPoll: Duration = .zero
    /// The latest value of the annotation.
    var trigger: String
    var isDue: Bool = true
    private var retriesInvalid: Bool = false
    private var quietUntil: Duration = .zero
    private var looksSinceRevision: Int = 0

    init(_ set: ManifestSet, enforced: RenderedCommit) {
        trigger = set.trigger
        wanted = Set(enforced.objects.keys)
        failure = set.status.problems.compactMap { problem in
            SyncFailure.Reason(rawValue: problem.reason).map { SyncFailure($0, problem.message) }
        }.first(where: \.reason.concernsSource)
    }

    /// Something in the cluster has changed that may make the newest commit valid.
    mutating func retryInvalid() { (retriesInvalid, isDue) = (true, true) }

    /// Nil unless a look is due.
    mutating func beginLook(_ set: ManifestSet, enforced: RenderedCommit, at now: Duration)
        -> SourceRequest?
    {
        if now >= nextPoll { (isDue, nextPoll) = (true, now + set.spec.pollInterval) }
        guard look == nil, exchange(&isDue, with: false) else { return nil }
        let next = Look(
            trigger: trigger, isTriggered: trigger != set.status.observedTrigger,
            newest: set.status.history.first?.number)
        guard next.isTriggered || now >= quietUntil else { return nil }
        look = next
        // A commit can become valid, when a CRD, a permission or a program arrives.
        let triesInvalid: Bool =
            exchange(&retriesInvalid, with: false) || next.isTriggered || looksSinceRevision < 4
            || looksSinceRevision % 8 == 0
        return SourceRequest(
            set: set, before: enforced, isRetry: next.isRetry, triesInvalid: triesInvalid,
            seeksInputs: !hasSoughtInputs)
    }

    mutating func endLook(_ status: SyncV1alpha1.ManifestSetStatus, at now: Duration) {
        looksSinceRevision =
            status.history.first?.number == look?.newest ? looksSinceRevision + 1 : 0
        if let seconds = failure?.retryAfterSeconds {
            quietUntil = now + .seconds(min(seconds, 3_600))
        }
        look = nil
    }
}
