package import ResourceModel

/// Who makes a request.
package struct UserInfo: Sendable, Equatable {
    /// The user's name.
    package var name: String
    /// A stable identifier; empty if there is none.
    package var uid = ""
    /// All groups, the server's own ones included.
    package var groups: [String]
    /// Of who has shown the token of a service account: it counts as long as that is there.
    var account: ServiceAccountName?
    /// What that token is bound to.
    var bound: BoundObject?
    /// From an identity provider: lists of strings by key.
    var extra: JSON?

    package init(
        name: String, uid: String = "", groups: [String], account: ServiceAccountName? = nil,
        bound: BoundObject? = nil, extra: JSON? = nil
    ) {
        self.name = name
        self.uid = uid
        self.groups = groups
        self.account = account
        self.bound = bound
        self.extra = extra
    }

    /// May do everything.
    package static let mastersGroup = "system:masters"
    /// Whoever has shown who they are.
    package static let authenticatedGroup = "system:authenticated"
    /// Whoever has not.
    static let unauthenticatedGroup = "system:unauthenticated"
    /// A request without a certificate or a token.
    static let anonymous = UserInfo(name: "system:anonymous", groups: [unauthenticatedGroup])

    /// Whether the user may do everything.
    package var isMaster: Bool { groups.contains(Self.mastersGroup) }
}
