internal import AdmissionControl
internal import Authorization
internal import CEL
internal import Logging
internal import Objects
internal import ResourceModel
internal import StoreModel

/// ValidatingAdmissionPolicies.
extension AdmissionHooks {
    func check(
        _ request: AdmissionRequest, _ policy: AdmissionPolicy, _ binding: PolicyBinding,
        _ call: ResourceCall
    ) async throws(APIFailure) {
        guard let version = policy.matcher.version(matching: request),
            binding.matcher.version(matching: request) != nil
        else { return }
        let all: [JSON?]
        do throws(APIFailure) {
            all = try await parameters(policy, binding, namespace: request.namespace)
        } catch {
            if policy.ignoresFailures { return }
            throw binding.denial(
                AdmissionPolicy.Violation("failed to configure binding: \(error.message)"),
                of: request)
        }
        let seen: AdmissionRequest = try await converted(request, to: version, call)
        let host: HostFunctions = try await host(for: call.user, authorizes: policy.usesAuthorizer)
        let scope: ExpressionScope = ExpressionScope(seen, version: version, host: host)
        for violation in all.flatMap({ policy.violations(in: scope, params: $0) }) {
            if binding.actions.contains("Audit") {
                audit(binding.warning(violation), request, call)
            }
            if binding.actions.contains("Warn") { call.warnings.add([binding.warning(violation)]) }
            if binding.actions.contains("Deny") { throw binding.denial(violation, of: request) }
        }
    }

    /// There is no audit log; the server's log takes its place.
    func audit(_ message: String, _ request: AdmissionRequest, _ call: ResourceCall) {
        log.notice(
            "admission audit",
            metadata: [
                "user": "\(GoText.quoted(call.user.name))",
                "resource": "\(request.resource.groupResource)",
                "namespace": "\(request.namespace)", "name": "\(GoText.quoted(request.name))",
                "violation": "\(GoText.quoted(message))",
            ])
    }

    /// The policy is evaluated once for each of them.
    func parameters(
        _ policy: AdmissionPolicy, _ binding: PolicyBinding, namespace: String
    ) async throws(APIFailure) -> [JSON?] {
        guard let kind = policy.paramKind.map(AdmissionregistrationV1.ParamKind.init),
            let reference = binding.paramRef.map(AdmissionregistrationV1.ParamRef.init)
        else { return [nil] }
        let resource: ServedResource? = registry.contents.resources.first {
            kind.kind == $0.kind.kind && kind.apiVersion == $0.kind.apiVersion
        }
        guard let resource else {
            throw .badRequest(
                "failed to find resource referenced by paramKind: \(kind.json.encodedText)")
        }
        let place: String = reference.namespace.isEmpty ? namespace : reference.namespace
        if resource.kind.isNamespaced, place.isEmpty {
            throw .badRequest(
                "cannot use namespaced paramRef in policy binding that matches cluster-scoped resources"
            )
        }
        let reader: ObjectStore = store.converting(resource, webhooks)
        var stored: [VersionedObject] = []
        if !reference.name.isEmpty {
            stored =
                try await reader.object(resource.keys.key(namespace: place, name: reference.name))
                .map {
                    [$0]
                } ?? []
        } else {
            try await reader.forEachObject(resource.keys, in: place) {
                stored.append(ObjectStore.object($0))
            }
        }
        let selector: LabelSelector? = reference.selector.flatMap {
            try? LabelSelector(object: $0.json)
        }
        let found: [JSON] = stored.compactMap { try? resource.parse($0) }
            .filter { selector?.matches(Resource($0).labels) ?? true }
        guard !found.isEmpty || reference.parameterNotFoundAction == "Allow" else {
            throw .badRequest(
                "no params found for policy binding with `Deny` parameterNotFoundAction")
        }
        return found
    }

    /// - Parameter authorizes: whether expressions use `authorizer`, which needs the RBAC cache.
    func host(for user: UserInfo, authorizes: Bool) async throws(APIFailure) -> HostFunctions {
        var host: HostFunctions = .system
        guard authorizes else { return host }
        let policy: AccessPolicy = try await authorizer.policy()
        host.authorize = { check in
            func text(_ name: String) -> String { check[name].stringValue ?? "" }
            var subject: UserInfo = user
            if check["serviceAccount"] != nil {
                guard
                    let account = ServiceAccountName(
                        user: "system:serviceaccount:" + text("serviceAccount"))
                else {
                    return (false, "invalid service account name")
                }
                subject = UserInfo(
                    name: account.user, groups: account.groups + [UserInfo.authenticatedGroup])
            }
            if subject.isMaster { return (true, "") }
            let attributes: AccessAttributes = AccessAttributes(
                verb: text("verb"), group: text("group"), resource: text("resource"),
                subresource: text("subresource"), namespace: text("namespace"), name: text("name"),
                path: text("path"))
            let decision: AccessDecision = policy.decide(
                attributes, by: subject.name, in: subject.groups)
            return (decision.isAllowed, decision.reason)
        }
        return host
    }
}
