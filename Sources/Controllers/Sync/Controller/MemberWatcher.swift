internal import APIClient
internal import Logging
internal import Objects
internal import Reconciliation
internal import ResourceModel
internal import SyncPlanning

/// Watches the objects of a set, and reports of each only a digest and its health.
struct MemberWatcher: Sendable {
    private let plan: WatchPlan
    private let scope: MemberScope
    private let controller: SyncController
    private let inbox: SetInbox

    init(_ plan: WatchPlan, of set: ManifestSet, _ controller: SyncController, inbox: SetInbox) {
        (self.plan, self.controller, self.inbox) = (plan, controller, inbox)
        scope = MemberScope(set, namespace: plan.namespace)
    }

    /// Runs until it is cancelled.
    func run() async {
        await withDiscardingTaskGroup { group in
            for kind in plan.kinds { group.addTask { await watch(kind) } }
        }
    }

    private func watch(_ kind: MemberKind) async {
        let client: ObjectClient = controller.client
        await Reflector(kind.type, clockwork: controller.clock, log: controller.log).run {
            () async throws(APIFailure) in
            let list = try await client.list(target: scope.target(kind), of: kind.type) {
                (MemberID($0), observation(of: $0))
            }
            await post(.listed(groupKind: kind.groupKind, Dictionary(list.objects) { $1 }))
            return list.resourceVersion
        } watch: { (version) async throws(APIFailure) in
            ObjectWatch(
                try await client.stream(
                    scope.target(
                        kind, "watch=true&allowWatchBookmarks=true&resourceVersion=\(version)")))
        } tell: { event in
            switch event {
            case .added(let object), .modified(let object):
                await post(.observed(MemberID(object), observation(of: object)))
            case .deleted(let object): await post(.observed(MemberID(object), nil))
            case .bookmark: break
            }
        }
    }

    private func observation(of object: JSON) -> Observation {
        Observation(object, rules: controller.rules, reportingKinds: plan.reportingKinds)
    }

    private func post(_ event: SetEvent) async {
        while inbox.isFull, !Task.isCancelled { await controller.clock.pause(milliseconds: 50) }
        if !Task.isCancelled { inbox.post(event) }
    }
}
