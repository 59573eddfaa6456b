internal import Authorization
internal import ResourceModel

/// Acting as somebody else, as with `kubectl --as`.
extension Authenticator {
    /// As whom a request is made: its client, or whom its headers name if the client may act so.
    func actor(
        of request: HTTPRequest, _ client: UserInfo
    ) async throws(APIFailure) -> UserInfo {
        let headers = request.headers.filter { $0.name.hasPrefix("impersonate-") }
        guard !headers.isEmpty else { return client }
        func values(_ name: String) -> [String] {
            headers.filter { $0.name == name }.map(\.value)
        }
        guard let name = values("impersonate-user").first, !name.isEmpty else {
            throw .badRequest("a user must be named to be impersonated (Impersonate-User)")
        }
        var user = UserInfo(name: name, groups: values("impersonate-group"))
        if let account = ServiceAccountName(user: name) {
            try await impersonate(
                "serviceaccounts", account.name, in: account.namespace, client)
            if user.groups.isEmpty { user.groups = account.groups }
        } else {
            try await impersonate("users", name, client)
        }
        for group in values("impersonate-group") {
            try await impersonate("groups", group, client)
        }
        if let uid = values("impersonate-uid").first {
            try await impersonate("uids", group: "authentication.k8s.io", uid, client)
            user.uid = uid
        }
        let extra = "impersonate-extra-"
        for header in headers where header.name.hasPrefix(extra) {
            let name = header.name.dropFirst(extra.count)
            // A slash comes as %2f. What is not encoded so counts as it is, as in Kubernetes.
            let part = (try? QueryParameters.decoded(name)) ?? String(name)
            try await impersonate(
                "userextras", part: part, group: "authentication.k8s.io", header.value, client)
            user.extra[part] = .array((user.extra[part].arrayValue ?? []) + [.string(header.value)])
        }
        let own =
            name == UserInfo.anonymous.name
            ? UserInfo.unauthenticatedGroup : UserInfo.authenticatedGroup
        if !user.groups.contains(own) { user.groups.append(own) }
        return user
    }

    private func impersonate(
        _ resource: String, part: String = "", group: String = "", _ name: String,
        in namespace: String = "", _ client: UserInfo
    ) async throws(APIFailure) {
        try await authorizer.require(
            AccessAttributes(
                verb: "impersonate", group: group, resource: resource, subresource: part,
                namespace: namespace, name: name), client)
    }
}

/// A service account as users are named: `system:serviceaccount:NAMESPACE:NAME`.
struct ServiceAccountName: Sendable, Equatable {
    var namespace: String
    var name: String

    /// The name of the user.
    var user: String { "\(Self.prefix)\(namespace):\(name)" }

    /// The groups that every service account of the namespace is in.
    var groups: [String] { ["system:serviceaccounts", "system:serviceaccounts:\(namespace)"] }
}

extension ServiceAccountName {
    private static let prefix = "system:serviceaccount:"

    /// Reads the name of a user; nil for one that is no service account.
    init?(user: String) {
        guard user.hasPrefix(Self.prefix) else { return nil }
        let parts = user.dropFirst(Self.prefix.count)
            .split(separator: ":", omittingEmptySubsequences: false).map(String.init)
        guard parts.count == 2, NameRule.dns1123Label.allows(parts[0]),
            NameRule.dns1123Subdomain.allows(parts[1])
        else { return nil }
        self.init(namespace: parts[0], name: parts[1])
    }
}
