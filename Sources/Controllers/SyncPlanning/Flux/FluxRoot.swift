internal import Kinds
internal import Objects
package import ResourceModel

/// The Kustomization with which Flux follows a set's own path. It becomes no set, so its fields bear on that one.
package struct FluxRoot: Sendable {
    /// Flux runs as this account, which is a cluster administrator, unless a Kustomization names another.
    private static let controllerAccount: String = "kustomize-controller"

    private let object: FluxObject
    /// What it changes in the manifests beyond the set's `spec.overlay`; nil if nothing.
    package let overlay: JSON?

    /// - Throws: if it asks for what the set would not do.
    fileprivate init(_ object: FluxObject, of set: ManifestSet) throws(SyncFailure) {
        self.object = object
        let own: JSON? = FluxOverlay.json(of: object)
        overlay = set.spec.overlay == nil ? own : nil
        if let own, let given = set.spec.overlay, !FluxOverlay(own).isSame(as: FluxOverlay(given)) {
            throw object.refusal(
                "follows the set's own path with another overlay than the set's. Remove spec.overlay from the set"
            )
        }
    }

    /// Whether objects that leave the source may be deleted.
    package var prunes: Bool { object["prune"] == "true" }

    /// - Returns: the warnings for the fields that decide nothing about what is written.
    func check(for set: ManifestSet) throws(SyncFailure) -> [String] {
        let warnings: [String] = try object.check(
            read: FluxTranslation.kustomizationFields, refused: ["kubeConfig", "ignore"])
        guard object["suspend"] != "true" else {
            throw object.refusal("suspends the set's own path. Remove its spec.suspend to go on")
        }
        guard object.spec[items: "dependsOn"].isEmpty || !set.spec.dependsOn.isEmpty else {
            throw object.refusal(
                "follows the set's own path, and has spec.dependsOn. Remove that, or name the sets to wait for in the set's spec.dependsOn"
            )
        }
        let account: String = object["serviceAccountName"]
        let isController: Bool =
            account == Self.controllerAccount && object.namespace == FluxObject.systemName
        let isOwn: Bool =
            account == set.spec.serviceAccount.name
            && object.namespace == set.spec.serviceAccount.namespace
        guard account.isEmpty || isController || isOwn else {
            throw object.refusal(
                "writes the set's own path as \(object.namespace)/\(account). Make that the set's spec.serviceAccount"
            )
        }
        return warnings
    }

    /// For a root whose overlay changes that overlay without end.
    package var unsettled: SyncFailure {
        object.refusal("changes its own patches or variables each time that it is applied")
    }
}

extension FluxTranslation {
    /// Nil if no Kustomization has the set's own source and path.
    package func root() throws(SyncFailure) -> FluxRoot? {
        // Another one may be incomplete until the root has patched it, and is checked later.
        let found: [FluxObject] = objects.filter {
            $0.kind == "Kustomization" && (try? isParent($0)) == true
        }
        guard let first = found.first else { return nil }
        if let rival = found.first(where: { $0.spec != first.spec }) {
            throw rival.refusal(
                "follows the set's own path, as \(first.name) does in another way. Give one of them a path of its own"
            )
        }
        return try FluxRoot(first, of: set)
    }
}
