package import Objects
package import ResourceModel

/// A ResourceQuota: what it counts, and whether there is room.
package struct ResourceQuota: Sendable {
    private var quota: CoreV1.ResourceQuota
    private let hard: ResourceAmounts
    private let uploads: GroupName?

    private static let countedByName: [String] = [
        "pods", "services", "secrets", "configmaps", "persistentvolumeclaims", "resourcequotas",
        "replicationcontrollers",
    ]
    private static let classSuffix: String = ".storageclass.storage.k8s.io/"

    /// - Parameter uploads: the resource whose `spec.sizeBytes` counts as `requests.storage`.
    package init(_ json: JSON, uploads: GroupName? = nil) {
        quota = CoreV1.ResourceQuota(json)
        self.uploads = uploads
        hard = quota.spec.hard
    }

    package var json: JSON { quota.json }
    private var name: String { quota.name }
    private var used: ResourceAmounts { quota.status.used }

    /// Whether the status was computed for the present limits.
    package var isCurrent: Bool {
        quota.status.hard == hard
            && Set(used.amounts.keys) == Set(hard.amounts.keys)
    }

    /// The resources whose objects it counts.
    package var resources: Set<GroupName> {
        var all: Set<GroupName> = Set(hard.amounts.keys.map(Self.resource))
        if let uploads, hard["requests.storage"] != nil { all.insert(uploads) }
        return all
    }

    private static func resource(of limit: String) -> GroupName {
        if limit.hasPrefix("count/") {
            let name: Substring = limit.dropFirst(6).prefix { $0 != "." }
            return GroupName(String(name), group: String(limit[name.endIndex...].dropFirst()))
        }
        if countedByName.contains(limit) { return GroupName(limit, group: "") }
        if limit.hasPrefix("services.") { return GroupName("services", group: "") }
        let isStorage: Bool = limit == "requests.storage" || limit.contains(classSuffix)
        return GroupName(isStorage ? "persistentvolumeclaims" : "pods", group: "")
    }

    /// What an object takes of this quota.
    package func usage(of object: JSON?, _ resource: GroupName) -> ResourceAmounts {
        guard let object, isInScope(object, resource) else { return ResourceAmounts() }
        var usage: ResourceAmounts = Self.usage(of: object, resource)
        if resource == uploads, let bytes = object["spec"]["sizeBytes"].integerValue {
            usage["requests.storage"] = Quantity(bytes)
        }
        usage.amounts = usage.amounts.filter { hard[$0.key] != nil }
        return usage
    }

    private static func usage(of object: JSON, _ resource: GroupName) -> ResourceAmounts {
        var usage: ResourceAmounts = ResourceAmounts()
        usage["count/\(resource)"] = Quantity(Int64(1))
        guard resource.group.isEmpty, countedByName.contains(resource.name) else { return usage }
        if resource.name == "pods", Pod(object).isFinished { return usage }
        usage[resource.name] = Quantity(Int64(1))
        switch resource.name {
        case "pods":
            for (name, amount) in Pod(object).effectiveRequests.amounts {
                usage[name] = amount
                usage["requests.\(name)"] = amount
            }
            for (name, amount) in Pod(object).effectiveLimits.amounts {
                usage["limits.\(name)"] = amount
            }
        case "services":
            let spec: CoreV1.ServiceSpec = CoreV1.Service(object).spec
            let isBalancer: Bool = spec.type == "LoadBalancer"
            let takesAll: Bool = !isBalancer || spec.allocateLoadBalancerNodePorts != false
            let ports: Int = spec.ports.count { takesAll || $0.nodePort != 0 }
            if isBalancer { usage["services.loadbalancers"] = Quantity(Int64(1)) }
            if isBalancer || spec.type == "NodePort" {
                usage["services.nodeports"] = Quantity(Int64(ports))
            }
        case "persistentvolumeclaims":
            let spec: PersistentVolumeClaimSpec = PersistentVolumeClaim(object).spec
            usage["requests.storage"] = spec.resources.requests["storage"]
            let legacy: String? = Resource(object).annotation(
                "volume.beta.kubernetes.io/storage-class")
            let prefix: String = (legacy ?? spec.storageClassName ?? "") + classSuffix
            for name in ["requests.storage", resource.name] { usage[prefix + name] = usage[name] }
        default: break
        }
        return usage
    }

    private func isInScope(_ object: JSON, _ resource: GroupName) -> Bool {
        var scopes: [CoreV1.ScopedResourceSelectorRequirement] =
            quota.spec.scopeSelector?.matchExpressions ?? []
        scopes += quota.spec.scopes.map { name in .with { $0.scopeName = name } }
        return scopes.allSatisfy { scope in
            let wanted: String =
                scope.scopeName == "VolumeAttributesClass" ? "persistentvolumeclaims" : "pods"
            return resource == GroupName(wanted, group: "") && Self.matches(scope, object)
        }
    }

    /// A scope without an operator stands for `Exists`.
    private static func matches(_ scope: CoreV1.ScopedResourceSelectorRequirement, _ object: JSON)
        -> Bool
    {
        let spec: PodSpec = Pod(object).spec
        let name: String = scope.scopeName
        switch name {
        case "Terminating", "NotTerminating":
            return (spec.activeDeadlineSeconds != nil) == (name == "Terminating")
        case "BestEffort", "NotBestEffort":
            return (Pod(object).qosClass == .bestEffort) == (name == "BestEffort")
        case "CrossNamespacePodAffinity":
            var terms: [CoreV1.PodAffinityTerm] = []
            if let rules = spec.affinity?.podAffinity {
                terms += rules.requiredDuringSchedulingIgnoredDuringExecution
                terms += rules.preferredDuringSchedulingIgnoredDuringExecution.map(
                    \.podAffinityTerm)
            }
            if let rules = spec.affinity?.podAntiAffinity {
                terms += rules.requiredDuringSchedulingIgnoredDuringExecution
                terms += rules.preferredDuringSchedulingIgnoredDuringExecution.map(
                    \.podAffinityTerm)
            }
            return terms.contains { !$0.namespaces.isEmpty || $0.namespaceSelector != nil }
        default:
            let value: String =
                name == "PriorityClass"
                ? spec.priorityClassName
                : PersistentVolumeClaim(object).spec.volumeAttributesClassName ?? ""
            switch scope.operator {
            case "In": return scope.values.containsExactly(value)
            case "NotIn": return !scope.values.containsExactly(value)
            case "DoesNotExist": return value.isEmpty
            default: return !value.isEmpty
            }
        }
    }

    package mutating func setStatus(used total: ResourceAmounts) {
        var all: ResourceAmounts = hard
        for name in hard.amounts.keys { all[name] = total[name] ?? Quantity(Int64(0)) }
        quota.status = .init(.emptyObject)
        guard !hard.isEmpty else { return }
        quota.status.hard = hard
        quota.status.used = all
    }

    /// Adds to the status what a write takes beyond what the object took before.
    /// - Returns: whether that is anything.
    /// - Throws: 403 if there is no room.
    package mutating func charge(_ request: AdmissionRequest) throws(APIFailure) -> Bool {
        let resource: GroupName = request.resource.groupResource
        if request.isCore("pods"), request.oldObject == nil, let pod = request.object,
            isInScope(pod, resource), let missing = missingAmounts(in: Pod(pod).spec)
        {
            throw request.forbidden("failed quota: \(name): must specify \(missing)")
        }
        let before: ResourceAmounts = usage(of: request.oldObject, resource)
        var more: ResourceAmounts = usage(of: request.object, resource)
        for (name, amount) in before.amounts { more[name] = more[name].map { $0 - amount } }
        more.amounts = more.amounts.filter { $0.value.billionths > 0 }
        guard !more.amounts.isEmpty else { return false }
        let total: ResourceAmounts = used + more
        let exceeded: [String] = more.sorted.map(\.key).filter {
            total[$0] ?? Quantity(Int64(0)) > hard[$0] ?? Quantity(Int64(0))
        }
        func list(_ amounts: ResourceAmounts) -> String {
            exceeded.map { "\($0)=\(amounts[$0] ?? Quantity(Int64(0)))" }.joined(separator: ",")
        }
        guard exceeded.isEmpty else {
            throw request.forbidden(
                "exceeded quota: \(name), requested: \(list(more)), used: \(list(used)), limited: \(list(hard))"
            )
        }
        setStatus(used: total)
        return true
    }

    /// Where CPU or memory has a quota, every container must say how much it takes.
    private func missingAmounts(in spec: PodSpec) -> String? {
        let containers: [Container] = spec.containers + spec.initContainers
        let missing: [String] = hard.sorted.compactMap { limit, _ in
            guard
                ["cpu", "memory"].contains(where: {
                    [$0, "requests.\($0)", "limits.\($0)"].contains(limit)
                })
            else { return nil }
            let resource: String = limit.hasSuffix("cpu") ? "cpu" : "memory"
            func lacks(_ given: ResourceRequirements?) -> Bool {
                (limit.hasPrefix("limits.") ? given?.limits : given?.requests)?[resource] == nil
            }
            let names: [String] = containers.filter { lacks($0.resources) }.map(\.name)
            guard !names.isEmpty, lacks(spec.resources) else { return nil }
            return "\(limit) for: \(names.sorted().joined(separator: ","))"
        }
        return missing.isEmpty ? nil : missing.joined(separator: "; ")
    }
}
