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
        case "Job": jobStatus(Job(object), JobStatus(old ?? .null))
        case "Pod": podStatus(Pod(object), old)
        case "HorizontalPodAutoscaler": counts(status, except: "observedGeneration")
        case "PodDisruptionBudget":
            counts(status, except: "observedGeneration")
            conditions(status)
        case "ValidatingAdmissionPolicy", "StorageVersionMigration", "DeviceTaintRule",
            "PodCertificateRequest":
            conditions(status)
        case "Service", "Ingress":
            let service = CoreV1.Service(object)
            let entries: [CoreV1.LoadBalancerIngress] = service.status.loadBalancer.ingress
            if kind == "Service", service.spec.type != "LoadBalancer", !entries.isEmpty {
                return forbidden(
                    "status.loadBalancer.ingress",
                    "may only be used when `spec.type` is 'LoadBalancer'")
            }
            loadBalancer(entries)
        case "Namespace":
            let phase: String = Resource(object).isTerminating ? "Terminating" : "Active"
            if let given = CoreV1.Namespace(object).status[raw: \.phase], given != .string(phase) {
                unsupported("status.phase", given, [phase])
            }
        case "Node": amounts(status, ["capacity", "allocatable"])
        case "ResourceQuota": amounts(status, ["hard", "used"])
        case "PersistentVolumeClaim": claimStatus(status)
        case "ResourceClaim":
            let claim = ResourceV1.ResourceClaim(object)
            let before = ResourceV1.ResourceClaimStatus(old ?? .null)
            if let allocation = claim.status.allocation {
                self.allocation(allocation, requests: claim.spec.devices.requests.map(\.name))
            }
            deviceStatuses(claim.status)
            if let was = before.allocation, let allocation = claim.status.allocation {
                immutable("status.allocation", allocation.json, was: was.json)
            }
            if Resource(object).isTerminating,
                !claim.status.reservedFor.map(\.json).allSatisfy(
                    before.reservedFor.map(\.json).contains)
            {
                forbidden(
                    "status.reservedFor",
                    "new entries may not be added while `deletionTimestamp` is set")
            }
            for name in ["reservedFor", "devices"]
            where status[name] != nil && claim.status.allocation == nil {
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
        let all: [MetaV1.Condition] = status["conditions"].list.map { MetaV1.Condition($0) }
        distinct(all.enumerated().map { ("status.conditions[\($0)].type", .string($1.type)) })
        for (index, condition) in all.enumerated() {
            let path: String = "status.conditions[\(index)]"
            requiredForm(path + ".type", .string(condition.type), .qualifiedName)
            let states: [String] = ["False", "True", "Unknown"]
            if !states.contains(condition.status) {
                unsupported(path + ".status", .string(condition.status), states)
            }
            notNegative(path + ".observedGeneration", .integer(Int64(condition.observedGeneration)))
            for name in ["lastTransitionTime", "reason"] where condition.json[name].isUnset {
                required(path.child(name))
            }
            let reason: String = condition.reason
            if reason.first?.isLetter == false
                || !reason.allSatisfy({
                    $0.isASCII && ($0.isLetter || $0.isNumber || "_,:".contains($0))
                })
            {
                invalid(
                    path + ".reason", .string(reason),
                    "must start with a letter, followed by letters, digits or '_,:'")
            }
        }
    }

    private mutating func loadBalancer(_ entries: [CoreV1.LoadBalancerIngress]) {
        for (index, entry) in entries.enumerated() {
            let path: String = "status.loadBalancer.ingress[\(index)]"
            if !entry.ip.isEmpty { format(path + ".ip", .string(entry.ip), .ip) }
            form(path + ".hostname", .string(entry.hostname), .dns1123Subdomain)
            if IPAddress.isV4(entry.hostname) {
                invalid(
                    path + ".hostname", .string(entry.hostname),
                    "must be a DNS name, not an IP address")
            }
            if let mode = entry.ipMode, mode != "VIP", mode != "Proxy" {
                unsupported(path + ".ipMode", .string(mode), ["Proxy", "VIP"])
            }
        }
    }

    private mutating func allocation(_ allocation: ResourceV1.AllocationResult, requests: [String])
    {
        SchemaCatalog.type("resource.v1.AllocationResult").validate(
            allocation.json, old: nil, at: "status.allocation", &self)
        for (index, result) in allocation.devices.results.enumerated() {
            guard !requests.contains(String(result.request.prefix { $0 != "/" })) else { continue }
            invalid(
                "status.allocation.devices.results[\(index)].request", .string(result.request),
                "must be the name of a request in the claim")
        }
    }

    private mutating func deviceStatuses(_ status: ResourceV1.ResourceClaimStatus) {
        func identity(_ device: JSON) -> JSON {
            .string(
                ["driver", "pool", "device", "shareID"].compactMap { device[$0]?.stringValue }
                    .joined(separator: "/"))
        }
        let allocated: [JSON] = (status.allocation?.devices.results ?? []).map { identity($0.json) }
        let devices: [(String, JSON)] = status.devices.enumerated().map {
            ("status.devices[\($0)]", identity($1.json))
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

    private mutating func podStatus(_ pod: Pod, _ old: JSON?) {
        let status: JSON? = pod.status.json
        counts(status)
        if old["qosClass"] != nil {
            immutable("status.qosClass", status["qosClass"], was: old["qosClass"])
        }
        form("status.nominatedNodeName", .string(pod.status.nominatedNodeName), .dns1123Subdomain)
        for (index, condition) in pod.status.conditions.enumerated() {
            requiredForm(
                "status.conditions[\(index)].type", .string(condition.type), .qualifiedName)
            notNegative(
                "status.conditions[\(index)].observedGeneration",
                .integer(Int64(condition.observedGeneration)))
        }
        for list in ["containerStatuses", "initContainerStatuses", "ephemeralContainerStatuses"] {
            for (index, container) in status[list].list.enumerated() {
                guard let user = ContainerStatus(container).user?.json else { continue }
                SchemaCatalog.type("core.v1.ContainerUser").validate(
                    user, old: nil, at: "status.\(list)[\(index)].user", &self)
            }
        }
        for list in ["podIPs", "hostIPs"] where status[list] != old[list] {
            let addresses: [String] = status[list].list.map { CoreV1.PodIP($0).ip }
            for (index, address) in addresses.enumerated() {
                format("status.\(list)[\(index)]", .string(address), .ip)
            }
            if Set(addresses.map(IPAddress.isV4)).count < addresses.count {
                invalid(
                    "status." + list, status[list],
                    "may specify no more than one IP for each IP family")
            }
        }
        if let first = pod.status.hostIPs.first?.ip, first != pod.status.hostIP {
            invalid("status.hostIPs[0].ip", .string(first), "must be equal to `hostIP`")
        }
        for (index, claim) in pod.status.resourceClaimStatuses.enumerated()
        where !pod.spec.resourceClaims.contains(where: { $0.name == claim.name }) {
            invalid(
                "status.resourceClaimStatuses[\(index)].name", .string(claim.name),
                "must match the name of an entry in `spec.resourceClaims`")
        }
    }

    private mutating func jobStatus(_ job: Job, _ old: JobStatus) {
        let status: JSON? = job.status.json
        let conditions = Conditions(job)
        let before = Conditions(old.conditions.map(\.json))
        counts(status)
        atMost(status, "ready", "active")
        notDecremented("failed", status, old.json)
        if job.spec.completionMode != "Indexed" || job.spec.completions != job.spec.parallelism {
            notDecremented("succeeded", status, old.json)
        }
        let uncounted: [String] =
            job.status.uncountedTerminatedPods.map { $0.succeeded + $0.failed } ?? []
        distinct(uncounted.map { ("status.uncountedTerminatedPods", .string($0)) })
        func refuse(_ name: String, if isWrong: Bool, _ problem: String) {
            if isWrong {
                invalid("status." + name, name == "conditions" ? nil : status[name], problem)
            }
        }
        refuse(
            "completedIndexes",
            if: !job.status.completedIndexes.isEmpty && job.spec.completionMode != "Indexed",
            "cannot be set for a non-indexed Job")
        refuse(
            "failedIndexes",
            if: job.status.failedIndexes != nil && job.spec.backoffLimitPerIndex == nil,
            "requires backoffLimitPerIndex")
        refuse(
            "completionTime",
            if: (job.status.completionTime != nil) != conditions.isTrue("Complete"),
            "must be set exactly when Complete is True")
        refuse(
            "completionTime",
            if: old.completionTime != nil && job.status.completionTime != old.completionTime,
            "field is immutable")
        let isResumed: Bool = before.isTrue("Suspended") && !conditions.isTrue("Suspended")
        refuse(
            "startTime",
            if: old.startTime != nil && job.status.startTime != old.startTime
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
                "active", if: conditions.isTrue(end) && job.status.active != 0,
                "must be 0 for a finished Job")
        }
        refuse(
            "conditions",
            if: conditions.isTrue("FailureTarget") && conditions.isTrue("SuccessCriteriaMet"),
            "cannot set both FailureTarget and SuccessCriteriaMet")
    }
}
