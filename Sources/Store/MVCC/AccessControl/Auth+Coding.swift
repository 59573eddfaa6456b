package import Primitives
package import StoreModel

// docs/internals/formats/proposal.md and backend.md have the layouts.

extension AuthState {
    /// The state as the backend keeps it.
    package var encoded: Bytes {
        var writer: ByteWriter = ByteWriter()
        writer.write(isEnabled)
        writer.write(revision)
        writer.write(UInt32(users.count))
        for name in userNames {
            guard let user = users[name] else { continue }
            writer.writeCounted(name)
            writer.write(hash: user.hash)
            writer.write(user.tokensSince)
            writer.write(UInt32(user.roles.count))
            for role in user.roles { writer.writeCounted(role) }
        }
        writer.write(UInt32(roles.count))
        for name in roleNames {
            writer.writeCounted(name)
            writer.write(UInt32(roles[name, default: []].count))
            for permission in roles[name, default: []] { writer.write(permission) }
        }
        return writer.bytes
    }

    /// Reads what `encoded` wrote.
    package init(from reader: inout ByteReader) throws(DecodingError) {
        let isEnabled: Bool = try reader.readFlag("enabled")
        let revision: UInt64 = try reader.read()
        var users: [Bytes: User] = [:]
        for _ in 0..<(try reader.readCount(minimumSize: 17)) {
            let name: Bytes = try reader.readCounted()
            var user: User = User(
                hash: try reader.readHash(), roles: [], tokensSince: try reader.read())
            for _ in 0..<(try reader.readCount(minimumSize: 4)) {
                user.roles.append(try reader.readCounted())
            }
            users[name] = user
        }
        var roles: [Bytes: [KeyPermission]] = [:]
        for _ in 0..<(try reader.readCount(minimumSize: 8)) {
            let name: Bytes = try reader.readCounted()
            roles[name] = []
            for _ in 0..<(try reader.readCount(minimumSize: 9)) {
                roles[name]?.append(try reader.readPermission())
            }
        }
        self.init(isEnabled: isEnabled, revision: revision, users: users, roles: roles)
    }
}

extension ByteWriter {
    package mutating func write(_ caller: Caller) {
        switch caller {
        case .anonymous: write(tag: 0)
        case .system: write(tag: 1)
        case .user(let name, let revision):
            write(tag: 2, name)
            write(revision)
        }
    }

    package mutating func write(_ change: AuthChange) {
        switch change {
        case .enable: write(tag: 1)
        case .disable: write(tag: 2)
        case .addUser(let name, let hash):
            write(tag: 3, name)
            write(hash: hash)
        case .deleteUser(let name): write(tag: 4, name)
        case .changePassword(let name, let hash): write(tag: 5, name, hash)
        case .grantRole(let user, let role): write(tag: 6, user, role)
        case .revokeRole(let user, let role): write(tag: 7, user, role)
        case .addRole(let role): write(tag: 8, role)
        case .deleteRole(let role): write(tag: 9, role)
        case .grantPermission(let role, let permission):
            write(tag: 10, role)
            write(permission)
        case .revokePermission(let role, let range): write(tag: 11, role, range.key, range.end)
        case .login(let name, let digest): write(tag: 12, name, digest)
        }
    }

    private mutating func write(tag: UInt8, _ fields: Bytes...) {
        write(tag)
        for field in fields { writeCounted(field) }
    }

    fileprivate mutating func write(hash: Bytes?) {
        write(hash != nil)
        if let hash { writeCounted(hash) }
    }

    fileprivate mutating func write(_ permission: KeyPermission) {
        write(tag: permission.kind.rawValue, permission.range.key, permission.range.end)
    }
}

extension ByteReader {
    package mutating func readCaller() throws(DecodingError) -> Caller {
        switch try read(UInt8.self) {
        case 0: return .anonymous
        case 1: return .system
        case 2: return .user(try readCounted(), revision: try read())
        default: throw .invalid(field: "caller", offset: offset - 1)
        }
    }

    package mutating func readAuthChange() throws(DecodingError) -> AuthChange {
        switch try read(UInt8.self) {
        case 1: return .enable
        case 2: return .disable
        case 3: return .addUser(try readCounted(), hash: try readHash())
        case 4: return .deleteUser(try readCounted())
        case 5: return .changePassword(try readCounted(), hash: try readCounted())
        case 6: return .grantRole(user: try readCounted(), role: try readCounted())
        case 7: return .revokeRole(user: try readCounted(), role: try readCounted())
        case 8: return .addRole(try readCounted())
        case 9: return .deleteRole(try readCounted())
        case 10: return .grantPermission(role: try readCounted(), try readPermission())
        case 11: return .revokePermission(role: try readCounted(), try readKeyRange())
        case 12: return .login(try readCounted(), tokenDigest: try readCounted())
        default: throw .invalid(field: "auth change", offset: offset - 1)
        }
    }

    private mutating func readKeyRange() throws(DecodingError) -> KeyRange {
        KeyRange(key: try readCounted(), end: try readCounted())
    }

    fileprivate mutating func readHash() throws(DecodingError) -> Bytes? {
        try readFlag("password") ? try readCounted() : nil
    }

    fileprivate mutating func readPermission() throws(DecodingError) -> KeyPermission {
        guard let kind = KeyPermission.Kind(rawValue: try read()) else {
            throw .invalid(field: "permission", offset: offset - 1)
        }
        return KeyPermission(kind, try readKeyRange())
    }
}
