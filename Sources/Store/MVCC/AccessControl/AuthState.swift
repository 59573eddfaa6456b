package import Primitives
package import StoreModel

/// Users, roles and whether they are enforced: replicated state with etcd's rules.
///
/// A token is good for as long as its user's password has not changed and authentication has not
/// been disabled. Permissions are never part of a token: every request is checked against the
/// state at its place in the log.
package struct AuthState: Sendable, Equatable {
    /// The name of the administrator, and of the role that allows everything.
    package static let root: Bytes = Bytes("root".utf8)

    package struct User: Sendable, Equatable {
        /// A bcrypt hash; nil for a user that can have no password.
        package var hash: Bytes?
        /// Sorted.
        package var roles: [Bytes]
        /// Tokens issued before this revision are invalid.
        var tokensSince: UInt64
        /// What the roles add up to.
        var isRoot: Bool = false
        var readable: KeySet = KeySet([])
        var writable: KeySet = KeySet([])

        /// A user whose tokens count from the auth revision `tokensSince`.
        package init(hash: Bytes?, roles: [Bytes], tokensSince: UInt64) {
            self.hash = hash
            self.roles = roles
            self.tokensSince = tokensSince
        }
    }

    package private(set) var isEnabled: Bool = false
    /// Counts changes from 1, as etcd does: enabling is none.
    package private(set) var revision: UInt64 = 1
    package private(set) var users: [Bytes: User] = [:]
    /// The permissions of each role, sorted by key.
    package private(set) var roles: [Bytes: [KeyPermission]] = [:]

    /// A store that has never had a user or a role.
    package init() {}

    /// A state that was stored, here or by etcd.
    package init(
        isEnabled: Bool, revision: UInt64, users: [Bytes: User], roles: [Bytes: [KeyPermission]]
    ) {
        self.isEnabled = isEnabled
        self.revision = max(revision, isEnabled || !users.isEmpty || !roles.isEmpty ? 2 : 1)
        self.users = users
        self.roles = roles
        for name in users.keys { derive(name) }
    }

    /// Whether there has ever been a user or a role.
    package var isUsed: Bool { revision > 1 }
    package var userNames: [Bytes] { users.keys.sorted { $0.lexicographicallyPrecedes($1) } }
    package var roleNames: [Bytes] { roles.keys.sorted { $0.lexicographicallyPrecedes($1) } }

    /// Carries a change out, whoever asks for it; a refused one changes nothing.
    package mutating func apply(_ change: AuthChange) throws(AuthError) {
        switch change {
        case .enable:
            guard let user = users[Self.root] else { throw .rootUserMissing }
            guard user.isRoot else { throw .rootRoleMissing }
            isEnabled = true
        case .disable:
            guard isEnabled else { return }
            isEnabled = false
            revision += 1
            for name in users.keys { users[name]?.tokensSince = revision }
        case .login:
            guard isEnabled else { throw .notEnabled }
        case .addUser, .deleteUser, .changePassword, .grantRole, .revokeRole:
            try changeUser(change)
        case .addRole, .deleteRole, .grantPermission, .revokePermission:
            try changeRole(change)
            revision += 1
        }
    }

    private mutating func changeUser(_ change: AuthChange) throws(AuthError) {
        switch change {
        case .addUser(let name, let hash):
            guard !name.isEmpty else { throw .userEmpty }
            guard users[name] == nil else { throw .userExists }
            users[name] = User(hash: hash, roles: [], tokensSince: revision + 1)
        case .deleteUser(let name):
            guard !isEnabled || name != Self.root else { throw .invalidManagement }
            guard users.removeValue(forKey: name) != nil else { throw .userNotFound }
        case .changePassword(let name, let hash):
            guard let user = users[name] else { throw .userNotFound }
            if user.hash != nil { users[name]?.hash = hash }
            users[name]?.tokensSince = revision + 1
        case .grantRole(let name, let role):
            guard let user = users[name] else { throw .userNotFound }
            guard role == Self.root || roles[role] != nil else { throw .roleNotFound }
            guard !user.roles.contains(role) else { return }
            users[name]?.roles = (user.roles + [role]).sorted { $0.lexicographicallyPrecedes($1) }
            derive(name)
        case .revokeRole(let name, let role):
            guard !isEnabled || name != Self.root || role != Self.root else {
                throw .invalidManagement
            }
            guard let user = users[name] else { throw .userNotFound }
            guard user.roles.contains(role) else { throw .roleNotGranted }
            users[name]?.roles.removeAll { $0 == role }
            derive(name)
        default: invariantBroken("no change of a user")
        }
        revision += 1
    }

    private mutating func changeRole(_ change: AuthChange) throws(AuthError) {
        switch change {
        case .addRole(let role):
            guard !role.isEmpty else { throw .roleEmpty }
            guard roles[role] == nil else { throw .roleExists }
            roles[role] = []
        case .deleteRole(let role):
            guard !isEnabled || role != Self.root else { throw .invalidManagement }
            guard roles[role] != nil else { throw .roleNotFound }
            set(role, nil)
        case .grantPermission(let role, let permission):
            let range: KeyRange = permission.range
            guard !range.key.isEmpty,
                range.isSingleKey || range.isUnbounded
                    || range.key.lexicographicallyPrecedes(range.end)
            else { throw .invalidManagement }
            guard var list = roles[role] else { throw .roleNotFound }
            if let known = list.firstIndex(where: { $0.range == range }) {
                list[known] = permission
            } else {
                let next: Int? = list.firstIndex {
                    range.key.lexicographicallyPrecedes($0.range.key)
                }
                list.insert(permission, at: next ?? list.count)
            }
            set(role, list)
        case .revokePermission(let role, let range):
            guard let list = roles[role] else { throw .roleNotFound }
            guard list.contains(where: { $0.range == range }) else { throw .permissionNotGranted }
            set(role, list.filter { $0.range != range })
        default: invariantBroken("no change of a role")
        }
    }

    private mutating func set(_ role: Bytes, _ permissions: [KeyPermission]?) {
        roles[role] = permissions
        for (name, user) in users where user.roles.contains(role) {
            if permissions == nil { users[name]?.roles.removeAll { $0 == role } }
            derive(name)
        }
    }

    private mutating func derive(_ name: Bytes) {
        guard var user = users[name] else { return }
        let permissions: [KeyPermission] = user.roles.flatMap { roles[$0] ?? [] }
        user.isRoot = user.roles.contains(Self.root)
        user.readable = KeySet(permissions.filter { $0.kind != .write }.map(\.range))
        user.writable = KeySet(permissions.filter { $0.kind != .read }.map(\.range))
        users[name] = user
    }
}
