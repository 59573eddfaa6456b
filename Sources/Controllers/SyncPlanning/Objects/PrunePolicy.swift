internal import Objects
internal import ResourceModel

/// What a prune may delete.
package struct PrunePolicy: Sendable {
    static let keepMarks: [(key: String, value: String)] = [
        ("helm.sh/resource-policy", "keep"), ("kustomize.toolkit.fluxcd.io/prune", "disabled"),
        ("kustomize.toolkit.fluxcd.io/reconcile", "disabled"),
        ("kustomize.toolkit.fluxcd.io/ssa", "Ignore"),
        ("argocd.argoproj.io/sync-options", "Prune=false"),
        ("argocd.argoproj.io/sync-options", "Prune=confirm"),
    ]

    /// That of `apply --prune`. As in kubectl, the claims and Namespaces that have left the manifests go.
    package static let command = PrunePolicy(mode: "", isRolledBack: false)

    /// `spec.prune`; empty for a command.
    private let mode: String
    private let isRolledBack: Bool
    private var isForbiddenBySource: Bool = false

    package init(_ set: ManifestSet, at commit: RenderedCommit = RenderedCommit()) {
        self.init(
            mode: set.spec.prune.isEmpty ? "KeepData" : set.spec.prune,
            isRolledBack: set.status.isRolledBack)
        isForbiddenBySource = commit.neverPrunes
    }

    private init(mode: String, isRolledBack: Bool) {
        self.mode = mode
        self.isRolledBack = isRolledBack
    }

    private var deletesData: Bool { mode == "All" && !isRolledBack }

    /// Why an object stays that is no longer declared.
    package func exemption(_ item: PruneDecision.Item) -> String? {
        if mode == "Never" { return "spec.prune is Never" }
        if isForbiddenBySource { return "the root Kustomization does not prune" }
        if let mark = Self.keepMark(of: item) { return "it has " + mark }
        guard !mode.isEmpty else { return nil }
        // Its deletion would wait for as long as it is needed, and no later commit could take that back.
        if !item.id.holdsData,
            Resource(item.json).finalizers.contains(where: {
                $0.contains("keelson.dev/") && $0.hasSuffix("-protection")
            })
        {
            return "it is still in use, or kept for a rollback"
        }

        guard item.id.holdsData, !deletesData else { return nil }
        return mode == "All"
            ? "data is never rolled back"
            : "it holds data. Delete it by hand, or set spec.prune to All"
    }

    /// Whether an object that is not the set's keeps its Namespace, CRD and owners.
    package func protects(_ item: PruneDecision.Item) -> Bool {
        if Resource(item.json).isTerminating { return false }
        if Inventory.owner(of: item.json) != nil
            || !Self.isGenerated(item) && Self.keepMark(of: item) != nil
        {
            return true
        }
        return mode.isEmpty ? item.id.holdsData : !deletesData && !Self.isGenerated(item)
    }

    /// Whether a controller has made it, and would make it again.
    package static func isGenerated(_ item: PruneDecision.Item) -> Bool {
        switch (item.id.groupKind, item.id.name) {
        case ("ServiceAccount", "default"), ("ConfigMap", "kube-root-ca.crt"), ("Endpoints", _),
            ("Lease.coordination.k8s.io", _):
            true
        default: !item.id.holdsData && !Resource(item.json).owners.isEmpty
        }
    }

    private static func keepMark(of item: PruneDecision.Item) -> String? {
        let metadata: MetaV1.ObjectMeta = Resource(item.json).metadata
        return keepMarks.first {
            (metadata.annotations[$0.key] ?? metadata.labels[$0.key])?.lowercased().contains(
                $0.value.lowercased()) == true
        }
        .map { "\($0.key): \($0.value)" }
    }
}
