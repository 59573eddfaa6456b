internal import AdmissionControl
internal import Authorization
internal import HostSystem
internal import Objects
internal import ResourceModel
internal import ServiceModel
internal import StoreModel

/// The stage that may refuse a valid object. Quotas follow, in the transaction that stores it.
struct ValidatingAdmission: Sendable {
    let external: AdmissionHooks
    let settledNetwork: ResolvedNetwork
    let added: KindExtension
    /// Why a rehearsal takes no such pod.
    let podRefusal: (@Sendable (JSON) -> String?)?
    /// Whether the server has a node of its own, which in loopback mode uses the process runtime.
    let hasNode: Bool

    /// Besides the kinds that have a pod template.
    static let checkedKinds: Set<String> = [
        "StorageClass", "MutatingAdmissionPolicy", "ClusterTrustBundle", "ResourceClaim",
        "ResourceClaimTemplate", "DeviceClass",
        "Pod", "Namespace", "PersistentVolumeClaim", "PriorityClass", "ValidatingAdmissionPolicy",
        "MutatingWebhookConfiguration", "ValidatingWebhookConfiguration", "NetworkPolicy",
        "Service", "CertificateSigningRequest", "FlowSchema", "PriorityLevelConfiguration",
    ]

    /// Pods that are examined when a namespace gets a stricter level.
    private static let existingPodsMax: Int = 3_000

    /// LimitRange bounds, Pod Security, ValidatingAdmissionPolicies, then validating webhooks.
    func validate(_ object: JSON, old: JSON?, _ call: ResourceCall, isDryRun: Bool)
        async throws(APIFailure)
    {
        let hooks: AdmissionState.Hooks = external.hooks(for: call)
        let hasBuiltIn: Bool =
            call.address.subresource != "status" && !call.resource.isCustom
            && (call.kind.traits.podSpecPath != nil || Self.checkedKinds.contains(call.kind.kind)
                || added.has(call.kind))
        guard hasBuiltIn || !hooks.isEmpty else { return }
        let request: AdmissionRequest = try await external.request(
            old == nil ? .create : .update, call, object, old: old, isDryRun: isDryRun)
        if hasBuiltIn, !call.isOfScale { try await checkBuiltIn(request, call) }
        try await external.check(request, hooks, call)
    }

    private func checkBuiltIn(_ request: AdmissionRequest, _ call: ResourceCall)
        async throws(APIFailure)
    {
        guard let object = request.object else { return }
        var errors: [FieldError] = []
        switch call.kind.kind {
        case "Pod":
            if request.oldObject == nil, let reason = podRefusal?(object) {
                throw request.forbidden(reason)
            }
            if request.oldObject == nil || request.subresource == "resize" {
                try checkLimits(request) { $0.problems(ofPod: object) }
            }
            guard request.oldObject.map({ PodSecurity.isSignificant(object, old: $0) }) ?? true
            else { return }
            if let complaint = PodSecurity("enforce", namespace: request.namespaceObject).complaint(
                about: object, added)
            {
                throw request.forbidden("violates \(complaint)")
            }
            warn(about: object, request, call)
        case _ where added.has(call.kind):
            func complaint(_ mode: String) -> String? {
                PodSecurity(mode, namespace: request.namespaceObject)
                    .complaint(about: object, old: request.oldObject, of: added)
            }
            if let text = complaint("enforce") { throw request.forbidden("violates \(text)") }
            if let text = complaint("warn") { call.warnings.add(["would violate \(text)"]) }
            if let text = complaint("audit") {
                external.audit("would violate \(text)", request, call)
            }
        case "StorageClass": StorageAdmission.check(class: request, call)
        case "PersistentVolumeClaim":
            try await StorageAdmission.check(claim: request, call)
            if PersistentVolumeClaim(object).spec.resources.json
                != PersistentVolumeClaim(request.oldObject ?? .null).spec.resources.json
            {
                try checkLimits(request) { $0.problems(ofClaim: object) }
            }
        case "Namespace":
            let before: [FieldError] = PodSecurity.problems(ofNamespace: request.oldObject)
            errors = PodSecurity.problems(ofNamespace: object).filter { !before.contains($0) }
            if errors.isEmpty, request.oldObject != nil {
                try await warnOfExistingPods(request, call)
            }
        case "PriorityClass":
            try PodPriority.check(
                class: request, among: external.admission.objects(.priorityClasses))
        case "ResourceClaim", "ResourceClaimTemplate":
            errors = DeviceAdminAccess.errors(of: request)
        case "DeviceClass":
            let before: [FieldError] = DeviceSelectors.problems(ofClass: request.oldObject)
            errors = DeviceSelectors.problems(ofClass: object).filter { !before.contains($0) }
        case "ClusterTrustBundle": errors = TrustBundleChecks.errors(of: object)
        case "ValidatingAdmissionPolicy", "MutatingAdmissionPolicy":
            errors = AdmissionPolicy(object).problems
        case "MutatingWebhookConfiguration", "ValidatingWebhookConfiguration":
            errors = Webhook.all(in: object).enumerated().flatMap {
                $1.problems(at: "webhooks[\($0)]")
            }
        case "Service":
            if let complaint = PodSecurity("enforce", namespace: request.namespaceObject)
                .complaint(
                    aboutService: object, old: request.oldObject,
                    dnsAddress: "\(settledNetwork.network.dnsAddress)")
            {
                throw request.forbidden("violates \(complaint)")
            }
        case "CertificateSigningRequest":
            if request.oldObject == nil { try SigningRequestAdmission.check(object, call.kind) }
        case "FlowSchema", "PriorityLevelConfiguration":
            errors = DefaultFlows.problems(of: object)
            if let level = FlowcontrolV1.FlowSchema(object).spec.priorityLevelConfiguration[
                optional: \.name],
                external.admission.object(.priorityLevels, named: level) == nil
            {
                call.warnings.add([
                    "this FlowSchema matches no request until the PriorityLevelConfiguration "
                        + "\(GoText.quoted(level)) exists"
                ])
            }
        case "NetworkPolicy":
            if settledNetwork.network.mode != .pod, object["spec"] != request.oldObject["spec"] {
                call.warnings.add([
                    "Keelson does not enforce NetworkPolicy in loopback mode: all traffic passes. "
                        + "Enforcement needs the pod network (--runtime containerd)"
                ])
            }
        default:
            if let zone = CronJob(object).spec.timeZone,
                CronJob(request.oldObject ?? .null).spec.timeZone != zone,
                ZoneDatabase.zone(named: zone) == nil
            {
                errors = [.invalid("spec.timeZone", .string(zone), "unknown time zone \(zone)")]
            }
            let path: Substring = (call.kind.traits.podSpecPath ?? "").dropLast(".spec".count)
            if let template = object.value(at: String(path)) {
                warn(about: template, request, call)
            }
        }
        guard errors.isEmpty else { throw .invalid(call.kind, request.name, errors) }
    }

