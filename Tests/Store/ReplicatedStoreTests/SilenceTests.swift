import Primitives
import Raft
import ReplicatedStore
import StoreModel
import Testing

/// Followers replace a leader that has fallen silent.
@Suite struct SilenceTests {
    private func cluster(voters: Int = 3, policy: SilencePolicy? = .standard) throws -> TestCluster
    {
        let cluster = try TestCluster(voters: voters) { $0.raft.silence = policy }
        _ = cluster.elect()
        cluster.tick(5)
        return cluster
    }

    /// Cuts the leader off, for at least `lasting` ticks. Returns the ticks until another one led.
    private func outage(_ cluster: TestCluster, lasting: Int = 0) throws -> Int {
        cluster.isolated = [try #require(cluster.leader)]
        var ticks = 0
        while cluster.leader == nil, ticks < 100 {
            cluster.tick()
            ticks += 1
        }
        cluster.tick(max(0, lasting - ticks))
        cluster.isolated = []
        cluster.tick(5)
        return ticks
    }

    @Test(arguments: [3, 5])
    func `each silent leader is replaced within four heartbeats`(voters: Int) throws {
        let cluster = try cluster(voters: voters)
        for _ in 0..<10 { #expect((3...4).contains(try outage(cluster, lasting: 15))) }
    }

    @Test func `without the policy, the election timeout is honoured`() throws {
        #expect(try outage(cluster(policy: nil)) >= 9)
    }

    @Test(arguments: [3, 5])
    func `a needless election is followed by a back-off, which ends`(voters: Int) throws {
        let policy = SilencePolicy(ticks: 4, distrustTicks: 0, backOffTicks: 150)
        let cluster = try cluster(voters: voters, policy: policy)
        #expect(try outage(cluster) <= 4)
        for _ in 0..<3 { #expect(try outage(cluster, lasting: 15) >= 9) }
        cluster.tick(150)
        #expect(try outage(cluster) <= 4)
    }

    @Test func `a follower that alone hears nothing replaces nobody`() throws {
        let cluster = try cluster()
        let leader = try #require(cluster.leader)
        let term = cluster.member(leader)?.raft.term
        let deaf = try #require(cluster.ids.first { $0 != leader })
        cluster.copies = { $0.from == leader && $0.to == deaf ? 0 : 1 }
        cluster.tick(50)
        #expect(cluster.leader == leader && cluster.member(leader)?.raft.term == term)
    }

    @Test func `members that are held up themselves wait for the election timeout`() throws {
        let cluster = try cluster()
        cluster.stall(ticks: 3)
        #expect(try outage(cluster) >= 9)
    }
}
