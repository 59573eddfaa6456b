internal import APIClient
internal import Diagnosis
internal import DiagnosisClient
internal import Objects
internal import Primitives
internal import ResourceModel
internal import SyncPlanning

/// Applies a revision, corrects drift and prunes.
extension SetWorker {
    private static let backoff = Backoff(first: .milliseconds(200), longest: .seconds(15))
    private static let restorePointsMax: Int = 10

    func compareAgain(_ ids: some Sequence<MemberID>) {
        for id in ids {
            enforced.compared[id] = nil
            enforced.dirty.insert(id)
        }
    }

    func enforce() async throws {
        if .now >= enforced.nextRetry {
            compareAgain(enforced.failures.keys)
            if enforced.pruneFailure != nil { enforced.needsPrune = true }
            enforced.retries =
                enforced.failures.isEmpty && enforced.pruneFailure == nil ? 0 : enforced.retries + 1
            enforced.nextRetry = .now + Self.backoff.delay(retry: enforced.retries)
        }
        let isNew: Bool = !set.status.applied || watchPlan == nil
        // What is written must be found by the next prune, whatever happens in between.
        if isNew {
            try await record(
                Inventory(recordedIn: set.json).union(
                    Inventory(of: Array(enforced.commit.objects.keys))))
        }
        // A new commit stops at the first stage that fails. A rollback repairs all that it can.
        let isStrict: Bool = !set.status.applied && set.status.currentRevision?.state != .ready
        let due: Set<MemberID> = exchange(&enforced.dirty, with: []).filter {
            observed[$0] == nil || observed[$0]?.digest != enforced.compared[$0]?.digest
        }
        for stage in enforced.commit.stages(of: due) {
            let isBlocked: Bool =
                isStrict
                && enforced.failures.keys.contains {
                    enforced.commit.objects[$0]?.kind.stage ?? 0 < stage[0].kind.stage
                }
            if isBlocked {
                enforced.dirty.formUnion(stage.map(\.id))
            } else {
                // A server allocates the addresses of Services one at a time. Mixed with other kinds,
                // they share their flushes to disk.
                let mixed: [DeclaredObject] = stage.sorted { $0.id.name < $1.id.name }
                _ = await mixed.concurrentMap(width: ObjectChecker.width) {
                    await self.reconcile($0)
                }
            }
        }
        try Task.checkCancellation()
        enforced.absent = []
        enforced.lookups = 0
        if isNew { updateWatches() }
        guard !isStrict || enforced.failures.isEmpty else { return }
        if exchange(&enforced.needsPrune, with: false) { await prune() }
        if enforced.failures.isEmpty { set.status.applied = true }
    }

    private func reconcile(_ object: DeclaredObject) async {
        enforced.compared[object.id] = nil
        for _ in 0..<5 {
            do {
                try await compareAndWrite(object)
                enforced.failures[object.id] = nil
                return
            } catch {
                enforced.failures[object.id] =
                    error as? SyncFailure
                    ?? SyncFailure(.writeFailed, "cannot apply \(object.id): \(error.text)")
                guard (error as? APIFailure)?.code == 409 else { return }
            }
        }
    }

    private func compareAndWrite(_ object: DeclaredObject) async throws {
        let id: MemberID = object.id
        let isDrift: Bool = set.status.applied
        var check =
            enforced.absent.remove(id) != nil
            ? ObjectChecker.Check()
            : try await checker.check(object, keepsData: set.status.isRolledBack)
        if let live = check.live, Resource(live).isTerminating {
            throw SyncFailure(
                .writeFailed,
                "\(id) is being deleted, and cannot be created again before it is gone")
        }
        if check.live == nil, object.expires,
            isDrift || enforced.unchanged.contains(id) || set.status.isRolledBack
        {
            check.differences = []
        }
        if check.isAutoscaled {
            enforced.autoscaled.insert(id)
        } else {
            enforced.autoscaled.remove(id)
        }
        enforced.refusals[id] = check.refusal
        enforced.contested[id] = nil
        let reported: [Difference]? = enforced.drift.removeValue(forKey: id)
        guard !check.differences.isEmpty else {
            enforced.compared[id] = check.live.map(observation)
            return
        }
        guard !isDrift || set.spec.correctsDrift && enforced.limiter.allows(id, at: now) else {
            let isKnown: Bool = reported?.map(\.change) == check.differences.map(\.change)
            let drift: [Difference] = isKnown ? reported ?? [] : await attributed(check, object)
            enforced.drift[id] = drift
            enforced.compared[id] = check.live.map(observation)
            guard set.spec.correctsDrift else { return }
            enforced.contested[id] = SyncFailure(
                .contested,
                entries(drift, of: id)[0].summary
                    + ". It keeps being changed back, so the set leaves it alone. Add the field to spec.ignore, or stop the other writer and run: keelson sync trigger \(set.name)"
            )
            return
        }
        let written: JSON = try await checker.write(object, after: check)
        // Another client may have created it since the check.
        if check.live == nil, Resource(written).metadata.managedFields.count > 1 {
            compareAgain([id])
        } else {
            enforced.compared[id] = observation(of: written)
        }
        guard isDrift else { return }
        enforced.limiter.record(id, check.differences, at: now)
        let corrected: [SyncV1alpha1.Difference] = entries(await attributed(check, object), of: id)
        set.status.corrections = Array(
            (corrected + set.status.corrections).prefix(SyncV1alpha1.ManifestSetStatus.entriesMax))
    }

    private func attributed(_ check: ObjectChecker.Check, _ object: DeclaredObject) async
        -> [Difference]
    {
        var differences: [Difference] = check.differences
        // Each lookup scans the history, and the status has room for only so many.
        if enforced.lookups < SyncV1alpha1.ManifestSetStatus.entriesMax {
            enforced.lookups += 1
            differences = await DriftAuthors.adding(
                to: differences, of: object.id, resource: object.kind.groupResource,
                live: check.live, withinSeconds: DriftAuthors.recentSeconds, controller.client)
        }
        return differences.map {
            var difference: Difference = $0
            difference.time = difference.time ?? now.text
            return difference
        }
    }

    private func prune() async {
        do {
            let pruner = try await Pruner(set, enforced.commit, checker)
            enforced.kept = pruner.warnings
            if !pruner.decision.deleted.isEmpty {
                // A prune that is refused again and again must not push out the restore points of earlier ones.
                try await pruner.delete(isDryRun: true)
                try await saveRestorePoint(pruner.restorePoint)
                try await pruner.delete(isDryRun: false)
                compareAgain(enforced.autoscaled)
            }
            try await record(
                Inventory(of: enforced.commit.objects.keys + pruner.decision.kept.map(\.id)))
            enforced.pruneFailure = nil
        } catch {
            enforced.pruneFailure = SyncFailure(.writeFailed, "cannot prune: " + error.text)
        }
    }

    private func saveRestorePoint(_ objects: [JSON]) async throws {
        var point = SyncV1alpha1.RestorePoint([:])
        point.number = (set.status.restorePoints.first?.number ?? 0) + 1
        point.time = now.text
        point.commit = set.status.commit
        point.objects = objects.count
        try await blobs.save(JSON.array(objects).encoded, as: BlobStore.restorePoint(point.number))
        set.status.restorePoints =
            [point] + set.status.restorePoints.prefix(Self.restorePointsMax - 1)
        try await save(isPruning: true)
        try await removeUnusedBlobs()
    }
}
