/// A deliberate bug in permission checks that the simulator must notice. As with `Mutation`, only
/// builds with the flag `SIMULATION` contain them.
package enum PermissionMutation: Int, CaseIterable, Sendable {
    case skipsNestedTransactions = 31
    case skipsFailureBranch = 32
    case skipsComparisons = 33
    case returnsPreviousWithoutRead = 34
    case ignoresKeysOfLease = 35
    case checksFirstKeyOnly = 36
    case keepsOldTokens = 37
    case admitsAnonymous = 38
}

extension Optional where Wrapped == PermissionMutation {
    @inline(__always)
    func isActive(_ mutation: PermissionMutation) -> Bool {
        #if SIMULATION
        return self == mutation
        #else
        return false
        #endif
    }
}
