import Primitives
import Raft
import Testing

/// After disks were reverted, a cluster elects its leaders a second time.
@Suite struct RandomTermTests {
    private func cluster(voters: Int = 3, seed: UInt64) -> RaftCluster {
        RaftCluster(voters: voters) {
            $0.termBlock = RaftConfiguration.standardTermBlock
            $0.seed = seed &+ $0.id.rawValue
        }
    }

    @Test func `the same election has another term each time`() {
        let terms = (0..<50).map { seed in
            var cluster = cluster(seed: UInt64(seed) * 10)
            cluster.elect(1)
            return cluster.term(2)
        }
        #expect(Set(terms).count == terms.count)
        #expect(terms.allSatisfy { $0 / RaftConfiguration.standardTermBlock == 1 })
    }

    @Test func `the leading digits count the elections`() {
        var cluster = cluster(seed: 1)
        cluster.elect(1)
        cluster.crash(1)
        let leader = cluster.settleAmong([2, 3])
        #expect(cluster.term(leader) / RaftConfiguration.standardTermBlock == 2)
    }

    @Test func `a single member counts its terms as etcd does`() {
        var cluster = cluster(voters: 1, seed: 1)
        _ = cluster.settle()
        #expect(cluster.term(1) == 1)
    }
}
