internal import Objects
import ResourceModel

typealias TypeCheck = @Sendable (_ findings: inout Findings, _ path: String, _ value: JSON) -> Void

/// Rules across the fields of a type, wherever it is used.
let typeChecks: [String: TypeCheck] = [
    "meta.v1.LabelSelector": { $0.labelSelector($1, $2) },
    "core.v1.PodSpec": { $0.podFeatures($1, .init($2)) },
    "core.v1.PodDNSConfig": { $0.searchDomains($1, .init($2)) },
    "core.v1.Container": { $0.mountOptions($1, .init($2)) },
    "core.v1.SecurityContext": { $0.privilegeEscalation($1, .init($2)) },
    "core.v1.SeccompProfile": { $0.securityProfile($1, $2) },
    "core.v1.AppArmorProfile": { $0.securityProfile($1, $2) },
    "core.v1.EnvVarSource": { $0.downwardField($1, .init($2), isFile: false) },
    "core.v1.DownwardAPIVolumeFile": { $0.downwardField($1, .init($2), isFile: true) },
    "core.v1.ResourceFieldSelector": { $0.resourceField($1, .init($2)) },
    "core.v1.ResourceRequirements": { $0.extendedResources($1, .init($2)) },
    "core.v1.ProjectedVolumeSource": { $0.projectedPaths($1, .init($2)) },
    "core.v1.PodCertificateProjection": { $0.certificateProjection($1, .init($2)) },
    "core.v1.ISCSIVolumeSource": { $0.iscsiNames($1, $2) },
    "core.v1.ISCSIPersistentVolumeSource": { $0.iscsiNames($1, $2) },
    "core.v1.QuobyteVolumeSource": { findings, path, source in
        let registry: String = CoreV1.QuobyteVolumeSource(source).registry
        guard !registry.split(separator: ",").allSatisfy({ $0.contains(":") }) else { return }
        findings.invalid(
            path + ".registry", .string(registry),
            "must be a host:port pair or multiple pairs separated by commas")
    },
    "core.v1.CSIVolumeSource": { findings, path, source in
        guard let secret = CoreV1.CSIVolumeSource(source).nodePublishSecretRef else { return }
        findings.requiredForm(
            path + ".nodePublishSecretRef.name", .string(secret.name), .dns1123Subdomain)
    },
    "core.v1.NodeSelector": { $0.nodeSelector($1, .init($2)) },
    "core.v1.NodeSelectorTerm": { $0.nodeSelectorTerm($1, .init($2)) },
    "core.v1.PodAffinityTerm": { $0.labelKeys($1, .init($2)) },
    "core.v1.TopologySpreadConstraint": { $0.spreadConstraint($1, .init($2)) },
    "core.v1.PersistentVolumeClaimSpec": { $0.claimSpec($1, $2) },
    "core.v1.EndpointSubset": { $0.endpointSubset($1, .init($2)) },
    "core.v1.LimitRangeSpec": { $0.limitRange($1, $2) },
    "core.v1.ScopedResourceSelectorRequirement": { $0.selectorValues($1, .init($2)) },
    "apps.v1.StatefulSetUpdateStrategy": { findings, path, value in
        let strategy = AppsV1.StatefulSetUpdateStrategy(value)
        guard strategy.type == "OnDelete", let steps = strategy.rollingUpdate?.json else { return }
        findings.invalid(
            path + ".rollingUpdate", steps, "only allowed for updateStrategy 'RollingUpdate'")
    },
    "autoscaling.v1.HorizontalPodAutoscalerSpec": { $0.replicaBounds($1, .init($2)) },
    "autoscaling.v2.HorizontalPodAutoscalerSpec": { $0.replicaBounds($1, .init($2)) },
    "autoscaling.v2.MetricSpec": { $0.metric($1, .init($2)) },
    "batch.v1.JobSpec": { $0.jobPolicies($1, .init($2)) },
    "policy.v1.PodDisruptionBudgetSpec": { findings, path, spec in
        for name in ["minAvailable", "maxUnavailable"] {
            findings.share(path.child(name), spec[name], percentMax: 100)
        }
    },
    "networking.v1.IngressSpec": { $0.ingressSpec($1, .init($2)) },
    "networking.v1.IngressBackend": {
        if let group = NetworkingV1.IngressBackend($2).resource?.apiGroup {
            $0.format($1 + ".resource.apiGroup", .string(group), .subdomain)
        }
    },
    "networking.v1.HTTPIngressPath": { $0.ingressPath($1, .init($2)) },
    "networking.v1.IngressClassParametersReference": {
        $0.presence($1, $2, "namespace", when: "scope", is: "Namespace")
    },
    "networking.v1.NetworkPolicyPort": { $0.policyPort($1, .init($2)) },
    "networking.v1.NetworkPolicyPeer": { $0.policyPeer($1, $2) },
    "admissionregistration.v1.MutatingWebhook": { $0.webhook($1, .init($2)) },
    "admissionregistration.v1.ValidatingWebhook": { $0.webhook($1, .init($2)) },
    "admissionregistration.v1.RuleWithOperations": { $0.wildcards($1, .init($2)) },
    "admissionregistration.v1.NamedRuleWithOperations": { $0.wildcards($1, .init($2)) },
    "admissionregistration.v1.ValidatingAdmissionPolicySpec": { $0.admissionPolicy($1, .init($2)) },
    "admissionregistration.v1.MutatingAdmissionPolicySpec": { findings, path, spec in
        guard
            let constraints = AdmissionregistrationV1.MutatingAdmissionPolicySpec(spec)
                .matchConstraints
        else { return }
        if constraints.resourceRules.isEmpty {
            findings.required(path + ".matchConstraints.resourceRules")
        }
        findings.mutableOperations(path + ".matchConstraints", constraints)
    },
    "admissionregistration.v1.MutatingAdmissionPolicyBindingSpec": {
        $0.mutableOperations(
            $1 + ".matchResources",
            AdmissionregistrationV1.MutatingAdmissionPolicyBindingSpec($2).matchResources)
    },
    "admissionregistration.v1.Mutation": {
        $0.presence($1, $2, "applyConfiguration", when: "patchType", is: "ApplyConfiguration")
        $0.presence($1, $2, "jsonPatch", when: "patchType", is: "JSONPatch")
    },
    "apps.v1.RollingUpdateStatefulSetStrategy": {
        let share: JSON? = AppsV1.RollingUpdateStatefulSetStrategy($2).maxUnavailable
        $0.share($1 + ".maxUnavailable", share, percentMax: 100)
        if share.isZeroShare { $0.invalid($1 + ".maxUnavailable", share, "cannot be 0") }
    },
    "storage.v1.CSIDriverSpec": {
        let spec = StorageV1.CSIDriverSpec($2)
        guard let flag = spec.serviceAccountTokenInSecrets, spec.tokenRequests.isEmpty else {
            return
        }
        $0.invalid($1 + ".serviceAccountTokenInSecrets", .bool(flag), "requires tokenRequests")
    },
    "node.v1.Scheduling": { $0.tolerations($1 + ".tolerations", $2["tolerations"]) },
    "flowcontrol.v1.PriorityLevelConfigurationSpec": {
        $0.presence($1, $2, "limited", when: "type", is: "Limited")
    },
    "flowcontrol.v1.LimitResponse": { $0.presence($1, $2, "queuing", when: "type", is: "Queue") },
    "resource.v1.DeviceToleration": {
        let toleration = ResourceV1.DeviceToleration($2)
        guard toleration.operator == "Exists", !toleration.value.isEmpty else { return }
        $0.invalid($1 + ".value", .string(toleration.value), "must be empty for operator `Exists`")
    },
    "resource.v1.ExactDeviceRequest": {
        $0.presence($1, $2, "count", when: "allocationMode", is: "ExactCount")
    },
]

