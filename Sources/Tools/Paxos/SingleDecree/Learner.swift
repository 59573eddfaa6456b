internal import Primitives

/// Finds out which value was chosen for one decree: the one that a quorum accepted under one number.
struct Learner {
    let quorum: Int
    private var acceptors: [ProposalNumber: Set<PeerID>] = [:]
    private(set) var chosen: PaxosValue?

    init(quorum: Int) {
        self.quorum = quorum
    }

    mutating func receiveAccepted(_ proposal: PaxosProposal, from acceptor: PeerID) {
        acceptors[proposal.number, default: []].insert(acceptor)
        if acceptors[proposal.number, default: []].count >= quorum { chosen = proposal.value }
    }

    func hasHeard(_ number: ProposalNumber, from acceptor: PeerID) -> Bool {
        acceptors[number]?.contains(acceptor) ?? false
    }
}
