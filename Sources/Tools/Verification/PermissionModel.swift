package import Primitives
package import StoreModel

/// Who may do what at each place of the log, from the documented rules alone. It follows the
/// entries in order and judges each one's outcome.
package struct PermissionModel: Sendable {
    private struct User: Sendable {
        var roles: Set<Bytes> = []
        /// Tokens issued before this entry are void.
        var since: LogIndex
    }

    private static let root: Bytes = Bytes("root".utf8)

    package private(set) var isEnabled: Bool = false
    private var users: [Bytes: User] = [:]
    private var roles: [Bytes: [KeyRange: KeyPermission.Kind]] = [:]
    private var leaseOfKey: [Bytes: LeaseID] = [:]
    /// For the auth revision in a token, an entry at which it was current.
    private var issues: [UInt64: LogIndex] = [:]

    package init() {}

    /// The roles of a user; nil if there is no such user.
    package func roles(of user: Bytes) -> Set<Bytes>? { users[user]?.roles }
    /// The ranges that a role has, in no order; nil if there is no such role.
    package func ranges(of role: Bytes) -> [KeyRange]? { roles[role].map { Array($0.keys) } }

    /// A member that had applied `index` issued a token with this auth revision.
    package mutating func noteToken(revision: UInt64, at index: LogIndex) {
        issues[revision] = index
    }

    /// Follows the next entry.
    /// - Returns: what is wrong with its outcome, if anything.
    package mutating func follow(
        _ command: Command, by caller: Caller, at index: LogIndex, _ outcome: ApplyOutcome
    ) -> String? {
        let expected: AuthError? = refusal(of: command, by: caller)
        var found: AuthError?
        switch (outcome.result, command) {
        case (.success, .auth(let change)): follow(change, at: index)
        case (.failure(.auth), .auth) where expected == nil: return nil
        case (.failure(.auth(let error)), _): found = error
        default: break
        }
        for event in outcome.events {
            leaseOfKey[event.keyValue.key] = event.kind == .delete ? nil : event.keyValue.lease
        }
        guard found != expected else { return nil }
        let (due, given): (String, String) = (
            expected.map { "\($0)" } ?? "allowed", found.map { "\($0)" } ?? "allowed"
        )
        return "is \(given) for \(caller), but must be \(due)"
    }

    private func refusal(of command: Command, by caller: Caller) -> AuthError? {
        switch command {
        case .leaseExpire, .leaseCheckpoint, .activateAlarm, .deactivateAlarm, .setMember:
            return nil
        default: break
        }
        guard isEnabled, caller != .system else { return nil }
        guard case .user(let name, let revision) = caller else { return .userEmpty }
        guard let user = users[name], let issued = issues[revision], issued >= user.since else {
            return .invalidToken
        }
        if user.roles.contains(Self.root) { return nil }
        guard let needs = needs(of: command) else { return .permissionDenied }
        return needs.allSatisfy { has(user, $0) } ? nil : .permissionDenied
    }

    /// Nil for what only root may do.
    private func needs(of command: Command) -> [KeyPermission]? {
        switch command {
        case .put(let put): needs(of: TransactionOperation.put(put))
        case .deleteRange(let deletion): needs(of: TransactionOperation.deleteRange(deletion))
        case .transaction(let request): needs(of: TransactionOperation.transaction(request))
        case .leaseRevoke(let lease): writes(of: lease)
        case .leaseGrant: []
        default: nil
        }
    }

    private func needs(of operation: TransactionOperation) -> [KeyPermission] {
        func change(_ keys: KeyRange, reads: Bool) -> [KeyPermission] {
            [KeyPermission(.write, keys)] + (reads ? [KeyPermission(.read, keys)] : [])
        }
        switch operation {
        case .range(let range): return [KeyPermission(.read, range.range)]
        case .put(let put):
            return change(KeyRange(key: put.key), reads: put.wantsPrevious) + writes(of: put.lease)
        case .deleteRange(let deletion):
            return change(deletion.range, reads: deletion.wantsPrevious)
        case .transaction(let request):
            return request.compares.map { KeyPermission(.read, $0.range) }
                + (request.success + request.failure).flatMap { needs(of: $0) }
        }
    }

    private func writes(of lease: LeaseID) -> [KeyPermission] {
        leaseOfKey.filter { lease != .zero && $0.value == lease }
            .map { KeyPermission(.write, KeyRange(key: $0.key)) }
    }

    /// A gap in the grants begins at the first key of the range, or just where a grant ends.
    private func has(_ user: User, _ need: KeyPermission) -> Bool {
        let grants: [KeyRange] = user.roles.flatMap { role in
            (roles[role] ?? [:]).filter { $0.value == need.kind || $0.value == .readWrite }.keys
        }
        let ends: [Bytes] = grants.map { $0.end.isEmpty ? $0.key + [0] : $0.end }
        return ([need.range.key] + ends.filter(need.range.contains)).allSatisfy { key in
            grants.contains { $0.contains(key) }
        }
    }

    private mutating func follow(_ change: AuthChange, at index: LogIndex) {
        switch change {
        case .enable: isEnabled = true
        case .disable:
            if isEnabled { for name in users.keys { users[name]?.since = index } }
            isEnabled = false
        case .addUser(let name, _): users[name] = User(since: index)
        case .deleteUser(let name): users[name] = nil
        case .changePassword(let name, _): users[name]?.since = index
        case .grantRole(let name, let role): users[name]?.roles.insert(role)
        case .revokeRole(let name, let role): users[name]?.roles.remove(role)
        case .addRole(let role): roles[role] = [:]
        case .deleteRole(let role):
            roles[role] = nil
            for name in users.keys { users[name]?.roles.remove(role) }
        case .grantPermission(let role, let permission):
            roles[role]?[permission.range] = permission.kind
        case .revokePermission(let role, let range): roles[role]?[range] = nil
        case .login: break
        }
    }
}
