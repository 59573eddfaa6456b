internal import Objects
internal import ResourceModel

extension Describer {
    mutating func writeAutoscaler() {
        let autoscaler = AutoscalingV2.HorizontalPodAutoscaler(object)
        let spec: AutoscalingV2.HorizontalPodAutoscalerSpec = autoscaler.spec
        let status: AutoscalingV2.HorizontalPodAutoscalerStatus = autoscaler.status
        writeName()
        writeLabelsAndAnnotations()
        pair(0, "CreationTimestamp", time(autoscaler.creation.json))
        pair(0, "Reference", "\(spec.scaleTargetRef.kind)/\(spec.scaleTargetRef.name)")
        pair(0, "Metrics", "( current / target )")
        for (index, metric) in spec.metrics.enumerated() {
            write(metric, status.currentMetrics.dropFirst(index).first)
        }
        pair(0, "Min replicas", spec.minReplicas.map { "\($0)" } ?? "<unset>")
        pair(0, "Max replicas", "\(spec.maxReplicas)")
        if let behavior = spec.behavior {
            line(0, "Behavior:")
            if let rules = behavior.scaleUp { write(rules, title: "Scale Up:") }
            if let rules = behavior.scaleDown { write(rules, title: "Scale Down:") }
        }
        pair(
            0, spec.scaleTargetRef.kind + " pods",
            "\(status.currentReplicas) current / \(status.desiredReplicas) desired")
        guard !status.conditions.isEmpty else { return }
        line(0, "Conditions:")
        table(
            1, ["Type", "Status", "Reason", "Message"],
            status.conditions.map { [$0.type, $0.status, $0.reason, $0.message] })
    }

    private mutating func write(
        _ metric: AutoscalingV2.MetricSpec, _ status: AutoscalingV2.MetricStatus?
    ) {
        func kind(of target: AutoscalingV2.MetricTarget) -> String {
            target.averageValue == nil ? "(target value)" : "(target average value)"
        }
        if let source = metric.resource {
            write("resource \(source.name) on pods", source.target, status?.resource?.current)
        } else if let source = metric.containerResource {
            write(
                "resource \(source.name) of container \(GoText.quoted(source.container)) on pods",
                source.target, status?.containerResource?.current)
        } else if let source = metric.pods {
            write(
                GoText.quoted(source.metric.name) + " on pods", source.target, status?.pods?.current
            )
        } else if let source = metric.object {
            let subject: String = "\(source.describedObject.kind)/\(source.describedObject.name)"
            write(
                "\(GoText.quoted(source.metric.name)) on \(subject) \(kind(of: source.target))",
                source.target, status?.object?.current)
        } else if let source = metric.external {
            write(
                "\(GoText.quoted(source.metric.name)) \(kind(of: source.target))", source.target,
                status?.external?.current)
        } else {
            line(1, "<unknown metric type \(GoText.quoted(metric.type))>")
        }
    }

    private mutating func write(
        _ title: String, _ target: AutoscalingV2.MetricTarget,
        _ current: AutoscalingV2.MetricValueStatus?
    ) {
        if let wanted = target.averageValue ?? target.value {
            let value: Quantity? =
                target.averageValue == nil ? current?.value : current?.averageValue
            return pair(1, title, "\(value?.description ?? "<unknown>") / \(wanted)")
        }
        let share: String? = current?.averageUtilization.map {
            "\($0)% (\(current?.averageValue?.description ?? "<nil>"))"
        }
        let wanted: String = target.averageUtilization.map { "\($0)%" } ?? "<auto>"
        pair(1, title + "  (as a percentage of request)", "\(share ?? "<unknown>") / \(wanted)")
    }

    private mutating func write(_ rules: AutoscalingV2.HPAScalingRules, title: String) {
        line(1, title)
        if let window = rules.stabilizationWindowSeconds {
            line(2, "Stabilization Window: \(window.count) seconds")
        }
        guard !rules.policies.isEmpty else { return }
        line(2, "Select Policy: " + (rules.selectPolicy ?? "Max"))
        line(2, "Policies:")
        for policy in rules.policies {
            cells(
                3,
                [
                    "- Type: " + policy.type, "Value: \(policy.value)",
                    "Period: \(policy.periodSeconds.count) seconds",
                ])
        }
    }
}
