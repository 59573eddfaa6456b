internal import AdmissionControl
internal import ResourceModel

/// The admission chain. A write goes through `mutated`, then schema validation, then `validate`;
/// quotas come last, in the transaction that stores the object.
extension APIService {
    /// LimitRange defaults, ServiceAccount, tolerations, priority, RuntimeClass, then mutating webhooks.
    func mutated(
        _ given: JSON, old: JSON?, _ call: ResourceCall, isDryRun: Bool
    ) async throws(APIFailure) -> JSON {
        let webhooks: [Webhook] = hooks(for: call).mutating
        let isPod: Bool = call.isOfPods && call.address.subresource == nil
        guard isPod || !webhooks.isEmpty else { return given }
        var object: JSON = given
        if let namespace = call.address.namespace, (object["metadata"]["namespace"] ?? "") == "" {
            object["metadata", default: .emptyObject]["namespace"] = .string(namespace)
        }
        let ranges: [JSON] =
            isPod && old == nil
            ? admission.objects(.limitRanges, in: call.address.namespace ?? "") : []
        if !webhooks.isEmpty || !ranges.isEmpty {
            ObjectAdmission.setDefaults(&object, call.resource)
        }
        var request: AdmissionRequest = try await request(
            old == nil ? .create : .update, call, object, old: old, isDryRun: isDryRun)
        if isPod { try await mutatePod(&request, LimitRanges(ranges), call) }
        let before: JSON? = request.object
        try await mutate(&request, by: webhooks, call)
        guard request.object != before else {
            return call.isOfScale ? given : request.object ?? given
        }
        if call.isOfScale, let paths = call.kind.scale {
            object.setValue(request.object["spec"]["replicas"] ?? 0, at: paths.specReplicas)
            return object
        }
        // Containers that a webhook has added get their defaults too.
        if isPod { try await mutatePod(&request, LimitRanges(ranges), call) }
        return request.object ?? given
    }

    private func mutatePod(
        _ request: inout AdmissionRequest, _ ranges: LimitRanges, _ call: ResourceCall
    ) async throws(APIFailure) {
        guard var pod = request.object else { return }
        ranges.setDefaults(in: &pod)
        request.object = pod
        try await completePod(&request, call)
        try PodPriority.admit(&request, classes: admission.objects(.priorityClasses))
        try PodRuntimeClass.admit(&request, classes: admission.objects(.runtimeClasses))
    }

    /// LimitRange bounds, Pod Security, ValidatingAdmissionPolicies, then validating webhooks.
    func validate(_ object: JSON, old: JSON?, _ call: ResourceCall, isDryRun: Bool)
        async throws(APIFailure)
    {
        let hooks: AdmissionState.Hooks = hooks(for: call)
        let hasBuiltIn: Bool =
            call.address.subresource != "status" && !call.resource.isCustom
            && (call.kind.traits.podSpecPath != nil || Self.checkedKinds.contains(call.kind.kind))
        guard hasBuiltIn || !hooks.isEmpty else { return }
        let request: AdmissionRequest = try await request(
            old == nil ? .create : .update, call, object, old: old, isDryRun: isDryRun)
        if hasBuiltIn, !call.isOfScale { try await checkBuiltIn(request, call) }
        try await check(request, hooks, call)
    }

    /// Both phases for a request that stores no object of its own: a deletion, a connection to a
    /// pod, an eviction, a binding or a token.
    func admit(
        _ operation: AdmissionRequest.Operation, _ call: ResourceCall, _ object: JSON?,
        old: JSON? = nil,
        isDryRun: Bool = false
    ) async throws(APIFailure) {
        let hooks: AdmissionState.Hooks = hooks(for: call)
        guard !hooks.isEmpty else { return }
        var request: AdmissionRequest = try await request(
            operation, call, object, old: old, isDryRun: isDryRun)
        if let kind = object["kind"].stringValue,
            let version = GroupVersion(apiVersion: object["apiVersion"].stringValue ?? "")
        {
            request.kind = GroupVersionKind(
                group: version.group, version: version.version, kind: kind)
        }
        try await mutate(&request, by: hooks.mutating, call, mayChange: false)
        try await check(request, hooks, call)
    }

