/// A deliberate bug that the simulator must catch.
package enum PaxosMutation: String, CaseIterable, Sendable {
    case forgetsPromiseInCrash
    case acceptsBelowPromise
    case ignoresAcceptedValue
    case reusesProposalNumber
    case respondsBeforeSync
    case quorumOfHalf
    case learnsOlderProposal
    case readsWithoutQuorum
    case leavesGaps
    case deliversDuplicates
}
