package import APIClient
internal import HostSystem
internal import Objects
internal import ResourceModel
package import SyncPlanning

/// A set's own dry run, for a command: the same fetch, render, validation and prune, without a write.
package struct SetPreview: Sendable {
    package let lines: [String]
    package let warnings: [String]

    /// - Parameters:
    ///   - directory: a local checkout to read in place of the source.
    ///   - newRole: for a set whose account does not exist yet, the ClusterRole that it will get.
    package init(
        _ set: ManifestSet, directory: String?, newRole: String?, _ transport: any APITransport
    ) async throws {
        let checker = ObjectChecker(
            set, SetTransport(base: transport, mayWrite: { true }), registry: nil,
            impersonates: newRole == nil)
        let saved: [UInt8]? =
            set.status.current == 0
            ? nil
            : try await BlobStore(client: checker.controller, owner: Resource(set.json)).load(
                BlobStore.revision(set.status.current))
        let before: RenderedCommit =
            try saved.map(RenderedCommit.init(decoding:)) ?? RenderedCommit()
        var revision = SyncV1alpha1.Revision([:])
        let rendered: GeneratedValues? = try await Sandbox.using(
            Standard.variable("TMPDIR") ?? "/tmp"
        ) {
            try await SourceReader(checker, in: $0, before: before, directory: directory)
                .render(&revision, before: before, reuses: set.status.applied) { _ in false }
        }
        let commit: RenderedCommit = try await rendered?.commit(checker, before: before) ?? before
        if newRole == "admin" { try await Self.requireAdminRights(for: commit, checker) }
        // `sync add` creates the namespace of the set.
        let home = MemberID("Namespace", "", set.spec.defaultNamespace)
        // A Job that has run and expired is not created again.
        let due: Set<MemberID> = commit.changes(since: before).union(
            commit.objects.values.filter { !$0.expires }.map(\.id))
        let prepared = try await PreparedCommit(
            commit, changed: due.union(newRole == nil ? [] : [home]), checker)
        // The commit is pruned once it is Ready.
        var later: ManifestSet = set
        later.status.history = []
        let prune: SetPrune = try await Pruner(checker: checker).plan(for: later, commit)
        lines = prepared.plan.lines(for: commit) + prune.decision.deleted.map { "- \($0.id)" }
        warnings = prepared.commit.warnings + prune.warnings
    }

    /// Refuses what an administrator of the set's namespace may not write.
    private static func requireAdminRights(for commit: RenderedCommit, _ checker: ObjectChecker)
        async throws
    {
        let role = RbacV1.ClusterRole(
            try await checker.controller.find(
                "/apis/rbac.authorization.k8s.io/v1/clusterroles/admin") ?? .null)
        let hooks: [Hook] = commit.hooks.filter { $0.timing.phase != .definitions }
        for object in commit.stages(of: commit.objects.keys).joined() + hooks.map(\.object) {
            let isGranted: Bool = role.rules.contains { rule in
                zip(
                    [rule.verbs, rule.apiGroups, rule.resources],
                    ["patch", object.kind.type.group, object.kind.resource]
                ).allSatisfy { $0.contains($1) || $0.contains("*") }
            }
            guard isGranted, object.id.namespace == checker.set.spec.defaultNamespace else {
                throw SyncFailure.invalid(
                    "\(object.document.origin): the set's account would be an administrator of namespace \(checker.set.spec.defaultNamespace), and could not write \(object.id). Give --cluster-admin or --service-account"
                )
            }
        }
    }
}
