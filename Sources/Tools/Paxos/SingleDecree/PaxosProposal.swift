package import Primitives

/// A batch of commands. The empty batch is the no-op.
package typealias PaxosValue = [Bytes]

/// No two proposers share a number, because it includes the proposer. No proposer uses one twice,
/// because it promises the number to itself durably before it sends it to others.
package struct ProposalNumber: Hashable, Comparable, Sendable, CustomStringConvertible {
    package static let zero: ProposalNumber = ProposalNumber(round: 0, proposer: .zero)

    package let round: UInt64
    package let proposer: PeerID

    package init(round: UInt64, proposer: PeerID) {
        self.round = round
        self.proposer = proposer
    }

    package static func < (left: Self, right: Self) -> Bool {
        (left.round, left.proposer) < (right.round, right.proposer)
    }

    package var description: String { "\(round).\(proposer)" }
}

package struct PaxosProposal: Equatable, Sendable {
    package let number: ProposalNumber
    package let value: PaxosValue

    package init(number: ProposalNumber, value: PaxosValue) {
        self.number = number
        self.value = value
    }
}
