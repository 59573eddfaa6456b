package import ResourceModel

/// Keeps the condition `Unused` of bound claims, whose transition time says since when no pod has needed one.
package struct ClaimUsagePlanner: Planner {
    package static let name: String = "persistentvolumeclaim-protection-controller"
    package static let reads: [GroupVersionKind] = [.persistentVolumeClaim, .pod]

    package init() {}

    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        guard object.kind == .pod else { return [object.reference] }
        let isUser: Bool = observed[.pod].object(uid: object.uid) != nil && !Pod(object).isFinished
        // A plan reads all pods of the namespace, so most changes of a pod must not cause one.
        return Pod(object).claims.filter {
            !isUser
                || Conditions(of: observed.object($0)?.json).condition("Unused")?.status != "False"
        }
    }

    package func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan
    {
        var plan = Plan()
        guard let claim = observed.object(reference).map({ VolumeClaim($0.json) }),
            claim.phase == "Bound", !claim.isTerminating
        else { return plan }
        var conditions = Conditions(claim)
        if observed.pods(using: claim).allSatisfy(\.isFinished) {
            conditions.set("Unused", "True", "NoPodsUsingPVC", "No pod uses this claim", at: now)
        } else {
            conditions.set("Unused", "False", "PodUsingPVC", "A pod uses this claim", at: now)
        }
        plan.updateStatus(of: claim, to: conditions.status(of: claim))
        return plan
    }
}
