internal import Objects
import ResourceModel

/// The `typeChecks` of a pod's parts.
extension Findings {
    mutating func podFeatures(_ path: String, _ spec: JSON) {
        if spec["hostPID"] == true, spec["shareProcessNamespace"] == true {
            invalid(
                path + ".shareProcessNamespace", true,
                "ShareProcessNamespace and HostPID cannot both be enabled")
        }
        for name in ["hostNetwork", "hostPID", "hostIPC"]
        where spec["hostUsers"] == false && spec[name] == true {
            forbidden(path.child(name), "when `hostUsers` is false")
        }
        for name in ["hostNetwork", "setHostnameAsFQDN"]
        where spec["hostnameOverride"] != nil && spec[name] == true {
            forbidden(path + ".hostnameOverride", "may not be specified when \(name) is true")
        }
        if spec["resources"]["claims"] != nil {
            forbidden(
                path + ".resources.claims", "claims may not be set for Resources at pod-level")
        }
        podLevelResources(path + ".resources", PodSpec(spec))
        let claims: [JSON?] = spec["resourceClaims"].list.map { $0["name"] }
        let grace: Int64 = spec["terminationGracePeriodSeconds"].integerValue ?? 30
        for list in ["containers", "initContainers"] {
            for (index, container) in spec[list].list.enumerated() {
                let place: String = "\(path).\(list)[\(index)]"
                restartRules(place, container, isInit: list == "initContainers")
                environmentFiles(place, container, volumes: spec["volumes"].list)
                if spec["hostUsers"] == false, container["volumeDevices"] != nil {
                    forbidden(place + ".volumeDevices", "when `hostUsers` is false")
                }
                for claim in container["resources"]["claims"].list
                where !claims.contains(claim["name"]) {
                    notFound(place + ".resources.claims", claim["name"])
                }
                if container["securityContext"]["procMount"] == "Unmasked",
                    spec["hostUsers"] != false
                {
                    invalid(
                        place + ".securityContext.procMount", "Unmasked",
                        "`hostUsers` must be false to use `Unmasked`")
                }
                if container["readinessProbe"]["terminationGracePeriodSeconds"] != nil {
                    forbidden(
                        place + ".readinessProbe.terminationGracePeriodSeconds",
                        "must not be set for readinessProbes")
                }
                for hook in container["lifecycle"].entries {
                    range(
                        "\(place).lifecycle.\(hook.name).sleep", hook.value["sleep"]["seconds"],
                        0...max(0, grace))
                }
            }
        }
        var seen: Set<[UInt8]> = []
        for (index, constraint) in spec["topologySpreadConstraints"].list.enumerated() {
            let key: JSON = [
                constraint["topologyKey"] ?? "", constraint["whenUnsatisfiable"] ?? "",
            ]
            if !seen.insert(key.encoded).inserted {
                duplicate("\(path).topologySpreadConstraints[\(index)]", key)
            }
        }
    }

    private mutating func restartRules(_ path: String, _ container: JSON, isInit: Bool) {
        for (index, rule) in container["restartPolicyRules"].list.enumerated() {
            guard container["restartPolicy"] != nil else {
                return required(
                    path + ".restartPolicy",
                    "must specify restartPolicy when restart rules are used")
            }
            if isInit, Container(container).isSidecar, rule["action"] == "Restart" {
                unsupported(
                    "\(path).restartPolicyRules[\(index)].action", "Restart",
                    ["RestartAllContainers"])
            }
        }
    }

    private mutating func environmentFiles(_ path: String, _ container: JSON, volumes: [JSON]) {
        for (index, variable) in container["env"].list.enumerated() {
            guard let name = variable["valueFrom"]["fileKeyRef"]["volumeName"] else { continue }
            let place: String = "\(path).env[\(index)].valueFrom.fileKeyRef.volumeName"
            guard let volume = volumes.first(where: { $0["name"] == name }) else {
                return notFound(place, name)
            }
            if volume["emptyDir"] == nil {
                invalid(place, name, "referenced volume must be of type emptyDir")
            }
        }
    }

