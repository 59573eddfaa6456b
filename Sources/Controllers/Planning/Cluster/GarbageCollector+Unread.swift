import ResourceModel

/// Owners that go without their dependents while some custom resources cannot be read. What would
/// be their orphan there must not be taken for garbage later, so the definition of these resources
/// remembers the owner, in an annotation, until they have been read.
extension GarbageCollector {
    /// For so long a deletion with orphans waits for custom resources to be read.
    static let unreadSecondsMax: Int64 = 60
    /// Seconds between two looks at whether a definition can forget its owners.
    private static let forgetSeconds: Int64 = 60
    /// What these annotations begin with; the owner's uid follows.
    private static let departedPrefix = "departed-owner.keelson.dev/"

    /// What has to be done before an owner can go though the objects of some kinds are not known:
    /// nothing once the definitions of all of them remember it.
    func entrustOrphans(
        of object: Resource, among kinds: [GroupVersionKind], in observed: Observed,
        at now: WallTime
    ) -> Plan {
        var plan = Plan()
        let definitions = kinds.compactMap { observed.definition(of: $0) }
        let start = WallTime(object.metadata["deletionTimestamp"]) ?? now
        // The server's own kinds have no definition. Without them nothing works anyway.
        guard definitions.count == kinds.count, now.seconds(since: start) >= Self.unreadSecondsMax
        else {
            plan.append(.requeue(afterSeconds: 1))
            return plan
        }
        let annotation = Self.departedPrefix + object.uid
        for definition in definitions where definition.annotation(annotation) == nil {
            let owner = JSON.string(object.reference.description)
            plan.append(Self.annotate(definition, [annotation: owner]))
            plan.emit(
                .warning, "OrphansUnread",
                "\(definition.name) cannot be read; its dependents are orphaned once it can be",
                about: object, by: Self.name)
        }
        return plan
    }

    /// The owners of an object but for those that have let it go when nobody could read it.
    func remainingOwners(of object: Resource, in observed: Observed) -> [OwnerReference] {
        guard let definition = observed.definition(of: object.kind) else { return object.owners }
        return object.owners.filter {
            definition.annotation(Self.departedPrefix + $0.uid) == nil
        }
    }

    /// Lets a definition forget the owners that none of its objects names any more.
    func forgetOwners(in definition: Resource, _ observed: Observed, _ plan: inout Plan) {
        let members = definition.metadata["annotations"].objectValue?.members ?? []
        let names = members.map(\.name).filter { $0.hasPrefix(Self.departedPrefix) }
        guard !names.isEmpty else { return }
        plan.append(.requeue(afterSeconds: Self.forgetSeconds))
        let custom = observed.custom.values.first { $0.definition == definition.uid }
        guard let custom, observed[custom.kind].resourceVersion >= definition.version else {
            return
        }
        var forgotten = JSON.emptyObject
        for name in names {
            let uid = String(name.dropFirst(Self.departedPrefix.count))
            if observed[custom.kind].owned(by: uid).isEmpty { forgotten[name] = JSON.null }
        }
        if forgotten != .emptyObject { plan.append(Self.annotate(definition, forgotten)) }
    }

    /// Names no version: each owner has an annotation of its own.
    private static func annotate(_ definition: Resource, _ annotations: JSON) -> Action {
        .patch(
            definition.reference,
            ["metadata": ["uid": .string(definition.uid), "annotations": annotations]])
    }
}

extension Observed {
    /// The definition of custom resources; nil for other kinds.
    fileprivate func definition(of kind: GroupVersionKind) -> Resource? {
        custom[kind.groupKind].flatMap {
            self[.customResourceDefinition].object(uid: $0.definition)
        }
    }
}
