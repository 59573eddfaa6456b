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
    ///   - impersonates: false for a set whose account does not exist yet.
    package init(
        _ set: ManifestSet, directory: String?, impersonates: Bool, _ transport: any APITransport
    ) async throws {
        let checker = ObjectChecker(
            set, SetTransport(base: transport, mayWrite: { true }), registry: nil,
            impersonates: impersonates)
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
            try await SourceReader(checker, in: $0, directory: directory)
                .render(&revision, before: before, reuses: set.status.applied) { _ in false }
        }
        let commit: RenderedCommit = try await rendered?.commit(checker, before: before) ?? before
        // `sync add` creates the namespace of the set.
        let home = MemberID("Namespace", "", set.spec.defaultNamespace)
        let prepared = try await PreparedCommit(
            commit, changed: Set(commit.objects.keys).union(impersonates ? [] : [home]), checker)
        // The commit is pruned once it is Ready.
        var later: ManifestSet = set
        later.status.history = []
        let pruner = try await Pruner(later, commit, checker)
        lines = prepared.plan.lines(for: commit) + pruner.decision.deleted.map { "- \($0.id)" }
        warnings = prepared.commit.warnings + pruner.warnings
    }
}
