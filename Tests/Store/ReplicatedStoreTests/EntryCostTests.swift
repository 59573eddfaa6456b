import MVCC
import Primitives
import ReplicatedStore
import StoreModel
import Testing

/// What one entry of the log may cost a member or a watcher.
@Suite struct EntryCostTests {
    @Test func `leases that expire together end in a revision each`() throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        for number: UInt8 in 1...50 {
            let lease = LeaseID(Int64(number))
            _ = try cluster.ask(leader, .command(.leaseGrant(lease, ttlSeconds: 5))).get()
            _ = try cluster.ask(
                leader, .command(.put(PutRequest(key: [number], value: [1], lease: lease)))
            ).get()
        }
        let before = try #require(cluster.member(leader)).store.revision
        cluster.tick(80)
        for id in cluster.ids {
            let member = try #require(cluster.member(id))
            #expect(member.store.keyCount == 0)
            #expect(member.store.revision.rawValue == before.rawValue + 50)
        }
    }

    @Test func `only the member that answers reads the ranges of a transaction`() throws {
        let cluster = try TestCluster(voters: 3)
        let leader = cluster.elect()
        let asked = try #require(cluster.ids.first { $0 != leader })
        let request = TransactionRequest(success: [
            .put(PutRequest(key: [1], value: [1])),
            .range(RangeRequest(KeyRange(key: [1], end: [9]))),
            .put(PutRequest(key: [2], value: [2])),
        ])
        let answer = try cluster.ask(asked, .command(.transaction(request))).get()
        guard case .command(.transaction(let response)) = answer,
            case .range(let range) = response.parts[1]
        else {
            Issue.record("no transaction was answered")
            return
        }
        #expect(range.keyValues.map(\.key) == [[1]])
        cluster.tick(2)
        for id in cluster.ids {
            let member = try #require(cluster.member(id))
            #expect(member.store.keyCount == 2)
            #expect(member.store.readMode == (id == asked ? .inline : .skipped))
        }
    }
}
