internal import Objects
import ResourceModel

/// The `typeChecks` of a pod's parts.
extension Findings {
    mutating func podFeatures(_ path: String, _ spec: PodSpec) {
        if spec.hostPID, spec.shareProcessNamespace == true {
            invalid(
                path + ".shareProcessNamespace", true,
                "ShareProcessNamespace and HostPID cannot both be enabled")
        }
        if spec.hostUsers == false {
            for (name, isSet) in [
                ("hostNetwork", spec.hostNetwork), ("hostPID", spec.hostPID),
                ("hostIPC", spec.hostIPC),
            ] where isSet {
                forbidden(path.child(name), "when `hostUsers` is false")
            }
        }
        if spec.hostnameOverride != nil {
            for (name, isSet) in [
                ("hostNetwork", spec.hostNetwork),
                ("setHostnameAsFQDN", spec.setHostnameAsFQDN == true),
            ] where isSet {
                forbidden(path + ".hostnameOverride", "may not be specified when \(name) is true")
            }
        }
        if spec.resources?.claims.isEmpty == false {
            forbidden(
                path + ".resources.claims", "claims may not be set for Resources at pod-level")
        }
        podLevelResources(path + ".resources", spec)
        let grace = Int64(spec.terminationGracePeriodSeconds?.count ?? 30)
        for (list, containers) in [
            ("containers", spec.containers), ("initContainers", spec.initContainers),
        ] {
            for (index, container) in containers.enumerated() {
                let place: String = "\(path).\(list)[\(index)]"
                restartRules(place, container, isInit: list == "initContainers")
                environmentFiles(place, container, in: spec)
                if spec.hostUsers == false, !container.volumeDevices.isEmpty {
                    forbidden(place + ".volumeDevices", "when `hostUsers` is false")
                }
                for claim in container.resources.claims
                where !spec.resourceClaims.contains(where: { $0.name == claim.name }) {
                    notFound(place + ".resources.claims", .string(claim.name))
                }
                if container.securityContext?.procMount == "Unmasked", spec.hostUsers != false {
                    invalid(
                        place + ".securityContext.procMount", "Unmasked",
                        "`hostUsers` must be false to use `Unmasked`")
                }
                if container.readinessProbe?.terminationGracePeriodSeconds != nil {
                    forbidden(
                        place + ".readinessProbe.terminationGracePeriodSeconds",
                        "must not be set for readinessProbes")
                }
                for hook in (container.lifecycle?.json).entries {
                    guard let sleep = CoreV1.LifecycleHandler(hook.value).sleep else { continue }
                    range(
                        "\(place).lifecycle.\(hook.name).sleep", .integer(Int64(sleep.seconds)),
                        0...max(0, grace))
                }
            }
        }
        var seen: Set<[UInt8]> = []
        for (index, constraint) in spec.topologySpreadConstraints.enumerated() {
            let key: JSON = [
                .string(constraint.topologyKey), .string(constraint.whenUnsatisfiable),
            ]
            if !seen.insert(key.encoded).inserted {
                duplicate("\(path).topologySpreadConstraints[\(index)]", key)
            }
        }
    }

    private mutating func restartRules(_ path: String, _ container: Container, isInit: Bool) {
        for (index, rule) in container.restartPolicyRules.enumerated() {
            guard container.restartPolicy != nil else {
                return required(
                    path + ".restartPolicy",
                    "must specify restartPolicy when restart rules are used")
            }
            if isInit, container.isSidecar, rule.action == "Restart" {
                unsupported(
                    "\(path).restartPolicyRules[\(index)].action", "Restart",
                    ["RestartAllContainers"])
            }
        }
    }

    private mutating func environmentFiles(_ path: String, _ container: Container, in spec: PodSpec)
    {
        for (index, variable) in (container.env as [CoreV1.EnvVar]).enumerated() {
            guard let name = variable.valueFrom?.fileKeyRef?[optional: \.volumeName] else {
                continue
            }
            let place: String = "\(path).env[\(index)].valueFrom.fileKeyRef.volumeName"
            guard let volume = spec.volumes.first(where: { $0.name == name }) else {
                return notFound(place, .string(name))
            }
            if volume.emptyDir == nil {
                invalid(place, .string(name), "referenced volume must be of type emptyDir")
            }
        }
    }

    mutating func searchDomains(_ path: String, _ config: CoreV1.PodDNSConfig) {
        for (index, domain) in config.searches.enumerated() where domain != "." {
            var text = String(domain.map { $0 == "_" ? "a" : $0 })
            if text.hasSuffix(".") { text.removeLast() }
            for problem in TextFormat.subdomain.problems(text) {
                invalid("\(path).searches[\(index)]", .string(domain), problem)
            }
        }
    }

    mutating func mountOptions(_ path: String, _ container: Container) {
        for (index, mount) in container.volumeMounts.enumerated() {
            let place: String = "\(path).volumeMounts[\(index)]"
            if mount.mountPropagation == "Bidirectional",
                container.securityContext?.privileged != true
            {
                forbidden(
                    place + ".mountPropagation",
                    "Bidirectional mount propagation is available only to privileged containers")
            }
            if mount.recursiveReadOnly ?? "Disabled" != "Disabled", !mount.readOnly {
                forbidden(
                    place + ".recursiveReadOnly", "may only be specified when readOnly is true")
            }
        }
    }

