internal import Authorization
internal import NIOCore
internal import Objects
internal import ResourceModel

/// The stage that authorizes: a request by its address, and a write by what its object grants.
package struct RequestAuthorizer: Sendable {
    package let authorizer: Authorizer
    let store: ObjectStore
    let caches: NIOLoopBound<CacheDirectory>
    package let decoder: RequestDecoder
    let added: KindExtension
    let nodePods = NodePods()

    var loop: any EventLoop { caches.eventLoop }

    /// What a request for a resource wants, in the words of roles.
    static func attributes(
        of address: ResourceAddress, _ verb: String, _ request: HTTPRequest
    ) -> AccessAttributes {
        var attributes = AccessAttributes(
            verb: verb, group: address.group, version: address.version,
            resource: address.resource, subresource: address.subresource ?? "",
            namespace: address.namespace ?? "", name: address.name ?? "")
        if address.group.isEmpty, address.resource == "namespaces", let name = address.name {
            // A namespace counts as in itself: a role there may have rights to it.
            attributes.namespace = name
        }
        let isReading = ["list", "watch"].contains(verb)
        if isReading, let text = request.query["fieldSelector"], !text.isEmpty {
            // One object alone, as with `get NAME --watch`. Kubernetes does not look at it for
            // deletions either. What is no selector is refused later.
            let selector = try? FieldSelector(parsing: text)
            attributes.name = selector?.requiredValue(of: "metadata.name") ?? ""
        }
        return attributes
    }

    /// Who may change what is there need not be allowed to make what is not.
    func authorizeCreation(_ call: ResourceCall) async throws(APIFailure) {
        guard !call.user.isMaster else { return }
        try await authorizer.require(
            Self.attributes(of: call.address, "create", call.request), call.user)
    }

    /// An object on its way into the store, if its writer may say what it says.
    func authorized(
        _ object: JSON, old: JSON?, _ call: ResourceCall
    ) async throws(APIFailure) -> JSON {
        try await checkNodeWrite(object, old: old, call)
        try await checkGrant(object, old: old, call)
        try await checkPodPermission(object, old: old, call)
        try await checkSignerRights(object, old: old, call)
        if old == nil, call.resource.isSigningRequests {
            // Signers trust these fields, so the client cannot choose them.
            var request = CertificatesV1.CertificateSigningRequest(object)
            request.spec.username = call.user.name
            request.spec.groups = call.user.groups
            request.spec[optional: \.uid] = nil
            request.spec.extra = nil
            return request.json
        }
        return object
    }

    private func checkPodPermission(
        _ object: JSON, old: JSON?, _ call: ResourceCall
    ) async throws(APIFailure) {
        guard !call.user.isMaster, added.has(call.kind),
            let reason = added.needsPodPermission(object, old)
        else { return }
        let pods = AccessAttributes(
            verb: "create", group: "", resource: "pods", namespace: call.address.namespace ?? "")
        guard try await !authorizer.decide(pods, by: call.user).isAllowed else { return }
        throw .forbidden(
            call.kind.groupVersionResource.groupResource, Self.name(of: object), reason)
    }

    /// Nobody gives rights that they don't have themselves. Who writes a role must have what is in
    /// it, or may `escalate`; who binds a role must have what it gives, or may `bind` it.
    /// - Parameter old: the stored object; nil for a new one.
    private func checkGrant(
        _ object: JSON, old: JSON?, _ call: ResourceCall
    ) async throws(APIFailure) {
        guard !call.user.isMaster, call.kind.group == AccessPolicy.group,
            let source = AccessPolicy.Source(rawValue: call.kind.resource)
        else { return }
        if let old, Self.grantsTheSame(object, as: old) { return }
        if source == .clusterRoles || source == .roles {
            try await checkRole(object, old: old, call)
        } else {
            try await checkBinding(object, call)
        }
    }

    /// Whether at most such fields have changed as decide when an object goes.
    private static func grantsTheSame(_ object: JSON, as old: JSON) -> Bool {
        func rest(_ object: JSON) -> JSON {
            var rest = object
            for field in ["finalizers", "managedFields", "ownerReferences", "resourceVersion"] {
                rest["metadata"][field] = nil
            }
            return rest
        }
        return rest(object) == rest(old)
    }

    private func checkRole(
        _ role: JSON, old: JSON?, _ call: ResourceCall
    ) async throws(APIFailure) {
        let escalation = AccessAttributes(
            verb: "escalate", group: call.kind.group, resource: call.kind.resource,
            namespace: call.address.namespace ?? "", name: call.name)
        if try await authorizer.decide(escalation, by: call.user).isAllowed { return }
        let rules = RbacV1.ClusterRole(role).rules.compactMap { PolicyRule($0.json) }
        try await checkHeld(rules, role, call)
        // It can gather anything, also later, and what it gathered must not be cut down unseen.
        let gathers = [role, old ?? .null].contains {
            RbacV1.ClusterRole($0).aggregationRule != nil
        }
        guard gathers, !(try await missing(DefaultRoles.all, call)).isEmpty else { return }
        throw .forbidden(
            call.kind.groupVersionResource.groupResource, Self.name(of: role),
            "must have cluster-admin privileges to use the aggregationRule")
    }

    private func checkBinding(_ binding: JSON, _ call: ResourceCall) async throws(APIFailure) {
        let kind = RbacV1.RoleBinding(binding).roleRef.kind
        let name = RbacV1.RoleBinding(binding).roleRef.name
        let namespace = call.address.namespace ?? ""
        let role = GroupName(
            kind == "ClusterRole" ? "clusterroles" : "roles", group: AccessPolicy.group)
        let wish = AccessAttributes(
            verb: "bind", group: role.group, resource: role.name, namespace: namespace, name: name)
        if try await authorizer.decide(wish, by: call.user).isAllowed { return }
        let rules = try await authorizer.policy().rules(ofRole: kind, name, at: namespace)
        guard let rules else { throw .notFound(role, name) }
        try await checkHeld(rules, binding, call)
    }

    private func checkHeld(
        _ rules: [PolicyRule], _ object: JSON, _ call: ResourceCall
    ) async throws(APIFailure) {
        let missing = try await missing(rules, call)
        guard !missing.isEmpty else { return }
        let groups = call.user.groups.map { GoText.quoted($0) }.joined(separator: " ")
        let rights = Set(PolicyRule.joined(missing).map(\.text)).sorted()
        throw .forbidden(
            call.kind.groupVersionResource.groupResource, Self.name(of: object),
            "user \(GoText.quoted(call.user.name)) (groups=[\(groups)]) is attempting to grant "
                + "RBAC permissions not currently held:\n" + rights.joined(separator: "\n"))
    }

    /// Which of the rights the user does not have where the request is made.
    private func missing(
        _ rules: [PolicyRule], _ call: ResourceCall
    ) async throws(APIFailure) -> [PolicyRule] {
        let held = try await authorizer.policy().rules(
            of: call.user.name, in: call.user.groups, at: call.address.namespace ?? "")
        return PolicyRule.missing(of: rules, among: DefaultRoles.forEverybody + held.rules)
    }

    private static func name(of object: JSON) -> String {
        object["metadata"]["name"].stringValue ?? ""
    }
}
