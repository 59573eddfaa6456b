internal import APIClient
internal import Objects
internal import ResourceModel
internal import SyncPlanning

extension SourceRequest {
    /// Fetches and renders as much as is needed.
    func result(_ checker: ObjectChecker, scratch: String, server: (any GitServer)?) async
        -> SourceResult
    {
        var revision = SyncV1alpha1.Revision([:])
        var isEarly: Bool = false
        do {
            return try await Sandbox.using(scratch) { sandbox in
                let reader = try await SourceReader(
                    checker, in: sandbox, before: before, server: server)
                (revision.commit, revision.settings) = (reader.head, reader.settings)
                switch need(atHead: reader.head, settings: reader.settings) {
                case .nothing: return .unchanged(commit: reader.head)
                case .inputs:
                    _ = try await reader.render(&revision, before: before, reuses: false) { _ in
                        true
                    }
                    return .inputs(revision)
                case .objects(let known, let reuses):
                    isEarly = try await DependencyWaiter(checker: checker).states(at: reader.head)
                        .contains { $0 != .ready }
                    let commit: RenderedCommit? = try await reader.render(
                        &revision, before: before, reuses: reuses
                    ) { $0 == known }?.commit(checker, before: before)
                    // The fetch may have brought a newer commit than the one that they have.
                    if isEarly || !set.spec.dependsOn.isEmpty && revision.commit != reader.head {
                        return .early(revision, wanted: Set((commit ?? before).objects.keys))
                    }
                    return commit.map { .rendered(Candidate(revision, $0)) }
                        ?? .sameInputs(revision)
                }
            }
        } catch {
            return isEarly
                ? .early(revision, wanted: nil) : .failed(revision, SyncFailure(ofSource: error))
        }
    }
}

extension Candidate {
    func validated(_ changed: Set<MemberID>, _ checker: ObjectChecker) async -> SourceResult {
        do {
            let prepared = try await PreparedCommit(commit, changed: changed, checker)
            return .validated(Candidate(revision, prepared.commit), prepared.plan)
        } catch {
            return .failed(revision, SyncFailure(ofSource: error))
        }
    }
}

extension SyncFailure {
    fileprivate init(ofSource error: any Error) {
        self = error as? SyncFailure ?? SyncFailure(.sourceUnavailable, error.text)
    }
}

extension StepTask {
    /// Makes one attempt.
    func outcome(_ checker: ObjectChecker, backUp take: SyncEnvironment.BackUp) async -> StepOutcome
    {
        let runner = HookRunner(checker: checker, token: token)
        do {
            switch step {
            case .run(let hooks, let earlier): try await runner.run(hooks, earlier: earlier)
            case .delete(let hooks): try await runner.delete(hooks)
            case .backUp: return try await backUp(checker.controller, take)
            case .apply, .awaitHealth: break
            }
            return .complete
        } catch let failure as HookRunner.Failure {
            return .hookFailed(failure.id, failure.message)
        } catch {
            return .interrupted(error.text)
        }
    }

    private func backUp(_ client: ObjectClient, _ take: SyncEnvironment.BackUp) async throws
        -> StepOutcome
    {
        let commit: RenderedCommit = risk.current
        let claims: [NearbyClaim] = try await NearbyClaim.all(in: risk.claimNamespaces, client)
        let taken: (name: String?, warnings: [String])
        do {
            taken = try await take(
                set, risk.data(among: claims).map(\.id),
                !commit.adopted.isEmpty || !risk.endangersData(among: claims))
        } catch {
            return .backupFailed(error.text)
        }
        var manifests: [JSON] = []
        for object in commit.adopted.sorted().compactMap({ commit.objects[$0] })
        where taken.name == nil {
            if let live = try await client.find(object.kind.path(of: object.id)) {
                manifests.append(Inventory.restorable(live))
            }
        }
        return .backedUp(name: taken.name, warnings: taken.warnings, adopted: manifests)
    }
}
