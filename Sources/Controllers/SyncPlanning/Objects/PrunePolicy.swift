internal import Objects
internal import ResourceModel

/// What a ManifestSet may delete in its present state.
package struct PrunePolicy: Sendable {
    static let keepMarks: [(key: String, value: String)] = [
        ("helm.sh/resource-policy", "keep"), ("kustomize.toolkit.fluxcd.io/prune", "disabled"),
        ("argocd.argoproj.io/sync-options", "Prune=false"),
    ]

    private let set: ManifestSet

    package init(_ set: ManifestSet) { self.set = set }

    private var isReady: Bool { self.set.status.currentRevision?.state == .ready }
    private var deletesData: Bool {
        self.set.spec.prune == "All" && isReady && !set.status.isRolledBack
    }

    /// Why an object stays that the set no longer declares.
    package func exemption(_ item: PruneDecision.Item) -> String? {
        if set.spec.prune == "Never" { return "spec.prune is Never" }
        if let mark = Self.keepMark(of: item) { return "it has " + mark }
        // Its deletion would wait for as long as it is needed, and no later commit could take that back.
        if !item.id.holdsData,
            Resource(item.json).finalizers.contains(where: {
                $0.contains("keelson.dev/") && $0.hasSuffix("-protection")
            })
        {
            return "it is still in use, or kept for a rollback"
        }
        // A rollback could not bring back the contents, and would run a Job again.
        if !isReady,
            item.id.holdsData || item.id.isNamespace || item.id.isDefinition || item.id.isJob
        {
            return "the commit is not Ready yet"
        }
        guard item.id.holdsData, !deletesData else { return nil }
        return set.spec.prune == "All"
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
        return !deletesData && !Self.isGenerated(item)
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
