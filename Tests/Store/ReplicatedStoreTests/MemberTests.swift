import Environment
import Glibc
import Primitives
import Raft
import ReplicatedStore
import StoreModel
import Testing

/// What a member does with requests, restarts, images and changes of membership.
@Suite struct MemberTests {
    @Test func `the log keeps few large entries, and a member that lacks more still catches up`() throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        let lagging = cluster.ids.first { $0 != leader }!
        cluster.isolated = [lagging]
        let value = String(repeating: "v", count: 1 << 20)
        cluster.tick(50)
        for number in 0..<40 { #expect(cluster.put(leader, "k\(number)", value)) }
        cluster.tick(50)
        let member = cluster.member(leader)!
        #expect(member.store.appliedIndex.rawValue - member.raft.firstIndex.rawValue + 1 == 31)
        cluster.isolated = []
        cluster.tick(100)
        #expect(cluster.get(lagging, "k39", isSerializable: true) == value)
    }

    @Test func `a single member answers puts and reads`() throws {
        let cluster = try TestCluster(voters: 1)
        let leader = cluster.elect()
        #expect(cluster.put(leader, "a", "1"))
        #expect(cluster.get(leader, "a") == "1")
        #expect(cluster.get(leader, "b") == nil)
    }

    @Test func `requests may go to any of three members`() throws {
        let cluster = try TestCluster(voters: 3)
        _ = cluster.elect()
        for id in cluster.ids {
            #expect(cluster.put(id, "k\(id)", "v\(id)"))
        }
        for reader in cluster.ids {
            for id in cluster.ids {
                #expect(cluster.get(reader, "k\(id)") == "v\(id)")
            }
        }
        let hashes = Set(cluster.ids.map { cluster.member($0)!.store.stateHash() })
        #expect(hashes.count == 1)
    }

    @Test func `an acknowledged put survives the loss of everything unsynced`() throws {
        let cluster = try TestCluster(voters: 1)
        for round in 0..<5 {
            let leader = cluster.elect()
            #expect(cluster.put(leader, "k\(round)", "v"))
            cluster.kill(leader)
            try cluster.start(leader)
        }
        let leader = cluster.elect()
        for round in 0..<5 {
            #expect(cluster.get(leader, "k\(round)") == "v")
        }
    }

