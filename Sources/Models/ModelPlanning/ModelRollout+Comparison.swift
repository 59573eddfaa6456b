internal import ModelKinds
internal import Planning
internal import ResourceModel

/// Compares a new revision on the Python server with the stable one. The stable one's answers, the baseline, are
/// recorded before the new one starts. So this also works with the strategy Recreate.
extension ModelRollout {
    static let comparisonReason: String = "ComparisonFailed"
    /// How long a baseline is waited for when no limit depends on it.
    private static let baselineSeconds: Int = 120

    private var changeLimit: Int? {
        deployment.spec.rollout.maxChangedPercent ?? deployment.spec.example.maxChangedPercent
    }

    /// A user who allows no answer to change allows only rounding errors.
    var tolerancePercent: Double {
        deployment.spec.rollout.tolerancePercent ?? (changeLimit == 0 ? 0.001 : 1)
    }

    /// By default, a probability may move further than another number.
    var hasDefaultTolerance: Bool {
        deployment.spec.rollout.tolerancePercent == nil && changeLimit != 0
    }

    func hasOtherTolerance(_ name: String) -> Bool {
        guard let found = environment(of: name) else { return false }
        return (found.tolerancePercent ?? tolerancePercent) != tolerancePercent
            || (found.hasDefaultTolerance ?? hasDefaultTolerance) != hasDefaultTolerance
    }

    /// Nil if there is none. An undo must not wait for the revision that it is to replace.
    func revisionToCompare(with name: String) -> String? {
        isUndo(to: name) || stable == name || deployment.spec.rollout.compare == false
            ? nil : stable
    }

    /// The fallback has a Deployment already, but without replicas.
    private func isUnstarted(_ name: String) -> Bool { (revisions[name]?.replicas ?? 0) == 0 }

    func lacksBaseline(_ name: String) -> Bool {
        isUnstarted(name) && revisionToCompare(with: name) != nil
            && environment(of: name)?.hasBaseline == false && environment(of: name)?.lock == nil
    }

    /// Keeps a replica of the stable revision until it has given its answers, or records why it cannot.
    /// - Returns: whether the new revision must wait.
    mutating func awaitBaseline(for revision: ModelRevision) -> Bool {
        guard isUnstarted(revision.name), let stable = revisionToCompare(with: revision.name),
            Self.awaitsLock(revision.name, revision.template, of: deployment, in: observed)
        else { return false }
        guard let own = environment(of: revision.name) else { return true }
        guard !own.hasBaseline else { return false }
        let seconds: Int =
            changeLimit == nil ? Self.baselineSeconds : deployment.progressDeadlineSeconds
        let left: Int64 = Int64(seconds) - now.seconds(since: own.creation)
        // A broken version must not hold up its repair.
        let isBroken: Bool =
            scaling.replicas > 0 && readyPods(of: stable).isEmpty && changeLimit == nil
        let problem: String? =
            if environment(of: stable) == nil {
                "it does not run on a built-in Python runtime"
            } else if scaling.isStopped || isBroken { "it has no ready replica" } else if left <= 0
            { "it did not answer within \(seconds) seconds" } else { nil }
        if let problem {
            plan.append(.patch(own.reference, own.patch(baselineProblem: problem)))
        } else {
            scale(stable, to: max(1, scaling.replicas))
            plan.append(.requeue(afterSeconds: left))
        }
        return true
    }

    /// Why the comparison refuses a revision; nil if it does not, or not yet.
    func comparisonFailure(of name: String) -> Trouble? {
        guard revisions[name] != nil, let stable = revisionToCompare(with: name),
            let found = environment(of: name)?.comparison, !found.isAbsent
        else { return nil }
        // A restart, or more memory, needs no example.
        let isSameModel: Bool = [
            ModelRevision.uriAnnotation, ModelRevision.sha256Annotation,
            ModelRevision.modelAnnotation, ModelRevision.versionAnnotation,
        ].allSatisfy {
            revisions[name]?.resource.annotation($0) == revisions[stable]?.resource.annotation($0)
        }
        var message: String?
        if !found.breach.isEmpty {
            message =
                "it breaks the contract with the deployment's clients: " + found.breach
                + "\nTo change the contract, give the new one with --contract FILE (spec.contract), "
                + "or take this version's with --no-check (spec.rollout.compare: false)."
        } else if found.fails, changeLimit != nil || deployment.spec.rollout.compare == true {
            message =
                found.message
                + "\nIf the inputs are meant to change, add --no-check (spec.rollout.compare: false)."
        } else if changeLimit != nil, found.rows <= 0 || found.generated, !isSameModel {
            message =
                "cannot compare it with the serving version: "
                + (found.generated
                    ? "that has only generated rows, which do not show how real answers change"
                    : found.message)
                + ". Give real rows with --example (the Model's spec.example), or leave out --max-changed (spec.rollout.maxChangedPercent)"
        } else if let limit = changeLimit,
            100 * Double(found.changed) > Double(limit) * Double(found.rows)
        {
            message =
                "\(found.message), more than the limit of \(limit)%"
                + (found.table.isEmpty ? "" : ":" + found.table)
        }
        return message.map { Trouble(reason: Self.comparisonReason, message: $0) }
    }
}
