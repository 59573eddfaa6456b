package import Primitives
package import StoreModel

/// What one caller may do under the present state. Each `check` throws `.permissionDenied`.
package struct Rights {
    /// The keys that are attached to a lease.
    package typealias LeaseKeys = (LeaseID) -> Set<Bytes>

    /// Nil where everything is allowed.
    private let user: AuthState.User?
    private let mutation: PermissionMutation?

    /// - Throws: `.userEmpty`, `.invalidToken`; `.permissionDenied` for a certificate of no user.
    package init(
        of caller: Caller, in state: AuthState, mutation: PermissionMutation? = nil
    ) throws(AuthError) {
        self.mutation = mutation
        switch state.isEnabled ? caller : .system {
        case .system: user = nil
        case .anonymous where mutation.isActive(.admitsAnonymous): user = nil
        case .anonymous: throw .userEmpty
        case .user(let name, let revision):
            guard let found = state.users[name],
                revision >= found.tokensSince || mutation.isActive(.keepsOldTokens)
            else {
                throw revision == .max ? .permissionDenied : .invalidToken
            }
            user = found.isRoot ? nil : found
        }
    }

    /// Whether everything is allowed.
    package var isRoot: Bool { user == nil }

    package func checkRoot() throws(AuthError) {
        guard isRoot else { throw .permissionDenied }
    }

    package func checkRead(_ range: KeyRange) throws(AuthError) {
        guard user?.readable.covers(range) != false else { throw .permissionDenied }
    }

    package func checkWrite(_ range: KeyRange) throws(AuthError) {
        let range: KeyRange =
            mutation.isActive(.checksFirstKeyOnly) ? KeyRange(key: range.key) : range
        guard user?.writable.covers(range) != false else { throw .permissionDenied }
    }

    /// To attach to, renew or revoke a lease decides when its keys end: all must be writable.
    package func checkWrite(_ lease: LeaseID, _ keys: LeaseKeys) throws(AuthError) {
        guard !isRoot, lease != .zero, !mutation.isActive(.ignoresKeysOfLease) else { return }
        for key in keys(lease) { try checkWrite(KeyRange(key: key)) }
    }

    package func checkRead(_ lease: LeaseID, _ keys: LeaseKeys) throws(AuthError) {
        guard !isRoot else { return }
        for key in keys(lease) { try checkRead(KeyRange(key: key)) }
    }

    /// Checks a command without its caller. What is not listed needs root.
    package func check(_ command: Command, _ keys: LeaseKeys) throws(AuthError) {
        guard !isRoot else { return }
        switch command {
        case .put(let put): try check(put, keys)
        case .deleteRange(let deletion): try check(deletion)
        case .transaction(let transaction): try check(transaction, keys)
        case .leaseRevoke(let lease): try checkWrite(lease, keys)
        case .leaseGrant, .auth(.login): return
        default: throw .permissionDenied
        }
    }

    /// Both branches count at every depth, whichever would run.
    package func check(_ transaction: TransactionRequest, _ keys: LeaseKeys) throws(AuthError) {
        guard !isRoot else { return }
        for compare in transaction.compares where !mutation.isActive(.skipsComparisons) {
            try checkRead(compare.range)
        }
        let failure: [TransactionOperation] =
            mutation.isActive(.skipsFailureBranch) ? [] : transaction.failure
        for operation in [transaction.success, failure].joined() {
            switch operation {
            case .range(let read): try checkRead(read.range)
            case .put(let put): try check(put, keys)
            case .deleteRange(let deletion): try check(deletion)
            case .transaction where mutation.isActive(.skipsNestedTransactions): continue
            case .transaction(let nested): try check(nested, keys)
            }
        }
    }

    private func check(_ put: PutRequest, _ keys: LeaseKeys) throws(AuthError) {
        try checkWrite(KeyRange(key: put.key))
        try checkWrite(put.lease, keys)
        if put.wantsPrevious, !mutation.isActive(.returnsPreviousWithoutRead) {
            try checkRead(KeyRange(key: put.key))
        }
    }

    private func check(_ deletion: DeleteRangeRequest) throws(AuthError) {
        try checkWrite(deletion.range)
        if deletion.wantsPrevious { try checkRead(deletion.range) }
    }
}
