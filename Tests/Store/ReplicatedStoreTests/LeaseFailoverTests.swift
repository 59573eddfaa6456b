import Primitives
import Raft
import ReplicatedStore
import StoreModel
import Testing

/// A lease of five seconds, while leaders change more often than that.
@Suite struct LeaseFailoverTests {
    private let lease = LeaseID(7)

    private func cluster() throws -> TestCluster {
        let cluster = try TestCluster(voters: 3)
        _ = try cluster.ask(cluster.elect(), .command(.leaseGrant(lease, ttlSeconds: 5))).get()
        return cluster
    }

    /// Hands the leadership to the next member, and lets so many ticks pass.
    private func rotate(_ cluster: TestCluster, restarts: Bool, ticks: Int) throws {
        let leader = try #require(cluster.leader)
        let next = PeerID(leader.rawValue % 3 + 1)
        _ = try cluster.ask(leader, .moveLeader(next)).get()
        if restarts {
            cluster.kill(leader)
            try cluster.start(leader)
        }
        cluster.tick(ticks)
    }

    private func exists(_ cluster: TestCluster) throws -> Bool {
        let leader = try #require(cluster.leader)
        return try #require(cluster.member(leader)).store.hasLease(lease)
    }

    @Test(arguments: [(false, 3), (false, 20), (true, 10), (true, 20)])
    func `it expires, and not early`(restarts: Bool, period: Int) throws {
        let cluster = try cluster()
        var ticks = 0
        while try exists(cluster), ticks < 300 {
            try rotate(cluster, restarts: restarts, ticks: period)
            ticks += period
        }
        // A member that has restarted goes on from the checkpoint, which is rounded up to a second.
        #expect((50...(restarts ? 120 : 100)).contains(ticks))
    }

    @Test(arguments: [false, true])
    func `it lives while it is renewed`(restarts: Bool) throws {
        let cluster = try cluster()
        for _ in 0..<10 {
            for _ in 0..<4 { try rotate(cluster, restarts: restarts, ticks: 11) }
            try #require(try exists(cluster))
            _ = try cluster.ask(try #require(cluster.leader), .leaseKeepAlive(lease)).get()
        }
    }

    @Test func `time without a leader does not count`() throws {
        let cluster = try cluster()
        try rotate(cluster, restarts: false, ticks: 3)
        cluster.isolated = Set(cluster.ids)
        cluster.tick(200)
        cluster.isolated = []
        _ = cluster.elect()
        cluster.tick(10)
        #expect(try exists(cluster))
    }
}
