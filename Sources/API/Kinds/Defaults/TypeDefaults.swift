internal import Objects
import ResourceModel

typealias TypeDefault = @Sendable (_ value: inout JSON) -> Void

/// Defaults that depend on other fields, by type. They run before those of the type's own fields'
/// types, so an object that is added here is filled in too.
let typeDefaults: [String: TypeDefault] = [
    "core.v1.ResourceRequirements": { $0.roundQuantities(in: ["limits", "requests"]) },
    "core.v1.VolumeResourceRequirements": { $0.roundQuantities(in: ["limits", "requests"]) },
    "core.v1.ResourceQuotaSpec": { $0.roundQuantities(in: ["hard"]) },
    "core.v1.LimitRangeItem": viewed { (item: inout CoreV1.LimitRangeItem) in
        guard item.type == "Container" else { return }
        item.fill(\.default, from: \.max)
        item.fill(\.defaultRequest, from: \.default)
        item.fill(\.defaultRequest, from: \.min)
    },
    "core.v1.NodeSpec": viewed { (spec: inout NodeSpec) in
        if !spec.podCIDR.isEmpty, spec.podCIDRs.first != spec.podCIDR {
            spec.podCIDRs = [spec.podCIDR]
        }
        if let first = spec.podCIDRs.first { spec.podCIDR = first }
        spec.configSource = nil
    },
    "core.v1.ServiceAccount": viewed { (account: inout CoreV1.ServiceAccount) in
        guard !account.secrets.isEmpty else { return }
        account.secrets = account.secrets.map { secret in
            .with { if !secret.name.isEmpty { $0.name = secret.name } }
        }
    },
    "apps.v1.StatefulSetUpdateStrategy": viewed {
        (strategy: inout AppsV1.StatefulSetUpdateStrategy) in
        guard strategy.type.isEmpty else { return }
        strategy.type = "RollingUpdate"
        strategy.rollingUpdate = strategy.rollingUpdate ?? .init(.emptyObject)
    },
    "apps.v1.StatefulSetSpec": viewed { (spec: inout StatefulSetSpec) in
        for index in spec.volumeClaimTemplates.indices {
            spec.volumeClaimTemplates[index].json["apiVersion"] = "v1"
            spec.volumeClaimTemplates[index].json["kind"] = "PersistentVolumeClaim"
        }
    },
    "autoscaling.v2.HorizontalPodAutoscalerSpec": viewed {
        (spec: inout AutoscalingV2.HorizontalPodAutoscalerSpec) in
        guard spec.metrics.isEmpty else { return }
        var metric: AutoscalingV2.MetricSpec = .with { $0.type = "Resource" }
        metric.resource = .with {
            $0.name = "cpu"
            $0.target.type = "Utilization"
            $0.target.averageUtilization = 80
        }
        spec.metrics = [metric]
    },
    "autoscaling.v2.HorizontalPodAutoscalerBehavior": viewed {
        (behavior: inout AutoscalingV2.HorizontalPodAutoscalerBehavior) in
        func policy(_ type: String, _ value: Int) -> AutoscalingV2.HPAScalingPolicy {
            .with {
                $0.type = type
                $0.value = value
                $0.periodSeconds = 15
            }
        }
        var up: AutoscalingV2.HPAScalingRules = behavior.scaleUp ?? .absent
        var down: AutoscalingV2.HPAScalingRules = behavior.scaleDown ?? .absent
        up.stabilizationWindowSeconds = up.stabilizationWindowSeconds ?? 0
        if up.policies.isEmpty { up.policies = [policy("Pods", 4), policy("Percent", 100)] }
        if down.policies.isEmpty { down.policies = [policy("Percent", 100)] }
        behavior.scaleUp = up
        behavior.scaleDown = down
    },
    "networking.v1.NetworkPolicySpec": viewed { (spec: inout NetworkingV1.NetworkPolicySpec) in
        guard spec.policyTypes.isEmpty else { return }
        spec.policyTypes = spec.egress.isEmpty ? ["Ingress"] : ["Ingress", "Egress"]
    },
    "resource.v1.ExactDeviceRequest": viewed(setDeviceCount),
    "resource.v1.DeviceSubRequest": viewed(setDeviceCount),
]

private func viewed<View: JSONView>(_ setDefaults: @escaping @Sendable (inout View) -> Void)
    -> TypeDefault
{
    { setDefaults(&$0[as: View.self]) }
}

/// A subrequest has the same two fields.
private func setDeviceCount(_ request: inout ResourceV1.ExactDeviceRequest) {
    if request.allocationMode == "ExactCount", request.count == 0 { request.count = 1 }
}

extension CoreV1.LimitRangeItem {
    /// Copies the amounts that a list lacks from another list.
    fileprivate mutating func fill(
        _ list: WritableKeyPath<Self, ResourceAmounts>, from source: KeyPath<Self, ResourceAmounts>
    ) {
        let filled: ResourceAmounts = self[keyPath: list].merging(self[keyPath: source]) { own, _ in
            own
        }
        if filled != self[keyPath: list] { self[keyPath: list] = filled }
    }
}

extension JSON {
    /// Amounts of resources are kept in thousandths.
    fileprivate mutating func roundQuantities(in lists: [String]) {
        for list in lists {
            self[list]?.withMembers { members in
                members.transformValues { _, value in
                    guard let last = value.stringValue?.last, last == "n" || last == "u",
                        let amount = try? Quantity(value)
                    else { return }
                    let rounded: Int128 = Int128(amount.thousandthsRoundedUp) * 1_000_000
                    value = .string(Quantity(billionths: rounded, form: amount.form).description)
                }
            }
        }
    }
}
