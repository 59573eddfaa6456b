package import Authorization
internal import NIOCore
internal import Primitives
package import ResourceModel

/// Decides who may do what. Members of `system:masters` may do everything, and what everybody may
/// do is said at once; for all else there are the roles and bindings of the cluster (RBAC). They
/// are asked as the server's caches show them: a request does not wait for the store.
package struct Authorizer: Sendable {
    let loop: any EventLoop
    let caches: NIOLoopBound<CacheDirectory>
    /// Another cluster decides instead.
    package var delegate: (@Sendable (AccessAttributes) async throws(APIFailure) -> Bool)?

    private static let openPaths: Set = ["healthz", "livez", "readyz", "version"]
    private static let discoveryPaths: Set = ["api", "apis", "openapi"]
    private static let reviews: Set = [
        "selfsubjectaccessreviews", "selfsubjectrulesreviews", "selfsubjectreviews",
    ]
    /// Looks at the caches, which may have to wait each time for one more write of this server.
    private static let attemptsMax = 8

    /// Whether the user may do it, and why or why not.
    package func decide(
        _ attributes: AccessAttributes, by user: UserInfo
    ) async throws(APIFailure) -> AccessDecision {
        if let delegate { return AccessDecision(isAllowed: try await delegate(attributes)) }
        if user.isMaster || Self.isOpen(attributes, to: user) {
            return AccessDecision(isAllowed: true)
        }
        // Who shows nothing is given nothing by roles, and costs nothing.
        guard !user.groups.contains(UserInfo.unauthenticatedGroup) else {
            return AccessDecision(isAllowed: false)
        }
        return try await policy().decide(attributes, by: user.name, in: user.groups)
    }

    /// Lets a request through or says that it is forbidden, as Kubernetes words it.
    package func require(
        _ attributes: AccessAttributes, _ user: UserInfo
    ) async throws(APIFailure) {
        let decision = try await decide(attributes, by: user)
        guard !decision.isAllowed else { return }
        var message = "User \(GoText.quoted(user.name)) cannot "
        guard !attributes.resource.isEmpty else {
            message += "\(attributes.verb) path \(GoText.quoted(attributes.path))"
            throw .forbidden(GroupName("", group: ""), "", message)
        }
        var qualified = attributes.resource
        if !attributes.subresource.isEmpty { qualified += "/\(attributes.subresource)" }
        message += "\(attributes.verb) resource \(GoText.quoted(qualified)) in API group "
        message += GoText.quoted(attributes.group)
        message +=
            attributes.namespace.isEmpty
            ? " at the cluster scope" : " in the namespace \(GoText.quoted(attributes.namespace))"
        if !decision.reason.isEmpty { message += ": \(decision.reason)" }
        throw .forbidden(
            GroupName(attributes.resource, group: attributes.group), attributes.name, message)
    }

    /// Everybody may ask for health and version; who has shown a valid identity may look at the API
    /// itself and ask what they may do. That holds whatever roles there are.
    private static func isOpen(_ attributes: AccessAttributes, to user: UserInfo) -> Bool {
        let isAuthenticated = user.groups.contains(UserInfo.authenticatedGroup)
        guard attributes.resource.isEmpty else {
            return isAuthenticated && attributes.verb == "create"
                && reviews.contains(attributes.resource)
                && Reviews.groups.contains(attributes.group)
        }
        guard ["get", "head"].contains(attributes.verb) else { return false }
        let first = BytePath(attributes.path).components.first ?? ""
        return openPaths.contains(first) || (isAuthenticated && discoveryPaths.contains(first))
    }

    /// Who has which rights: no less than what this server has written itself.
    /// - Throws: 503 while that is not known, as where the store is away since the server's start.
    func policy() async throws(APIFailure) -> AccessPolicy {
        do {
            for _ in 0..<Self.attemptsMax {
                let policy = try await loop.submit { [caches] in
                    caches.value.rightsInForce.policy(accordingTo: caches.value)
                }.get()
                if let policy { return policy }
                try await loop.flatSubmit { [loop, caches] in
                    caches.value.rightsInForce.wait(for: caches.value, on: loop)
                }.get()
            }
        } catch {
            // The server stops, or the store does not answer: either way nobody knows.
        }
        throw .serviceUnavailable(
            "RBAC roles and bindings are not loaded yet", retryAfterSeconds: 1)
    }
}