    private func checkLimits(_ request: AdmissionRequest, _ check: (LimitRanges) -> [String])
        throws(APIFailure)
    {
        let problems: [String] = check(
            LimitRanges(external.admission.objects(.limitRanges, in: request.namespace)))
        guard !problems.isEmpty else { return }
        throw request.forbidden(
            problems.count == 1 ? problems[0] : "[\(problems.joined(separator: ", "))]")
    }

    /// Of images that the request adds, which the process runtime does not run.
    private func warnOfImages(in pod: JSON, old: JSON?, _ call: ResourceCall) {
        let before = CoreV1.PodSpec(old?.value(at: call.kind.traits.podSpecPath ?? "spec") ?? .null)
        let known: [String] = (before.initContainers + before.containers).map(\.image)
        for container in Pod(pod).spec.initContainers + Pod(pod).spec.containers
        where !HostAccess.isHostImage(container.image) && !known.contains(container.image) {
            call.warnings.add([
                "container \(GoText.quoted(container.name)) will not start: this cluster uses the process runtime, "
                    + "which cannot run the image \(GoText.quoted(container.image)). Start it with --runtime containerd, "
                    + "or write \"image: host\" to run the command on the machine"
            ])
        }
    }

    private func warn(about pod: JSON, _ request: AdmissionRequest, _ call: ResourceCall) {
        if hasNode, settledNetwork.network.mode != .pod {
            warnOfImages(in: pod, old: request.oldObject, call)
        }
        if let complaint = PodSecurity("warn", namespace: request.namespaceObject).complaint(
            about: pod, added)
        {
            call.warnings.add(["would violate \(complaint)"])
        }
        if let complaint = PodSecurity("audit", namespace: request.namespaceObject).complaint(
            about: pod, added)
        {
            external.audit("would violate \(complaint)", request, call)
        }
    }

    private func warnOfExistingPods(_ request: AdmissionRequest, _ call: ResourceCall)
        async throws(APIFailure)
    {
        let level: PodSecurity = PodSecurity("enforce", namespace: request.object)
        guard level.level != .privileged,
            level != PodSecurity("enforce", namespace: request.oldObject)
        else { return }
        var pods: [String: [String]] = [:]
        var seen: Int = 0
        try await call.store.forEachObject(
            RegistryKeys(group: "", resource: "pods", isNamespaced: true), in: request.name
        ) {
            seen += 1
            guard seen <= Self.existingPodsMax, let pod = try? JSON(parsing: $0.value) else {
                return
            }
            let controls: String = level.violations(of: pod, added).map(\.control).joined(
                separator: ", ")
            if !controls.isEmpty {
                pods[controls, default: []].append(Pod(pod).name)
            }
        }
        guard !pods.isEmpty else { return }
        let lines: [String] = pods.map { controls, names in
            let others: String = " (and \(names.count - 1) other pod\(names.count == 2 ? "" : "s"))"
            return "\(names[0])\(names.count > 1 ? others : ""): \(controls)"
        }
        let heading: String =
            "existing pods in namespace \(GoText.quoted(request.name)) violate the new PodSecurity "
            + "enforce level \(level.title)"
        call.warnings.add([heading] + lines.sorted())
    }
}
