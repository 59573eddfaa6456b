import ResourceModel

typealias TypeDefault = @Sendable (_ value: inout JSON) -> Void

/// Defaults that depend on other fields, by type. They run before those of the type's own fields'
/// types, so an object that is added here is filled in too.
let typeDefaults: [String: TypeDefault] = [
    "core.v1.ResourceRequirements": { $0.roundQuantities(in: ["limits", "requests"]) },
    "core.v1.VolumeResourceRequirements": { $0.roundQuantities(in: ["limits", "requests"]) },
    "core.v1.ResourceQuotaSpec": { $0.roundQuantities(in: ["hard"]) },
    "core.v1.LimitRangeItem": { $0.setLimitDefaults() },
    "core.v1.NodeSpec": { spec in
        if let range = spec["podCIDR"], spec["podCIDRs"][0] != range { spec["podCIDRs"] = [range] }
        spec["podCIDR"] = spec["podCIDRs"][0]
        spec["configSource"] = nil
    },
    "core.v1.ServiceAccount": { account in
        account["secrets"]?.withItems { secrets in
            for index in secrets.indices {
                secrets[index].withMembers { $0.removeAll { $0.name != "name" } }
            }
        }
    },
    "apps.v1.StatefulSetUpdateStrategy": { strategy in
        guard strategy["type"] == nil else { return }
        strategy["type"] = "RollingUpdate"
        strategy.setDefault([:], at: "rollingUpdate")
    },
    "apps.v1.StatefulSetSpec": { spec in
        spec["volumeClaimTemplates"]?.withItems { claims in
            for index in claims.indices {
                claims[index]["apiVersion"] = "v1"
                claims[index]["kind"] = "PersistentVolumeClaim"
            }
        }
    },
    "autoscaling.v2.HorizontalPodAutoscalerSpec": { spec in
        let target: JSON = ["type": "Utilization", "averageUtilization": 80]
        spec.setDefault(
            [["type": "Resource", "resource": ["name": "cpu", "target": target]]], at: "metrics")
    },
    "autoscaling.v2.HorizontalPodAutoscalerBehavior": { behavior in
        let doubling: JSON = ["type": "Percent", "value": 100, "periodSeconds": 15]
        let fourPods: JSON = ["type": "Pods", "value": 4, "periodSeconds": 15]
        behavior.setDefault(0, at: "scaleUp.stabilizationWindowSeconds")
        behavior.setDefault([fourPods, doubling], at: "scaleUp.policies")
        behavior.setDefault([doubling], at: "scaleDown.policies")
    },
    "networking.v1.NetworkPolicySpec": { spec in
        spec.setDefault(
            spec["egress"] == nil ? ["Ingress"] : ["Ingress", "Egress"], at: "policyTypes")
    },
    "resource.v1.ExactDeviceRequest": { $0.setDeviceCount() },
    "resource.v1.DeviceSubRequest": { $0.setDeviceCount() },
]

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

    fileprivate mutating func setLimitDefaults() {
        guard self["type"] == "Container" else { return }
        for (from, to) in [
            ("max", "default"), ("default", "defaultRequest"), ("min", "defaultRequest"),
        ] {
            for member in self[from].objectValue?.members ?? [] where self[to][member.name] == nil {
                self[to][member.name] = member.value
            }
        }
    }

    fileprivate mutating func setDeviceCount() {
        if self["allocationMode"] == "ExactCount" { setDefault(1, at: "count") }
    }
}
