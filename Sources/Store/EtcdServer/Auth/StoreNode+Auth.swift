internal import Dispatch
internal import EtcdAPI
internal import Logging
internal import MVCC
internal import NIOCore
internal import Primitives
internal import ReplicatedStore
internal import StoreModel
internal import Transport
internal import Wire

/// etcd's auth service. Every method runs behind a read barrier, on a state that is current.
extension StoreNode {
    func registerAuthentication() {
        registerChanges()
        registerQuestions()
        method("Authenticate") { try $0.authenticate($1, user: $2[1], password: $2[2]) }
        method("UserAdd") { node, call, fields in
            try node.rights(of: call).checkRoot()
            let name: Bytes = fields[1]
            guard try fields.message(3)?.number(1) ?? 0 == 0 else {
                return try node.change(.addUser(name, hash: nil), call)
            }
            try node.hash(fields[2], for: call) { .addUser(name, hash: $0) }
        }
        method("UserChangePassword") { node, call, fields in
            try node.rights(of: call).checkRoot()
            let name: Bytes = fields[1]
            guard fields[2].isEmpty else {
                return try node.hash(fields[2], for: call) { .changePassword(name, hash: $0) }
            }
            guard let hash = Base64.decode(String(decoding: fields[3], as: UTF8.self)) else {
                throw AuthError.passwordOfUserWithoutOne
            }
            try node.change(.changePassword(name, hash: hash), call)
        }
    }

    private func registerChanges() {
        let changes: [(String, (WireFields) throws -> AuthChange)] = [
            ("AuthEnable", { _ in .enable }), ("AuthDisable", { _ in .disable }),
            ("UserDelete", { .deleteUser($0[1]) }),
            ("UserGrantRole", { .grantRole(user: $0[1], role: $0[2]) }),
            ("UserRevokeRole", { .revokeRole(user: $0[1], role: $0[2]) }),
            ("RoleAdd", { .addRole($0[1]) }), ("RoleDelete", { .deleteRole($0[1]) }),
            (
                "RoleGrantPermission",
                { fields in
                    guard let permission = try fields.message(2).flatMap(KeyPermission.init) else {
                        throw AuthError.permissionNotGiven
                    }
                    return .grantPermission(role: fields[1], permission)
                }
            ),
            (
                "RoleRevokePermission",
                { .revokePermission(role: $0[1], KeyRange(key: $0[2], end: $0[3])) }
            ),
        ]
        for (name, decode) in changes {
            method(name) { node, call, fields in
                try node.rights(of: call).checkRoot()
                try node.change(decode(fields), call)
            }
        }
    }

    private func registerQuestions() {
        // As from etcd 3.7 on, anybody may ask whether credentials are needed.
        method("AuthStatus") { node, call, _ in
            node.answerNow(call) { writer in
                writer.write(2, node.isAuthEnabled)
                writer.write(3, node.member.auth.revision)
            }
        }
        method("UserList") { node, call, _ in
            try node.rights(of: call).checkRoot()
            node.answer(call, names: node.member.auth.userNames)
        }
        method("RoleList") { node, call, _ in
            try node.rights(of: call).checkRoot()
            node.answer(call, names: node.member.auth.roleNames)
        }
        method("UserGet") { node, call, fields in
            let rights: Rights = try node.rights(of: call)
            if try node.userName(of: call) != fields[1] { try rights.checkRoot() }
            guard let user = node.member.auth.users[fields[1]] else { throw AuthError.userNotFound }
            node.answer(call, names: user.roles)
        }
        method("RoleGet") { node, call, fields in
            let rights: Rights = try node.rights(of: call)
            let own: [Bytes] =
                try node.userName(of: call).flatMap { node.member.auth.users[$0] }?.roles ?? []
            if !own.contains(fields[1]) { try rights.checkRoot() }
            guard var list = node.member.auth.roles[fields[1]] else { throw AuthError.roleNotFound }
            if fields[1] == AuthState.root {
                list = [KeyPermission(.readWrite, KeyRange(key: [], end: [0]))]
            }
            node.answerNow(call) { writer in
                for permission in list { permission.encode(2, into: &writer) }
            }
        }
    }

    private func method(
        _ name: String, _ handle: @escaping (StoreNode, GRPCCall, WireFields) throws -> Void
    ) {
        register("etcdserverpb.Auth", name, .byRequest, servesLearner: name == "Authenticate") {
            node, call, message in
            guard message.remaining <= node.settings.requestBytesMax else {
                throw RequestError.tooLarge
            }
            let fields: WireFields = try WireFields(decoding: message)
            node.behindBarrier(call) { try handle($0, call, fields) }
        }
    }

