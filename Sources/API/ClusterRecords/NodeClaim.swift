internal import Messages
package import ResourceModel

/// Which agent process says that it is a node. A copy of a data directory has the node's
/// credentials, so they do not tell.
package struct Claimant: Equatable, Sendable {
    /// Random, and new at each start.
    package let process: String
    /// A hash of the machine's identifiers and the data directory's path. A clone may have the same.
    package let machine: String
    /// From which it reaches the servers.
    package private(set) var address: String
    /// How often the process has changed its address.
    package private(set) var moves: Int64 = 0

    package init(process: String, machine: String, address: String) {
        (self.process, self.machine, self.address) = (process, machine, address)
    }

    init?(_ json: JSON?) {
        let claim = KeelsonV1.NodeClaim(json ?? .null)
        let texts: [String] = [claim.process, claim.machine, claim.address].compactMap(\.self)
        guard texts.count == 3, texts.allSatisfy({ $0.utf8.count <= 64 }) else { return nil }
        self.init(process: texts[0], machine: texts[1], address: texts[2])
        moves = claim.moves
    }

    var json: JSON {
        KeelsonV1.NodeClaim(process: process, machine: machine, address: address, moves: moves).json
    }

    package mutating func move(to new: String) {
        if new != address { (address, moves) = (new, moves + 1) }
    }
}

/// The `claim` of a check-in.
package struct NodeClaim: Equatable, Sendable {
    package var claimant: Claimant
    /// The count of the holder's answers, once that has stood still for long enough.
    package var takesOverAt: Int64?
    /// It has given way, and checks in only so that `keelson status` names it.
    package var isDuplicate: Bool = false

    package init(_ claimant: Claimant) { self.claimant = claimant }

    package init?(json: JSON?) {
        guard let claimant = Claimant(json) else { return nil }
        self.claimant = claimant
        let claim = KeelsonV1.NodeClaim(json ?? .null)
        takesOverAt = claim.takesOverAt
        isDuplicate = claim.isDuplicate
    }

    package var json: JSON {
        var claim = KeelsonV1.NodeClaim(claimant.json)
        claim.takesOverAt = takesOverAt
        claim.isDuplicate = isDuplicate
        return claim.json
    }
}
