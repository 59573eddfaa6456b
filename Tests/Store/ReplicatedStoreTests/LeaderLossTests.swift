import Primitives
import Raft
import ReplicatedStore
import StoreModel
import Testing

/// What becomes of requests when the leader's process ends.
@Suite struct LeaderLossTests {
    private let put = ClientRequest.command(.put(PutRequest(key: [1], value: [1])))

    private func hasSucceeded(_ cluster: TestCluster, _ number: UInt64) -> Bool {
        if case .success? = cluster.answers[RequestID(number)] { true } else { false }
    }

    @Test(arguments: [false, true], [0, 1])
    func `a write and a read in flight are answered without a tick, and once`(
        isReplicated: Bool, position: Int
    ) throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        let others = cluster.ids.filter { $0 != leader }
        let follower = others[position]
        cluster.tick(5)
        let revision = cluster.member(leader)!.store.revision
        // The leader either never gets the write, or never learns that it is replicated.
        cluster.copies = { message in
            guard case .raft(let raft) = message, raft.to == leader else { return 1 }
            if case .forwardProposals = raft.body, isReplicated { return 1 }
            return 0
        }
        cluster.step(follower, .request(RequestID(9_000), put))
        cluster.step(follower, .request(RequestID(9_001), .readBarrier))
        cluster.kill(leader)
        #expect(cluster.answers[RequestID(9_000)] == nil)
        for id in others { cluster.step(id, .peerGone(leader)) }
        #expect(hasSucceeded(cluster, 9_000) && hasSucceeded(cluster, 9_001))
        cluster.tick(20)
        #expect(cluster.member(follower)!.store.revision == revision.next)
    }

    @Test func `a write that may be in an image is not proposed again`() throws {
        let cluster = try TestCluster.forgetful()
        let leader = cluster.elect()
        let others = cluster.ids.filter { $0 != leader }
        let follower = others[0]
        cluster.tick(5)
        cluster.copies = { $0.to == follower ? 0 : 1 }
        let revision = cluster.member(leader)!.store.revision
        cluster.step(follower, .request(RequestID(9_000), put))
        for number in 0..<50 { cluster.put(leader, "k\(number)", "v") }
        cluster.tick(5)
        cluster.copies = { _ in 1 }
        cluster.tick(10)
        try #require(cluster.member(follower)!.store.revision.rawValue == revision.rawValue + 51)
        try #require(cluster.answers[RequestID(9_000)] == nil, "it must have come in an image")
        cluster.kill(leader)
        for id in others { cluster.step(id, .peerGone(leader)) }
        cluster.tick(5)
        #expect(cluster.leader != nil)
        #expect(cluster.member(follower)!.store.revision.rawValue == revision.rawValue + 51)
    }
}
