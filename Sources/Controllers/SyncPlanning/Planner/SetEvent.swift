package import Diagnosis
package import Objects
internal import Primitives
package import ResourceModel

/// A reading of both clocks.
package struct SetTime: Sendable {
    package var wall: WallTime
    /// From any fixed moment. It never goes back.
    package var elapsed: Duration

    package init(wall: WallTime, elapsed: Duration) {
        self.wall = wall
        self.elapsed = elapsed
    }
}

/// What a `SetPlanner` learns.
package enum SetEvent: Sendable {
    // These arrive at any time.

    case timer
    /// The trigger annotation has this new value.
    case triggered(String)
    /// Another set of the same source has found a commit that this one may not know.
    case siblingAsked
    case sourceRead(SourceResult)
    /// All members of one kind, at the start of a watch.
    case listed(groupKind: String, [MemberID: Observation])
    /// Nil for an object that was deleted.
    case observed(MemberID, Observation?)
    case stepEnded(attempt: Int, StepOutcome)
    /// The other sets of the source have read this commit, or have had their time.
    case siblingsAnswered(commit: String)

    // These are the results of the actions that the planner has just returned.

    case reconciled([ObjectOutcome])
    case podsListed(PodSurvey)
    case claimsListed([NearbyClaim])
    case diagnosed([Finding])
    case hooksReviewed(_ warnings: [String])
    case prunableFound(SetPrune)
    case foundNoStuckPod(MemberID, version: Int64)
    /// The action has done its work, except for what these warnings name.
    case warned([String])
    /// The action could not be performed.
    case failed(String)
}

/// How one attempt at a hook or a backup has ended.
package enum StepOutcome: Sendable {
    case complete
    /// - Parameters:
    ///   - name: nil if there was nothing to back up, or the cluster takes no backups.
    ///   - adopted: without a backup, the manifests of the objects that the commit adopts.
    case backedUp(name: String?, warnings: [String], adopted: [JSON])
    case backupFailed(String)
    /// The hook has run, and has failed.
    case hookFailed(MemberID, String)
    /// A request has failed, so the step is tried again.
    case interrupted(String)
}

/// What is kept of a member's state in the cluster.
package struct Observation: Sendable {
    /// Of all but the status, so that a controller's reports cause no comparison.
    let digest: [UInt8]
    let version: Int64
    let health: MemberHealth
    /// Whether its controller is still replacing the pods of an earlier version.
    let isRollingOut: Bool

    package init(_ object: JSON, rules: DiagnosisRules, reportingKinds: Set<String>) {
        var content: JSON = object
        for field in ["apiVersion", "kind", "status"] { content[field] = nil }
        for field in ["resourceVersion", "managedFields"] { content["metadata"][field] = nil }
        content["metadata"]?["annotations"]?["deployment.kubernetes.io/revision"] = nil
        digest = Digest.sha256(content.encoded)
        version = Int64(Resource(object).resourceVersion) ?? 0
        health = MemberHealth(object, rules: rules, reportingKinds: reportingKinds)
        isRollingOut =
            !MemberHealth.isAnswered(object) || MemberHealth.outdatedPods(of: object) != nil
    }
}
