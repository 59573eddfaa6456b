package import Primitives
internal import StoreModel

extension StateMachine {
    /// Users and roles.
    package var auth: AuthState { meta.auth }
    /// Whether there has ever been a user or a role; asked for with every request.
    package var usesAuth: Bool { meta.auth.isUsed }

    /// The keys that are attached to a lease; none if it does not exist.
    package func attachedKeys(_ lease: LeaseID) -> Set<Bytes> { leases[lease]?.keys ?? [] }

    /// Refuses what the caller may not do as of this entry. A command without a caller is
    /// anonymous, so a member that has not yet heard of authentication cannot let a client past it.
    func authorize(_ command: Command) throws(StoreError) {
        var caller: Caller = .anonymous
        switch command {
        // Only members propose these; for a client, once they have checked that it is root.
        case .leaseExpire, .leaseCheckpoint, .activateAlarm, .deactivateAlarm, .setMember: return
        case .onBehalf(let given, _): caller = given
        default: break
        }
        do throws(AuthError) {
            try Rights(of: caller, in: meta.auth, mutation: permissionMutation)
                .check(command.bare, attachedKeys)
        } catch {
            throw .auth(error)
        }
    }
}
