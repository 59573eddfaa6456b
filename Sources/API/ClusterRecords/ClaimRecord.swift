package import ResourceModel

/// `/keelson/claims/NODE`: the one process that may act as a node. Another machine challenges it, and
/// it answers with its next check-in, at whichever server. Without a challenger nothing is written.
package struct ClaimRecord: ClusterRecord {
    package let registration: String
    package private(set) var holder: Claimant
    /// Counts the answered challenges and the changes of the holder.
    package private(set) var answers: Int64 = 0
    private var isChallenged: Bool = false
    /// The process that the holder has replaced. If that is heard again, it was no restart.
    private var previous: String?

    package init(registration: String, holder: Claimant) {
        (self.registration, self.holder) = (registration, holder)
    }

    package init?(json: JSON?) {
        guard let registration = json["registration"].stringValue,
            let holder = Claimant(json["holder"])
        else { return nil }
        self.init(registration: registration, holder: holder)
        answers = json["answers"].integerValue ?? 0
        isChallenged = json["isChallenged"] == true
        previous = json["previous"].stringValue
    }

    package var json: JSON {
        var json: JSON = [
            "registration": .string(registration), "holder": holder.json,
            "answers": .integer(answers), "isChallenged": .bool(isChallenged),
        ]
        json["previous"] = previous.map(JSON.string)
        return json
    }

    /// Heartbeats that have timed out prove nothing: the servers may have been the ones cut off.
    /// - Returns: whether the claimant is the holder now.
    package mutating func decide(_ claim: NodeClaim) -> Bool {
        let new: Claimant = claim.claimant
        guard !claim.isDuplicate else { return false }
        guard new != holder else {
            if isChallenged { (answers, isChallenged) = (answers &+ 1, false) }
            return true
        }
        let isInPlace: Bool = new.machine == holder.machine && new.address == holder.address
        let isSuccessor: Bool =
            new.process == holder.process
            ? new.moves > holder.moves : new.process != previous && isInPlace
        guard isSuccessor || claim.takesOverAt == answers else {
            isChallenged = true
            return false
        }
        if new.process != holder.process { previous = holder.process }
        (holder, answers, isChallenged) = (new, answers &+ 1, false)
        return true
    }
}
