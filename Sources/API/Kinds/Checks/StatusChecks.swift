internal import Objects
package import ResourceModel

/// What Kubernetes demands of a write to `status`. It checks far less there than the schemas say: most
/// required fields and enums are not enforced.
package enum StatusChecks {
    /// Errors that the stored object has already do not count.
    package static func errors(of object: JSON, old: JSON, _ kind: KindDefinition) -> [FieldError] {
        guard kind.traits.strategyCoversSchema else { return [] }
        func all(_ object: JSON) -> [FieldError] {
            Findings.collect { $0.status(of: object, was: old["status"], kind: kind.kind) }
        }
        let errors: [FieldError] = all(object)
        let tolerated: [FieldError] = errors.isEmpty ? [] : all(old)
        return errors.filter { !tolerated.contains($0) }
    }
}

extension Findings {
    fileprivate mutating func status(of object: JSON, was old: JSON?, kind: String) {
        let status: JSON? = object["status"]
        switch kind {
        case "Deployment", "ReplicaSet", "ReplicationController", "StatefulSet", "DaemonSet":
            replicaCounts(status, old)
        case "Job": jobStatus(Job(object), old)
        case "Pod": podStatus(status, old, spec: object["spec"])
        case "HorizontalPodAutoscaler": counts(status, except: "observedGeneration")
        case "PodDisruptionBudget":
            counts(status, except: "observedGeneration")
            conditions(status)
        case "ValidatingAdmissionPolicy", "StorageVersionMigration", "DeviceTaintRule",
            "PodCertificateRequest":
            conditions(status)
        case "Service", "Ingress":
            if kind == "Service", object["spec"]["type"] != "LoadBalancer",
                status["loadBalancer"]["ingress"] != nil
            {
                return forbidden(
                    "status.loadBalancer.ingress",
                    "may only be used when `spec.type` is 'LoadBalancer'")
            }
            loadBalancer(status["loadBalancer"]["ingress"].list)
        case "Namespace":
            let phase: String = Resource(object).isTerminating ? "Terminating" : "Active"
            if status["phase"] ?? "Active" != .string(phase) {
                unsupported("status.phase", status["phase"], [phase])
            }
        case "Node": amounts(status, ["capacity", "allocatable"])
        case "ResourceQuota": amounts(status, ["hard", "used"])
        case "PersistentVolumeClaim": claimStatus(status)
        case "ResourceClaim":
            if let allocation = status["allocation"] {
                self.allocation(allocation, requests: object["spec"]["devices"]["requests"].list)
            }
            deviceStatuses(status)
            if old["allocation"] != nil, status["allocation"] != nil {
                immutable("status.allocation", status["allocation"], was: old["allocation"])
            }
            if Resource(object).isTerminating,
                !status["reservedFor"].list.allSatisfy(old["reservedFor"].list.contains)
            {
                forbidden(
                    "status.reservedFor",
                    "new entries may not be added while `deletionTimestamp` is set")
            }
            for name in ["reservedFor", "devices"]
            where status[name] != nil && status["allocation"] == nil {
                forbidden("status." + name, "may not be specified when `allocated` is not set")
            }
        default: break
        }
    }

    private mutating func counts(_ status: JSON?, except free: String = "") {
        for member in status.entries where member.name != free {
            notNegative("status." + member.name, member.value)
        }
    }

    private mutating func amounts(_ status: JSON?, _ lists: [String]) {
        for list in lists {
            for member in status[list].entries
            where member.value.stringValue?.hasPrefix("-") == true {
                invalid(
                    "status.\(list)[\(member.name)]", member.value,
                    "must be greater than or equal to 0")
            }
        }
    }

    private mutating func atMost(_ status: JSON?, _ name: String, _ bound: String) {
        guard status[name].integerValue ?? 0 > status[bound].integerValue ?? 0 else { return }
        invalid("status." + name, status[name] ?? 0, "cannot be greater than status." + bound)
    }

    private mutating func notDecremented(_ name: String, _ status: JSON?, _ old: JSON?) {
        guard status[name].integerValue ?? 0 < old[name].integerValue ?? 0 else { return }
        invalid("status." + name, status[name] ?? 0, "cannot be decremented")
    }

