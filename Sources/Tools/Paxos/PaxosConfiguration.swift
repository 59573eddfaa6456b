package import Primitives

package struct PaxosConfiguration: Sendable {
    package enum Mode: Sendable {
        /// Multi-Paxos: an elected leader prepares once, and the others forward commands to it.
        case leader
        /// Every member runs both phases for its own commands.
        case leaderless
    }

    package let id: PeerID
    /// All members, this one included. They never change.
    package let members: [PeerID]
    package let mode: Mode
    /// For election timeouts and back-off.
    package var seed: UInt64 = 0
    /// A follower campaigns after one to two times as many ticks without a leader.
    package var electionTicks: Int = 10
    /// The first back-off is up to twice this; each further one doubles, up to 512 times.
    package var backoffNanoseconds: Int = 2_000_000
    /// The commands of one slot, unless a single one is larger.
    package var batchBytesMax: Int = 1 << 20
    package var slotsInFlightMax: Int = 64
    package var mutation: PaxosMutation?

    package init(id: PeerID, members: [PeerID], mode: Mode) {
        self.id = id
        self.members = members
        self.mode = mode
    }

    var quorum: Int {
        mutation == .quorumOfHalf ? (members.count + 1) / 2 : members.count / 2 + 1
    }
}