extension Findings {
    fileprivate mutating func iscsiNames(_ path: String, _ source: JSON) {
        for field in ["iqn", "initiatorName"] {
            guard let name = source[field].stringValue,
                !["iqn", "eui", "naa"].contains(where: name.hasPrefix)
            else { continue }
            invalid(
                path.child(field), .string(name),
                "must be valid format starting with iqn, eui, or naa")
        }
    }

    /// A field that is set exactly when another has a certain value.
    mutating func presence(
        _ path: String, _ value: JSON, _ name: String, when other: String, is wanted: String
    ) {
        let isNeeded: Bool = value[other].stringValue == wanted
        if isNeeded, value[name] == nil {
            required(path.child(name), "must be set when `\(other)` is '\(wanted)'")
        } else if !isNeeded, value[name] != nil {
            forbidden(path.child(name), "may only be set when `\(other)` is '\(wanted)'")
        }
    }

    /// The values that the operator of a selector's requirement needs.
    mutating func selectorValues(_ path: String, _ requirement: CoreV1.NodeSelectorRequirement) {
        let count: Int = requirement.values.count
        switch requirement.operator {
        case "In", "NotIn":
            if count == 0 {
                required(path + ".values", "must be specified when `operator` is 'In' or 'NotIn'")
            }
        case "Gt", "Lt":
            if count != 1 {
                required(
                    path + ".values",
                    "must be specified single value when `operator` is 'Lt' or 'Gt'")
            }
        default:
            if count > 0 {
                forbidden(
                    path + ".values",
                    "may not be specified when `operator` is 'Exists' or 'DoesNotExist'")
            }
        }
    }
}

extension JSON? {
    /// The items; none for what is no array.
    var list: [JSON] { arrayValue ?? [] }
    /// The string; empty for what is none.
    var string: String { stringValue ?? "" }
    /// The members; none for what is no object.
    var entries: [JSONObject.Member] { objectValue?.members ?? [] }
    /// A malformed quantity has been refused when it was decoded.
    var quantity: Quantity? { flatMap { try? Quantity($0) } }
}
