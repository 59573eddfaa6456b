internal import APIClient
internal import DiagnosisClient
internal import Objects
internal import ResourceModel
internal import SyncPlanning

/// Finds and deletes the objects that a set has written and no longer declares.
struct Pruner: Sendable {
    let checker: ObjectChecker

    /// Reads as the controller, so that what the service account cannot see is protected too.
    func plan(for set: ManifestSet, _ commit: RenderedCommit) async throws -> SetPrune {
        var plan = SetPrune()
        plan.areSiblingsCurrent =
            checker.registry?.haveSiblingsRead(set.status.commit, of: set.name) ?? true
        var kinds = Dictionary(commit.objects.values.map { ($0.id.groupKind, $0.kind) }) {
            first, _ in first
        }
        let inventory = Inventory(recordedIn: set.json)
        if !inventory.kinds.isSubset(of: kinds.keys) {
            kinds.merge(try await checker.controller.preferredKinds()) { first, _ in first }
        }
        var candidates: [PruneDecision.Item] = []
        for kind in inventory.kinds.sorted().compactMap({ kinds[$0] }) {
            candidates += try await checker.controller.items(
                kind, at: MemberScope(set, namespace: inventory.onlyNamespace).target(kind)
            ) {
                object in
                let id = MemberID(object)
                return !commit.declares(id) && Inventory.owner(of: object) == set.name
                    && !Resource(object).isTerminating
                    && (id.namespace.isEmpty || inventory.namespaces.contains(id.namespace))
            }
        }
        guard !candidates.isEmpty else { return plan }
        let policy = PrunePolicy(set, at: commit)
        let ids = Set(candidates.map(\.id))
        let users: [MemberID: MemberID] = commit.users
        let moving: [MemberID: String] = ids.reduce(into: [:]) {
            $0[$1] = checker.registry?.reasonToKeep(
                $1, in: set.name, tried: [set.status.commit] + set.status.history.map(\.commit))
        }
        func exemption(_ item: PruneDecision.Item) -> String? {
            policy.exemption(item) ?? moving[item.id]
                ?? users[item.id].map { "\($0) still uses it" }
        }
        let dependents = try await Dependents(
            of: candidates.filter { exemption($0) == nil }.map(\.id), checker.controller)
        let declared: [PruneDecision.Item] = commit.objects.values.sorted { $0.id < $1.id }.map {
            .init(
                $0.id, groupResource: $0.kind.groupResource,
                json: ["metadata": $0.document.json["metadata"] ?? [:]])
        }
        plan.decision = PruneDecision(
            candidates: candidates,
            survivors: declared
                + dependents.items.filter { !ids.contains($0.id) && policy.protects($0) },
            exemption: exemption)
        (plan.kinds, plan.hasCandidates, plan.awaitsOtherSet) = (kinds, true, !moving.isEmpty)
        plan.restorePoint = Self.manifests(of: plan.decision.deleted, with: dependents)
        plan.endedReleases = Self.releases(of: plan.decision.deleted, without: commit)
        return plan
    }

    /// With what the cluster would delete along with a Namespace or a CRD.
    private static func manifests(of deleted: [PruneDecision.Item], with dependents: Dependents)
        -> [JSON]
    {
        var seen: Set<MemberID> = []
        let inner: [PruneDecision.Item] = deleted.flatMap { dependents.contents[$0.id] ?? [] }
            .filter { !PrunePolicy.isGenerated($0) }
        return (deleted + inner).filter { seen.insert($0.id).inserted }.map {
            Inventory.restorable($0.json)
        }
    }

    private static func releases(of deleted: [PruneDecision.Item], without commit: RenderedCommit)
        -> [ChartRelease]
    {
        let named = Set(
            deleted.map { Resource($0.json) }.map {
                [
                    $0.annotation(ChartRelease.nameAnnotation) ?? "",
                    $0.annotation(ChartRelease.namespaceAnnotation) ?? "",
                ]
            })
        return named.subtracting(commit.releases.map { [$0.name, $0.namespace] })
            .filter { $0.allSatisfy(NameRule.dns1123Subdomain.allows) }.map {
                ChartRelease(name: $0[0], namespace: $0[1], inputs: "")
            }
    }

    /// Deletes in the reverse of the order of writing.
    func delete(_ plan: SetPrune, isDryRun: Bool) async throws {
        // A record that stays only makes a later install an upgrade.
        for release in plan.endedReleases where !isDryRun {
            try? await HelmStorage(release, checker).remove()
        }
        let stages = Dictionary(grouping: plan.decision.deleted) {
            plan.kinds[$0.id.groupKind]?.stage ?? 0
        }
        for (_, items) in stages.sorted(by: { $0.key > $1.key }) {
            let outcomes: [Result<Void, any Error>] = await items.concurrentMap(
                width: ObjectChecker.width
            ) { item in
                guard let kind = plan.kinds[item.id.groupKind] else { return }
                try await checker.account.delete(
                    at: kind.path(of: item.id), uid: Resource(item.json).uid, isDryRun: isDryRun)
            }
            for outcome in outcomes { try outcome.get() }
        }
    }
}

/// Where the members of a set are listed and watched.
struct MemberScope: Sendable {
    private let namespace: String
    private let selector: String

    /// - Parameter namespace: empty for all.
    init(_ set: ManifestSet, namespace: String) {
        self.namespace = namespace
        selector = ObjectClient.escaped(
            Inventory.memberLabel + "=" + Inventory.id(of: MemberID(set.json)))
    }

    func target(_ kind: MemberKind, _ query: String = "limit=500") -> String {
        "\(kind.path(in: namespace))?labelSelector=\(selector)&\(query)"
    }
}
