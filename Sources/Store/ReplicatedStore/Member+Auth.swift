package import MVCC
package import Primitives
package import StoreModel

/// A simple token that some member has issued.
package struct Login: Sendable {
    package var tokenDigest: Bytes
    package var caller: Caller
}

extension Member {
    /// Logins that are kept for a service that does not take them.
    private static let loginsMax: Int = 100_000

    mutating func followAuth(_ command: Command, _ outcome: ApplyOutcome) {
        guard case .auth(let change) = command.bare, case .success = outcome.result else { return }
        guard case .login(_, let digest) = change else {
            // The backend's format is what keeps a version without authentication out.
            commits.isWanted = true
            return
        }
        guard case .onBehalf(let caller, _) = command, logins.count < Self.loginsMax else { return }
        logins.append(Login(tokenDigest: digest, caller: caller))
    }
}

extension MemberService {
    /// Users and roles, as of the applied state.
    package var auth: AuthState { look { $0.store.auth } }
    /// Whether there has ever been a user or a role.
    package var usesAuth: Bool { look { $0.store.usesAuth } }

    /// The logins that were applied since the last call.
    package func takeLogins() -> [Login] {
        defer { member.logins = [] }
        return member.logins
    }

    /// The keys that are attached to a lease.
    package func attachedKeys(_ lease: LeaseID) -> Set<Bytes> { member.store.attachedKeys(lease) }

    /// Refuses a request that the caller may not make under the applied state. Commands are
    /// checked when they are applied, so for them only the caller's credentials count here.
    package func authorize(_ request: ClientRequest, by caller: Caller) throws(AuthError) {
        if case .command = request, caller == .anonymous { return }
        let rights: Rights = try Rights(of: caller, in: auth)
        guard !rights.isRoot else { return }
        switch request {
        case .command, .members, .readBarrier, .status, .leaseTimeToLive(_, wantsKeys: false):
            return
        case .range(let range, _): try rights.checkRead(range.range)
        case .readTransaction(let transaction, _): try rights.check(transaction, attachedKeys)
        case .leaseKeepAlive(let lease): try rights.checkWrite(lease, attachedKeys)
        case .leaseTimeToLive(let lease, _): try rights.checkRead(lease, attachedKeys)
        case .leases:
            for lease in member.store.leaseIDs { try rights.checkRead(lease, attachedKeys) }
        case .changeMembership, .moveLeader, .hashKV: throw .permissionDenied
        }
    }
}
