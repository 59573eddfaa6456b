internal import APIClient
internal import Environment
internal import Logging
internal import Objects
internal import Primitives
internal import ResourceModel
internal import SyncPlanning

/// Performs the actions of a set's planner.
struct SetExecutor: Sendable {
    let tasks = BackgroundTasks()
    private let controller: SyncController
    private let inbox: SetInbox
    private let checker: ObjectChecker
    private let blobs: BlobStore
    /// As the server has last returned it.
    private var stored: ManifestSet

    init(_ set: ManifestSet, _ controller: SyncController, inbox: SetInbox) {
        (self.controller, self.inbox, stored) = (controller, inbox, set)
        checker = controller.checker(for: set)
        blobs = BlobStore(client: controller.client, owner: Resource(set.json))
    }

    /// By revision. One that is missing or damaged is left out.
    func savedCommits() async throws -> [Int: RenderedCommit] {
        var commits: [Int: RenderedCommit] = [:]
        for number in stored.savedRevisions {
            commits[number] = try await blobs.load(BlobStore.revision(number)).flatMap {
                try? RenderedCommit(decoding: $0)
            }
        }
        return commits
    }

    /// - Returns: the result of a request.
    /// - Throws: if a record cannot be saved.
    mutating func perform(_ action: SetAction) async throws -> SetEvent? {
        let (controller, checker, blobs) = (controller, checker, blobs)
        let (name, reader) = (stored.name, ClusterSurvey(checker: checker, rules: controller.rules))
        switch action {
        case .saveStatus(let status): try await save(status)
        case .updateCommit(let commit, let number):
            try await blobs.save(commit.encoded, as: BlobStore.revision(number))
        case .saveRestorePoint(let objects, let number):
            try await blobs.save(JSON.array(objects).encoded, as: BlobStore.restorePoint(number))
        case .removeBlobs(let revisions, let points):
            try await blobs.removeAll(
                except: revisions.map(BlobStore.revision) + points.map(BlobStore.restorePoint))
        case .recordInventory(let inventory): try await record(inventory)
        case .announce(let commit, let wanted):
            controller.registry.report(name, commit: commit, wanted: wanted)

        case .setTimer(let time):
            tasks.start(.timer) {
                await controller.clock.wait(
                    MonotonicInstant(nanoseconds: Int64(time.attoseconds / 1_000_000_000)))
                return .timer
            }
        case .readSource(let request):
            controller.registry.beginLook(name)
            tasks.start(.source) {
                .sourceRead(
                    await request.result(
                        controller.checker(for: request.set), scratch: controller.scratch,
                        server: controller.environment.git))
            }
        case .validate(let candidate, let changed):
            tasks.start(.source) { .sourceRead(await candidate.validated(changed, checker)) }
        case .awaitDependencies(let revision):
            tasks.start(.source) {
                .sourceRead(await DependencyWaiter(checker: checker).wait(for: revision))
            }
        case .watch(let plan):
            tasks.start(.watches) { [inbox] in
                await MemberWatcher(plan, of: checker.set, controller, inbox: inbox).run()
                return nil
            }
        case .startStep(let task):
            tasks.start(.step) {
                .stepEnded(
                    attempt: task.attempt, await task.outcome(checker, backUp: controller.backUp))
            }
        case .stopStep: tasks.start(.step) { nil }
        case .askSiblings(let commit):
            tasks.start(.siblings) {
                await controller.registry.awaitSiblings(of: name, at: commit)
                return .siblingsAnswered(commit: commit)
            }

        case .saveCandidate(let commit, let number):
            return await attempt {
                try await blobs.save(commit.encoded, as: BlobStore.revision(number))
                return nil
            }
        case .reconcile(let objects, let kinds):
            let writer = ObjectReconciler(
                checker: checker, rules: controller.rules, reportingKinds: kinds)
            return .reconciled(await writer.reconcile(objects, at: controller.clock.wall()))
        case .listPods(let query):
            return await attempt { .podsListed(try await reader.pods(query)) }
        case .listClaims(let namespaces):
            return await attempt {
                .claimsListed(try await NearbyClaim.all(in: namespaces, checker.controller))
            }
        case .diagnose(let commit, let scope):
            return await attempt { .diagnosed(try await reader.findings(of: commit, scope)) }
        case .replaceStuckPods(let object, let version):
            // After a failure, the planner asks again.
            let count: Int? = try? await checker.deleteStuckPods(of: object)
            return count == 0 ? .foundNoStuckPod(object.id, version: version) : nil
        case .recordReleases(let commit, let failure):
            let warnings: SetEvent? = await attempt {
                .warned(
                    try await HelmStorage.record(
                        commit, failure: failure, checker, at: controller.clock.wall()))
            }
            // The record of a failure, if it is missing, costs only a line of `helm history`.
            return failure == nil ? warnings : nil
        case .reviewHooks(let review):
            return .hooksReviewed(await HookRunner.review(review, checker))
        case .disown(let ids):
            return await attempt {
                try await checker.disown(ids)
                return nil
            }
        case .findPrunable(let set, let commit):
            return await attempt {
                .prunableFound(try await Pruner(checker: checker).plan(for: set, commit))
            }
        case .preparePrune(let plan, let number):
            return await attempt {
                try await Pruner(checker: checker).delete(plan, isDryRun: true)
                try await blobs.save(
                    JSON.array(plan.restorePoint).encoded, as: BlobStore.restorePoint(number))
                return nil
            }
        case .prune(let plan):
            return await attempt {
                try await Pruner(checker: checker).delete(plan, isDryRun: false)
                return nil
            }
        }
        return nil
    }

    private func attempt(_ request: () async throws -> SetEvent?) async -> SetEvent? {
        do { return try await request() } catch { return .failed(error.text) }
    }

    private func record(_ inventory: Inventory) async throws {
        var patch = Resource([
            "metadata": inventory.metadata(of: MemberID(stored.json), tooling: Inventory.tooling)
        ])
        patch.metadata.uid = stored.uid
        _ = try await controller.client.asManager("keelson-sync-inventory").patch(
            .init(ManifestSet.groupVersionKind, name: stored.name), patch.json)
    }

    /// Fails if anybody else has written the status, such as an earlier leader or a restore.
    private mutating func save(_ status: SyncV1alpha1.ManifestSetStatus) async throws {
        var operations: [JSON] = [
            ["op": "test", "path": "/metadata/uid", "value": .string(stored.uid)]
        ]
        if !stored.status.json.isNull {
            operations.append(["op": "test", "path": "/status", "value": stored.status.json])
        }
        operations.append(["op": "add", "path": "/status", "value": status.json])
        let before: String = stored.state
        let written = ManifestSet(
            try await controller.client.patch(
                operations: .array(operations), at: "\(SyncController.sets)/\(stored.name)/status"))
        stored = written
        guard before != written.state else { return }
        controller.log.info(
            "ManifestSet changed its state",
            metadata: [
                "set": "\(written.name)", "state": "\(written.state)", "commit": "\(status.commit)",
            ])
    }
}