    mutating func privilegeEscalation(_ path: String, _ context: CoreV1.SecurityContext) {
        guard context.allowPrivilegeEscalation == false else { return }
        let problem: String = "cannot set `allowPrivilegeEscalation` to false and "
        if context.privileged == true {
            invalid(path, context.json, problem + "`privileged` to true")
        }
        if context.capabilities?.add.contains("CAP_SYS_ADMIN") == true {
            invalid(path, context.json, problem + "`capabilities.Add` CAP_SYS_ADMIN")
        }
    }

    mutating func securityProfile(_ path: String, _ profile: JSON) {
        presence(path, profile, "localhostProfile", when: "type", is: "Localhost")
    }

    mutating func downwardField(_ path: String, _ source: CoreV1.EnvVarSource, isFile: Bool) {
        if isFile, source.resourceFieldRef?.containerName == "" {
            required(path + ".resourceFieldRef.containerName")
        }
        let text: String = source.fieldRef?.fieldPath ?? ""
        let place: String = path + ".fieldRef.fieldPath"
        guard !text.isEmpty else { return }
        for map in ["metadata.labels", "metadata.annotations"]
        where text.hasPrefix(map + "['") && text.hasSuffix("']") {
            let key: String = String(text.dropFirst(map.count + 2).dropLast(2))
            return format(
                place, .string(map == "metadata.labels" ? key : key.lowercased()), .qualifiedName)
        }
        let others: [String] =
            isFile
            ? ["metadata.annotations", "metadata.labels"]
            : [
                "spec.nodeName", "spec.serviceAccountName", "status.hostIP", "status.hostIPs",
                "status.podIP", "status.podIPs",
            ]
        let supported: [String] = ["metadata.name", "metadata.namespace", "metadata.uid"] + others
        if !supported.contains(text) { unsupported(place, .string(text), supported.sorted()) }
    }

    mutating func resourceField(_ path: String, _ selector: CoreV1.ResourceFieldSelector) {
        let name: String = selector.resource
        let supported: [String] = ["limits.", "requests."].flatMap { list in
            ["cpu", "ephemeral-storage", "memory"].map { list + $0 }
        }
        let isHugePages: Bool =
            name.hasPrefix("limits.hugepages-") || name.hasPrefix("requests.hugepages-")
        if !name.isEmpty, !isHugePages, !supported.contains(name) {
            unsupported(path + ".resource", .string(name), supported)
        }
        let divisors: [String] =
            name.hasSuffix(".cpu")
            ? ["1m", "1"]
            : ["1", "1k", "1M", "1G", "1T", "1P", "1E", "1Ki", "1Mi", "1Gi", "1Ti", "1Pi", "1Ei"]
        if let divisor = selector.divisor?.description, divisor != "0",
            !divisors.contains(divisor)
        {
            unsupported(path + ".divisor", .string(divisor), divisors)
        }
    }

    /// Extended resources and huge pages cannot be overcommitted.
    mutating func extendedResources(_ path: String, _ resources: ResourceRequirements) {
        func isExtended(_ name: String) -> Bool {
            name.contains("/") && !name.contains("kubernetes.io/")
        }
        let limits: ResourceAmounts = resources.limits
        for (name, request) in resources.requests.sorted
        where isExtended(name) || name.hasPrefix("hugepages-") {
            guard let limit = limits[name] else {
                required(path + ".limits", "Limit must be set for non overcommitable resources")
                continue
            }
            if request != limit {
                invalid(
                    path + ".requests", .string(request.description),
                    "must be equal to \(name) limit of \(limit)")
            }
        }
        for (name, limit) in limits.sorted
        where isExtended(name) && limit.billionths % 1_000_000_000 != 0 {
            invalid("\(path).limits[\(name)]", .string(limit.description), "must be an integer")
        }
    }

    mutating func projectedPaths(_ path: String, _ volume: CoreV1.ProjectedVolumeSource) {
        var seen: Set<ExactText> = []
        for source in volume.sources {
            let keys: [CoreV1.KeyToPath] =
                (source.secret?.items ?? []) + (source.configMap?.items ?? [])
            let files: [String] =
                keys.map(\.path) + (source.downwardAPI?.items ?? []).map(\.path)
                + (source.podCertificate?.paths ?? [])
            for file in files where !seen.insert(file.exact).inserted {
                invalid(path, .string(file), "conflicting duplicate paths")
            }
        }
    }

    mutating func nodeSelector(_ path: String, _ selector: CoreV1.NodeSelector) {
        for (index, term) in selector.nodeSelectorTerms.enumerated() {
            for (place, requirement) in term.matchExpressions.enumerated() {
                for (position, value) in requirement.values.enumerated() {
                    format(
                        "\(path).nodeSelectorTerms[\(index)].matchExpressions[\(place)].values[\(position)]",
                        .string(value), .labelValue)
                }
            }
        }
    }

