package import AdmissionControl
internal import Logging
package import ResourceModel

/// What objects configure of admission: webhooks and admission policies.
package struct AdmissionHooks: Sendable {
    let admission: AdmissionState
    let store: ObjectStore
    let registry: ResourceRegistry
    let decoder: RequestDecoder
    let authorizer: Authorizer
    let webhooks: WebhookClient
    let surroundings: ServerEnvironment
    let log: Logger

    /// Both phases for a request that stores no object of its own: a deletion, a connection to a
    /// pod, an eviction, a binding or a token.
    package func admit(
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
    package func admit(subresource: String, _ call: ResourceCall, _ verb: String)
        async throws(APIFailure)
    {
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
                .create, call, try decoder.body(of: call.request).json,
                isDryRun: query["dryRun"] != nil)
        }
    }

    /// None for the resources that configure them, so that a broken one can always be removed.
    func hooks(for call: ResourceCall) -> AdmissionState.Hooks {
        call.kind.group == "admissionregistration.k8s.io" ? AdmissionState.Hooks() : admission.hooks
    }

    func check(
        _ request: AdmissionRequest, _ hooks: AdmissionState.Hooks, _ call: ResourceCall
    ) async throws(APIFailure) {
        for (policy, binding) in hooks.policies { try await check(request, policy, binding, call) }
        try await check(request, by: hooks.validating, call)
    }

    func request(
        _ operation: AdmissionRequest.Operation, _ call: ResourceCall, _ object: JSON?, old: JSON?,
        isDryRun: Bool
    ) async throws(APIFailure) -> AdmissionRequest {
        var request: AdmissionRequest = call.bareRequest(operation, object, old: old)
        request.isDryRun = isDryRun
        if call.resource.isCustom { request.equivalentVersions = call.resource.versions }
        if call.isOfScale, let paths = call.kind.scale {
            request.kind = GroupVersionKind(group: "autoscaling", version: "v1", kind: "Scale")
            request.object = object.map { Subresources.scale(of: $0, paths) }
            request.oldObject = old.map { Subresources.scale(of: $0, paths) }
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
        request.userInfo["extra"] = call.user.extra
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
    func bareRequest(
        _ operation: AdmissionRequest.Operation, _ object: JSON?, old: JSON?
    ) -> AdmissionRequest {
        var request: AdmissionRequest = AdmissionRequest(
            operation, kind.groupVersionKind, kind.groupVersionResource)
        request.subresource = address.subresource ?? ""
        request.namespace = kind.isNamespaced ? address.namespace ?? "" : ""
        request.name = address.name ?? (object ?? old)["metadata"]["name"].stringValue ?? ""
        request.object = object
        request.oldObject = old
        return request
    }

    var isOfPods: Bool { kind.group.isEmpty && kind.kind == "Pod" }
    var isOfScale: Bool { address.subresource == "scale" }
}
