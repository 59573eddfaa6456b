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
            for id in enforced.failures.keys { enforced.held[id] = nil }
            let hasFailed: Bool = exchange(&enforced.pruneFailure, with: nil) != nil
            if hasFailed { enforced.needsPrune = true }
            enforced.retries =
                enforced.failures.isEmpty && !hasFailed ? 0 : enforced.retries + 1
            enforced.nextRetry = .now + Self.backoff.delay(retry: enforced.retries)
        }
        let isNew: Bool = !set.status.applied || watchPlan == nil
        // What is written must be found by the next prune, whatever happens in between.
        if isNew {
            try await record(
                Inventory(recordedIn: set.json).union(
                    Inventory(of: Array(enforced.commit.objects.keys))))
        }
        repeat { try await writeDueObjects() } while try await advance()
        if isNew { updateWatches() }
        guard currentStep == nil else { return }
        let isReady: Bool = set.status.currentRevision?.state == .ready
        if !set.status.applied, enforced.failures.isEmpty {
            set.status.applied = true
            enforced.absent = []
            compareAgain(exchange(&enforced.spared, with: []))
        }
        if set.status.applied, enforced.needsReleaseRecords, enforced.pruneFailure == nil {
            await recordReleases()
        }
        if isReady, enforced.needsPrune, enforced.pruneFailure == nil { await prune() }
    }

    private func writeDueObjects() async throws {
        let (written, allowed): (Int?, Int?) = waves
        func isAhead(_ object: DeclaredObject) -> Bool { allowed.map { object.wave > $0 } != false }
        // A new commit stops at the first stage that fails. A rollback repairs all that it can.
        let isStrict: Bool = currentStep != nil
        // What the commit does not change is corrected also before its turn.
        let later: Set<MemberID> =
            isStrict
            ? enforced.dirty.filter {
                enforced.commit.isUnproven($0) && enforced.commit.objects[$0].map(isAhead) == true
            } : []
        let due: Set<MemberID> = exchange(&enforced.dirty, with: later).subtracting(later).filter {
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
                    object in
                    await self.reconcile(
                        object,
                        isDrift: written.map { object.wave <= $0 } == true
                            || allowed.map { object.wave > $0 } != false)
                }
            }
        }
        // After a commit in between, a return to the Ready one would be a rollback.
        if enforced.running?.backupFailure != nil, set.status.revisionsOnTrial.count == 1 {
            try await enforceEarlier(later)
        }
        if exchange(&enforced.hasRotatedValues, with: false) {
            try await blobs.save(
                enforced.commit.encoded, as: BlobStore.revision(set.status.current))
        }
        try Task.checkCancellation()
        enforced.absent = []
        enforced.lookups = 0
    }

    /// While a commit waits for its backup, what it would change is kept as the last Ready commit has it.
    private func enforceEarlier(_ ids: Set<MemberID>) async throws {
        for object in try await rollbackRisk().target.stages(of: ids).joined()
        where !object.id.isJob {
            let digest: Bytes = observed[object.id]?.digest ?? []
            guard enforced.held.updateValue(digest, forKey: object.id) != digest else { continue }
            await reconcile(object, isDrift: true)
            enforced.compared[object.id] = nil
        }
    }

    private func reconcile(_ object: DeclaredObject, isDrift: Bool) async {
        enforced.compared[object.id] = nil
        for _ in 0..<5 {
            do {
                try await compareAndWrite(object, isDrift: isDrift)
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

    /// Deletes an object whose immutable fields the commit changes, if its manifest allows that.
    private func check(_ object: DeclaredObject, isDrift: Bool) async throws -> ObjectChecker.Check
    {
        var mode: ObjectChecker.Mode = set.status.isRolledBack ? .keepsData : []
        if !isDrift {
            mode.formUnion(
                enforced.unchanged.contains(object.id) ? .commit : [.commit, .takesOver])
        }
        do {
            return try await checker.check(object, mode)
        } catch let failure as APIFailure
            where (!isDrift || object.hasRun) && !object.id.isIrreplaceable
            && DryRunRefusal.concernsImmutableField(failure)
        {
            // A rollback goes back over the replacement that the failed commit has asked for.
            let live: JSON? =
                set.status.isRolledBack
                ? try await checker.account.find(object.kind.path(of: object.id)) : nil
            guard
                object.hasRun
                    || [object.document.json, live].contains(where: {
                        $0.map { Directives($0).allowsReplacement } == true
                    })
            else { throw failure }
            // The Job of an earlier commit has run already.
            if object.id.isJob, let live { return ObjectChecker.Check(live: live, differences: []) }
            try await checker.deleteForReplacement(object)
            guard let present = try await checker.account.find(object.kind.path(of: object.id))
            else { return ObjectChecker.Check() }
            return ObjectChecker.Check(live: present, differences: [])
        }
    }

    private func compareAndWrite(_ object: DeclaredObject, isDrift: Bool) async throws {
        let id: MemberID = object.id
        var check =
            enforced.absent.remove(id) != nil
            ? ObjectChecker.Check() : try await self.check(object, isDrift: isDrift)
        if check.live == nil, isDrift, immutable.contains(id) {
            // It was probably deleted to make way for the newest commit.
            if enforced.drift.updateValue(check.differences, forKey: id) == nil {
                retriesInvalid = true
                triggers.send()
            }
            return
        }
        if check.hasSparedAdditions { enforced.spared.insert(id) }
        if let live = check.live, enforced.commit.takeRotatedValues(of: object, from: live) {
            enforced.hasRotatedValues = true
        }
        let isTerminating: Bool = check.live.map { Resource($0).isTerminating } ?? false
        // A Job that its TTL is deleting has run, like one that is gone.
        if check.live == nil || isTerminating, object.expires,
            isDrift || !enforced.commit.isUnproven(id) || enforced.unchanged.contains(id)
                || set.status.isRolledBack
        {
            check.differences = []
        } else if isTerminating {
            throw SyncFailure(
                .writeFailed,
                "\(id) is being deleted, and cannot be created again before it is gone")
        }
        if check.isPolled {
            enforced.polled.insert(id)
        } else {
            enforced.polled.remove(id)
        }
        enforced.refusals[id] = check.refusal
        enforced.contested[id] = nil
        let reported: [Difference]? = enforced.drift.removeValue(forKey: id)
        guard !check.differences.isEmpty else {
            enforced.compared[id] = check.live.map {
                observation(of: $0, enforced.commit.reportingKinds)
            }
            return
        }
        guard !isDrift || set.spec.correctsDrift && enforced.limiter.allows(id, at: now) else {
            let isKnown: Bool = reported?.map(\.change) == check.differences.map(\.change)
            let drift: [Difference] = isKnown ? reported ?? [] : await attributed(check, object)
            enforced.drift[id] = drift
            enforced.compared[id] = check.live.map {
                observation(of: $0, enforced.commit.reportingKinds)
            }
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
            enforced.compared[id] = observation(of: written, enforced.commit.reportingKinds)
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
            if let start = enforced.askedSiblingsAt, !areSiblingsCurrent(since: start, asks: false),
                .now < start + SourceLimits.lookupTime + SourceLimits.fetchTime
            {
                return
            }
            let hasAsked: Bool = exchange(&enforced.askedSiblingsAt, with: nil) != nil
            enforced.needsPrune = false
            let start: ContinuousClock.Instant = .now
            let isKnown: Bool = hasAsked || areSiblingsCurrent(since: start, asks: false)
            let pruner = try await Pruner(set, enforced.commit, checker)
            if pruner.hasCandidates, !isKnown {
                _ = areSiblingsCurrent(since: start, asks: true)
                (enforced.askedSiblingsAt, enforced.needsPrune) = (start, true)
                return
            }
            enforced.kept = pruner.warnings
            if !pruner.decision.deleted.isEmpty {
                // A prune that is refused again and again must not push out the restore points of earlier ones.
                try await pruner.delete(isDryRun: true)
                try await addRestorePoint(pruner.restorePoint)
                try await save(isPruning: true)
                try await removeUnusedBlobs()
                // A record that stays only makes a later install an upgrade.
                for release in pruner.endedReleases(enforced.commit) {
                    try? await HelmStorage(release, checker).remove()
                }
                try await pruner.delete(isDryRun: false)
                compareAgain(enforced.polled)
            }
            try await record(
                Inventory(of: enforced.commit.objects.keys + pruner.decision.kept.map(\.id)))
        } catch {
            enforced.pruneFailure = SyncFailure(.writeFailed, "cannot prune: " + error.text)
        }
    }

    private func areSiblingsCurrent(since start: ContinuousClock.Instant, asks: Bool) -> Bool {
        controller.registry.areSiblingsCurrent(
            of: set.name, at: set.status.commit, since: start, asks: asks)
    }

    /// - Returns: its number.
    @discardableResult
    func addRestorePoint(_ objects: [JSON]) async throws -> Int {
        var point = SyncV1alpha1.RestorePoint([:])
        point.number = (set.status.restorePoints.first?.number ?? 0) + 1
        point.time = now.text
        point.commit = set.status.commit
        point.objects = objects.count
        try await blobs.save(JSON.array(objects).encoded, as: BlobStore.restorePoint(point.number))
        set.status.restorePoints =
            [point] + set.status.restorePoints.prefix(Self.restorePointsMax - 1)
        return point.number
    }
}