    mutating func nodeSelectorTerm(_ path: String, _ term: CoreV1.NodeSelectorTerm) {
        for (index, requirement) in term.matchExpressions.enumerated() {
            selectorValues("\(path).matchExpressions[\(index)]", requirement)
        }
        for (index, requirement) in term.matchFields.enumerated() {
            let place: String = "\(path).matchFields[\(index)]"
            if requirement.key != "metadata.name" {
                invalid(place + ".key", .string(requirement.key), "not a valid field selector key")
            }
            if requirement.operator != "In", requirement.operator != "NotIn" {
                invalid(
                    place + ".operator", .string(requirement.operator),
                    "not a valid selector operator")
            } else if requirement.values.count != 1 {
                required(
                    place + ".values",
                    "must be only one value when `operator` is 'In' or 'NotIn' for node field selector"
                )
            }
            format(place + ".values[0]", requirement.values.first.map(JSON.string), .subdomain)
        }
    }

    mutating func labelKeys(_ path: String, _ term: CoreV1.PodAffinityTerm) {
        guard term.labelSelector == nil else { return }
        for (name, keys) in [
            ("matchLabelKeys", term.matchLabelKeys), ("mismatchLabelKeys", term.mismatchLabelKeys),
        ] where !keys.isEmpty {
            forbidden(path.child(name), "must not be specified when labelSelector is not set")
        }
    }

    mutating func spreadConstraint(_ path: String, _ constraint: CoreV1.TopologySpreadConstraint) {
        labelKeys(path, .init(constraint.json))
        if let count = constraint.minDomains, constraint.whenUnsatisfiable != "DoNotSchedule" {
            invalid(
                path + ".minDomains", .integer(Int64(count)),
                "can only use minDomains if whenUnsatisfiable=DoNotSchedule")
        }
    }

    mutating func claimSpec(_ path: String, _ spec: JSON) {
        let claim = PersistentVolumeClaimSpec(spec)
        accessModes(path + ".accessModes", claim[raw: \.accessModes])
        storage(path + ".resources[storage]", claim.resources[raw: \.requests]["storage"])
        form(path + ".storageClassName", claim.storageClassName.map(JSON.string), .dns1123Subdomain)
        form(
            path + ".volumeAttributesClassName", claim.volumeAttributesClassName.map(JSON.string),
            .dns1123Subdomain)
    }

    mutating func jobPolicies(_ path: String, _ spec: JobSpec) {
        if spec.maxFailedIndexes != nil, spec.backoffLimitPerIndex == nil {
            required(path + ".backoffLimitPerIndex", "when maxFailedIndexes is specified")
        }
        if let count = spec.maxFailedIndexes, count > spec.completions ?? .max {
            invalid(
                path + ".maxFailedIndexes", .integer(Int64(count)),
                "must be less than or equal to completions")
        }
        if spec.podFailurePolicy != nil, spec.podReplacementPolicy == "TerminatingOrFailed" {
            unsupported(path + ".podReplacementPolicy", "TerminatingOrFailed", ["Failed"])
        }
        let pod: PodSpec = spec.template.spec
        let names: [String] = (pod.containers + pod.initContainers).map(\.name)
        for (index, rule) in (spec.podFailurePolicy?.rules ?? []).enumerated() {
            let place: String = "\(path).podFailurePolicy.rules[\(index)]"
            if rule.action == "FailIndex", spec.backoffLimitPerIndex == nil {
                invalid(
                    place + ".action", "FailIndex", "requires the backoffLimitPerIndex to be set")
            }
            guard let codes = rule.onExitCodes else { continue }
            if let name = codes.containerName, !names.contains(name) {
                invalid(
                    place + ".onExitCodes.containerName", .string(name),
                    "must be one of the container or initContainer names in the pod template")
            }
            let values: [Int64] = codes.values.map { Int64($0) }
            if values != values.sorted() {
                invalid(
                    place + ".onExitCodes.values", .array(values.map(JSON.integer)),
                    "must be ordered")
            }
            if codes.operator == "In", values.contains(0) {
                invalid(place + ".onExitCodes.values", 0, "must not be 0 for the In operator")
            }
        }
        for (index, rule) in (spec.successPolicy?.rules ?? []).enumerated() {
            let place: String = "\(path).successPolicy.rules[\(index)]"
            let completions = Int64(spec.completions ?? 0)
            if rule.succeededCount == nil, rule.succeededIndexes == nil {
                required(
                    place, "at least one of succeededCount or succeededIndexes must be specified")
            }
            range(
                place + ".succeededCount", .integer(Int64(rule.succeededCount ?? 0)),
                0...max(0, completions))
            guard let text = rule.succeededIndexes, !text.isEmpty else { continue }
            let numbers: [Int64] = text.split(omittingEmptySubsequences: false) {
                ",-".contains($0)
            }.map { Int64($0) ?? -1 }
            if !zip([-1] + numbers, numbers + [completions]).allSatisfy({ $0 < $1 }) {
                invalid(
                    place + ".succeededIndexes", .string(text),
                    "must be increasing indexes and ranges below completions")
            }
        }
    }
}
