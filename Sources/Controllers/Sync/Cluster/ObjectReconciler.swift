internal import APIClient
internal import Diagnosis
internal import DiagnosisClient
internal import Objects
internal import ResourceModel
internal import SyncPlanning

/// Compares objects with their manifests, and does what their tasks say about the result.
struct ObjectReconciler: Sendable {
    private static let attemptsMax: Int = 5

    let checker: ObjectChecker
    let rules: DiagnosisRules
    let reportingKinds: Set<String>

    func reconcile(_ tasks: [ObjectTask], at now: WallTime) async -> [ObjectOutcome] {
        var outcomes: [ObjectOutcome] = await tasks.concurrentMap(width: ObjectChecker.width) {
            await reconcile($0)
        }.compactMap { try? $0.get() }
        // Each lookup scans the history, and the status has room for only so many.
        let drifted = Array(
            outcomes.enumerated().filter(\.element.needsAuthors).prefix(
                SyncV1alpha1.ManifestSetStatus.entriesMax))
        let found: [Result<[Difference], any Error>] = await drifted.concurrentMap(
            width: ObjectChecker.width
        ) { _, outcome in
            await DriftAuthors.adding(
                to: outcome.differences, of: outcome.task.object.id,
                resource: outcome.task.object.kind.groupResource, version: outcome.comparedVersion,
                since: now.adding(seconds: -DriftAuthors.recentSeconds), checker.controller)
        }
        for case (let entry, .success(let differences)) in zip(drifted, found) {
            outcomes[entry.offset].differences = differences
        }
        return outcomes
    }

    /// An object that changes between the comparison and the write is compared again.
    private func reconcile(_ task: ObjectTask) async -> ObjectOutcome {
        var attempt: Int = 0
        while true {
            attempt += 1
            do {
                return try await compareAndWrite(task, isAbsent: task.isAbsent && attempt == 1)
            } catch let failure as APIFailure
                where failure.code == 409 && attempt < Self.attemptsMax
            {
            } catch {
                let failure: SyncFailure =
                    error as? SyncFailure
                    ?? SyncFailure(.writeFailed, "cannot apply \(task.object.id): \(error.text)")
                return ObjectOutcome(task, .failure(failure))
            }
        }
    }

    private func compareAndWrite(_ task: ObjectTask, isAbsent: Bool) async throws -> ObjectOutcome {
        let check: ObjectChecker.Check = isAbsent ? .init() : try await self.check(task)
        var outcome: ObjectOutcome = try task.outcome(live: check.live, check.differences)
        (outcome.isPolled, outcome.refusal) = (check.isPolled, check.refusal)
        outcome.hasSparedAdditions = check.hasSparedAdditions
        var state: JSON? = check.live
        if outcome.decision == .success(.write) {
            let written: JSON = try await checker.write(task.object, after: check)
            outcome.wasRaced =
                check.live == nil && Resource(written).metadata.managedFields.count > 1
            state = written
        }
        outcome.observation = state.map {
            Observation($0, rules: rules, reportingKinds: reportingKinds)
        }
        return outcome
    }

    /// Deletes an object whose immutable fields the commit changes, if its manifest allows that.
    private func check(_ task: ObjectTask) async throws -> ObjectChecker.Check {
        let object: DeclaredObject = task.object
        do {
            return try await checker.check(object, task.mode)
        } catch let failure as APIFailure
            where task.mayBeReplaced && DryRunRefusal.concernsImmutableField(failure)
        {
            // A rollback goes back over the replacement that the failed commit has asked for.
            let live: JSON? =
                task.mode.contains(.keepsData)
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
}

extension ObjectChecker {
    /// Takes objects out of the set, so that no prune deletes them.
    func disown(_ ids: [MemberID]) async throws {
        let kinds: [String: MemberKind] = try await controller.preferredKinds()
        for id in ids {
            guard let kind = kinds[id.groupKind] else { continue }
            do {
                try await release(at: kind.path(of: id))
            } catch {
                throw SyncFailure(
                    .writeFailed, "\(id), which cannot be taken out of the set: \(error.text)")
            }
        }
    }

    /// - Returns: how many pods of a StatefulSet were of an abandoned revision; nil if it is gone.
    func deleteStuckPods(of object: DeclaredObject) async throws -> Int? {
        guard let owner = try await account.find(object.kind.path(of: object.id)) else {
            return nil
        }
        let selector = try LabelSelector(object: StatefulSet(owner).spec.selector?.json ?? [:])
        let stuck: [Pod] = try await account.list(
            target: "/api/v1/namespaces/\(object.id.namespace)/pods?labelSelector="
                + ObjectClient.escaped(selector.description)
        ).objects.filter { MemberHealth.isStuck($0, of: owner) }.map { Pod($0) }
        for pod in stuck {
            try await account.delete(
                .init(Pod.groupVersionKind, namespace: pod.namespace, name: pod.name), uid: pod.uid)
        }
        return stuck.count
    }
}