    mutating func searchDomains(_ path: String, _ config: JSON) {
        for (index, domain) in config["searches"].list.enumerated() where domain != "." {
            var text: String = String((domain.stringValue ?? "").map { $0 == "_" ? "a" : $0 })
            if text.hasSuffix(".") { text.removeLast() }
            for problem in TextFormat.subdomain.problems(text) {
                invalid("\(path).searches[\(index)]", domain, problem)
            }
        }
    }

    mutating func mountOptions(_ path: String, _ container: JSON) {
        for (index, mount) in container["volumeMounts"].list.enumerated() {
            let place: String = "\(path).volumeMounts[\(index)]"
            if mount["mountPropagation"] == "Bidirectional",
                container["securityContext"]["privileged"] != true
            {
                forbidden(
                    place + ".mountPropagation",
                    "Bidirectional mount propagation is available only to privileged containers")
            }
            if mount["recursiveReadOnly"] ?? "Disabled" != "Disabled", mount["readOnly"] != true {
                forbidden(
                    place + ".recursiveReadOnly", "may only be specified when readOnly is true")
            }
        }
    }

    mutating func privilegeEscalation(_ path: String, _ context: JSON) {
        guard context["allowPrivilegeEscalation"] == false else { return }
        let problem: String = "cannot set `allowPrivilegeEscalation` to false and "
        if context["privileged"] == true {
            invalid(path, context, problem + "`privileged` to true")
        }
        if context["capabilities"]["add"].list.contains("CAP_SYS_ADMIN") {
            invalid(path, context, problem + "`capabilities.Add` CAP_SYS_ADMIN")
        }
    }

    mutating func securityProfile(_ path: String, _ profile: JSON) {
        presence(path, profile, "localhostProfile", when: "type", is: "Localhost")
    }

    mutating func downwardField(_ path: String, _ source: JSON, isFile: Bool) {
        if isFile, let reference = source["resourceFieldRef"], reference["containerName"] == nil {
            required(path + ".resourceFieldRef.containerName")
        }
        let value: JSON? = source["fieldRef"]["fieldPath"]
        let (text, place): (String, String) = (value.string, path + ".fieldRef.fieldPath")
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
        if !supported.contains(text) { unsupported(place, value, supported.sorted()) }
    }

    mutating func resourceField(_ path: String, _ selector: JSON) {
        let name: String = selector["resource"].string
        let supported: [String] = ["limits.", "requests."].flatMap { list in
            ["cpu", "ephemeral-storage", "memory"].map { list + $0 }
        }
        let isHugePages: Bool =
            name.hasPrefix("limits.hugepages-") || name.hasPrefix("requests.hugepages-")
        if !name.isEmpty, !isHugePages, !supported.contains(name) {
            unsupported(path + ".resource", selector["resource"], supported)
        }
        let divisors: [String] =
            name.hasSuffix(".cpu")
            ? ["1m", "1"]
            : ["1", "1k", "1M", "1G", "1T", "1P", "1E", "1Ki", "1Mi", "1Gi", "1Ti", "1Pi", "1Ei"]
        if let divisor = selector["divisor"].stringValue, divisor != "0",
            !divisors.contains(divisor)
        {
            unsupported(path + ".divisor", selector["divisor"], divisors)
        }
    }

    /// Extended resources and huge pages cannot be overcommitted.
    mutating func extendedResources(_ path: String, _ resources: JSON) {
        func isExtended(_ name: String) -> Bool {
            name.contains("/") && !name.contains("kubernetes.io/")
        }
        for request in resources["requests"].entries
        where isExtended(request.name) || request.name.hasPrefix("hugepages-") {
            guard let limit = resources["limits"][request.name].quantity else {
                required(path + ".limits", "Limit must be set for non overcommitable resources")
                continue
            }
            if JSON?(request.value).quantity != limit {
                invalid(
                    path + ".requests", request.value,
                    "must be equal to \(request.name) limit of \(limit)")
            }
        }
        for limit in resources["limits"].entries where isExtended(limit.name) {
            if (JSON?(limit.value).quantity?.billionths ?? 0) % 1_000_000_000 != 0 {
                invalid("\(path).limits[\(limit.name)]", limit.value, "must be an integer")
            }
        }
    }

