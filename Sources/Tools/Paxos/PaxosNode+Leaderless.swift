internal import Primitives

/// Proposers preempt each other until one is left alone for both phases, so a preempted one waits
/// for a random time that doubles with each failure.
struct Backoff {
    var failures: Int = 0
    var isWaiting: Bool = false
}

extension PaxosNode {
    private static let doublingsMax: Int = 9
    private static let gossipTicks: Int = 5

    /// A round proposes the commands that are pending when its phase 1 ends.
    mutating func advanceRound() {
        if ballot?.inFlight.isEmpty == true {
            ballot = nil
            backoff.failures = 0
        }
        guard ballot == nil, candidacy == nil, !backoff.isWaiting else { return }
        if !pending.isEmpty || stalledSlot > 0 { prepare() }
    }

    mutating func backOff() {
        backoff.failures = min(backoff.failures + 1, Self.doublingsMax)
        backoff.isWaiting = true
        output.backoffNanoseconds = random.below(
            configuration.backoffNanoseconds << backoff.failures)
    }

    /// There are no heartbeats from which a member could learn that it has missed a commit.
    mutating func gossip() {
        guard tick % Self.gossipTicks == 0 else { return }
        send(.commit(.zero, chosenThrough: log.through), to: others)
    }
}
