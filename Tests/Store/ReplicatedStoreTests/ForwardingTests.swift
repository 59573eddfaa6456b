import Primitives
import Raft
import ReplicatedStore
import StoreModel
import Testing

/// What becomes of commands that a member passes on to its leader.
@Suite struct ForwardingTests {
    private let put = ClientRequest.command(.put(PutRequest(key: [1], value: [1])))

    // The client was told at once that nobody leads, while those of the leader itself waited.
    @Test(arguments: [false, true])
    func `a write through a follower waits while leadership is handed over`(
        succeeds: Bool
    ) throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        let others = cluster.ids.filter { $0 != leader }
        let (target, follower) = (others[0], others[1])
        cluster.tick(5)
        let revision = cluster.member(leader)!.store.revision
        var word: PeerMessage?
        cluster.copies = { message in
            guard case .raft(let raft) = message, case .timeoutNow = raft.body else { return 1 }
            word = message
            return 0
        }
        cluster.step(leader, .request(RequestID(9_000), .moveLeader(target)))
        let name = RequestID(9_001)
        cluster.step(follower, .request(name, put))
        cluster.tick(3)
        #expect(cluster.answers[name] == nil)
        if succeeds { cluster.step(target, .peer(try #require(word))) }
        cluster.tick(20)
        guard case .success? = cluster.answers[name] else {
            Issue.record("\(String(describing: cluster.answers[name]))")
            return
        }
        #expect(cluster.member(leader)!.raft.isLeader == !succeeds)
        #expect(cluster.member(follower)!.store.revision == revision.next)
    }

    // The client was told that its own member had stopped.
    @Test func `a write through a follower waits while the leader leaves the cluster`() throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        let follower = cluster.ids.first { $0 != leader }!
        cluster.tick(5)
        let revision = cluster.member(leader)!.store.revision
        var isHeld = true
        cluster.copies = { message in
            guard isHeld, case .raft(let raft) = message, case .append = raft.body else { return 1 }
            return 0
        }
        cluster.step(
            leader,
            .request(RequestID(9_000), .changeMembership([.remove(leader)], attributes: [])))
        let name = RequestID(9_001)
        cluster.step(follower, .request(name, put))
        #expect(cluster.answers[name] == nil)
        isHeld = false
        cluster.tick(30)
        guard case .success? = cluster.answers[name] else {
            Issue.record("\(String(describing: cluster.answers[name]))")
            return
        }
        #expect(cluster.member(follower)!.store.revision == revision.next)
    }

    @Test func `a write that waits for another leader is given up in its time`() throws {
        let cluster = try TestCluster(voters: 3) { configuration in
            configuration.requestTimeoutTicks = 6
        }
        let leader = cluster.elect()
        let others = cluster.ids.filter { $0 != leader }
        cluster.tick(5)
        cluster.copies = { message in
            guard case .raft(let raft) = message, case .timeoutNow = raft.body else { return 1 }
            return 0
        }
        cluster.step(leader, .request(RequestID(9_000), .moveLeader(others[0])))
        let name = RequestID(9_001)
        cluster.step(others[1], .request(name, put))
        cluster.tick(5)
        #expect(cluster.answers[name] == nil)
        cluster.tick()
        guard case .failure(.timedOut)? = cluster.answers[name] else {
            Issue.record("\(String(describing: cluster.answers[name]))")
            return
        }
    }

    // Its client heard nothing for 7 s. What has arrived all the same must not take place again.
    @Test(arguments: [false, true])
    func `a write that may be lost on its way to the leader is passed on again`(
        arrives: Bool
    ) throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        let follower = cluster.ids.first { $0 != leader }!
        cluster.tick(5)
        let revision = cluster.member(leader)!.store.revision
        var forwardedCount = 0
        var isAnswerHeld = arrives
        cluster.copies = { message in
            guard case .raft(let raft) = message else { return 1 }
            switch raft.body {
            case .forwardProposals:
                forwardedCount += 1
                return arrives || forwardedCount > 1 ? 1 : 0
            case .append: return isAnswerHeld && raft.to == follower ? 0 : 1
            default: return 1
            }
        }
        let name = RequestID(9_000)
        cluster.step(follower, .request(name, put))
        cluster.step(follower, .peerUnreachable(leader))
        cluster.tick(8)
        isAnswerHeld = false
        cluster.tick(10)
        #expect(forwardedCount == 2)
        guard case .success? = cluster.answers[name] else {
            Issue.record("\(String(describing: cluster.answers[name]))")
            return
        }
        #expect(cluster.member(follower)!.store.revision == revision.next)
    }

