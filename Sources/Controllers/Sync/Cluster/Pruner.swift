internal import APIClient
internal import DiagnosisClient
internal import Objects
internal import ResourceModel
internal import SyncPlanning

/// Finds and deletes the objects that a set has written and no longer declares.
struct Pruner: Sendable {
    private(set) var decision = PruneDecision(candidates: [], survivors: [])
    /// Whether the set has any object that it no longer declares.
    private(set) var hasCandidates: Bool = false
    private let checker: ObjectChecker
    private var kinds: [String: MemberKind]
    /// What the cluster would delete along with a Namespace or a CRD.
    private var contents: [MemberID: [PruneDecision.Item]] = [:]

    /// Reads as the controller, so that what the service account cannot see is protected too.
    init(_ set: ManifestSet, _ commit: RenderedCommit, _ checker: ObjectChecker) async throws {
        self.checker = checker
        kinds = Dictionary(commit.objects.values.map { ($0.id.groupKind, $0.kind) }) { first, _ in
            first
        }
        let inventory = Inventory(recordedIn: set.json)
        if !inventory.kinds.isSubset(of: kinds.keys) {
            kinds.merge(try await checker.controller.preferredKinds()) { first, _ in first }
        }
        var candidates: [PruneDecision.Item] = []
        for kind in inventory.kinds.sorted().compactMap({ kinds[$0] }) {
            candidates += try await checker.controller.items(
                kind, at: MemberScope(set, inventory).target(kind)
            ) {
                object in
                let id = MemberID(object)
                return !commit.declares(id) && Inventory.owner(of: object) == set.name
                    && !Resource(object).isTerminating
                    && (id.namespace.isEmpty || inventory.namespaces.contains(id.namespace))
            }
        }
        guard !candidates.isEmpty else { return }
        let policy = PrunePolicy(set)
        let ids = Set(candidates.map(\.id))
        let users: [MemberID: MemberID] = commit.users
        func exemption(_ item: PruneDecision.Item) -> String? {
            policy.exemption(item) ?? checker.registry?.reasonToKeep(item.id, in: set.name)
                ?? users[item.id].map { "\($0) still uses it" }
        }
        hasCandidates = true
        let dependents = try await Dependents(
            of: candidates.filter { exemption($0) == nil }.map(\.id), checker.controller)
        contents = dependents.contents
        let declared: [PruneDecision.Item] = commit.objects.values.sorted { $0.id < $1.id }.map {
            .init(
                $0.id, groupResource: $0.kind.groupResource,
                json: ["metadata": $0.document.json["metadata"] ?? [:]])
        }
        decision = PruneDecision(
            candidates: candidates,
            survivors: declared
                + dependents.items.filter { !ids.contains($0.id) && policy.protects($0) },
            exemption: exemption)
    }

    /// The manifests of all that will be deleted.
    var restorePoint: [JSON] {
        var seen: Set<MemberID> = []
        let inner: [PruneDecision.Item] = decision.deleted.flatMap { contents[$0.id] ?? [] }.filter
        { !PrunePolicy.isGenerated($0) }
        return (decision.deleted + inner).filter { seen.insert($0.id).inserted }.map {
            Inventory.restorable($0.json)
        }
    }

    /// The Helm releases whose objects go, and that the commit no longer has.
    func endedReleases(_ commit: RenderedCommit) -> [ChartRelease] {
        let named = Set(
            decision.deleted.map { Resource($0.json) }.map {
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

    var warnings: [String] {
        decision.kept.map { id, reason in
            switch reason {
            case .policy(let text): "\(id) is not pruned: \(text)"
            case .dependent(let other): "\(id) is not pruned: \(other) would be deleted with it"
            }
        }
    }

    /// Deletes in the reverse of the order of writing.
    func delete(isDryRun: Bool) async throws {
        let stages = Dictionary(grouping: decision.deleted) { kinds[$0.id.groupKind]?.stage ?? 0 }
        for (_, items) in stages.sorted(by: { $0.key > $1.key }) {
            for outcome in await items.concurrentMap(
                width: ObjectChecker.width, { try await delete($0, isDryRun) })
            { try outcome.get() }
        }
    }

    private func delete(_ item: PruneDecision.Item, _ isDryRun: Bool) async throws {
        guard let kind = kinds[item.id.groupKind] else { return }
        try await checker.account.delete(
            at: kind.path(of: item.id), uid: Resource(item.json).uid, isDryRun: isDryRun)
    }
}

/// Where the members of a set are listed and watched.
struct MemberScope: Equatable, Sendable {
    private let namespace: String
    private let selector: String

    init(_ set: ManifestSet, _ inventory: Inventory) {
        namespace = inventory.namespaces.count == 1 ? inventory.namespaces.first ?? "" : ""
        selector = ObjectClient.escaped(
            Inventory.memberLabel + "=" + Inventory.id(of: MemberID(set.json)))
    }

    func target(_ kind: MemberKind, _ query: String = "limit=500") -> String {
        "\(kind.path(in: namespace))?labelSelector=\(selector)&\(query)"
    }
}