    mutating func projectedPaths(_ path: String, _ volume: JSON) {
        var seen: Set<ExactText> = []
        for source in volume["sources"].list.flatMap({ JSON?($0).entries }) {
            for item in source.value["items"].list
            where !seen.insert(item["path"].string.exact).inserted {
                invalid(path, item["path"], "conflicting duplicate paths")
            }
        }
    }

    mutating func nodeSelector(_ path: String, _ selector: JSON) {
        for (index, term) in selector["nodeSelectorTerms"].list.enumerated() {
            for (place, requirement) in term["matchExpressions"].list.enumerated() {
                for (position, value) in requirement["values"].list.enumerated() {
                    format(
                        "\(path).nodeSelectorTerms[\(index)].matchExpressions[\(place)].values[\(position)]",
                        value, .labelValue)
                }
            }
        }
    }

    mutating func nodeSelectorTerm(_ path: String, _ term: JSON) {
        for (index, requirement) in term["matchExpressions"].list.enumerated() {
            selectorValues("\(path).matchExpressions[\(index)]", requirement)
        }
        for (index, requirement) in term["matchFields"].list.enumerated() {
            let place: String = "\(path).matchFields[\(index)]"
            if requirement["key"] != "metadata.name" {
                invalid(place + ".key", requirement["key"], "not a valid field selector key")
            }
            if requirement["operator"] != "In", requirement["operator"] != "NotIn" {
                invalid(
                    place + ".operator", requirement["operator"], "not a valid selector operator")
            } else if requirement["values"].list.count != 1 {
                required(
                    place + ".values",
                    "must be only one value when `operator` is 'In' or 'NotIn' for node field selector"
                )
            }
            format(place + ".values[0]", requirement["values"][0], .subdomain)
        }
    }

    mutating func labelKeys(_ path: String, _ term: JSON) {
        for name in ["matchLabelKeys", "mismatchLabelKeys"]
        where term[name] != nil && term["labelSelector"] == nil {
            forbidden(path.child(name), "must not be specified when labelSelector is not set")
        }
    }

    mutating func spreadConstraint(_ path: String, _ constraint: JSON) {
        labelKeys(path, constraint)
        if let count = constraint["minDomains"], constraint["whenUnsatisfiable"] != "DoNotSchedule"
        {
            invalid(
                path + ".minDomains", count,
                "can only use minDomains if whenUnsatisfiable=DoNotSchedule")
        }
    }

    mutating func claimSpec(_ path: String, _ spec: JSON) {
        accessModes(path + ".accessModes", spec["accessModes"])
        storage(path + ".resources[storage]", spec["resources"]["requests"]["storage"])
        for name in ["storageClassName", "volumeAttributesClassName"] {
            form(path.child(name), spec[name], .dns1123Subdomain)
        }
    }

