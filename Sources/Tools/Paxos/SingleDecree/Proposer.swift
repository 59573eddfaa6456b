internal import Primitives

/// One attempt to get a value chosen for one decree.
struct Proposer {
    let number: ProposalNumber
    let quorum: Int
    private var promisers: Set<PeerID> = []
    /// The highest-numbered proposal that a promise reported.
    private(set) var adopted: PaxosProposal?

    init(number: ProposalNumber, quorum: Int) {
        self.number = number
        self.quorum = quorum
    }

    mutating func receivePromise(from acceptor: PeerID, accepted: PaxosProposal?) {
        promisers.insert(acceptor)
        if let accepted, accepted.number > adopted?.number ?? .zero { adopted = accepted }
    }

    /// Phase 2a; nil until a quorum has promised. An adopted value may have been chosen already, so
    /// it displaces the proposer's own.
    func proposal(preferring value: PaxosValue) -> PaxosProposal? {
        guard promisers.count >= quorum else { return nil }
        return PaxosProposal(number: number, value: adopted?.value ?? value)
    }
}
