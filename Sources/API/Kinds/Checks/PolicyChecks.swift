internal import Objects
internal import Primitives
import ResourceModel

/// The `typeChecks` of networking, autoscaling, limits and admission.
extension Findings {
    mutating func endpointSubset(_ path: String, _ subset: CoreV1.EndpointSubset) {
        if subset.addresses.isEmpty, subset.notReadyAddresses.isEmpty {
            required(path, "must specify `addresses` or `notReadyAddresses`")
        }
        let ports: [CoreV1.EndpointPort] = subset.ports
        for (index, port) in ports.enumerated() where ports.count > 1 && port.name.isEmpty {
            required("\(path).ports[\(index)].name")
        }
    }

    mutating func ingressSpec(_ path: String, _ spec: NetworkingV1.IngressSpec) {
        let rules: [NetworkingV1.IngressRule] = spec.rules
        if rules.isEmpty, spec.defaultBackend == nil {
            invalid(path, nil, "either `defaultBackend` or `rules` must be specified")
        }
        for (index, rule) in rules.enumerated() where IPAddress.isV4(rule.host) {
            invalid(
                "\(path).rules[\(index)].host", .string(rule.host),
                "must be a DNS name, not an IP address")
        }
    }

    mutating func ingressPath(_ path: String, _ rule: NetworkingV1.HTTPIngressPath) {
        let text: String = rule.path
        let isStrict: Bool = rule.pathType != "ImplementationSpecific"
        if isStrict || !text.isEmpty { format(path + ".path", .string(text), .absolutePath) }
        guard isStrict else { return }
        for part in ["//", "/./", "/../", "%2f", "%2F"]
        where text.utf8.firstRange(of: part.utf8) != nil {
            invalid(path + ".path", .string(text), "must not contain '\(part)'")
        }
        for end in ["/..", "/."] where text.utf8.reversed().starts(with: end.utf8.reversed()) {
            invalid(path + ".path", .string(text), "cannot end with '\(end)'")
        }
    }

    mutating func policyPort(_ path: String, _ port: NetworkingV1.NetworkPolicyPort) {
        guard let end = port.endPort.map({ Int64($0) }) else { return }
        guard let start = port.port.integerValue else {
            return invalid(
                path + ".endPort", .integer(end), "may not be specified when `port` is not a number"
            )
        }
        if end < start {
            invalid(path + ".endPort", .integer(end), "must be greater than or equal to `port`")
        }
    }

    mutating func policyPeer(_ path: String, _ peer: JSON) {
        let count: Int = peer.objectValue?.count ?? 0
        if count == 0 { required(path, "must specify a peer") }
        guard let block = NetworkingV1.NetworkPolicyPeer(peer).ipBlock else { return }
        if count > 1 { forbidden(path, "may not specify both ipBlock and another peer") }
        guard let whole = AddressRange(block.cidr) else { return }
        for (index, value) in block.except.enumerated() {
            guard let part = AddressRange(value) else { continue }
            if !whole.contains(part) || part.prefixLength == whole.prefixLength {
                invalid(
                    "\(path).ipBlock.except[\(index)]", .string(value),
                    "must be a strict subset of `cidr`")
            }
        }
    }

    mutating func limitRange(_ path: String, _ spec: JSON) {
        let limits: [CoreV1.LimitRangeItem] = CoreV1.LimitRangeSpec(spec).limits
        distinct(
            limits.enumerated().map {
                ("\(path).limits[\($0.offset)].type", $0.element[raw: \.type])
            })
        for (index, limit) in limits.enumerated() {
            let place: String = "\(path).limits[\(index)]"
            let type: String = limit.type
            let order: [(name: String, amounts: JSON?)] = [
                ("min", limit[raw: \.min]), ("defaultRequest", limit[raw: \.defaultRequest]),
                ("default", limit[raw: \.default]), ("max", limit[raw: \.max]),
            ]
            let types: [String] = ["Container", "PersistentVolumeClaim", "Pod"]
            if !type.contains("/"), !types.contains(type) {
                invalid(
                    place + ".type", limit[raw: \.type],
                    "must be a standard limit type or fully qualified")
            }
            for (name, amounts) in order.reversed()
            where type == "Pod" && name.hasPrefix("default") && amounts != nil {
                forbidden(place.child(name), "may not be specified when `type` is 'Pod'")
            }
            if type == "PersistentVolumeClaim",
                limit.min["storage"] ?? limit.max["storage"] == nil
            {
                required(
                    place + ".limits",
                    "either minimum or maximum storage value is required, but neither was provided")
            }
            for (rank, (lower, amounts)) in order.enumerated() {
                for member in amounts.entries {
                    let field: String = "\(place).\(lower)[\(member.name)]"
                    if type == "Pod" || type == "Container" {
                        format(field, .string(member.name), .containerResource)
                    }
                    for (upper, bounds) in order[(rank + 1)...] {
                        guard let low = JSON?(member.value).quantity,
                            let high = bounds[member.name].quantity, high < low
                        else { continue }
                        invalid(
                            field, member.value,
                            "\(lower) value \(low) is greater than \(upper) value \(high)")
                    }
                }
            }
            for ratio in limit[raw: \.maxLimitRequestRatio].entries {
                guard let amount = JSON?(ratio.value).quantity, amount < Quantity(Int64(1)) else {
                    continue
                }
                invalid(
                    "\(place).maxLimitRequestRatio[\(ratio.name)]", ratio.value,
                    "ratio \(amount) is less than 1")
            }
        }
    }

