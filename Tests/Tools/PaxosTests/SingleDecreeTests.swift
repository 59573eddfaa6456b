import Primitives
import Testing

@testable import Paxos

@Suite struct SingleDecreeTests {
    private func proposal(_ round: UInt64, _ proposer: UInt64, _ value: UInt8) -> PaxosProposal {
        PaxosProposal(
            number: ProposalNumber(round: round, proposer: PeerID(proposer)), value: [[value]])
    }

    @Test func `an acceptor keeps its promise`() {
        var acceptor = Acceptor()
        let results = [
            acceptor.prepare(proposal(1, 2, 0).number), acceptor.prepare(proposal(1, 1, 0).number),
            acceptor.accept(proposal(1, 1, 7)), acceptor.accept(proposal(2, 1, 8)),
            acceptor.accept(proposal(1, 2, 9)),
        ]
        #expect(results == [true, false, false, true, false])
        #expect(acceptor.accepted == proposal(2, 1, 8))
    }

    @Test func `a proposer needs a quorum, and adopts the highest proposal`() {
        var proposer = Proposer(number: proposal(5, 1, 0).number, quorum: 3)
        proposer.receivePromise(from: PeerID(1), accepted: proposal(3, 2, 7))
        proposer.receivePromise(from: PeerID(2), accepted: nil)
        proposer.receivePromise(from: PeerID(2), accepted: nil)
        #expect(proposer.proposal(preferring: [[1]]) == nil)
        proposer.receivePromise(from: PeerID(3), accepted: proposal(2, 3, 8))
        #expect(proposer.proposal(preferring: [[1]]) == proposal(5, 1, 7))
    }

    @Test func `one value under two numbers is not chosen`() {
        var learner = Learner(quorum: 2)
        learner.receiveAccepted(proposal(1, 1, 7), from: PeerID(1))
        learner.receiveAccepted(proposal(2, 2, 7), from: PeerID(2))
        #expect(learner.chosen == nil)
        learner.receiveAccepted(proposal(2, 2, 7), from: PeerID(3))
        #expect(learner.chosen == [[7]])
    }
}
