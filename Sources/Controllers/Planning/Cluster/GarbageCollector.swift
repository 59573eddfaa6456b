internal import Kinds
package import ResourceModel

/// Deletes what has lost all its owners, and sees to deletions that wait for dependents
/// (foreground) or let them go (orphan).
///
/// An owner counts as gone when the cache of its kind, being at least as new as the dependent,
/// does not have it: whoever named the owner had seen it before.
package struct GarbageCollector: Planner {
    /// Its name.
    package static let name = "generic-garbage-collector"
    /// All kinds that are watched.
    package static let reads: [GroupVersionKind] = []

    static let foregroundFinalizer = "foregroundDeletion"
    static let orphanFinalizer = "orphan"
    /// The built-in kinds that live in no namespace.
    private static let clusterKinds = Set<GroupName>(
        BuiltInKinds.all.filter { !$0.isNamespaced }.map(\.groupVersionKind.groupKind))

    /// Makes a planner.
    package init() {}

    /// The object itself, its owners and its dependents.
    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        let owners = object.owners.compactMap { owner in
            owner.kind.flatMap { observed.watchedKind(for: $0) }
                .flatMap { observed[$0].object(uid: owner.uid)?.reference }
        }
        let dependents = observed.dependents(of: object).map(\.reference)
        // Most objects have no owner, and nothing to be done about them.
        let isConcerned =
            object.isTerminating || !object.owners.isEmpty || object.kind == .customResourceDefinition
        return (isConcerned ? [object.reference] : []) + owners + dependents
    }

    /// What becomes of an object because of its owners and dependents.
    package func plan(
        _ reference: ObjectReference, in observed: Observed, at now: WallTime
    ) -> Plan {
        guard let object = observed.object(reference) else { return Plan() }
        var plan = Plan()
        if object.isTerminating {
            if object.finalizers.contains(Self.orphanFinalizer) {
                orphanDependents(of: object, in: observed, at: now, &plan)
            } else if object.awaitsDependents {
                awaitDependents(of: object, in: observed, &plan)
            }
        } else if !object.owners.isEmpty {
            judgeOwners(of: object, in: observed, &plan)
        }
        if object.kind == .customResourceDefinition { forgetOwners(in: object, observed, &plan) }
        return plan
    }

    /// How an owner is, as its dependents see it.
    private enum Standing {
        case solid
        case gone
        /// It waits for its dependents to go.
        case waiting
        /// The cache is too old to say.
        case unknown
    }

    private func standing(
        of owner: OwnerReference, for object: Resource, in observed: Observed
    ) -> Standing {
        // Of a kind that nobody watches nothing is known, least of all that it is gone.
        guard let kind = owner.kind.flatMap({ observed.watchedKind(for: $0) }) else {
            return .solid
        }
        // What is the cluster's cannot belong to what lives in a namespace; Kubernetes leaves such
        // objects alone as well.
        let custom = observed.custom[kind.groupKind]
        let isNamespaced = custom?.isNamespaced ?? !Self.clusterKinds.contains(kind.groupKind)
        if object.namespace.isEmpty, isNamespaced { return .solid }
        if let found = observed[kind].object(uid: owner.uid),
            found.namespace.isEmpty || found.namespace == object.namespace
        {
            return found.isTerminating && found.awaitsDependents ? .waiting : .solid
        }
        // What the store holds and nobody can read is listed without a uid: it may be the owner.
        if observed[kind].object(uid: "") != nil { return .unknown }
        // Before the first list, at version 0, every owner would seem to be gone.
        var version = observed[kind].resourceVersion
        if custom != nil {
            // There may be a second definition of this kind, and the owner be one of its objects.
            version = min(version, observed[.customResourceDefinition].resourceVersion)
        }
        return version > 0 && version >= object.version ? .gone : .unknown
    }

    private func judgeOwners(of object: Resource, in observed: Observed, _ plan: inout Plan) {
        let remaining = remainingOwners(of: object, in: observed)
        guard remaining.count == object.owners.count else {
            return plan.append(Self.patchOwners(of: object, to: remaining.map(\.json)))
        }
        let standings = object.owners.map { standing(of: $0, for: object, in: observed) }
        if standings.contains(.unknown) { return plan.append(.requeue(afterSeconds: 1)) }
        warnOfForeignOwners(of: object, in: observed, &plan)
        if standings.contains(.solid) {
            let kept = zip(object.owners, standings).filter { $0.1 == .solid }.map(\.0.json)
            guard kept.count < standings.count else { return }
            return plan.append(Self.patchOwners(of: object, to: kept))
        }
        let dependents = observed.dependents(of: object)
        guard standings.contains(.waiting), !dependents.isEmpty else {
            // The object's own finalizer says what becomes of its dependents.
            let orphans: Bool = object.finalizers.contains(Self.orphanFinalizer)
            return plan.append(
                Self.deletion(of: object, orphans ? .orphan : object.awaitsDependents ? .foreground : .background))
        }
        if dependents.contains(where: { $0.isTerminating && $0.awaitsDependents }) {
            // They wait for each other in a circle: this one does not hold its owner up.
            let owners = object.owners.map { owner in
                var reference = MetaV1.OwnerReference(owner.json)
                if owner.blocksOwnerDeletion { reference.blockOwnerDeletion = false }
                return reference.json
            }
            if owners != object.owners.map(\.json) {
                return plan.append(Self.patchOwners(of: object, to: owners))
            }
        }
        plan.append(Self.deletion(of: object, .foreground))
    }

    /// An owner in another namespace counts as gone, or is ignored for a cluster-scoped object.
    private func warnOfForeignOwners(of object: Resource, in observed: Observed, _ plan: inout Plan) {
        for owner in object.owners {
            guard let kind = owner.kind.flatMap({ observed.watchedKind(for: $0) }),
                let found = observed[kind].object(uid: owner.uid), !found.namespace.isEmpty,
                found.namespace != object.namespace
            else { continue }
            plan.emit(
                .warning, "OwnerRefInvalidNamespace",
                "the owner \(kind.kind) \(owner.name) does not exist in namespace \"\(object.namespace)\"",
                about: object, by: Self.name)
        }
    }

    /// Only as it was judged: it may have got another owner since, or have been let go by the one
    /// that is gone.
    private static func deletion(
        of object: Resource, _ propagation: Action.Propagation
    ) -> Action {
        .delete(
            object.reference, uid: object.uid, propagation,
            resourceVersion: object.resourceVersion)
    }

    /// A deletion in the foreground ends when nothing holds it up any more. A dependent that no
    /// cache shows yet will have lost its owner when it does, and goes then.
    private func awaitDependents(of object: Resource, in observed: Observed, _ plan: inout Plan) {
        let isHeldUp = observed.dependents(of: object).contains { dependent in
            // What does not go with its owner must not hold it up either; see `standing`.
            if dependent.namespace.isEmpty, !object.namespace.isEmpty { return false }
            return dependent.owners.contains { $0.uid == object.uid && $0.blocksOwnerDeletion }
        }
        if !isHeldUp { removeFinalizer(Self.foregroundFinalizer, from: object, &plan) }
    }

    /// Waits for the caches: a dependent that they do not show would be taken for one that has
    /// lost its owner, and be deleted instead of kept.
    private func orphanDependents(
        of object: Resource, in observed: Observed, at now: WallTime, _ plan: inout Plan
    ) {
        let unread = observed.kindsBehind(object)
        if !unread.isEmpty {
            let first = entrustOrphans(of: object, among: unread, in: observed, at: now)
            guard first.actions.isEmpty else { return plan.append(first) }
        }
        // Changing what cannot be read might fail for ever; its definition sees to it.
        let dependents = observed.dependents(of: object).filter { !unread.contains($0.kind) }
        for dependent in dependents {
            let owners = dependent.owners.filter { $0.uid != object.uid }.map(\.json)
            plan.append(Self.patchOwners(of: dependent, to: owners))
        }
        if dependents.isEmpty { removeFinalizer(Self.orphanFinalizer, from: object, &plan) }
    }

    private static func patchOwners(of object: Resource, to owners: [JSON]) -> Action {
        .patch(
            object.reference,
            [
                "metadata": [
                    "ownerReferences": .array(owners),
                    "resourceVersion": .string(object.resourceVersion),
                ]
            ])
    }

    private func removeFinalizer(
        _ finalizer: String, from object: Resource, _ plan: inout Plan
    ) {
        let kept = object.finalizers.filter { $0 != finalizer }.map(JSON.string)
        plan.append(
            .patch(
                object.reference,
                [
                    "metadata": [
                        "finalizers": .array(kept),
                        "resourceVersion": .string(object.resourceVersion),
                    ]
                ]))
    }
}

extension Resource {
    /// Whether its deletion waits for its dependents.
    fileprivate var awaitsDependents: Bool {
        finalizers.contains(GarbageCollector.foregroundFinalizer)
    }
}

extension Observed {
    /// All objects that name an object as an owner.
    fileprivate func dependents(of object: Resource) -> [Resource] {
        owned(by: object.uid)
    }

    /// The kinds of which an object may have had dependents, when it became what it is, that are
    /// not known and would go with it.
    fileprivate func kindsBehind(_ object: Resource) -> [GroupVersionKind] {
        kinds.filter { kind in
            // What is the cluster's never goes with an owner in a namespace; see `standing`.
            let isOfCluster = custom[kind.groupKind]?.isNamespaced == false
            if isOfCluster, !object.namespace.isEmpty { return false }
            return self[kind].resourceVersion < object.version
        }
    }
}
