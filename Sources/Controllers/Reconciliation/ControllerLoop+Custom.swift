internal import APIClient
internal import Planning
internal import ResourceModel

/// Custom resources are watched as their definitions come and go. Nothing waits for their first
/// lists: planners see by the version of a cache whether it can be relied on.
extension ControllerLoop {
    /// Takes in what the cache of the definitions shows.
    func heedDefinitions(haveChanged: Bool) {
        if haveChanged {
            let definitions = observed[.customResourceDefinition].all
            let taken = Set(kinds.map(\.groupKind))
            let added = custom.follow(definitions, besides: taken, in: &observed)
            let resources = observed.custom.values.map { ($0.kind, $0.resource) }
            client = givenClient.knowing(Dictionary(resources, uniquingKeysWith: { first, _ in first }))
            readers = [:]
            enqueueDependents(of: added)
            for definition in definitions where definition.hasLostItsObjects {
                heedEnd(of: definition)
            }
        }
        custom.advance(in: &observed)
    }

    /// The objects of a definition are gone, and nobody can make new ones. Their own watch may have
    /// broken before it told of the last ones, and is refused from now on.
    private func heedEnd(of definition: Resource) {
        let ending = observed.custom.values.first { $0.definition == definition.uid }
        guard let kind = ending?.kind else { return }
        learn(.list([], resourceVersion: definition.version), kind)
    }

    /// Owners of which nothing was known may turn out to be gone.
    private func enqueueDependents(of added: Set<GroupName>) {
        // At the start everything is queued anyway.
        guard !added.isEmpty, unlisted.isEmpty else { return }
        for kind in observed.kinds {
            for object in observed[kind].all {
                let owners = object.owners.compactMap { $0.kind?.groupKind }
                if !added.isDisjoint(with: owners) { enqueue(object) }
            }
        }
    }

    /// Keeps a cache of custom resources until their definition is gone.
    func follow(_ watch: CustomWatches.Watch) async {
        var informer = Informer(
            client, watch.kind, clockwork: clockwork, log: log,
            isServed: { await self.isServed(watch) })
        informer.filter = .custom(
            replicasPath: observed.custom[watch.name]?.replicasPath, isOwnershipEnough: unreadKinds != nil)
        await informer.run { await self.learn($0, of: watch) }
        custom.end(watch, in: &observed)
    }

    private func isServed(_ watch: CustomWatches.Watch) -> Bool { custom.isServed(watch) }

    private func learn(_ news: Informer.News, of watch: CustomWatches.Watch) {
        guard custom.isCurrent(watch) else { return }
        learn(news, watch.kind)
    }
}

extension Resource {
    /// Whether a definition that is to be deleted says that none of its objects is left.
    fileprivate var hasLostItsObjects: Bool {
        guard isTerminating else { return false }
        let conditions = json.value(at: "status.conditions").arrayValue ?? []
        return conditions.contains { $0["reason"] == "InstanceDeletionCompleted" }
    }
}