    private mutating func replicaCounts(_ status: JSON?, _ old: JSON?) {
        counts(status)
        for name in [
            "updatedReplicas", "currentReplicas", "fullyLabeledReplicas", "readyReplicas",
            "availableReplicas",
        ] {
            atMost(status, name, "replicas")
        }
        atMost(status, "availableReplicas", "readyReplicas")
        notDecremented("collisionCount", status, old)
    }

    private mutating func conditions(_ status: JSON?) {
        let all: [JSON] = status["conditions"].list
        distinct(all.enumerated().map { ("status.conditions[\($0)].type", $1["type"]) })
        for (index, condition) in all.enumerated() {
            let path: String = "status.conditions[\(index)]"
            requiredForm(path + ".type", condition["type"], .qualifiedName)
            let states: [String] = ["False", "True", "Unknown"]
            if !states.contains(condition["status"].string) {
                unsupported(path + ".status", condition["status"], states)
            }
            notNegative(path + ".observedGeneration", condition["observedGeneration"])
            for name in ["lastTransitionTime", "reason"] where condition[name].isUnset {
                required(path.child(name))
            }
            let reason: String = condition["reason"].string
            if reason.first?.isLetter == false
                || !reason.allSatisfy({
                    $0.isASCII && ($0.isLetter || $0.isNumber || "_,:".contains($0))
                })
            {
                invalid(
                    path + ".reason", condition["reason"],
                    "must start with a letter, followed by letters, digits or '_,:'")
            }
        }
    }

    private mutating func loadBalancer(_ entries: [JSON]) {
        for (index, entry) in entries.enumerated() {
            let path: String = "status.loadBalancer.ingress[\(index)]"
            if let address = entry["ip"] { format(path + ".ip", address, .ip) }
            form(path + ".hostname", entry["hostname"], .dns1123Subdomain)
            if IPAddress.isV4(entry["hostname"].string) {
                invalid(
                    path + ".hostname", entry["hostname"], "must be a DNS name, not an IP address")
            }
            if let mode = entry["ipMode"], mode != "VIP", mode != "Proxy" {
                unsupported(path + ".ipMode", mode, ["Proxy", "VIP"])
            }
        }
    }

    private mutating func allocation(_ allocation: JSON, requests: [JSON]) {
        SchemaCatalog.type("resource.v1.AllocationResult").validate(
            allocation, old: nil, at: "status.allocation", &self)
        for (index, result) in allocation["devices"]["results"].list.enumerated() {
            let name: Substring = result["request"].string.prefix { $0 != "/" }
            guard !requests.contains(where: { $0["name"].string == name }) else { continue }
            invalid(
                "status.allocation.devices.results[\(index)].request", result["request"],
                "must be the name of a request in the claim")
        }
    }

    private mutating func deviceStatuses(_ status: JSON?) {
        func identity(_ device: JSON) -> JSON {
            .string(
                ["driver", "pool", "device", "shareID"].compactMap { device[$0]?.stringValue }
                    .joined(separator: "/"))
        }
        let allocated: [JSON] = status["allocation"]["devices"]["results"].list.map(identity)
        let devices: [(String, JSON)] = status["devices"].list.enumerated().map {
            ("status.devices[\($0)]", identity($1))
        }
        distinct(devices)
        for (path, device) in devices where !allocated.contains(device) {
            invalid(path, device, "must be an allocated device in the claim")
        }
    }

    private mutating func claimStatus(_ status: JSON?) {
        amounts(status, ["capacity", "allocatedResources"])
        for list in ["allocatedResources", "allocatedResourceStatuses"] {
            for member in status[list].entries
            where member.name != "storage" && !member.name.contains("/") {
                unsupported("status.\(list)[\(member.name)]", .string(member.name), ["storage"])
            }
        }
    }