    // Nobody answered: the client heard nothing for 7 s.
    @Test(arguments: [false, true])
    func `a write that reaches a leader too late goes to the next one`(
        arrivesTwice: Bool
    ) throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        let others = cluster.ids.filter { $0 != leader }
        cluster.tick(5)
        let revision = cluster.member(leader)!.store.revision
        var late: PeerMessage?
        cluster.copies = { message in
            guard late == nil, case .raft(let raft) = message, case .forwardProposals = raft.body
            else { return 1 }
            late = message
            return arrivesTwice ? 1 : 0
        }
        let name = RequestID(9_000)
        cluster.step(others[1], .request(name, put))
        cluster.step(leader, .request(RequestID(9_001), .moveLeader(others[0])))
        cluster.tick(3)
        #expect(cluster.member(others[0])!.raft.isLeader)
        #expect(cluster.answers[name] != nil, "the new term shows whether the write was lost")
        cluster.step(leader, .peer(try #require(late)))
        cluster.tick(5)
        guard case .success? = cluster.answers[name] else {
            Issue.record("\(String(describing: cluster.answers[name]))")
            return
        }
        #expect(cluster.member(others[1])!.store.revision == revision.next)
    }

    // With thousands of large writes behind a slow leader those were gigabytes.
    @Test func `a follower keeps only so many bytes for a leader that does not answer`() throws {
        let cluster = try TestCluster(voters: 3) { $0.waitingBytesMax = 1_500 }
        let leader = cluster.elect()
        let follower = cluster.ids.first { $0 != leader }!
        cluster.tick(5)
        var isLost = true
        cluster.copies = { message in
            guard isLost, case .raft(let raft) = message, case .forwardProposals = raft.body
            else { return 1 }
            return 0
        }
        for number: UInt64 in 9_000..<9_003 {
            cluster.step(follower, .request(RequestID(number), largePut(bytes: 600)))
        }
        #expect(cluster.answers[RequestID(9_000)] == nil)
        #expect(cluster.answers[RequestID(9_001)] == nil)
        guard case .failure(.tooManyRequests)? = cluster.answers[RequestID(9_002)] else {
            Issue.record("\(String(describing: cluster.answers[RequestID(9_002)]))")
            return
        }
        isLost = false
        cluster.step(follower, .peerUnreachable(leader))
        cluster.tick(10)
        // What was answered makes room.
        cluster.step(follower, .request(RequestID(9_003), largePut(bytes: 600)))
        cluster.tick(10)
        for number: UInt64 in [9_000, 9_001, 9_003] {
            guard case .success? = cluster.answers[RequestID(number)] else {
                Issue.record("\(number): \(String(describing: cluster.answers[RequestID(number)]))")
                continue
            }
        }
    }

    // They went as one message: a connection drops one of more than 256 MiB, and all were lost.
    @Test func `writes are passed on again in order, in messages of bounded size`() throws {
        let cluster = try TestCluster(voters: 3) { $0.raft.forwardBytesMax = 1_000 }
        let leader = cluster.elect()
        let follower = cluster.ids.first { $0 != leader }!
        cluster.tick(5)
        let revision = cluster.member(leader)!.store.revision
        var isLost = true
        var lost: [Bytes] = []
        var repeated: [[Bytes]] = []
        cluster.copies = { message in
            guard case .raft(let raft) = message, case .forwardProposals(let proposals) = raft.body
            else { return 1 }
            if isLost { lost += proposals } else { repeated.append(proposals) }
            return isLost ? 0 : 1
        }
        for number: UInt64 in 9_000..<9_005 {
            cluster.step(follower, .request(RequestID(number), largePut(bytes: 400)))
        }
        isLost = false
        cluster.step(follower, .peerUnreachable(leader))
        cluster.tick(10)
        #expect(lost.count == 5)
        #expect(repeated.flatMap { $0 } == lost)
        #expect(repeated.map(\.count) == [2, 2, 1])
        #expect(cluster.member(follower)!.store.revision.rawValue == revision.rawValue + 5)
    }

    // The leader remembered fewer numbers than requests may wait, and took it for a repetition.
    @Test func `a write that was lost is taken behind thousands of later ones`() throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        let follower = cluster.ids.first { $0 != leader }!
        let term = cluster.member(leader)!.raft.term
        let revision = cluster.member(leader)!.store.revision
        func arrive(_ numbers: ClosedRange<UInt64>) {
            let proposals = numbers.map { number in
                let put = PutRequest(key: [1], value: [1])
                return Proposal(
                    origin: follower, requestNumber: number, command: .put(put)
                ).encoded()
            }
            let message = Message(
                from: follower, to: leader, term: term, body: .forwardProposals(proposals))
            cluster.step(leader, .peer(.raft(message)))
        }
        for first in stride(from: UInt64(2), to: 10_000, by: 500) {
            arrive(first...first + 499)
        }
        arrive(1...1)
        // It may come more than once.
        arrive(1...1)
        cluster.tick(5)
        #expect(cluster.member(leader)!.store.revision.rawValue == revision.rawValue + 10_001)
    }

    private func largePut(bytes: Int) -> ClientRequest {
        .command(.put(PutRequest(key: [1], value: Bytes(repeating: 1, count: bytes))))
    }
}
