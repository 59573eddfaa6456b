internal import APIClient
internal import Planning
package import ResourceModel

/// Shows a write that the API has refused on the object that it was planned for, since a log line
/// reaches only the administrator. The status is a plan's last write, so the plan cannot do that.
extension ControllerLoop {
    private static let condition: String = "Reconciled"
    private static let reason: String = "WriteRefused"
    private static let namespaces: GroupVersionKind = GroupVersionKind(
        group: "", version: "v1", kind: "Namespace")

    /// Turns it on: an Event for an object of any kind, and for these kinds a condition.
    package func showRefusals(inStatusOf kinds: Set<GroupVersionKind>) { refusalKinds = kinds }

    func show(_ failure: APIFailure, for work: Work, by planner: String) async {
        // The others pass by themselves, or are the controller's own problem.
        guard let kinds = refusalKinds, [400, 403, 413, 422].contains(failure.code), mayWrite(),
            let object = observed.object(work.key), !object.isTerminating,
            observed[Self.namespaces][ObjectKey("", object.namespace)]?.isTerminating != true
        else { return }
        await events.tell(
            EventNote(
                about: work.key, uid: object.uid, type: .warning, reason: Self.reason,
                message: failure.message, component: planner))
        // Once, or a planner that drops the condition would be woken by it for ever.
        guard kinds.contains(object.kind), !shownRefusals.contains(work) else { return }
        var conditions: Conditions = Conditions(object)
        conditions.set(Self.condition, "False", Self.reason, failure.message, at: clockwork.wall())
        if await write(conditions, to: object, by: planner) { shownRefusals.insert(work) }
    }

    /// Called when a plan has gone through.
    /// - Returns: false if it has to be tried again.
    func clearRefusal(for work: Work, by planner: String) async -> Bool {
        shownRefusals.remove(work)
        guard refusalKinds?.contains(work.key.kind) == true, let object = observed.object(work.key)
        else { return true }
        var conditions: Conditions = Conditions(object)
        guard conditions.condition(Self.condition)?.reason == Self.reason,
            !failures.keys.contains(where: { $0.key == work.key }), mayWrite()
        else { return true }
        conditions.remove(Self.condition)
        return await write(conditions, to: object, by: planner)
    }

    private func write(_ conditions: Conditions, to object: Resource, by planner: String) async
        -> Bool
    {
        var status: JSON = object.json["status"] ?? .emptyObject
        status["conditions"] = conditions.list.isEmpty ? nil : conditions.json
        let action: Action = .updateStatus(
            object.reference, status: status, resourceVersion: object.resourceVersion)
        // The key is planned again in any case.
        return
            (try? await PlanPerformer(client.asManager(planner)).perform(action, on: object.json))
            != nil
    }
}
