internal import ResourceModel

/// Who makes a request.
struct UserInfo: Sendable, Equatable {
    /// The user's name.
    var name: String
    /// A stable identifier; empty if there is none.
    var uid = ""
    /// All groups, the server's own ones included.
    var groups: [String]
    /// Of who has shown the token of a service account: it counts as long as that is there.
    var account: ServiceAccountName?
    /// What that token is bound to.
    var bound: BoundObject?
    /// From an identity provider: lists of strings by key.
    var extra: JSON?

    /// May do everything.
    static let mastersGroup = "system:masters"
    /// Whoever has shown who they are.
    static let authenticatedGroup = "system:authenticated"
    /// Whoever has not.
    static let unauthenticatedGroup = "system:unauthenticated"
    /// A request without a certificate or a token.
    static let anonymous = UserInfo(name: "system:anonymous", groups: [unauthenticatedGroup])

    /// Whether the user may do everything.
    var isMaster: Bool { groups.contains(Self.mastersGroup) }
}
