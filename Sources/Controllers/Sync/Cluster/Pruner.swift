internal import APIClient
internal import DiagnosisClient
internal import Objects
internal import ResourceModel
internal import SyncPlanning

/// Finds and deletes the objects that a set has written and no longer declares.
struct Pruner: Sendable {
    private(set) var decision = PruneDecision(candidates: [], survivors: [])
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
        if !inventory.kinds.isSubset(of: kinds.keys) { try await discover() }
        var candidates: [PruneDecision.Item] = []
        for kind in inventory.kinds.sorted().compactMap({ kinds[$0] }) {
            candidates += try await items(kind, at: MemberScope(set, inventory).target(kind)) {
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
        let others: [PruneDecision.Item] = try await dependents(
            of: candidates.filter { policy.exemption($0) == nil }.map(\.id))
        let declared: [PruneDecision.Item] = commit.objects.values.sorted { $0.id < $1.id }.map {
            .init(
                $0.id, groupResource: $0.kind.groupResource,
                json: ["metadata": $0.document.json["metadata"] ?? [:]])
        }
        decision = PruneDecision(
            candidates: candidates,
            survivors: declared + others.filter { !ids.contains($0.id) && policy.protects($0) },
            exemption: policy.exemption)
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
        let options: JSON = [
            "apiVersion": "v1", "kind": "DeleteOptions", "propagationPolicy": "Background",
            "preconditions": ["uid": .string(Resource(item.json).uid)],
            "dryRun": isDryRun ? ["All"] : [],
        ]
        do {
            _ = try await checker.account.call(
                APIRequest(
                    "DELETE", kind.path(of: item.id), contentType: "application/json",
                    body: options.encoded))
        } catch {
            // It is gone, or another object has taken its name.
            guard error.code == 404 || error.code == 409 else { throw error }
        }
    }

    private mutating func discover() async throws {
        kinds.merge(try await checker.controller.servedKinds().map { ($0.groupKind, $0) }) {
            first, _ in first
        }
    }

    /// The contents of Namespaces and CRDs, and the claims that a StatefulSet or an operator's object may own.
    private mutating func dependents(of ids: [MemberID]) async throws -> [PruneDecision.Item] {
        let containers: [MemberID] = ids.filter { $0.isNamespace || $0.isDefinition }
        if !containers.isEmpty { try await discover() }
        for id in containers {
            for (_, kind) in kinds.sorted(by: { $0.key < $1.key })
            where id.isNamespace
                ? kind.isNamespaced && kind.resource != "events" : kind.groupResource == id.name
            {
                let found: [PruneDecision.Item] = try await items(
                    kind, at: kind.path(in: id.isNamespace ? id.name : "") + "?limit=500")
                contents[id, default: []] += found
            }
        }
        var found: [PruneDecision.Item] = containers.flatMap { contents[$0] ?? [] }
        var chains = OwnerChains(checker.controller)
        let namespaces = Set(ids.map(\.namespace))
        // A cluster-scoped object may own claims in any namespace.
        for namespace in namespaces.contains("") ? [""] : namespaces.sorted() {
            for var claim in try await items(
                .claim, at: MemberKind.claim.path(in: namespace) + "?limit=500")
            {
                // The claim of an ephemeral volume is meant to go with its pod.
                if Resource(claim.json).controller?.kind?.kind != "Pod" {
                    claim.ancestors = try await chains.owners(of: claim.json).map {
                        Resource($0.json).uid
                    }
                }
                found.append(claim)
            }
        }
        return found
    }

    private func items(
        _ kind: MemberKind, at target: String, where isWanted: (JSON) -> Bool = { _ in true }
    ) async throws -> [PruneDecision.Item] {
        try await checker.controller.list(target: target, of: kind.type) {
            isWanted($0) ? $0 : .null
        }.objects.filter { !$0.isNull }
            .map { PruneDecision.Item(MemberID($0), groupResource: kind.groupResource, json: $0) }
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
