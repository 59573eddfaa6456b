import Primitives
import Raft
import Testing

/// Member 1 leads, and its followers get evidence that it has ended.
@Suite struct FailoverTests {
    private func cluster(voters: Int) -> RaftCluster {
        var cluster = RaftCluster(voters: voters)
        cluster.elect(1)
        cluster.commit(1, "a")
        return cluster
    }

    private func hint(_ cluster: inout RaftCluster, _ ids: [UInt64]) {
        for id in ids {
            cluster.step(id, .peerGone(PeerID(1)))
            cluster.stabilize()
        }
    }

    @Test(arguments: [[2, 3], [3, 2], [2, 3, 4, 5], [5, 4, 3, 2], [3, 2, 5, 4]] as [[UInt64]])
    func `the first follower leads without a tick, in any order of the evidence`(order: [UInt64]) {
        var cluster = cluster(voters: order.count + 1)
        cluster.crash(1)
        hint(&cluster, order)
        #expect(order.allSatisfy { cluster.leader($0) == 2 })
    }

    @Test(arguments: [[2, 3], [3, 2]] as [[UInt64]])
    func `a follower with a longer log does not wait for its turn`(order: [UInt64]) {
        var cluster = cluster(voters: 3)
        cluster.partition([1], from: [2])
        cluster.commit(1, "b")
        cluster.crash(1)
        hint(&cluster, order)
        #expect(cluster.leader(2) == 3 && cluster.applied(2) == ["a", "b"])
    }

    @Test func `the first follower asks again if its request came too early`() {
        var cluster = cluster(voters: 3)
        cluster.partition([1], from: [3])
        cluster.commit(1, "b")
        cluster.crash(1)
        hint(&cluster, [2])
        cluster.tick(3)
        hint(&cluster, [3])
        cluster.tick(3, 2)
        cluster.stabilize()
        #expect(cluster.leader(3) == 2)
    }

    @Test func `the second follower leads after two ticks if the first has ended too`() {
        var cluster = cluster(voters: 5)
        cluster.crash(1)
        cluster.crash(2)
        hint(&cluster, [3, 4, 5])
        for expected in [0, 3] as [UInt64] {
            for id in [3, 4, 5] as [UInt64] { cluster.tick(id) }
            cluster.stabilize()
            #expect(cluster.leader(5) == expected)
        }
    }

    @Test(arguments: [(3, [2]), (3, [3]), (5, [2, 3]), (5, [2, 5])] as [(Int, [UInt64])])
    func `a misled minority returns to its leader`(voters: Int, misled: [UInt64]) {
        var cluster = cluster(voters: voters)
        let term = cluster.term(1)
        hint(&cluster, misled)
        for id in misled { cluster.tick(id, 5) }
        cluster.stabilize()
        #expect(misled.allSatisfy { cluster.leader($0) == 0 && cluster.node($0).expectsLeader })
        cluster.tick(1)
        cluster.stabilize()
        #expect(misled.allSatisfy { cluster.leader($0) == 1 && cluster.term($0) == term })
    }

    @Test func `a leader that a misled majority has replaced permits no read`() {
        var cluster = cluster(voters: 3)
        cluster.isolate(1)
        hint(&cluster, [2, 3])
        cluster.commit(2, "b")
        cluster.read(1, 7)
        cluster.stabilize()
        #expect(cluster.node(1).isLeader && cluster.node(2).isLeader)
        #expect(cluster.permitted(1, 7) == nil)
    }

    @Test func `a follower that stays alone expects no leader after the timeout`() {
        var cluster = cluster(voters: 3)
        cluster.isolate(2)
        hint(&cluster, [2])
        cluster.tick(2, 2 * cluster.machine(2).configuration.electionTicks)
        #expect(!cluster.node(2).expectsLeader)
    }
}
