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
        case "Pod": podStatus(Pod(object), PodStatus(old ?? .null))
        case "HorizontalPodAutoscaler": counts(status, except: "observedGeneration")
        case "PodDisruptionBudget":
            counts(status, except: "observedGeneration")
            conditions(status)
        case "ValidatingAdmissionPolicy", "StorageVersionMigration", "DeviceTaintRule":
            conditions(status)
        case "PodCertificateRequest":
            conditions(status)
            certificateStatus(.init(object), was: .init(old ?? .null))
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
        case "Node":
            amounts("capacity", Node(object).status.capacity)
            amounts("allocatable", Node(object).status.allocatable)
        case "ResourceQuota":
            amounts("hard", CoreV1.ResourceQuota(object).status.hard)
            amounts("used", CoreV1.ResourceQuota(object).status.used)
        case "PersistentVolumeClaim": claimStatus(PersistentVolumeClaim(object).status)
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
            for (name, isEmpty) in [
                ("reservedFor", claim.status.reservedFor.isEmpty),
                ("devices", claim.status.devices.isEmpty),
            ] where !isEmpty && claim.status.allocation == nil {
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

    private mutating func amounts(_ field: String, _ amounts: ResourceAmounts) {
        for (name, amount) in amounts.sorted where amount.billionths < 0 {
            invalid(
                "status.\(field)[\(name)]", .string(amount.description),
                "must be greater than or equal to 0")
        }
    }

    private mutating func atMost(_ name: String, _ count: Int, _ boundName: String, _ bound: Int) {
        guard count > bound else { return }
        invalid(
            "status." + name, .integer(Int64(count)), "cannot be greater than status." + boundName)
    }

    private mutating func notDecremented(_ name: String, _ count: Int?, was old: Int?) {
        guard count ?? 0 < old ?? 0 else { return }
        invalid("status." + name, .integer(Int64(count ?? 0)), "cannot be decremented")
    }

    /// The workloads name their counts alike. A StatefulSet has all but `fullyLabeledReplicas`.
    private mutating func replicaCounts(_ json: JSON?, _ old: JSON?) {
        let status = AppsV1.StatefulSetStatus(json ?? .null)
        counts(json)
        for (name, count) in [
            ("updatedReplicas", status.updatedReplicas),
            ("currentReplicas", status.currentReplicas),
            ("fullyLabeledReplicas", ReplicaSetStatus(status.json).fullyLabeledReplicas),
            ("readyReplicas", status.readyReplicas),
            ("availableReplicas", status.availableReplicas),
        ] {
            atMost(name, count, "replicas", status.replicas)
        }
        atMost("availableReplicas", status.availableReplicas, "readyReplicas", status.readyReplicas)
        notDecremented(
            "collisionCount", status.collisionCount,
            was: AppsV1.StatefulSetStatus(old ?? .null).collisionCount)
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
            if condition.lastTransitionTime == nil { required(path + ".lastTransitionTime") }
            if condition.reason.isEmpty { required(path + ".reason") }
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
        func identity(_ parts: String?...) -> JSON {
            .string(parts.compactMap { $0 }.joined(separator: "/"))
        }
        let allocated: [JSON] = (status.allocation?.devices.results ?? []).map {
            identity($0.driver, $0.pool, $0.device, $0.shareID)
        }
        let devices: [(String, JSON)] = status.devices.enumerated().map {
            ("status.devices[\($0)]", identity($1.driver, $1.pool, $1.device, $1.shareID))
        }
        distinct(devices)
        for (path, device) in devices where !allocated.contains(device) {
            invalid(path, device, "must be an allocated device in the claim")
        }
    }

    private mutating func claimStatus(_ status: CoreV1.PersistentVolumeClaimStatus) {
        amounts("capacity", status.capacity)
        amounts("allocatedResources", status.allocatedResources)
        for (list, names) in [
            ("allocatedResources", status.allocatedResources.sorted.map(\.key)),
            ("allocatedResourceStatuses", status.allocatedResourceStatuses.entries.map(\.key)),
        ] {
            for name in names where name != "storage" && !name.contains("/") {
                unsupported("status.\(list)[\(name)]", .string(name), ["storage"])
            }
        }
    }

    private mutating func podStatus(_ pod: Pod, _ old: PodStatus) {
        let status: PodStatus = pod.status
        counts(status.json)
        if let was = old.qosClass {
            immutable(
                "status.qosClass", status.qosClass.map { .string($0.rawValue) },
                was: .string(was.rawValue))
        }
        form("status.nominatedNodeName", .string(pod.status.nominatedNodeName), .dns1123Subdomain)
        for (index, condition) in pod.status.conditions.enumerated() {
            requiredForm(
                "status.conditions[\(index)].type", .string(condition.type), .qualifiedName)
            notNegative(
                "status.conditions[\(index)].observedGeneration",
                .integer(Int64(condition.observedGeneration)))
        }
        for (list, containers) in [
            ("containerStatuses", status.containerStatuses),
            ("initContainerStatuses", status.initContainerStatuses),
            ("ephemeralContainerStatuses", status.ephemeralContainerStatuses),
        ] {
            for (index, container) in containers.enumerated() {
                guard let user = container.user?.json else { continue }
                SchemaCatalog.type("core.v1.ContainerUser").validate(
                    user, old: nil, at: "status.\(list)[\(index)].user", &self)
            }
        }
        for (list, addresses, before) in [
            ("podIPs", status.podIPs.map(\.ip), old.podIPs.map(\.ip)),
            ("hostIPs", status.hostIPs.map(\.ip), old.hostIPs.map(\.ip)),
        ] where addresses != before {
            for (index, address) in addresses.enumerated() {
                format("status.\(list)[\(index)]", .string(address), .ip)
            }
            if Set(addresses.map(IPAddress.isV4)).count < addresses.count {
                invalid(
                    "status." + list, .array(addresses.map(JSON.string)),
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
        atMost("ready", job.status.ready ?? 0, "active", job.status.active)
        notDecremented("failed", job.status.failed, was: old.failed)
        if job.spec.completionMode != "Indexed" || job.spec.completions != job.spec.parallelism {
            notDecremented("succeeded", job.status.succeeded, was: old.succeeded)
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
