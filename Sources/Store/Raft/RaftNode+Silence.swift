internal import Primitives

/// When a follower takes its leader's silence as evidence of its end. Times are in ticks.
package struct SilencePolicy: Sendable, Equatable {
    /// For ticks of 100 ms: four heartbeats, ten seconds and an hour.
    package static let standard = SilencePolicy(ticks: 4, distrustTicks: 100, backOffTicks: 36_000)

    /// The silence that counts. It is shorter than the election timeout.
    package var ticks: Int
    /// For so long after `RaftInput.distrustSilence`, only the election timeout counts.
    package var distrustTicks: Int
    /// The same after a needless election.
    package var backOffTicks: Int

    package init(ticks: Int, distrustTicks: Int, backOffTicks: Int) {
        self.ticks = ticks
        self.distrustTicks = distrustTicks
        self.backOffTicks = backOffTicks
    }
}

struct SilenceState {
    /// A leader that this node has given up for its silence, until the election timeout has passed.
    var suspect: (peer: PeerID, term: Term, silentTicks: Int)?
    /// For so many ticks, silence is no evidence.
    var pauseTicks: Int = 0

    mutating func tick(electionTicks: Int) {
        if pauseTicks > 0 { pauseTicks -= 1 }
        guard let ticks = suspect?.silentTicks else { return }
        if ticks < electionTicks { suspect?.silentTicks += 1 } else { suspect = nil }
    }
}

/// A leader's silence as evidence for a failover (docs/internals/decisions/0032-failover-on-evidence.md).
///
/// An election was needless if the old leader is heard again within the election timeout. The
/// majority that elected its successor then backs off, and every other majority has one of them.
extension RaftNode {
    mutating func judgeSilence() {
        guard let policy = configuration.silence, silence.pauseTicks == 0, leader != .zero,
            !isLeader,
            electionElapsed >= policy.ticks, membership.isVoter(id), membership.voters.count > 2
        else { return }
        silence.suspect = (leader, term, electionElapsed)
        noteEnd(of: leader)
    }

    mutating func distrustSilence() {
        silence.pauseTicks = max(silence.pauseTicks, configuration.silence?.distrustTicks ?? 0)
    }

    mutating func noteSignOfLife(_ message: Message) {
        guard let suspect = silence.suspect, suspect.peer == message.from,
            let policy = configuration.silence
        else { return }
        silence.suspect = nil
        guard term > suspect.term else { return }
        silence.pauseTicks = policy.backOffTicks
        output.events.append(.needlessElection(replaced: suspect.peer))
    }

    /// Followers do not talk to each other, so a replaced leader tells them that it lives. Members
    /// that are not waiting for that, and those of earlier releases, ignore the message.
    mutating func announceSurvival() {
        guard configuration.silence != nil else { return }
        for voter in membership.voters where voter != id {
            sendWhenTermIsDurable(.heartbeatResponse(HeartbeatResponse(readRound: 0)), to: voter)
        }
    }
}
