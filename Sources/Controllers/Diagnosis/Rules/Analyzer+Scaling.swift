internal import Objects
internal import ResourceModel

/// Autoscalers that cannot scale, and disruption budgets that protect nothing or block a drain.
extension Analyzer {
    func checkAutoscalers() {
        for autoscaler in snapshot.all(AutoscalingV2.HorizontalPodAutoscaler.self) {
            let id = ObjectID(autoscaler)
            let target: ObjectID = id.sibling(
                autoscaler.spec.scaleTargetRef.kind, autoscaler.spec.scaleTargetRef.name)
            if Workload.kinds.contains(target.kind) {
                // No request fails because of an autoscaler that has nothing to scale.
                let found: Resource? = require(target, for: id, fields: ["scaleTargetRef"]) {
                    $0.isLatent = true
                }
                guard let found, !Workload(found).isIdle else { continue }
                // A LimitRange can give pods the requests that their template lacks.
                if objects("LimitRange", in: id.namespace).isEmpty,
                    let problem = Self.missingRequest(autoscaler, Workload(found))
                {
                    var finding = Finding(id, .missingRequests, "cannot scale: " + problem)
                    finding.suspects.append(Suspect(target, ["resources"]))
                    finding.nextCommand = "keelson edit " + target.arguments
                    finding.isLatent = true
                    report(finding)
                    continue
                }
            }
            guard
                let failure = autoscaler.condition("AbleToScale", is: "False")
                    ?? autoscaler.condition("ScalingActive", is: "False"),
                failure.reason != "ScalingDisabled",
                // New pods have no metrics yet.
                failure.reason == "FailedGetScale" || failure.message.contains("missing request")
                    || age(failure.lastTransitionTime) > 2 * Grace.readiness
            else { continue }
            var finding = Finding(
                id, Finding.ReportedReason(rawValue: failure.reason),
                "cannot scale".detailed(failure.message))
            finding.explainedBy = [target]
            finding.isLatent = true
            report(finding)
        }
    }

    private static func missingRequest(
        _ autoscaler: AutoscalingV2.HorizontalPodAutoscaler, _ target: Workload
    ) -> String? {
        let spec: PodSpec = target.template.spec
        for metric in autoscaler.spec.metrics.compactMap(\.resource)
        where metric.target.type == "Utilization" && !spec.hasPodLevelResources {
            // A request defaults to the limit.
            for container in spec.longRunningContainers
            where !container.resources.requests.has(metric.name)
                && !container.resources.limits.has(metric.name)
            {
                return
                    "container \(container.name) of \(target.id.shortName) has no \(metric.name) request"
            }
        }
        return nil
    }

    func checkBudgets() {
        let cordoned = Set(snapshot.all(Node.self).filter(\.spec.unschedulable).map(\.name))
        for budget in snapshot.all(PolicyV1.PodDisruptionBudget.self) {
            guard let selector = budget.spec.selector else { continue }
            let id = ObjectID(budget)
            let covered: [LabelIndex.Entry] = labelIndex.entries(
                in: id.namespace, with: selector.matchLabels
            ).filter { selector.selects($0.labels) }
            let status: PolicyV1.PodDisruptionBudgetStatus = budget.status
            var finding: Finding
            if covered.isEmpty, budget.controller == nil {
                finding = selectsNothing(id, selector.matchLabels)
            } else if status.expectedPods > 0, status.desiredHealthy >= status.expectedPods,
                let node = covered.flatMap({ $0.group?.nodes ?? [] }).first(
                    where: cordoned.contains)
            {
                finding = Finding(
                    id, .blocksDrain,
                    "never allows an eviction, so the cordoned node \(node) cannot be drained")
                finding.evidence = [
                    "it needs \(status.desiredHealthy) of \(status.expectedPods) pods"
                ]
            } else {
                continue
            }
            finding.isLatent = true
            report(finding)
        }
    }
}
