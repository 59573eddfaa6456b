internal import Objects
package import ResourceModel

/// How an object is compared with its manifest.
package struct ComparisonMode: OptionSet, Sendable {
    package let rawValue: Int

    package init(rawValue: Int) { self.rawValue = rawValue }

    /// A commit is being written, and no drift corrected.
    package static let commit = ComparisonMode(rawValue: 1)
    /// The commit changes the object, so what only an earlier tool has set goes.
    package static let takesOver = ComparisonMode(rawValue: 2)
    /// A rollback is being written, and a claim keeps its size.
    package static let keepsData = ComparisonMode(rawValue: 4)
}

/// Asks for one object to be compared, and says what follows from each result. The write then needs no
/// return to the planner, so that many objects are under way at once.
package struct ObjectTask: Sendable {
    package enum Decision: Equatable, Sendable {
        case leave
        case write
        /// It differs, and that is only reported.
        case report
        /// It was probably deleted to make way for the newest commit, so its old form does not come back.
        case makeWay
    }

    package let object: DeclaredObject
    /// Whether a difference is somebody's change, and not one that the commit brings.
    package let isDrift: Bool
    package internal(set) var mode: ComparisonMode = []
    /// Validation has just found it to be missing, so it needs no comparison.
    package internal(set) var isAbsent: Bool = false
    /// The drift that the status has already, with its authors.
    var reported: [Difference]?
    /// It is in the form of the last Ready commit, while the newest one waits for its backup.
    var isHeld: Bool = false
    var isInTheWay: Bool = false
    /// It is a Job that has run, and may be gone.
    var mayBeGone: Bool = false
    var mayWrite: Bool = true

    /// Whether a change of an immutable field may lead to a replacement.
    package var mayBeReplaced: Bool { (!isDrift || object.hasRun) && !object.id.isIrreplaceable }

    /// What follows from a comparison. The caller writes the object if the decision says so, and adds the observation.
    /// - Parameter live: nil for an object that is missing.
    package func outcome(live: JSON?, _ differences: [Difference]) throws(SyncFailure)
        -> ObjectOutcome
    {
        let decision: Decision = try decide(live: live, differs: !differences.isEmpty)
        var outcome = ObjectOutcome(self, .success(decision))
        outcome.comparedVersion = live.flatMap { Int64(Resource($0).resourceVersion) }
        if !object.generatedPaths.isEmpty { outcome.generated = live }
        guard isDrift, decision != .leave else { return outcome }
        if decision == .report, let reported, reported.map(\.change) == differences.map(\.change) {
            outcome.differences = reported
        } else {
            (outcome.differences, outcome.needsAuthors) = (differences, decision != .makeWay)
        }
        return outcome
    }

    private func decide(live: JSON?, differs: Bool) throws(SyncFailure) -> Decision {
        if live == nil, isInTheWay { return .makeWay }
        let isTerminating: Bool = live.map { Resource($0).isTerminating } ?? false
        // A Job that its TTL is deleting has run, like one that is gone.
        if live == nil || isTerminating, mayBeGone { return .leave }
        guard !isTerminating else {
            throw SyncFailure(
                .writeFailed,
                "\(object.id) is being deleted, and cannot be created again before it is gone")
        }
        return !differs ? .leave : mayWrite ? .write : .report
    }
}

/// What came of an `ObjectTask`.
package struct ObjectOutcome: Sendable {
    package let task: ObjectTask
    package var decision: Result<ObjectTask.Decision, SyncFailure>
    /// The drift that was found.
    package var differences: [Difference] = []
    /// Whether the history is to be asked who has made them.
    package internal(set) var needsAuthors: Bool = false
    /// The resource version that was compared; nil for an object that was missing.
    package internal(set) var comparedVersion: Int64?
    /// Its state afterwards; nil if it is missing.
    package var observation: Observation?
    /// Its state before, if it has generated values that somebody may have rotated.
    var generated: JSON?
    /// Whether something that no watch shows may make it differ.
    package var isPolled: Bool = false
    /// Why a difference stays, as a warning.
    package var refusal: String?
    /// Whether it has additions that this commit leaves, and that are drift afterwards.
    package var hasSparedAdditions: Bool = false
    /// Whether another client has created it between the comparison and the write.
    package var wasRaced: Bool = false

    package init(_ task: ObjectTask, _ decision: Result<ObjectTask.Decision, SyncFailure>) {
        self.task = task
        self.decision = decision
    }
}
