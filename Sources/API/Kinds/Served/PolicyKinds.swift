internal import Objects
package import ResourceModel

/// Kinds that limit, rank or scale workloads.
extension KindDefinition {
    package static let limitRange: KindDefinition = KindDefinition(
        "core.v1.LimitRange", columns: [.createdAt], strategy: Strategy(allowsCreateOnUpdate: true))

    package static let resourceQuota: KindDefinition = KindDefinition(
        "core.v1.ResourceQuota",
        columns: [
            .shown("Request", "Used and allowed requests and counts.") {
                $0.usage(ofLimits: false)
            },
            .shown("Limit", "Used and allowed limits.") { $0.usage(ofLimits: true) },
            .age,
        ],
        strategy: Strategy(validate: { object, old in
            guard let old, object["spec"]["scopes"] != old["spec"]["scopes"] else {
                return Findings.collect { $0.quotaScopes(object["spec"]) }
            }
            return [.immutable("spec.scopes", object["spec"]["scopes"] ?? .null)]
        }))

    package static let priorityClass: KindDefinition = KindDefinition(
        "scheduling.v1.PriorityClass",
        columns: [
            .number("Value", at: "value", "The priority of its pods."),
            .flag("Global-Default", at: "globalDefault", "Whether pods without a class get it."),
            .age,
            .text("PreemptionPolicy", at: "preemptionPolicy", "Whether its pods preempt others."),
        ],
        strategy: Strategy(validate: { object, _ in Findings.collect { $0.priority(object) } }))

    package static let podDisruptionBudget: KindDefinition = KindDefinition(
        "policy.v1.PodDisruptionBudget",
        columns: [
            .scalar(
                "Min Available", at: "spec.minAvailable", absent: "N/A",
                "Pods that must stay available."),
            .scalar(
                "Max Unavailable", at: "spec.maxUnavailable", absent: "N/A",
                "Pods that may be unavailable."),
            .number(
                "Allowed Disruptions", at: "status.disruptionsAllowed", "Evictions allowed now."),
            .age,
        ],
        strategy: Strategy(
            prepareForCreate: {
                $0["status"] = [
                    "disruptionsAllowed": 0, "currentHealthy": 0, "desiredHealthy": 0,
                    "expectedPods": 0,
                ]
            }, allowsUnconditionalUpdate: false, nameIsPathSegment: true))

    package static let horizontalPodAutoscaler: KindDefinition = KindDefinition(
        "autoscaling.v2.HorizontalPodAutoscaler",
        columns: [
            .shown("Reference", "The workload that it scales.") { object in
                let target: AutoscalingV2.CrossVersionObjectReference =
                    AutoscalingV2.HorizontalPodAutoscaler(object).spec.scaleTargetRef
                return target.kind + "/" + target.name
            },
            .shown("Targets", "Current and target values of its metrics.") { $0.metricsText },
            .scalar("MinPods", at: "spec.minReplicas", absent: "<unset>", "The lower bound."),
            .number("MaxPods", type: "string", at: "spec.maxReplicas", "The upper bound."),
            .number("Replicas", type: "string", at: "status.currentReplicas", "Current replicas."),
            .age,
        ],
        strategy: Strategy(prepareForCreate: { $0["status"] = ["desiredReplicas": 0] }))

    package static let runtimeClass: KindDefinition = KindDefinition(
        "node.v1.RuntimeClass",
        columns: [.text("Handler", at: "handler", "The CRI runtime handler."), .age],
        strategy: Strategy(allowsCreateOnUpdate: true, allowsUnconditionalUpdate: false))
}

extension Findings {
    fileprivate mutating func priority(_ object: JSON) {
        let system: [String: Int64] = [
            "system-cluster-critical": 2_000_000_000, "system-node-critical": 2_000_001_000,
        ]
        let (name, value): (String, Int64) = (
            Resource(object).name, Int64(SchedulingV1.PriorityClass(object).value)
        )
        if name.hasPrefix("system-") {
            guard system[name] != value else { return }
            forbidden(
                "metadata.name",
                "priority class names with 'system-' prefix are reserved for system use only")
        } else if value > 1_000_000_000 {
            forbidden("value", "maximum allowed value of a user defined priority is 1000000000")
        }
    }
}

extension JSON {
    fileprivate func usage(ofLimits: Bool) -> String {
        self["status"]["hard"].entries.filter { $0.name.hasPrefix("limits.") == ofLimits }
            .map {
                "\($0.name): \(self["status"]["used"][$0.name].stringValue ?? "0")/\($0.value.stringValue ?? "")"
            }
            .sorted().joined(separator: ", ")
    }

    fileprivate var metricsText: String {
        func source(_ metric: JSON?) -> JSON? { metric.entries.first { $0.name != "type" }?.value }
        func amount(_ value: JSON?) -> String {
            value["averageUtilization"].integerValue.map { "\($0)%" }
                ?? (value["averageValue"] ?? value["value"]).stringValue ?? "<unknown>"
        }
        let texts: [String] = self["spec"]["metrics"].list.enumerated().map { index, metric in
            let name: String = source(metric)["name"].stringValue.map { $0 + ": " } ?? ""
            let current: JSON? = source(self["status"]["currentMetrics"][index])["current"]
            return name + amount(current) + "/" + amount(source(metric)["target"])
        }
        let shown: String = texts.prefix(2).joined(separator: ", ")
        return texts.count > 2 ? "\(shown) + \(texts.count - 2) more..." : shown
    }
}
