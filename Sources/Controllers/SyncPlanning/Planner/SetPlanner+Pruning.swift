internal import Objects
internal import ResourceModel

/// Deletes what a Ready commit no longer declares.
extension SetPlanner {
    mutating func noteSiblings(at commit: String) {
        guard rollout.siblings == .asked(commit: commit) else { return }
        (rollout.siblings, needsPass) = (.answered, true)
    }

    mutating func findPrunable() -> Phase {
        guard state == .ready, rollout.needsPrune, rollout.failure == nil else { return .inspect }
        if case .asked = rollout.siblings { return .inspect }
        rollout.needsPrune = false
        actions.append(.findPrunable(set, members.commit))
        return .preparePrune
    }

    mutating func preparePrune() -> Phase {
        let hasAsked: Bool = exchange(&rollout.siblings, with: .unasked) == .answered
        guard let plan = answers.prunable else { return postponePrune() }
        if plan.hasCandidates, !hasAsked, !plan.areSiblingsCurrent {
            (rollout.siblings, rollout.needsPrune) = (.asked(commit: set.status.commit), true)
            actions.append(.askSiblings(commit: set.status.commit))
            return .inspect
        }
        (rollout.kept, rollout.awaitsOtherSet) = (plan.warnings, plan.awaitsOtherSet)
        guard !plan.decision.deleted.isEmpty else { return .finishPrune(plan) }
        // A prune that is refused again and again must not push out the restore points of earlier ones.
        actions.append(.preparePrune(plan, restorePoint: set.status.nextRestorePoint))
        return .prune(plan)
    }

    mutating func prune(_ plan: SetPrune) -> Phase {
        guard answers.failure == nil else { return postponePrune() }
        set.status.addRestorePoint(objects: plan.restorePoint.count, at: now.wall)
        saveStatus(isPruning: true)
        removeUnusedBlobs()
        actions.append(.prune(plan))
        members.compareAgain(members.polled)
        return .finishPrune(plan)
    }

    mutating func finishPrune(_ plan: SetPrune) -> Phase {
        guard answers.failure == nil else { return postponePrune() }
        record(Inventory(of: members.commit.objects.keys + plan.decision.kept.map(\.id)))
        return .inspect
    }

    private mutating func postponePrune() -> Phase {
        rollout.failure = SyncFailure(.writeFailed, "cannot prune: \(answers.failure ?? "")")
        return .inspect
    }
}

extension SyncV1alpha1.ManifestSetStatus {
    private static let restorePointsMax: Int = 10

    var nextRestorePoint: Int { (restorePoints.first?.number ?? 0) + 1 }

    mutating func addRestorePoint(objects: Int, at now: WallTime) {
        var point = SyncV1alpha1.RestorePoint([:])
        point.number = nextRestorePoint
        point.time = now.text
        point.commit = commit
        point.objects = objects
        restorePoints = [point] + restorePoints.prefix(Self.restorePointsMax - 1)
    }
}
