public import Primitives

/// On whose behalf a request is made.
public enum Caller: Sendable, Equatable {
    /// A client without credentials.
    case anonymous
    /// The store's own process, which may do everything.
    case system
    /// A user, with the auth revision at which its token was issued; `.max` for a certificate.
    case user(Bytes, revision: UInt64)
}

/// What a role may do with some keys (etcd's authpb.Permission).
public struct KeyPermission: Sendable, Equatable {
    /// The kinds of access, with etcd's numbers.
    public enum Kind: UInt8, Sendable, CaseIterable {
        case read = 0
        case write = 1
        case readWrite = 2
    }

    public var kind: Kind
    public var range: KeyRange

    /// Names a permission.
    public init(_ kind: Kind, _ range: KeyRange) {
        self.kind = kind
        self.range = range
    }
}

/// A change of users, roles or whether they count. Passwords appear only as bcrypt hashes.
public enum AuthChange: Sendable, Equatable {
    case enable
    case disable
    /// With a nil hash the user can never have a password.
    case addUser(Bytes, hash: Bytes?)
    case deleteUser(Bytes)
    case changePassword(Bytes, hash: Bytes)
    case grantRole(user: Bytes, role: Bytes)
    case revokeRole(user: Bytes, role: Bytes)
    case addRole(Bytes)
    case deleteRole(Bytes)
    case grantPermission(role: Bytes, KeyPermission)
    case revokePermission(role: Bytes, KeyRange)
    /// Tells all members of a simple token by its SHA-256. Changes nothing that is stored.
    case login(Bytes, tokenDigest: Bytes)
}

/// Why a caller or a change of users and roles was refused.
public enum AuthError: Error, Equatable, Sendable, CaseIterable {
    case userEmpty
    case roleEmpty
    case invalidToken
    case permissionDenied
    case authenticationFailed
    case passwordOfUserWithoutOne
    case notEnabled
    case rootUserMissing
    case rootRoleMissing
    case userExists
    case userNotFound
    case roleExists
    case roleNotFound
    case roleNotGranted
    case permissionNotGranted
    case permissionNotGiven
    case invalidManagement
}

extension Command {
    /// The command without its caller.
    @inlinable
    public var bare: Command {
        if case .onBehalf(_, let command) = self { command } else { self }
    }
}
