internal import APIClient
internal import HostSystem
internal import Objects
internal import ResourceModel
internal import SyncPlanning

extension GeneratedValues {
    /// Reads as the set's account, since the values end up in its objects. One that was deleted has those of the last commit.
    func commit(_ checker: ObjectChecker, before: RenderedCommit) async throws -> RenderedCommit {
        var found: [MemberID: JSON] = [:]
        for object in objects {
            do throws(APIFailure) {
                found[object.id] = try await checker.account.find(object.kind.path(of: object.id))
            } catch {
                throw SyncFailure(
                    error.code == 403 ? .invalid : .notValidated,
                    "cannot read the generated values of \(object.id): \(error.message)"
                        + CommitValidator.advice(on: error))
            }
            if found[object.id] == nil {
                found[object.id] = before.objects[object.id]?.document.json
            }
        }
        var commit: RenderedCommit = try await runBlocking { [found] in
            try self.commit(keeping: found, before: before.releases, derived: .system)
        }
        commit.noteJobs(runFor: before)
        return commit
    }
}

/// A commit that the cluster would accept, with what is known of its effects.
struct PreparedCommit: Sendable {
    private(set) var commit: RenderedCommit
    let plan: CommitPlan

    init(_ rendered: RenderedCommit, changed: Set<MemberID>, _ checker: ObjectChecker) async throws
    {
        commit = rendered
        plan = try await CommitValidator(checker, rendered, changed: changed).validate()
        commit.adopted = plan.adopted
        let custom = Set(rendered.objects.values.lazy.map(\.kind)).filter(\.isCustom)
        for kind in custom {
            let id = MemberID(MemberID.definitionKind, "", kind.groupResource)
            var definition: JSON? = rendered.definition(id)
            if definition == nil {
                definition = try await checker.controller.find(
                    "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/" + id.name)
            }
            if definition.map(MemberKind.expectsStatus) == true {
                commit.reportingKinds.insert(kind.groupKind)
            }
        }
        for (tool, kinds) in Dictionary(grouping: custom, by: { GitOpsTool(ownerOf: $0.type) }) {
            guard let tool, try await !runs(tool, checker.controller) else { continue }
            commit.warnings.append(
                "no controller of \(tool.name) runs, so nothing acts on \(kinds.map(\.type.kind).sorted().joined(separator: " and ")) objects. Point sets at what they name"
            )
        }
        for release in rendered.releases where !plan.adopted.isEmpty {
            commit.warnings +=
                (try? await HelmStorage(release, checker).leftovers(beside: rendered)) ?? []
        }
    }

    private func runs(_ tool: GitOpsTool, _ client: ObjectClient) async throws -> Bool {
        let isDeclared: Bool = commit.objects.values.contains {
            $0.kind.podSpecPath != nil
                && Resource($0.document.json).metadata.labels[GitOpsTool.label] == tool.labelValue
        }
        guard !isDeclared else { return true }
        return try await !client.list(
            target: "/apis/apps/v1/deployments?labelSelector="
                + ObjectClient.escaped("\(GitOpsTool.label)=\(tool.labelValue)")
        ).objects.isEmpty
    }
}
