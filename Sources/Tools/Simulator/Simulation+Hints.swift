internal import Primitives
internal import Raft
internal import ReplicatedStore

/// Evidence that a peer's process has ended, both true and false.
extension Simulation {
    /// Most members learn of a process's end, each at its own time.
    mutating func hintAtEnd(of slot: Int) {
        guard plan.ingredients.contains(.hints) else { return }
        var random: SplitMix64 = dice.generator(.hint, UInt64(slot), machines[slot].epoch)
        for other in runningSlots
        where network.isOpen(from: slot, to: other) && random.chance(0.8) {
            coverage.reach(.trueHint)
            hint(other, thatGone: slot, using: &random)
        }
    }

    /// A proxy resets the leader's connections to some followers, and refuses their next attempt.
    /// In a calm run these are always the same minority, so the leader must stay.
    mutating func mislead(using random: inout SplitMix64) {
        guard let leader = leaderSlot else { return }
        var followers: [Int] = runningSlots.filter { $0 != leader }
        if plan.profile == .calm {
            let id: PeerID = machines[leader].peer
            guard followers.allSatisfy({ machines[$0].process?.look { $0.raft.leader } == id })
            else { return }
            isLeaderSettled = true
            let count: Int = followers.count / 2
            followers = Array(
                plan.request.seed.isMultiple(of: 2)
                    ? followers.prefix(count) : followers.suffix(count))
        }
        for follower in followers where random.chance(0.6) {
            coverage.reach(.falseHint)
            network.reset(leader, follower)
            for (slot, other) in [(leader, follower), (follower, leader)] {
                heap.push(
                    .unreachable(slot: slot, epoch: machines[slot].epoch, machines[other].peer),
                    at: now + millisecond)
            }
            hint(follower, thatGone: leader, using: &random)
        }
    }

    /// R9: no election begins while a majority hears its leader.
    func observeCampaign(of slot: Int) throws(RunFailure) {
        guard isLeaderSettled, liveness == nil else { return }
        throw RunFailure(
            "R9", "member \(slot + 1) began an election while a majority heard the leader")
    }

    private mutating func hint(_ slot: Int, thatGone other: Int, using random: inout SplitMix64) {
        let longest: Int64 = random.chance(0.1) ? 300 * millisecond : 3 * millisecond
        heap.push(
            .gone(slot: slot, epoch: machines[slot].epoch, machines[other].peer),
            at: now + random.between(1, longest))
    }
}