    private mutating func podStatus(_ status: JSON?, _ old: JSON?, spec: JSON?) {
        counts(status)
        if old["qosClass"] != nil {
            immutable("status.qosClass", status["qosClass"], was: old["qosClass"])
        }
        form("status.nominatedNodeName", status["nominatedNodeName"], .dns1123Subdomain)
        for (index, condition) in status["conditions"].list.enumerated() {
            requiredForm("status.conditions[\(index)].type", condition["type"], .qualifiedName)
            notNegative(
                "status.conditions[\(index)].observedGeneration", condition["observedGeneration"])
        }
        for list in ["containerStatuses", "initContainerStatuses", "ephemeralContainerStatuses"] {
            for (index, container) in status[list].list.enumerated() {
                guard let user = container["user"] else { continue }
                SchemaCatalog.type("core.v1.ContainerUser").validate(
                    user, old: nil, at: "status.\(list)[\(index)].user", &self)
            }
        }
        for list in ["podIPs", "hostIPs"] where status[list] != old[list] {
            let addresses: [String] = status[list].list.map { $0["ip"].string }
            for (index, address) in addresses.enumerated() {
                format("status.\(list)[\(index)]", .string(address), .ip)
            }
            if Set(addresses.map(IPAddress.isV4)).count < addresses.count {
                invalid(
                    "status." + list, status[list],
                    "may specify no more than one IP for each IP family")
            }
        }
        if let first = status["hostIPs"][0]["ip"], first != status["hostIP"] ?? "" {
            invalid("status.hostIPs[0].ip", first, "must be equal to `hostIP`")
        }
        for (index, claim) in status["resourceClaimStatuses"].list.enumerated()
        where !spec["resourceClaims"].list.contains(where: { $0["name"] == claim["name"] }) {
            invalid(
                "status.resourceClaimStatuses[\(index)].name", claim["name"],
                "must match the name of an entry in `spec.resourceClaims`")
        }
    }

    private mutating func jobStatus(_ job: Job, _ old: JSON?) {
        let status: JSON? = job.json["status"]
        let (conditions, before): (Conditions, Conditions) = (
            Conditions(job), Conditions(old["conditions"].list)
        )
        counts(status)
        atMost(status, "ready", "active")
        notDecremented("failed", status, old)
        if job.spec.completionMode != "Indexed" || job.spec.completions != job.spec.parallelism {
            notDecremented("succeeded", status, old)
        }
        let uncounted: [JSON] = status["uncountedTerminatedPods"].entries.flatMap {
            $0.value.arrayValue ?? []
        }
        distinct(uncounted.map { ("status.uncountedTerminatedPods", $0) })
        func refuse(_ name: String, if isWrong: Bool, _ problem: String) {
            if isWrong {
                invalid("status." + name, name == "conditions" ? nil : status[name], problem)
            }
        }
        refuse(
            "completedIndexes",
            if: status["completedIndexes"] != nil && job.spec.completionMode != "Indexed",
            "cannot be set for a non-indexed Job")
        refuse(
            "failedIndexes",
            if: status["failedIndexes"] != nil && job.json["spec"]["backoffLimitPerIndex"] == nil,
            "requires backoffLimitPerIndex")
        refuse(
            "completionTime",
            if: (status["completionTime"] != nil) != conditions.isTrue("Complete"),
            "must be set exactly when Complete is True")
        refuse(
            "completionTime",
            if: old["completionTime"] != nil && status["completionTime"] != old["completionTime"],
            "field is immutable")
        let isResumed: Bool = before.isTrue("Suspended") && !conditions.isTrue("Suspended")
        refuse(
            "startTime",
            if: old["startTime"] != nil && status["startTime"] != old["startTime"]
                && job.spec.suspend != true && !isResumed,
            "field is immutable for an unsuspended Job")
        for (verdict, end) in [("FailureTarget", "Failed"), ("SuccessCriteriaMet", "Complete")] {
            refuse(
                "conditions", if: conditions.isTrue(end) && !conditions.isTrue(verdict),
                "cannot set \(end)=True without \(verdict)=True")
            for type in [verdict, end] {
                refuse(
                    "conditions", if: before.isTrue(type) && !conditions.isTrue(type),
                    "cannot disable the terminal \(type)=True condition")
            }
            refuse(
                "active", if: conditions.isTrue(end) && status["active"] != nil,
                "must be 0 for a finished Job")
        }
        refuse(
            "conditions",
            if: conditions.isTrue("FailureTarget") && conditions.isTrue("SuccessCriteriaMet"),
            "cannot set both FailureTarget and SuccessCriteriaMet")
    }
}
