import Environment
import Primitives
import Raft
import ReplicatedStore
import StoreModel
import Testing

/// What the simulator found in members, as small as it can be told; docs/internals/BUGS.md has the seeds.
@Suite struct MemberRegressionTests {
    private let everything = KeyRange(key: [0], end: [0])

    // Seed 9: the time of the next try was reckoned back from a tick that was too early for it.
    @Test func `a read without a leader is asked again, also in a member's first ticks`() throws {
        let cluster = try TestCluster(voters: 3)
        let name = RequestID(9_000)
        let read = ClientRequest.range(RangeRequest(everything), isSerializable: false)
        cluster.step(PeerID(1), .request(name, read))
        cluster.tick(2)
        #expect(cluster.answers[name] == nil)
        _ = cluster.elect()
        cluster.tick(5)
        guard case .success(let response) = cluster.answers[name],
            case .range = response.body
        else {
            Issue.record("\(String(describing: cluster.answers[name]))")
            return
        }
    }

    // Each answer came after the read had been asked again under another name. A busy link loses
    // other messages meanwhile.
    @Test(arguments: [false, true])
    func `a follower reads also where its leader's answer takes long`(_ isBusy: Bool) throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        let follower = cluster.ids.first { $0 != leader }!
        cluster.tick(5)
        var tick = 0
        var underWay: [(arrival: Int, message: PeerMessage)] = []
        cluster.copies = { message in
            guard case .raft(let raft) = message, case .readIndexResponse = raft.body else {
                return 1
            }
            underWay.append((tick + 12, message))
            return 0
        }
        let read = ClientRequest.range(RangeRequest(everything), isSerializable: false)
        // The second is given the time that the first took.
        for (name, ticks) in [(RequestID(9_000), 40), (RequestID(9_001), 14)] {
            cluster.step(follower, .request(name, read))
            for _ in 0..<ticks where cluster.answers[name] == nil {
                tick += 1
                cluster.tick()
                if isBusy { cluster.step(follower, .peerUnreachable(leader)) }
                for (arrival, message) in underWay where arrival == tick {
                    cluster.step(follower, .peer(message))
                }
            }
            guard case .success? = cluster.answers[name] else {
                Issue.record("\(name): \(String(describing: cluster.answers[name]))")
                return
            }
        }
    }

    // After each loss the follower had waited longer, at last 3 s.
    @Test func `a follower reads soon after its link to the leader is back`() throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        let follower = cluster.ids.first { $0 != leader }!
        cluster.tick(5)
        cluster.copies = { message in
            guard case .raft(let raft) = message, case .readIndexRequest = raft.body else {
                return 1
            }
            return 0
        }
        let name = RequestID(9_000)
        let read = ClientRequest.range(RangeRequest(everything), isSerializable: false)
        cluster.step(follower, .request(name, read))
        // The fourth request is sent after 35 ticks, and would be given 30.
        for _ in 0..<37 {
            cluster.tick()
            cluster.step(follower, .peerUnreachable(leader))
        }
        #expect(cluster.answers[name] == nil)
        cluster.copies = { _ in 1 }
        cluster.tick(10)
        guard case .success? = cluster.answers[name] else {
            Issue.record("\(String(describing: cluster.answers[name]))")
            return
        }
    }

    // Seed 75: the second copy was refused, and the client told that nothing had changed.
    @Test func `a change of membership that arrives twice is made once and answered`() throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        let follower = cluster.ids.first { $0 != leader }!
        cluster.copies = { message in
            guard case .raft(let raft) = message, case .forwardMembershipChange = raft.body else {
                return 1
            }
            return 2
        }
        let answer = cluster.ask(
            follower,
            .changeMembership(
                [.addLearner(PeerID(4))], attributes: [(PeerID(4), MemberAttributes(name: "m4"))]))
        guard case .success(.members(let members)) = answer else {
            Issue.record("\(answer)")
            return
        }
        #expect(members.count { $0.id == PeerID(4) } == 1)
    }

    // Only the command that goes with the change was proposed again: `etcdctl member remove` said
    // that the member was removed, and it went on voting.
    @Test func `a change of membership waits for a leader and is made then`() throws {
        let cluster = try TestCluster(voters: 3)
        let joiner = PeerID(4)
        let answer = cluster.ask(
            PeerID(1),
            .changeMembership(
                [.addLearner(joiner)], attributes: [(joiner, MemberAttributes(name: "m4"))]))
        guard case .success(.members(let members)) = answer else {
            Issue.record("\(answer)")
            return
        }
        #expect(members.first { $0.id == joiner }?.isLearner == true)
        for id in cluster.ids { #expect(cluster.member(id)!.raft.membership.learners == [joiner]) }
    }

    // With a few hundred clients `etcdctl member promote` said that it was not in sync, try by try.
    @Test func `a learner is promoted also while hundreds of writes are on their way to it`()
        throws
    {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        let joiner = PeerID(4)
        _ = cluster.ask(
            leader,
            .changeMembership(
                [.addLearner(joiner)], attributes: [(joiner, MemberAttributes(name: "m4"))]))
        try cluster.start(joiner, joins: true)
        cluster.tick(30)
        cluster.copies = { message in
            guard case .raft(let raft) = message, case .append = raft.body else { return 1 }
            return raft.to == joiner ? 0 : 1
        }
        for number in 0..<300 { cluster.put(leader, "k\(number)", "v") }
        let answer = cluster.ask(leader, .changeMembership([.addVoter(joiner)], attributes: []))
        guard case .success = answer else {
            Issue.record("\(answer)")
            return
        }
        #expect(cluster.member(leader)!.raft.membership.voters.contains(joiner))
    }

    // Seed 46: what a renewal of another member waits for came to nothing, and nobody was asked.
    @Test func `a renewal whose checkpoint cannot be taken back is given up by whoever asked`()
        throws
    {
        let cluster = try TestCluster(voters: 3) { configuration in
            configuration.leaseCheckpointSeconds = 1
            configuration.requestTimeoutTicks = 20
        }
        let leader = cluster.elect()
        let follower = cluster.ids.first { $0 != leader }!
        let lease = LeaseID(5)
        guard case .success = cluster.ask(leader, .command(.leaseGrant(lease, ttlSeconds: 60)))
        else {
            Issue.record("not granted")
            return
        }
        cluster.tick(15)
        // From now on leadership is confirmed, but nothing is committed.
        cluster.copies = { message in
            guard case .raft(let raft) = message, case .appendResponse = raft.body else { return 1 }
            return 0
        }
        let answer = cluster.ask(follower, .leaseKeepAlive(lease))
        guard case .failure(let error) = answer else {
            Issue.record("\(answer)")
            return
        }
        #expect(error == .timedOut || error == .noLeader)
        cluster.tick(60)
        #expect(cluster.answers.keys.allSatisfy { $0.rawValue > 0 })
    }

    // The simulator's damaged images: the same file would have been sent for ever.
    @Test func `an image that a follower refuses is written anew`() throws {
        let cluster = try TestCluster.forgetful()
        let leader = cluster.elect()
        let lagging = cluster.ids.first { $0 != leader }!
        cluster.isolated = [lagging]
        for number in 0..<50 { cluster.put(leader, "k\(number)", "v\(number)") }
        cluster.tick(5)
        var hasDamaged = false
        cluster.copies = { message in
            guard case .raft(let raft) = message, case .snapshotChunk = raft.body, !hasDamaged
            else { return 1 }
            hasDamaged = true
            let disk = cluster.machines[leader]!.disk
            for path in disk.files where path.hasSuffix(".snapshot") {
                let size = disk.contents(of: path)?.count ?? 0
                disk.flipBit(in: path, offset: size - 20, bit: 3)
            }
            return 1
        }
        cluster.isolated = []
        cluster.tick(60)
        #expect(hasDamaged)
        #expect(cluster.get(lagging, "k49", isSerializable: true) == "v49")
    }

    // What had been written meanwhile was gone from the log when the image was in force: another
    // one was sent, and so on for as long as clients wrote.
    // The same where each entry has a small file, since nobody has time to make larger ones.
    @Test(arguments: [64 << 10, 4 << 10])
    func `a follower that is sent an image while clients write needs one only`(
        fileBytes: Int
    ) throws {
        let cluster = try TestCluster.forgetful(promptSegmentBytes: fileBytes)
        cluster.isHeld = { job in
            if case .makeLogFile = job { true } else { false }
        }
        let leader = cluster.elect()
        let lagging = cluster.ids.first { $0 != leader }!
        cluster.isolated = [lagging]
        for number in 0..<50 { cluster.put(leader, "k\(number)", "v\(number)") }
        cluster.tick(5)
        var images: Set<EntryID> = []
        var isSlow = true
        cluster.copies = { message in
            guard case .raft(let raft) = message, case .snapshotChunk(let chunk) = raft.body
            else { return 1 }
            images.insert(chunk.description.lastIncluded)
            return isSlow && chunk.offset > 0 ? 0 : 1
        }
        cluster.isolated = []
        for number in 50..<80 {
            cluster.tick()
            cluster.put(leader, "k\(number)", "v\(number)")
            cluster.put(leader, "large", String(repeating: "v", count: 2_800))
        }
        isSlow = false
        cluster.tick(60)
        #expect(images.count == 1)
        #expect(cluster.get(lagging, "k79", isSerializable: true) == "v79")
        // From the next commit on the log is as short as ever.
        cluster.put(leader, "last", "v")
        cluster.tick(5)
        let position = cluster.member(leader)!.position
        #expect(position.firstIndex.rawValue + 10 > position.appliedEntry.index.rawValue)
    }

    // Its numbers began below those remembered of its process before: until the next term all that
    // it forwarded was taken for a repetition.
    @Test func `a member that starts again may forward proposals with lower numbers`() throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        let follower = cluster.ids.first { $0 != leader }!
        let term = cluster.member(leader)!.raft.term
        func forward(_ numbers: ClosedRange<UInt64>, _ run: UInt64, _ key: String) {
            let proposals = numbers.map { number in
                let put = PutRequest(key: Bytes(key.utf8), value: Bytes("\(number)".utf8))
                return Proposal(
                    origin: follower, requestNumber: run << 40 | number, command: .put(put)
                ).encoded()
            }
            let message = Message(
                from: follower, to: leader, term: term, body: .forwardProposals(proposals))
            cluster.step(leader, .peer(.raft(message)))
        }
        // More than are remembered, so that the oldest are forgotten.
        for first in stride(from: UInt64(1), to: 21_000, by: 500) {
            forward(first...first + 499, 9, "before")
        }
        forward(1...1, 5, "after")
        #expect(cluster.get(leader, "after") == "1")
        // What comes late of the process before has no effect.
        forward(30_000...30_000, 9, "before")
        #expect(cluster.get(leader, "before") == "21000")
        forward(1...1, 5, "after")
        forward(2...2, 5, "after")
        #expect(cluster.get(leader, "after") == "2")
        #expect(cluster.member(leader)!.store.revision == Revision(1 + 21_000 + 2))
    }

    @Test func `questions about leases that wait for a leader are bounded and forgotten`() throws {
        let cluster = try TestCluster(voters: 3) { $0.requestsMax = 4 }
        let leader = cluster.elect()
        let follower = cluster.ids.first { $0 != leader }!
        cluster.isolated = [follower]
        for number in 1...6 as ClosedRange<UInt64> {
            cluster.step(
                follower,
                .request(RequestID(9_000 + number), .leaseTimeToLive(LeaseID(1), wantsKeys: true)))
        }
        let refused = cluster.answers.keys.filter { $0.rawValue > 9_000 }.sorted()
        #expect(refused == [RequestID(9_005), RequestID(9_006)])
        cluster.step(follower, .forget(RequestID(9_001)))
        cluster.tick(100)
        // Three were given up, and nobody hears of the one that was forgotten.
        #expect(cluster.answers.keys.count { $0.rawValue > 9_000 } == 5)
        #expect(cluster.answers[RequestID(9_001)] == nil)
    }

    // It asked the leader for the time at once, and its own state for the rest.
    @Test func `a member that lags does not take a new lease for one that is gone`() throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        let lagging = cluster.ids.first { $0 != leader }!
        cluster.copies = { message in
            guard case .raft(let raft) = message, case .append = raft.body, message.to == lagging
            else { return 1 }
            return 0
        }
        let lease = LeaseID(5)
        guard case .success = cluster.ask(leader, .command(.leaseGrant(lease, ttlSeconds: 60)))
        else {
            Issue.record("not granted")
            return
        }
        let name = RequestID(9_000)
        cluster.step(lagging, .request(name, .leaseTimeToLive(lease, wantsKeys: false)))
        #expect(cluster.answers[name] == nil)
        cluster.copies = { _ in 1 }
        cluster.tick(20)
        guard case .success(let response) = cluster.answers[name],
            case .leaseTimeToLive(let description, let seconds) = response.body
        else {
            Issue.record("\(String(describing: cluster.answers[name]))")
            return
        }
        #expect(description.grantedTTLSeconds == 60)
        #expect(seconds > 0)
    }

    @Test func `a member that fails answers those who ask about leases`() throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        let follower = cluster.ids.first { $0 != leader }!
        cluster.isolated = [follower]
        cluster.step(follower, .request(RequestID(9_000), .leaseKeepAlive(LeaseID(1))))
        #expect(cluster.answers[RequestID(9_000)] == nil)
        let disk = cluster.machines[follower]!.disk
        disk.failOperation(number: disk.operationCount + 1, with: .ioError)
        cluster.tick(30)
        guard case .failure(.stopped) = cluster.answers[RequestID(9_000)] else {
            Issue.record("\(String(describing: cluster.answers[RequestID(9_000)]))")
            return
        }
    }

    // With its log a member would forget its vote.
    @Test func `a member whose log is gone does not start`() throws {
        let cluster = try TestCluster(voters: 1)
        let leader = cluster.elect()
        cluster.put(leader, "a", "1")
        cluster.tick(5)
        cluster.kill(leader)
        try cluster.machines[leader]?.disk.removeDirectory("/data/log")
        #expect(throws: MemberFailure.self) { try cluster.start(leader) }
    }
}