    @Test func `a member that lags behind the log receives an image`() throws {
        let cluster = try TestCluster(voters: 3) { configuration in
            configuration.entriesKept = 5
            configuration.raft.snapshotChunkBytes = 200
        }
        let leader = cluster.elect()
        let lagging = cluster.ids.first { $0 != leader }!
        cluster.isolated = [lagging]
        for number in 0..<100 {
            #expect(cluster.put(leader, "k\(number)", "v\(number)"))
            cluster.tick()
        }
        cluster.isolated = []
        cluster.tick(50)
        #expect(cluster.get(lagging, "k99", isSerializable: true) == "v99")
        #expect(
            cluster.member(lagging)!.store.stateHash() == cluster.member(leader)!.store.stateHash())
        // And it starts again from what it installed.
        cluster.kill(lagging)
        try cluster.start(lagging)
        cluster.tick(30)
        #expect(cluster.get(lagging, "k99") == "v99")
    }

    // It stayed on the leader's disk, as large as the store, until the next start.
    @Test func `an image for followers is removed once it is of no use`() throws {
        let cluster = try TestCluster.forgetful()
        let leader = cluster.elect()
        let lagging = cluster.ids.first { $0 != leader }!
        let disk = cluster.machines[leader]!.disk
        cluster.isolated = [lagging]
        for number in 0..<50 { cluster.put(leader, "k\(number)", "v\(number)") }
        cluster.tick(5)
        cluster.isolated = []
        cluster.tick(60)
        #expect(cluster.get(lagging, "k49", isSerializable: true) == "v49")
        #expect(disk.files.contains { $0.hasSuffix(".snapshot") })
        for number in 50..<80 { cluster.put(leader, "k\(number)", "v\(number)") }
        cluster.tick(5)
        #expect(!disk.files.contains { $0.hasSuffix(".snapshot") })
        #expect(cluster.get(lagging, "k79") == "v79")
    }

    // It stood behind the other read, whose index is beyond the image.
    @Test func `a serializable read waits for an image at most, and for no leader`() throws {
        let cluster = try TestCluster.forgetful()
        let leader = cluster.elect()
        let lagging = cluster.ids.first { $0 != leader }!
        cluster.isolated = [lagging]
        for number in 0..<50 { cluster.put(leader, "k\(number)", "v\(number)") }
        cluster.tick(5)
        cluster.isHeld = { job in
            if case .installSnapshot = job { return true }
            return false
        }
        cluster.isolated = []
        cluster.tick(30)
        cluster.put(leader, "late", "v")
        let range = RangeRequest(KeyRange(key: Bytes("k49".utf8)))
        let (linearizable, serializable) = (RequestID(9_000), RequestID(9_001))
        cluster.step(lagging, .request(linearizable, .range(range, isSerializable: false)))
        cluster.isolated = [lagging]
        cluster.step(lagging, .request(serializable, .range(range, isSerializable: true)))
        #expect(cluster.answers[serializable] == nil)
        try cluster.finishHeldJobs()
        #expect(cluster.answers[linearizable] == nil)
        guard case .success(let response) = cluster.answers[serializable],
            case .range(let found) = response.body
        else {
            Issue.record("\(String(describing: cluster.answers[serializable]))")
            return
        }
        #expect(found.keyValues.map(\.value) == [Bytes("v49".utf8)])
    }

    @Test func `a learner joins, catches up and is promoted`() throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        for number in 0..<20 {
            #expect(cluster.put(leader, "k\(number)", "v"))
        }
        let joiner = PeerID(4)
        let added = cluster.ask(
            leader,
            .changeMembership(
                [.addLearner(joiner)], attributes: [(joiner, MemberAttributes(name: "m4"))]))
        guard case .success(.members(let members)) = added else {
            Issue.record("adding failed: \(added)")
            return
        }
        #expect(members.first { $0.id == joiner }?.isLearner == true)
        #expect(members.first { $0.id == joiner }?.attributes.name == "m4")
        #expect(members.first { $0.id == PeerID(1) }?.attributes.name == "m1")
        try cluster.start(joiner, joins: true)
        cluster.tick(30)
        #expect(cluster.get(joiner, "k19", isSerializable: true) == "v")
        let promoted = cluster.ask(
            leader, .changeMembership([.addVoter(joiner)], attributes: []))
        guard case .success = promoted else {
            Issue.record("promotion failed: \(promoted)")
            return
        }
        #expect(cluster.member(joiner)!.raft.membership.voters.contains(joiner))
        cluster.kill(joiner)
        try cluster.start(joiner, joins: true)
        cluster.tick(30)
        #expect(cluster.get(joiner, "k19") == "v")
    }

    // Whoever was asked had looked for the URL before the first was there, and both were added.
    @Test func `of two members with one URL only the first is added`() throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        let follower = cluster.ids.first { $0 != leader }!
        let attributes = MemberAttributes(peerURLs: ["http://new"])
        func ask(_ member: PeerID, _ step: MembershipStep, _ peer: PeerID) -> RequestError? {
            let change = ClientRequest.changeMembership([step], attributes: [(peer, attributes)])
            if case .failure(let error) = cluster.ask(member, change) { return error }
            return nil
        }
        let (first, second) = (PeerID(4), PeerID(5))
        #expect(ask(leader, .addLearner(first), first) == nil)
        for member in [leader, follower] {
            #expect(ask(member, .addLearner(second), second) == .membership(.addressTaken))
            #expect(ask(member, .addVoter(second), second) == .membership(.addressTaken))
        }
        // Its own URLs are in nobody's way.
        #expect(ask(leader, .addVoter(first), first) == .membership(.learnerNotReady(first)))
        #expect(cluster.member(leader)!.raft.membership.learners == [first])
    }

    @Test func `a removed member leaves the roster and the cluster goes on`() throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        let removed = cluster.ids.first { $0 != leader }!
        let answer = cluster.ask(
            leader, .changeMembership([.remove(removed)], attributes: []))
        guard case .success(.members(let members)) = answer else {
            Issue.record("removal failed: \(answer)")
            return
        }
        #expect(members.count == 2)
        cluster.tick(30)
        #expect(cluster.put(cluster.elect(), "after", "removal"))
        #expect(cluster.member(leader)!.store.roster.count == 2)
    }

    @Test func `an asked-for leader takes over`() throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        let target = cluster.ids.first { $0 != leader }!
        guard case .success(.moved) = cluster.ask(leader, .moveLeader(target)) else {
            Issue.record("transfer failed")
            return
        }
        #expect(cluster.elect() == target)
        #expect(cluster.put(leader, "after", "transfer"))
    }

    @Test func `a lease expires with its keys, and renewals through a follower hold it`() throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        let follower = cluster.ids.first { $0 != leader }!
        let lease = LeaseID(77)
        let granted = cluster.ask(follower, .command(.leaseGrant(lease, ttlSeconds: 3)))
        guard case .success = granted else {
            Issue.record("grant failed: \(granted)")
            return
        }
        #expect(cluster.put(follower, "leased", "v", lease: lease))
        for _ in 0..<5 {
            cluster.tick(20)
            guard case .success(.leaseKeepAlive(lease, ttlSeconds: 3)) =
                cluster.ask(follower, .leaseKeepAlive(lease))
            else {
                Issue.record("renewal failed")
                return
            }
        }
        #expect(cluster.get(follower, "leased") == "v")
        cluster.tick(45)
        #expect(cluster.get(follower, "leased") == nil)
        guard case .success(.leaseKeepAlive(lease, ttlSeconds: 0)) =
            cluster.ask(follower, .leaseKeepAlive(lease))
        else {
            Issue.record("a revoked lease was renewed (RELIABILITY B50)")
            return
        }
    }

    // It was put to each leader once: after a loss the client heard nothing for 7 s.
    @Test(arguments: [false, true])
    func `a question about a lease is put again when it or its answer is lost`(
        losesAnswer: Bool
    ) throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        let follower = cluster.ids.first { $0 != leader }!
        let lease = LeaseID(77)
        guard case .success = cluster.ask(follower, .command(.leaseGrant(lease, ttlSeconds: 60)))
        else {
            Issue.record("not granted")
            return
        }
        var lostCount = 0
        cluster.copies = { message in
            switch message {
            case .leaseRequest where !losesAnswer && lostCount == 0,
                .leaseAnswer where losesAnswer && lostCount == 0:
                lostCount += 1
                return 0
            default: return 1
            }
        }
        let answer = cluster.ask(follower, .leaseKeepAlive(lease), within: 15)
        #expect(lostCount == 1)
        guard case .success(.leaseKeepAlive(lease, ttlSeconds: 60)) = answer else {
            Issue.record("\(answer)")
            return
        }
    }

    @Test func `a watch sees each change once, also through a follower`() throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        let follower = cluster.ids.first { $0 != leader }!
        cluster.step(follower, .watch(WatchStreamID(1), WatchRequest(KeyRange(key: [0], end: [0]))))
        for number in 0..<10 {
            cluster.put(leader, "k", "v\(number)")
        }
        cluster.tick(3)
        let values = cluster.deliveries[follower, default: []].flatMap { delivery -> [String] in
            guard case .events(let events, _) = delivery.body else { return [] }
            return events.map { String(decoding: $0.keyValue.value, as: UTF8.self) }
        }
        #expect(values == (0..<10).map { "v\($0)" })
    }

    @Test func `without a majority a write is given up and nothing is known of it`() throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        cluster.isolated = Set(cluster.ids.filter { $0 != leader })
        let answer = cluster.ask(
            leader, .command(.put(PutRequest(key: [1], value: [1]))), within: 100)
        guard case .failure(let error) = answer else {
            Issue.record("a minority acknowledged a write")
            return
        }
        #expect(error == .timedOut || error == .noLeader)
    }

    @Test func `more requests than the bound are refused, and none is lost`() throws {
        let cluster = try TestCluster(voters: 3) { $0.requestsMax = 4 }
        let leader = cluster.elect()
        cluster.isolated = Set(cluster.ids)
        var names: [RequestID] = []
        for number in 0..<8 {
            let name = RequestID(10_000 + UInt64(number))
            names.append(name)
            cluster.step(
                leader, .request(name, .command(.put(PutRequest(key: [1], value: [2])))))
        }
        let refused = names.filter { name in
            if case .failure(.tooManyRequests) = cluster.answers[name] { return true }
            return false
        }
        #expect(refused.count == 4)
        cluster.tick(120)
        #expect(names.allSatisfy { cluster.answers[$0] != nil })
    }

    // Each was looked for among all that waited. The limit is on this thread's processor time:
    // `make test` keeps it waiting for as long as other tests run.
    @Test func `clients that give up together are forgotten at once`() throws {
        func processorSeconds() -> Int {
            var time = timespec()
            clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
            return time.tv_sec
        }
        let start = processorSeconds()
        let count: UInt64 = 200_000
        let cluster = try TestCluster(voters: 3) { $0.requestsMax = Int(count) }
        var member = try #require(cluster.member(PeerID(1)))
        let read = ClientRequest.range(RangeRequest(KeyRange(key: [1])), isSerializable: false)
        for number in 1...count { member.receive(.request(RequestID(number), read)) }
        for number in 1...count { member.receive(.forget(RequestID(number))) }
        // There is room again, also before the turn ends.
        member.receive(.request(RequestID(count + 1), read))
        #expect(member.finishTurn().responses.isEmpty)
        #expect(processorSeconds() - start < 60)
    }
}
