internal import APIClient
internal import Diagnosis
internal import DiagnosisClient
internal import Objects
internal import ResourceModel
internal import SyncPlanning

/// Tries all that a commit adds or changes as a dry run, before anything is written.
struct CommitValidator: Sendable {
    /// From so many objects of a kind in a namespace on, one list tells which of them exist.
    private static let listThreshold: Int = 20

    let checker: ObjectChecker
    let commit: RenderedCommit
    let changed: Set<MemberID>
    /// The changed objects and the hooks.
    private let written: Set<MemberID>

    init(_ checker: ObjectChecker, _ commit: RenderedCommit, changed: Set<MemberID>) {
        self.checker = checker
        self.commit = commit
        self.changed = changed
        written = changed.union(commit.hooks.map(\.id))
    }

    func validate() async throws -> CommitPlan {
        var plan = CommitPlan(hidesValues: !checker.set.spec.sopsSecretName.isEmpty)
        let objects = Array(commit.stages(of: changed).joined())
        let absent: Set<MemberID> = await absent(among: objects)
        let outcomes: [Result<CommitPlan.Action, any Error>] = await objects.concurrentMap(
            width: ObjectChecker.width
        ) {
            try await validate($0, isAbsent: absent.contains($0.id))
        }
        // The CRDs of a chart are large and come first, so one of them has to do.
        let hooks: [Hook] =
            commit.hooks.filter { $0.timing.phase != .definitions }
            + commit.hooks.filter { $0.timing.phase == .definitions }.sorted {
                $0.object.document.bytes.count < $1.object.document.bytes.count
            }.prefix(1)
        let trials: [Result<Void, any Error>] = await hooks.concurrentMap(
            width: ObjectChecker.width
        ) { try await validate($0) }
        var errors: [(object: DeclaredObject, error: any Error)] = []
        for (object, outcome) in zip(objects, outcomes) {
            do { plan.actions[object.id] = try outcome.get() } catch {
                errors.append((object, error))
            }
        }
        for case (let hook, .failure(let error)) in zip(hooks, trials) {
            errors.append((hook.object, error))
        }
        guard errors.isEmpty else { throw failure(errors) }
        return plan
    }

    static func advice(on error: any Error) -> String {
        (error as? APIFailure).map(ServerRefusal.accountForbidden.matches) == true
            ? ". Grant it to the set's service account, or use keelson sync add --cluster-admin"
            : ""
    }

    private func failure(_ errors: [(object: DeclaredObject, error: any Error)]) -> SyncFailure {
        if let passing = errors.compactMap({ $0.error as? SyncFailure }).first(where: {
            $0.reason == .notValidated
        }) {
            return passing
        }
        let immutable: [MemberID] = errors.filter {
            ($0.error as? APIFailure).map(DryRunRefusal.concernsImmutableField) == true
        }.map(\.object.id)
        let (object, error): (DeclaredObject, any Error) = errors[0]
        let remedy: String =
            !immutable.contains(object.id)
            ? Self.advice(on: error)
            : object.id.isIrreplaceable
                ? ". A set never replaces what holds data"
                : ". To replace the object, give it the annotation \(Directives.replaceAnnotation): \"true\""
        var failure = SyncFailure.invalid(
            "\(object.document.origin): \(String(error.text.unicodeScalars.prefix(1_500)))"
                + (errors.count > 1 ? " (and \(errors.count - 1) more objects)" : "") + remedy)
        failure.immutable = Set(immutable)
        return failure
    }

    private func absent(among objects: [DeclaredObject]) async -> Set<MemberID> {
        var absent: Set<MemberID> = []
        for (path, group) in Dictionary(
            grouping: objects, by: { $0.kind.path(in: $0.id.namespace) })
        where group.count >= Self.listThreshold {
            // Without the list, each object is read.
            guard
                let list = try? await checker.account.list(
                    target: path + "?limit=500", keeping: { Resource($0).name })
            else { continue }
            let names = Set(list.objects)
            absent.formUnion(group.map(\.id).filter { !names.contains($0.name) })
        }
        return absent
    }

    private func validate(_ object: DeclaredObject, isAbsent: Bool) async throws
        -> CommitPlan.Action
    {
        var action: CommitPlan.Action = isAbsent ? .create : .change([])
        do {
            if !isAbsent {
                let check: ObjectChecker.Check = try await checker.check(
                    object, [.commit, .takesOver])
                action =
                    check.live.map { CommitPlan.Action(check.differences, to: $0, in: checker.set) }
                    ?? .create
            }
            if case .create = action {
                _ = try await checker.account.apply(
                    encoded: object.document.bytes, at: object.kind.path(of: object.id),
                    isDryRun: true)
            }
        } catch let failure as APIFailure {
            if DryRunRefusal.concernsImmutableField(failure), !object.id.isIrreplaceable,
                Directives(object.document.json).allowsReplacement
            {
                try await checker.deleteForReplacement(object, isDryRun: true)
                try await checker.account.tryCreating(object)
                let live: JSON? = try await checker.account.find(object.kind.path(of: object.id))
                return .replace(isAdopted: live.flatMap(Inventory.owner) != checker.set.name)
            }
            try await judge(failure, of: object)
            if case .change = action,
                let live = try? await checker.account.find(object.kind.path(of: object.id))
            {
                action = CommitPlan.Action([], to: live, in: checker.set)
            }
        }
        return action
    }

    private func validate(_ hook: Hook) async throws {
        if hook.timing.phase == .definitions,
            try await checker.controller.find(hook.object.kind.path(of: hook.id)) != nil
        {
            return
        }
        do throws(APIFailure) {
            try await checker.account.tryCreating(hook.object)
        } catch {
            try await judge(error, of: hook.object)
        }
    }

    /// Throws unless the rest of the commit explains why the dry run was refused.
    private func judge(_ failure: APIFailure, of object: DeclaredObject) async throws {
        switch DryRunRefusal(failure, of: object, changed: written) {
        case .invalid: throw failure
        case .unavailable:
            throw SyncFailure(.notValidated, "cannot validate \(object.id): \(failure.message)")
        case .needsDefinition(let id):
            try LocalAdmission.validate(
                object.document.json, definedBy: commit.definition(id) ?? .null)
        case .needsNamespace: try await validateElsewhere(object)
        case .needsReference: break
        }
    }

    /// Only what is wrong with the object itself counts, not the other namespace's quotas and policies.
    private func validateElsewhere(_ object: DeclaredObject) async throws {
        var copy = Resource(object.document.json)
        copy.metadata.namespace = "default"
        do throws(APIFailure) {
            _ = try await checker.account.call(
                APIRequest(
                    "POST", object.kind.path(in: "default") + ObjectClient.writeQuery(true),
                    contentType: "application/json", body: copy.json.encoded))
        } catch {
            if [400, 413, 422].contains(error.code), !ServerRefusal.denied.matches(error) {
                throw error
            }
        }
    }
}
