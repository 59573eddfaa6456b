internal import APIClient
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
        let account: ServiceAccountName? = ServiceAccountName(user: name)
        var parts: [AccessAttributes] = [
            AccessAttributes(
                verb: "impersonate", resource: account == nil ? "users" : "serviceaccounts",
                namespace: account?.namespace ?? "", name: account?.name ?? name)
        ]
        parts += user.groups.map { AccessAttributes(verb: "impersonate", resource: "groups", name: $0) }
        if user.groups.isEmpty { user.groups = account?.groups ?? [] }
        if let uid = values("impersonate-uid").first {
            parts.append(AccessAttributes(verb: "impersonate", group: Self.group, resource: "uids", name: uid))
            user.uid = uid
        }
        let extra = "impersonate-extra-"
        for header in headers where header.name.hasPrefix(extra) {
            let name = header.name.dropFirst(extra.count)
            // A slash comes as %2f. What is not encoded so counts as it is, as in Kubernetes.
            let part = (try? QueryParameters.decoded(name)) ?? String(name)
            parts.append(
                AccessAttributes(
                    verb: "impersonate", group: Self.group, resource: "userextras", subresource: part,
                    name: header.value))
            user.extra[part] = .array((user.extra[part].arrayValue ?? []) + [.string(header.value)])
        }
        do throws(APIFailure) {
            for part in parts { try await authorizer.require(part, client) }
        } catch {
            guard try await allowsConstrained(parts, of: user, for: request, client) else { throw error }
            if name.hasPrefix(NodeRules.userPrefix) { user.groups = [NodeRules.group] }
        }
        let own =
            name == UserInfo.anonymous.name
            ? UserInfo.unauthenticatedGroup : UserInfo.authenticatedGroup
        if !user.groups.contains(own) { user.groups.append(own) }
        return user
    }

    private static let group: String = "authentication.k8s.io"

    /// Constrained impersonation takes `impersonate:MODE` on each part of the identity, and
    /// `impersonate-on:MODE:VERB` on what the request asks for.
    private func allowsConstrained(
        _ parts: [AccessAttributes], of user: UserInfo, for request: HTTPRequest, _ client: UserInfo
    ) async throws(APIFailure) -> Bool {
        var modes: [(name: String, parts: [AccessAttributes])] = [("user-info", parts)]
        if let node = NodeRules.node(ofUser: user.name, groups: [NodeRules.group]) {
            modes = [("arbitrary-node", [AccessAttributes(verb: "", resource: "nodes", name: node)])]
            if ServiceAccountName(user: client.name) != nil,
                client.extra["authentication.kubernetes.io/node-name"] == [.string(node)]
            {
                modes.append(("associated-node", [AccessAttributes(verb: "", resource: "nodes", name: "*")]))
            }
        } else if parts[0].resource == "serviceaccounts" {
            modes = [("serviceaccount", parts)]
        }
        guard parts.count == 1 || modes[0].name == "user-info", !user.isMaster,
            parts.allSatisfy({ !$0.name.isEmpty })
        else { return false }
        for mode in modes {
            var action: AccessAttributes = try APIService.subject(of: request).0
            action.verb = "impersonate-on:\(mode.name):\(action.verb)"
            var isAllowed: Bool = try await authorizer.decide(action, by: client).isAllowed
            for var part in mode.parts where isAllowed {
                (part.verb, part.group) = ("impersonate:" + mode.name, Self.group)
                isAllowed = try await authorizer.decide(part, by: client).isAllowed
            }
            if isAllowed { return true }
        }
        return false
    }
}

/// A service account as users are named: `system:serviceaccount:NAMESPACE:NAME`.
package struct ServiceAccountName: Sendable, Equatable {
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

extension UserInfo {
    /// With these, another server takes a request as this user's.
    package var impersonationHeaders: [(name: String, value: String)] {
        var headers: [(name: String, value: String)] = [("impersonate-user", name)]
        headers += groups.map { ("impersonate-group", $0) }
        if !uid.isEmpty { headers.append(("impersonate-uid", uid)) }
        for member in extra.objectValue?.members ?? [] {
            let header: String = "impersonate-extra-" + ObjectClient.escaped(member.name)
            headers += (member.value.arrayValue ?? []).map { (header, $0.stringValue ?? "") }
        }
        return headers
    }
}
