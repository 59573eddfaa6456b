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
            let spec: CoreV1.ResourceQuotaSpec = CoreV1.ResourceQuota(object).spec
            guard let old, spec.scopes != CoreV1.ResourceQuota(old).spec.scopes else {
                return Findings.collect { $0.quotaScopes(spec.json) }
            }
            return [.immutable("spec.scopes", spec[raw: \.scopes] ?? .null)]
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
        strategy: Strategy(prepareForCreate: {
            $0[as: AutoscalingV2.HorizontalPodAutoscaler.self].status = .with {
                $0.desiredReplicas = 0
            }
        }))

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
        let status: CoreV1.ResourceQuotaStatus = CoreV1.ResourceQuota(self).status
        let used = StringMap(status[raw: \.used] ?? .null)
        return StringMap(status[raw: \.hard] ?? .null).entries.filter {
            $0.key.hasPrefix("limits.") == ofLimits
        }
        .map {
            "\($0.key): \(used[$0.key] ?? "0")/\($0.value)"
        }
        .sorted().joined(separator: ", ")
    }

    fileprivate var metricsText: String {
        // Every type of source has the fields `target` and `current` of a resource's.
        func source(_ metric: JSON?) -> JSON {
            metric.entries.first { $0.name != "type" }?.value ?? .null
        }
        func amount(_ value: AutoscalingV2.MetricValueStatus) -> String {
            value.averageUtilization.map { "\($0)%" } ?? (value.averageValue ?? value.value)?
                .description ?? "<unknown>"
        }
        let autoscaler = AutoscalingV2.HorizontalPodAutoscaler(self)
        let texts: [String] = autoscaler.spec.metrics.enumerated().map { index, metric in
            let wanted = AutoscalingV2.ResourceMetricSource(source(metric.json))
            let seen = AutoscalingV2.ResourceMetricStatus(
                source(autoscaler.status.currentMetrics.dropFirst(index).first?.json))
            return (wanted.name.isEmpty ? "" : wanted.name + ": ") + amount(seen.current) + "/"
                + amount(.init(wanted.target.json))
        }
        let shown: String = texts.prefix(2).joined(separator: ", ")
        return texts.count > 2 ? "\(shown) + \(texts.count - 2) more..." : shown
    }
}
