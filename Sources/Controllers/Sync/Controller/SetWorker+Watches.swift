internal import APIClient
internal import HostSystem
internal import Logging
internal import Objects
internal import Primitives
internal import Reconciliation
internal import ResourceModel
internal import SyncPlanning

/// Watches the set's objects. Of each it keeps only a digest and its health.
extension SetWorker {
    struct WatchPlan: Equatable, Sendable {
        let kinds: Set<MemberKind>
        let scope: MemberScope
    }

    struct Observation: Sendable {
        /// Of all but the status, so that a controller's reports cause no comparison.
        let digest: Bytes
        let version: Int64
        let health: MemberHealth
    }

    nonisolated func observation(of object: JSON) -> Observation {
        var content: JSON = object
        for field in ["apiVersion", "kind", "status"] { content[field] = nil }
        for field in ["resourceVersion", "managedFields"] { content["metadata"][field] = nil }
        content["metadata"]?["annotations"]?["deployment.kubernetes.io/revision"] = nil
        return Observation(
            digest: Digest.sha256(content.encoded),
            version: Int64(Resource(object).resourceVersion) ?? 0,
            health: MemberHealth(object, rules: controller.rules))
    }

    func updateWatches() {
        let objects: [MemberID: DeclaredObject] = enforced.commit.objects
        let plan = WatchPlan(
            kinds: Set(objects.values.map(\.kind)),
            scope: MemberScope(set, Inventory(of: Array(objects.keys))))
        guard plan != watchPlan else { return }
        watchPlan = plan
        observed = [:]
        watchPlans.continuation.yield(plan)
    }

    nonisolated func watch(_ plan: WatchPlan) async {
        await withDiscardingTaskGroup { group in
            for kind in plan.kinds { group.addTask { await self.watch(kind, plan.scope) } }
        }
    }

    private nonisolated func watch(_ kind: MemberKind, _ scope: MemberScope) async {
        let client: ObjectClient = controller.client
        await Reflector(kind.type, clockwork: .ofMachine, log: controller.log).run {
            () async throws(APIFailure) in
            let list = try await client.list(target: scope.target(kind), of: kind.type) {
                (MemberID($0), observation(of: $0))
            }
            await replace(kind.groupKind, with: Dictionary(list.objects) { $1 })
            return list.resourceVersion
        } watch: { (version) async throws(APIFailure) in
            ObjectWatch(
                try await client.stream(
                    scope.target(
                        kind, "watch=true&allowWatchBookmarks=true&resourceVersion=\(version)")))
        } tell: { event in
            switch event {
            case .added(let object), .modified(let object):
                await note(MemberID(object), observation(of: object))
            case .deleted(let object): await note(MemberID(object), nil)
            case .bookmark: break
            }
        }
    }

    private func replace(_ groupKind: String, with found: [MemberID: Observation]) {
        observed = observed.filter { $0.key.groupKind != groupKind }.merging(found) { $1 }
        enforced.dirty.formUnion(enforced.commit.objects.keys.filter { $0.groupKind == groupKind })
        wakeups.send()
    }

    private func note(_ id: MemberID, _ new: Observation?) {
        let old: Observation? = exchange(&observed[id], with: new)
        if enforced.commit.objects[id] != nil {
            guard
                new == nil || old?.digest != new?.digest || old?.health != new?.health
                    || new?.health.obstacle != nil
            else { return }
            enforced.dirty.insert(id)
            if new?.health.obstacle != nil { enforced.trial.readySince = nil }
        } else if old == nil && new != nil && set.spec.correctsDrift
            || new == nil && !enforced.kept.isEmpty
        {
            // A pruned object has come back, or one that was kept is gone.
            enforced.needsPrune = true
        }
        wakeups.send()
    }
}
