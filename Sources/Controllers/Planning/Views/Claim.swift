package import ResourceModel

/// Which objects belong to an owner, by the rules of Kubernetes: those it controls and selects.
/// It adopts what it selects and nobody controls, and releases what it no longer selects.
struct Claim<Child: ObjectView> {
    /// The objects that belong to the owner once the plan is performed.
    private(set) var owned: [Child] = []
    /// Adoptions and releases.
    private(set) var plan = Plan()

    /// - Parameters:
    ///   - candidates: what the owner controls or selects.
    ///   - finalizer: by which the owner holds what is its own; comes with an adoption and goes
    ///     with a release.
    ///   - isMember: what the owner demands of a child besides its labels.
    init(
        by owner: some ObjectView, selector: LabelSelector, among candidates: [Child],
        finalizer: String? = nil, isMember: (Child) -> Bool = { _ in true }
    ) {
        for child in candidates {
            let isSelected = selector.matches(child.labels) && isMember(child)
            if let controller = child.controller {
                guard controller.uid == owner.uid else { continue }
                if isSelected {
                    owned.append(child)
                } else if !owner.isTerminating {
                    release(child, by: owner, finalizer)
                }
            } else if isSelected, !owner.isTerminating, !child.isTerminating {
                // A deleted owner that the cache still shows would take the child with it.
                let confirmation: Action = owner.patchingMetadata { _ in }
                if !plan.actions.contains(confirmation) { plan.append(confirmation) }
                adopt(child, by: owner, finalizer)
            }
        }
    }

    private mutating func adopt(
        _ child: Child, by owner: some ObjectView, _ finalizer: String?
    ) {
        let others = child.finalizers.filter { $0 != finalizer }
        let owners: [JSON] = child.owners.filter { $0.uid != owner.uid }.map(\.json)
        setOwners(
            of: child, to: owners + [owner.controllerReference],
            finalizers: finalizer.map { others + [$0] })
        owned.append(child)
    }

    private mutating func release(
        _ child: Child, by owner: some ObjectView, _ finalizer: String?
    ) {
        let owners = child.owners.filter { $0.uid != owner.uid }.map(\.json)
        let others = child.finalizers.filter { $0 != finalizer }
        setOwners(of: child, to: owners, finalizers: others)
    }

    private mutating func setOwners(
        of child: Child, to owners: [JSON], finalizers: [String]?
    ) {
        plan.append(
            child.patchingMetadata { metadata in
                metadata.uid = child.uid
                metadata.ownerReferences = owners.map(MetaV1.OwnerReference.init)
                if let finalizers, finalizers != child.finalizers { metadata.finalizers = finalizers }
            })
    }
}

extension ObjectCache {
    /// What an owner controls or selects, in order.
    func candidates<Child: ObjectView>(
        for owner: some ObjectView, _ selector: LabelSelector
    ) -> [Child] {
        controlled(by: owner.uid, or: selector, in: owner.namespace).map { Child($0.json) }
    }

    /// The objects of this cache that may have something to do now that a child of such objects
    /// has changed: its controller, or all that select what nobody controls.
    package func owners(of child: Resource, kind: GroupVersionKind) -> [ObjectReference] {
        if let controller = child.controller {
            let owner = ObjectReference(kind, child.namespace, controller.name)
            return controller.kind == kind && self[owner.key]?.uid == controller.uid ? [owner] : []
        }
        return inNamespace(child.namespace).filter { $0.selector?.matches(child.labels) ?? false }
            .map(\.reference)
    }
}