    mutating func replicaBounds(_ path: String, _ spec: AutoscalingV2.HorizontalPodAutoscalerSpec) {
        let version: String = spec.scaleTargetRef.apiVersion
        if !version.contains("/"), spec.scaleTargetRef.kind != "ReplicationController" {
            invalid(
                path + ".scaleTargetRef.apiVersion", .string(version),
                "apiVersion must specify API group")
        }
        if spec.minReplicas == 0,
            !spec.metrics.contains(where: { $0.type == "Object" || $0.type == "External" })
        {
            forbidden(
                path + ".metrics",
                "must specify at least one Object or External metric to support scaling to zero replicas"
            )
        }
        if spec.maxReplicas < spec.minReplicas ?? 1 {
            invalid(
                path + ".maxReplicas", .integer(Int64(spec.maxReplicas)),
                "must be greater than or equal to `minReplicas`")
        }
    }

    mutating func metric(_ path: String, _ metric: AutoscalingV2.MetricSpec) {
        let ofPods: [String] = ["averageUtilization", "averageValue"]
        let sources:
            [(name: String, type: String, target: AutoscalingV2.MetricTarget?, union: [String])] = [
                ("resource", "Resource", metric.resource?.target, ofPods),
                (
                    "containerResource", "ContainerResource", metric.containerResource?.target,
                    ofPods
                ),
                ("pods", "Pods", metric.pods?.target, ["averageValue"]),
                ("external", "External", metric.external?.target, ["value", "averageValue"]),
                ("object", "Object", metric.object?.target, []),
            ]
        for (name, type, target, fields) in sources {
            presence(path, metric.json, name, when: "type", is: type)
            guard let target, !target.isAbsent else { continue }
            let place: String = "\(path).\(name).target"
            if !fields.isEmpty {
                union(place, target.json, of: fields, isRequired: true)
            } else if target.value == nil, target.averageValue == nil {
                required(place + ".averageValue", "must set either a target value or averageValue")
            }
            for (field, amount) in [("value", target.value), ("averageValue", target.averageValue)]
            {
                guard let amount, amount.billionths <= 0 else { continue }
                invalid(place.child(field), .string(amount.description), "must be positive")
            }
        }
    }

    mutating func webhook(_ path: String, _ webhook: AdmissionregistrationV1.ValidatingWebhook) {
        if webhook.name.split(separator: ".").count < 3 {
            invalid(
                path + ".name", .string(webhook.name),
                "should be a domain with at least three segments separated by dots")
        }
        let versions: [JSON] = webhook.admissionReviewVersions.map(JSON.string)
        if !versions.isEmpty, !versions.contains("v1"), !versions.contains("v1beta1") {
            invalid(
                path + ".admissionReviewVersions", .array(versions),
                "must include at least one of v1, v1beta1")
        }
        if let text = webhook.clientConfig.service?.path, !text.isEmpty, text != "/" {
            let place: String = path + ".clientConfig.service.path"
            format(place, .string(text), .absolutePath)
            let route: BytePath = BytePath(text)
            for segment in route.segments.dropFirst().dropLast(route.hasTrailingSlash ? 1 : 0) {
                format(place, .string(segment), .subdomain)
            }
        }
        guard let url = webhook.clientConfig.url else { return }
        let host: Substring = url.dropFirst("https://".count).prefix { $0 != "/" }
        if !url.hasPrefix("https://") || host.isEmpty || host.contains("@")
            || url.contains(where: { "?#".contains($0) })
        {
            invalid(
                path + ".clientConfig.url", .string(url),
                "must have the form https://host[/path], without user, query or fragment")
        }
    }

    mutating func wildcards(_ path: String, _ rule: AdmissionregistrationV1.RuleWithOperations) {
        for (name, values, all) in [
            ("operations", rule.operations, "*"), ("apiGroups", rule.apiGroups, "*"),
            ("apiVersions", rule.apiVersions, "*"), ("resources", rule.resources, "*/*"),
        ]
        where values.count > 1 && values.contains(all) {
            invalid(
                path.child(name), .array(values.map(JSON.string)),
                "if '\(all)' is present, must not specify other \(name)")
        }
    }

    mutating func mutableOperations(
        _ path: String, _ match: AdmissionregistrationV1.MatchResources?
    ) {
        for (index, rule) in (match?.resourceRules ?? []).enumerated() {
            guard let position = rule.operations.firstIndex(of: "DELETE") else { continue }
            unsupported(
                "\(path).resourceRules[\(index)].operations[\(position)]", "DELETE",
                ["*", "CONNECT", "CREATE", "UPDATE"])
        }
    }

    mutating func admissionPolicy(
        _ path: String, _ spec: AdmissionregistrationV1.ValidatingAdmissionPolicySpec
    ) {
        if spec.validations.isEmpty, spec.auditAnnotations.isEmpty {
            required(
                path + ".validations",
                "validations or auditAnnotations must contain at least one item")
        }
        if spec.matchConstraints?.resourceRules.isEmpty == true {
            required(path + ".matchConstraints.resourceRules")
        }
    }
}