    /// Admits the subresources that do not go through `modify`.
    func admit(subresource: String, _ call: ResourceCall, _ verb: String) async throws(APIFailure) {
        guard !hooks(for: call).isEmpty else { return }
        let query: QueryParameters = call.request.query
        let options: [String: String] = [
            "exec": "Exec", "attach": "Attach", "portforward": "PortForward",
        ]
        if let name = options[subresource] {
            var object: JSON = ["kind": .string("Pod\(name)Options"), "apiVersion": "v1"]
            for flag in ["stdin", "stdout", "stderr", "tty"] where try query.flag(flag) == true {
                object[flag] = true
            }
            object["container"] = query["container"].map(JSON.string)
            if query["command"] != nil {
                object["command"] = .array(query.all("command").map(JSON.string))
            }
            try await admit(.connect, call, object)
        } else if verb == "create" {
            try await admit(
                .create, call, try body(of: call.request).json, isDryRun: query["dryRun"] != nil)
        }
    }

    /// None for the resources that configure them, so that a broken one can always be removed.
    private func hooks(for call: ResourceCall) -> AdmissionState.Hooks {
        call.kind.group == "admissionregistration.k8s.io" ? AdmissionState.Hooks() : admission.hooks
    }

    private func check(
        _ request: AdmissionRequest, _ hooks: AdmissionState.Hooks, _ call: ResourceCall
    ) async throws(APIFailure) {
        for (policy, binding) in hooks.policies { try await check(request, policy, binding, call) }
        try await check(request, by: hooks.validating, call)
    }

    func bareRequest(
        _ operation: AdmissionRequest.Operation, _ call: ResourceCall, _ object: JSON?, old: JSON?
    ) -> AdmissionRequest {
        var request: AdmissionRequest = AdmissionRequest(
            operation, call.kind.groupVersionKind, call.kind.groupVersionResource)
        request.subresource = call.address.subresource ?? ""
        request.namespace = call.kind.isNamespaced ? call.address.namespace ?? "" : ""
        request.name = call.address.name ?? (object ?? old)["metadata"]["name"].stringValue ?? ""
        request.object = object
        request.oldObject = old
        return request
    }

    private func request(
        _ operation: AdmissionRequest.Operation, _ call: ResourceCall, _ object: JSON?, old: JSON?,
        isDryRun: Bool
    ) async throws(APIFailure) -> AdmissionRequest {
        var request: AdmissionRequest = bareRequest(operation, call, object, old: old)
        request.isDryRun = isDryRun
        if call.resource.isCustom { request.equivalentVersions = call.resource.versions }
        if call.isOfScale, let paths = call.kind.scale {
            request.kind = GroupVersionKind(group: "autoscaling", version: "v1", kind: "Scale")
            request.object = object.map { Self.scale(of: $0, paths) }
            request.oldObject = old.map { Self.scale(of: $0, paths) }
        }
        if !request.namespace.isEmpty {
            request.namespaceObject = try await namespace(request.namespace)
            if request.namespaceObject == nil, operation == .create {
                throw .notFound(GroupName("namespaces", group: ""), request.namespace)
            }
        }
        // Only webhooks and policies read the rest.
        guard !admission.hooks.isEmpty else { return request }
        request.userInfo = [
            "username": .string(call.user.name),
            "groups": .array(call.user.groups.map(JSON.string)),
        ]
        if !call.user.uid.isEmpty { request.userInfo["uid"] = .string(call.user.uid) }
        guard operation != .connect else { return request }
        let type: String =
            operation == .create ? "Create" : operation == .update ? "Update" : "Delete"
        request.options = ["kind": .string(type + "Options"), "apiVersion": "meta.k8s.io/v1"]
        if isDryRun { request.options["dryRun"] = ["All"] }
        request.options["fieldManager"] = call.request.query["fieldManager"].map(JSON.string)
        return request
    }

    /// Another server may have created it a moment ago.
    private func namespace(_ name: String) async throws(APIFailure) -> JSON? {
        if let known = admission.object(.namespaces, named: name) { return known }
        let stored: VersionedObject? = try await store.object(
            AdmissionState.Source.namespaces.keys.key(namespace: nil, name: name))
        return stored.flatMap { try? JSON(parsing: $0.bytes) }
    }
}

extension ResourceCall {
    var isOfPods: Bool { kind.group.isEmpty && kind.kind == "Pod" }
    var isOfScale: Bool { address.subresource == "scale" }
}
