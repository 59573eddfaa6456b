import Primitives
import Raft
import Testing

@testable import EtcdServer
@testable import ReplicatedStore

@Suite struct HistoryAgreementTests {
    private func checkpoint(_ index: UInt64, hash: UInt64 = 7) -> HistoryCheckpoint {
        HistoryCheckpoint(
            entry: EntryID(index: LogIndex(index), term: Term(2)), revision: Revision(5), hash: hash
        )
    }

    /// This member has applied entry 10.
    private func agreement(_ peerIndex: UInt64, peer: HistoryComparison, own: HistoryComparison)
        -> HistoryAgreement
    {
        var agreement = HistoryAgreement()
        agreement.receive(
            HistoryProbe(checkpoint: checkpoint(peerIndex), finding: peer), sentIndex: LogIndex(10),
            appliedIndex: LogIndex(10), own: own)
        return agreement
    }

    @Test func `either member can find a difference`() {
        #expect(agreement(10, peer: .same, own: .same).state == .agreed)
        #expect(agreement(5, peer: .unknown, own: .same).state == .agreed)
        #expect(agreement(5, peer: .unknown, own: .unknown).state == .catchingUp)
        #expect(agreement(5, peer: .unknown, own: .different).state == .diverged)
        #expect(agreement(5, peer: .notCommitted, own: .same).state == .diverged)
        #expect(agreement(20, peer: .different, own: .unknown).state == .diverged)
    }

    @Test(arguments: [HistoryComparison.same, .different])
    func `a member that is behind forwards nothing until it has matched its peer`(
        _ outcome: HistoryComparison
    ) {
        func message(_ body: Message.Body) -> PeerMessage {
            .raft(Message(from: PeerID(1), to: PeerID(2), term: Term(2), body: body))
        }
        let request = message(.forwardProposals([[1]]))
        let replication = message(.appendResponse(.accepted(matchIndex: LogIndex(11))))
        #expect(!HistoryAgreement().allows(replication))
        var behind = agreement(20, peer: .same, own: .unknown)
        #expect(behind.awaited == checkpoint(20))
        #expect(behind.allows(replication) && !behind.allows(request))
        behind.reachedAwaited(outcome)
        #expect(behind.allows(request) == (outcome == .same))
        #expect(behind.allows(replication) == (outcome == .same))
    }

    @Test func `only a majority of the voters stops a member`() {
        func stops(_ findings: [UInt64: HistoryComparison], voters: UInt64) -> Bool {
            let pairs = findings.map { (PeerID($0), agreement(5, peer: $1, own: .unknown)) }
            return HistoryAgreement.isInMinority(
                Dictionary(uniqueKeysWithValues: pairs), voters: (1...voters).map { PeerID($0) })
        }
        #expect(stops([2: .different, 3: .different], voters: 3))
        #expect(stops([2: .notCommitted], voters: 3))
        #expect(!stops([2: .different], voters: 2))
        #expect(!stops([2: .different, 4: .different], voters: 3))
        #expect(!stops([2: .different, 3: .different], voters: 5))
    }

    @Test func `the latest checkpoints are kept until a snapshot replaces them`() {
        var recent = RecentCheckpoints()
        let end = UInt64(RecentCheckpoints.capacity) + 100
        for index in 3..<end { recent.append(checkpoint(index, hash: index)) }
        let current = checkpoint(end, hash: end)
        for index in [100, 101, end - 1, end] {
            #expect(recent.compare(checkpoint(index, hash: index), current: current) == .same)
            #expect(recent.compare(checkpoint(index, hash: 0), current: current) == .same)
            #expect(recent.compare(checkpoint(index), current: current) == .different)
        }
        #expect(recent.compare(checkpoint(99), current: current) == .unknown)
        #expect(recent.compare(checkpoint(end + 1), current: current) == .unknown)
        #expect(recent.compare(checkpoint(end - 1), current: checkpoint(end + 9)) == .unknown)
    }

    @Test func `a probe is read back, and none of its truncations`() throws {
        let probe = HistoryProbe(checkpoint: checkpoint(9), finding: .notCommitted)
        #expect(try HistoryProbe(decoding: probe.encoded) == probe)
        for count in 0..<probe.encoded.count {
            #expect((try? HistoryProbe(decoding: Bytes(probe.encoded.prefix(count)))) == nil)
        }
        #expect((try? ServerURL(HistoryProbe.feature)) == nil)
    }
}