    mutating func jobPolicies(_ path: String, _ spec: JSON) {
        if spec["maxFailedIndexes"] != nil, spec["backoffLimitPerIndex"] == nil {
            required(path + ".backoffLimitPerIndex", "when maxFailedIndexes is specified")
        }
        if let count = spec["maxFailedIndexes"].integerValue,
            count > spec["completions"].integerValue ?? .max
        {
            invalid(
                path + ".maxFailedIndexes", .integer(count),
                "must be less than or equal to completions")
        }
        if spec["podFailurePolicy"] != nil, spec["podReplacementPolicy"] == "TerminatingOrFailed" {
            unsupported(path + ".podReplacementPolicy", "TerminatingOrFailed", ["Failed"])
        }
        let pod: JSON? = spec["template"]["spec"]
        let names: [JSON?] = (pod["containers"].list + pod["initContainers"].list).map {
            $0["name"]
        }
        for (index, rule) in spec["podFailurePolicy"]["rules"].list.enumerated() {
            let place: String = "\(path).podFailurePolicy.rules[\(index)]"
            if rule["action"] == "FailIndex", spec["backoffLimitPerIndex"] == nil {
                invalid(
                    place + ".action", "FailIndex", "requires the backoffLimitPerIndex to be set")
            }
            let codes: JSON? = rule["onExitCodes"]
            if let name = codes["containerName"], !names.contains(name) {
                invalid(
                    place + ".onExitCodes.containerName", name,
                    "must be one of the container or initContainer names in the pod template")
            }
            let values: [Int64] = codes["values"].list.compactMap(\.integerValue)
            if values != values.sorted() {
                invalid(place + ".onExitCodes.values", codes["values"], "must be ordered")
            }
            if codes["operator"] == "In", values.contains(0) {
                invalid(place + ".onExitCodes.values", 0, "must not be 0 for the In operator")
            }
        }
        for (index, rule) in spec["successPolicy"]["rules"].list.enumerated() {
            let place: String = "\(path).successPolicy.rules[\(index)]"
            let completions: Int64 = spec["completions"].integerValue ?? 0
            if rule == [:] {
                required(
                    place, "at least one of succeededCount or succeededIndexes must be specified")
            }
            range(place + ".succeededCount", rule["succeededCount"], 0...max(0, completions))
            guard let text = rule["succeededIndexes"].stringValue, !text.isEmpty else { continue }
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

/// What Kubernetes accepts in a PodSpec and warns about.
func podSpecWarnings(_ spec: JSON?, at path: String) -> [String] {
    var warnings: [String] =
        PodWarnings.deprecatedLabels(in: spec, at: path)
        + PodWarnings.repeatedPorts(in: spec, at: path)
    func repeats(_ list: JSON?, _ key: String, _ text: (_ index: Int, _ quoted: String) -> String) {
        var seen: Set<ExactText> = []
        for (index, item) in list.list.enumerated()
        where !seen.insert(item[key].string.exact).inserted {
            warnings.append(text(index, GoText.quoted(item[key].string)))
        }
    }
    repeats(spec["hostAliases"], "ip") { "\(path).hostAliases[\($0)].ip: duplicate ip \($1)" }
    repeats(spec["imagePullSecrets"], "name") {
        "\(path).imagePullSecrets[\($0)].name: duplicate name \($1)"
    }
    for volume in spec["volumes"].list where volume["projected"]["sources"].list.contains([:]) {
        warnings.append(
            "volume \(GoText.quoted(volume["name"].string)) (Projected) has no sources provided")
    }
    for (index, secret) in spec["imagePullSecrets"].list.enumerated() where secret["name"].isUnset {
        warnings.append("\(path).imagePullSecrets[\(index)].name: invalid empty name \"\"")
    }
    for list in ["initContainers", "containers"] {
        for (index, container) in spec[list].list.enumerated() {
            let place: String = "\(path).\(list)[\(index)]"
            for kind in ["limits", "requests"] {
                for name in ["memory", "ephemeral-storage"] {
                    guard let amount = container["resources"][kind][name].quantity,
                        amount.billionths % 1_000_000_000 != 0
                    else { continue }
                    warnings.append(
                        "\(place).resources.\(kind)[\(name)]: fractional byte value \"\(amount)\" is invalid, must be an integer"
                    )
                }
            }
            for (position, port) in container["ports"].list.enumerated()
            where port["hostIP"] != nil && port["hostPort"] == nil && spec["hostNetwork"] != true {
                warnings.append(
                    "\(place).ports[\(position)]: hostIP set without hostPort: {Name:\(port["name"].string) "
                        + "HostPort:0 ContainerPort:\(port["containerPort"].integerValue ?? 0) "
                        + "Protocol:\(port["protocol"].string) HostIP:\(port["hostIP"].string)}")
            }
            repeats(container["env"], "name") {
                "\(place).env[\($0)]: hides previous definition of \($1), which may be dropped when using apply"
            }
        }
    }
    if spec["terminationGracePeriodSeconds"].integerValue ?? 0 < 0 {
        warnings.append(
            "\(path).terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1"
        )
    }
    return warnings
}
