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
        let reportingKinds: Set<String>
    }

    struct Observation: Sendable {
        /// Of all but the status, so that a controller's reports cause no comparison.
        let digest: Bytes
        let version: Int64
        let health: MemberHealth
        /// Whether its controller is still replacing the pods of an earlier version.
        let isRollingOut: Bool
    }

    nonisolated func observation(of object: JSON, _ reportingKinds: Set<String>) -> Observation {
        var content: JSON = object
        for field in ["apiVersion", "kind", "status"] { content[field] = nil }
        for field in ["resourceVersion", "managedFields"] { content["metadata"][field] = nil }
        content["metadata"]?["annotations"]?["deployment.kubernetes.io/revision"] = nil
        return Observation(
            digest: Digest.sha256(content.encoded),
            version: Int64(Resource(object).resourceVersion) ?? 0,
            health: MemberHealth(object, rules: controller.rules, reportingKinds: reportingKinds),
            isRollingOut: !MemberHealth.isAnswered(object)
                || MemberHealth.outdatedPods(of: object) != nil)
    }

    func updateWatches() {
        let objects: [MemberID: DeclaredObject] = enforced.commit.objects
        let plan = WatchPlan(
            kinds: Set(objects.values.map(\.kind)),
            scope: MemberScope(set, Inventory(of: Array(objects.keys))),
            reportingKinds: enforced.commit.reportingKinds)
        guard plan != watchPlan else { return }
        watchPlan = plan
        observed = [:]
        watchPlans.continuation.yield(plan)
    }

    nonisolated func watch(_ plan: WatchPlan) async {
        await withDiscardingTaskGroup { group in
            for kind in plan.kinds { group.addTask { await self.watch(kind, plan) } }
        }
    }

    private nonisolated func watch(_ kind: MemberKind, _ plan: WatchPlan) async {
        let scope: MemberScope = plan.scope
        let client: ObjectClient = controller.client
        await Reflector(kind.type, clockwork: .ofMachine, log: controller.log).run {
            () async throws(APIFailure) in
            let list = try await client.list(target: scope.target(kind), of: kind.type) {
                (MemberID($0), observation(of: $0, plan.reportingKinds))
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
                await note(MemberID(object), observation(of: object, plan.reportingKinds))
            case .deleted(let object): await note(MemberID(object), nil)
            case .bookmark: break
            }
        }
    }

    /// The failure of a Job is remembered, since its TTL may delete it.
    private func noteVerdict(_ id: MemberID, _ seen: Observation) {
        guard id.isJob, enforced.commit.objects[id] != nil, let compared = enforced.compared[id],
            seen.version >= compared.version,
            set.status.currentRevision?.state != .ready
        else { return }
        if case .failed = seen.health {
            set.status.updateCurrent { if $0.failedJob.isEmpty { $0.failedJob = id.description } }
        } else if seen.health.obstacle == nil,
            set.status.currentRevision?.failedJob == id.description
        {
            set.status.updateCurrent { $0.failedJob = "" }
        }
    }

    private func replace(_ groupKind: String, with found: [MemberID: Observation]) {
        observed = observed.filter { $0.key.groupKind != groupKind }.merging(found) { $1 }
        for (id, observation) in found { noteVerdict(id, observation) }
        enforced.dirty.formUnion(enforced.commit.objects.keys.filter { $0.groupKind == groupKind })
        wakeups.send()
    }

    private func note(_ id: MemberID, _ new: Observation?) {
        let old: Observation? = exchange(&observed[id], with: new)
        if let new { noteVerdict(id, new) }
        if enforced.commit.objects[id] != nil {
            guard
                new == nil || old?.digest != new?.digest || old?.health != new?.health
                    || new?.health.obstacle != nil
            else { return }
            enforced.dirty.insert(id)
            if let new, let object = enforced.commit.objects[id], !set.spec.ignoresHealth(of: id),
                enforced.commit.weigh(new.health, of: object).obstacle != nil
            {
                enforced.trial.judge.noteSetback()
            }
        } else if old == nil && new != nil && set.spec.correctsDrift
            || new == nil && !enforced.kept.isEmpty
        {
            // A pruned object has come back, or one that was kept is gone.
            enforced.needsPrune = true
        }
        wakeups.send()
    }
}
