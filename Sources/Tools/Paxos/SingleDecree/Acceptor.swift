/// The acceptor of one decree. Its state must be durable before a response leaves.
struct Acceptor {
    private(set) var promised: ProposalNumber = .zero
    private(set) var accepted: PaxosProposal?
    var mutation: PaxosMutation?

    /// Phase 1b: promises to accept nothing below `number`.
    /// - Returns: false if it has promised a higher number.
    mutating func prepare(_ number: ProposalNumber) -> Bool {
        guard number >= promised else { return false }
        promised = number
        return true
    }

    /// Phase 2b.
    /// - Returns: false if it has promised a higher number.
    mutating func accept(_ proposal: PaxosProposal) -> Bool {
        guard prepare(proposal.number) || mutation == .acceptsBelowPromise else { return false }
        accepted = proposal
        return true
    }
}