    private func rights(of call: GRPCCall) throws(AuthError) -> Rights {
        try Rights(of: caller(.client(call), isCurrent: true), in: member.auth)
    }

    private func userName(of call: GRPCCall) throws(AuthError) -> Bytes? {
        if case .user(let name, _) = try caller(.client(call), isCurrent: true) {
            name
        } else {
            nil
        }
    }

    private func answer(_ call: GRPCCall, names: [Bytes]) {
        answerNow(call) { writer in
            for name in names { writer.writeEvenIfEmpty(2, name) }
        }
    }

    /// Proposes a change unless it is refused or changes nothing: the log of a store without users
    /// must stay readable by versions that know none.
    private func change(_ change: AuthChange, _ call: GRPCCall) throws {
        var trial: AuthState = member.auth
        try trial.apply(change)
        guard trial != member.auth else { return answerNow(call) }
        relay(call, .command(.auth(change))) { [log] _, _ in
            if change == .enable { log.info("enabled authentication") }
            if change == .disable { log.info("disabled authentication") }
        }
        turn.schedule()
    }

    private func hash(
        _ password: Bytes, for call: GRPCCall, _ makeChange: @escaping (Bytes) -> AuthChange
    ) throws {
        let cost: Int = credentials.settings.bcryptCost
        try offLoop(call) {
            try PasswordHash.make(password, cost: cost)
        } then: { node, hash in
            try node.change(makeChange(hash), call)
        }
    }

    private func authenticate(_ call: GRPCCall, user name: Bytes, password: Bytes) throws {
        guard isAuthEnabled else { throw AuthError.notEnabled }
        guard let user = member.auth.users[name] else { throw failedLogin(name) }
        guard let hash = user.hash else { throw AuthError.passwordOfUserWithoutOne }
        // If the password changes meanwhile, the token of this revision is invalid from the start.
        let revision: UInt64 = member.auth.revision
        let signer: TokenSigner? = credentials.signer
        try offLoop(call) { () throws -> String? in
            guard try PasswordHash.matches(password, hash) else { return nil }
            guard let signer else {
                return TokenSigner.encode((0..<24).map { _ in UInt8.random(in: 0...255) })
            }
            guard signer.canSign, let token = signer.sign(user: name, revision: revision) else {
                throw GRPCStatus(.unknown, "auth: token signing attempted with verify-only key")
            }
            return token
        } then: { node, token in
            guard let token else { throw node.failedLogin(name) }
            guard signer == nil else { return node.answerNow(call) { $0.write(2, token) } }
            let login: AuthChange = .login(name, tokenDigest: Digest.sha256(Bytes(token.utf8)))
            node.submit(.command(.auth(login)), for: .known(.user(name, revision: revision))) {
                [unowned node] result in
                switch result {
                case .success(let response): node.answer(call, response) { $1.write(2, token) }
                case .failure(.store(.auth(.invalidToken))):
                    node.behindBarrier(call) {
                        try $0.authenticate(call, user: name, password: password)
                    }
                case .failure(let error): call.finish(node.status(of: error))
                }
            }
        }
    }

    private func failedLogin(_ name: Bytes) -> AuthError {
        // The name of a user that does not exist may be a mistyped password.
        let known: String =
            member.auth.users[name] == nil ? "(unknown)" : String(decoding: name, as: UTF8.self)
        log.warning("authentication failed", metadata: ["user": "\(known)"])
        return .authenticationFailed
    }

    /// Runs slow work on the password queue, and goes on with its result on the loop.
    private func offLoop<Value: Sendable>(
        _ call: GRPCCall, _ work: @escaping @Sendable () throws -> Value,
        then finish: @escaping (StoreNode, Value) throws -> Void
    ) throws {
        guard credentials.waitingCount < Credentials.waitingMax else {
            throw RequestError.tooManyRequests
        }
        credentials.waitingCount += 1
        let boundCall = LoopBound(call)
        let boundFinish = LoopBound(finish)
        credentials.queue.async(group: credentials.work) { [self] in
            // Clients that have given up, and a member that stops, cost no hash.
            let isWanted: Bool =
                (try? loop.submit { !self.hasEnded && !boundCall.value.isOver }.wait()) ?? false
            let result: Result<Value, any Error>? = isWanted ? Result(catching: work) : nil
            loop.execute { [self] in
                credentials.waitingCount -= 1
                guard !hasEnded, let result else { return }
                do {
                    try boundFinish.value(self, result.get())
                } catch {
                    boundCall.value.finish(Self.status(of: error))
                }
            }
        }
    }
}
