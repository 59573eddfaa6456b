import Foundation
import TestThreads
import Testing

@testable import EndToEndSupport

/// Members that come and go, with real processes.
@Suite(.ownThreads) struct MembershipTests {
    private static let kinds = Setup.all.filter { $0.memberCount == 3 }

    @Test(arguments: kinds)
    func `members are added, promoted, replaced and lead in turn`(setup: Setup) throws {
        // On a busy machine an impatient cluster might elect by itself.
        let cluster = try StoreCluster(.keelson, setup, flags: StoreCluster.calm)
        for tool in Programs.etcdctls {
            let etcdctl = Session(cluster, tool)
            try moveLeader(etcdctl)
            try replaceMember(etcdctl)
        }
    }

    // It told its new client URL together with the peer URLs that it knew from before its stop.
    @Test func `a member that starts again keeps the peer URLs that it was given meanwhile`()
        throws
    {
        let cluster = try StoreCluster(
            .keelson, Setup(memberCount: 3, isSecure: false),
            flags: StoreCluster.calm + ["--snapshot-catchup-entries", "10"])
        let etcdctl = Session(cluster, Programs.etcdctls.last!)
        let last = cluster.members.count - 1
        let member = cluster.members[last]
        let others = Array(cluster.endpoints.dropLast())
        cluster.kill(last)
        // What is on its way to a leader that has died is lost, and not worth waiting for.
        let put = ["--command-timeout=5s", "put", "k", "v"]
        try eventually("the others to go on") {
            try etcdctl.quietly(put, endpoints: others).exitCode == 0 ? true : nil
        }
        // So much that it needs an image, and knows its leader long before the store.
        let value = String(repeating: "v", count: 1_000_000)
        for number in 0..<30 {
            let answer = try etcdctl.quietly(
                ["put", "k\(number)"], input: value, endpoints: others)
            #expect(answer.output == "OK\n", "\(answer.errors)")
        }

        let list = try etcdctl.quietly(["member", "list"], endpoints: others).lines
        let line = try #require(list.first { $0.contains(" \(member.name),") })
        let id = String(line.prefix { $0 != "," })
        let added = "http://127.0.0.1:\(try Ports.free())"
        let update = try etcdctl.quietly(
            ["member", "update", id, "--peer-urls=\(member.peer),\(added)"], endpoints: others)
        #expect(update.exitCode == 0, "\(update.errors)")

        let client = "http://localhost:\(member.clientPort)"
        try cluster.start(last, with: ["--advertise-client-urls", client])
        let told = try eventually("the member to tell its new client URL") {
            try etcdctl.quietly(["member", "list"], endpoints: others).lines
                .first { $0.contains(client) }
        }
        #expect(told.contains(added), "\(told)")
    }

    /// Leadership goes to each member in turn.
    private func moveLeader(_ etcdctl: Session) throws {
        for member in try members(etcdctl) {
            let leader = try endpointOfLeader(etcdctl)
            guard leader != member.client else { continue }
            let followers = etcdctl.cluster.endpoints.filter { $0 != leader }
            let refused = try etcdctl.quietly(["move-leader", member.id], endpoints: followers)
            #expect(refused.errors.contains("no leader endpoint given"))
            // A member that lags for longer than an election takes is not waited for. It may lead
            // a moment later all the same: whoever leads by then is asked again.
            let moved = try eventually("the leadership to move") {
                let answer = try etcdctl.quietly(["move-leader", member.id])
                return answer.exitCode == 0 ? answer : nil
            }
            #expect(moved.output.hasPrefix("Leadership transferred from "))
            #expect(moved.output.hasSuffix(" to \(member.id)\n"))
            try eventually("all members to know the new leader") {
                try endpointOfLeader(etcdctl) == member.client ? true : nil
            }
            #expect(try etcdctl.quietly(["put", "moved", member.id]).output == "OK\n")
        }
    }

    /// A learner joins, catches up and becomes a voter; then another member leaves.
    private func replaceMember(_ etcdctl: Session) throws {
        let cluster = etcdctl.cluster
        let old = try members(etcdctl)[0]
        let place = try cluster.addMember()
        let added = try eventually("the learner to be accepted") {
            let answer = try etcdctl.quietly(
                ["member", "add", cluster.members[place].name, "--learner"]
                    + ["--peer-urls=\(cluster.members[place].peer)"])
            return answer.exitCode == 0 ? answer : nil
        }
        let id = String(try #require(added.output.firstMatch(of: #/Member +([0-9a-f]+) /#)).1)
        #expect(added.output.contains("ETCD_INITIAL_CLUSTER_STATE=\"existing\""))
        try cluster.start(place)
        let promoted = try eventually("the learner to catch up") {
            let answer = try etcdctl.quietly(["member", "promote", id])
            return answer.exitCode == 0 ? answer : nil
        }
        #expect(promoted.output.contains(#/^Member +[0-9a-f]+ promoted in cluster/#))
        let learner = [cluster.members[place].client]
        try eventually("the new member to know that it votes") {
            try etcdctl.quietly(["put", "from", "new"], endpoints: learner).exitCode == 0
                ? true : nil
        }
        // It must have found most of the others first.
        let removed = try eventually("the removal to be accepted") {
            let answer = try etcdctl.quietly(["member", "remove", old.id], endpoints: learner)
            return answer.exitCode == 0 ? answer : nil
        }
        #expect(removed.output.contains(#/^Member +[0-9a-f]+ removed from cluster/#))
        try eventually("the removed member to end by itself") {
            try cluster.collect(named: old.name) ? true : nil
        }
        // An old etcdctl takes the word of a member that may lag.
        try etcdctl.settle()
        #expect(try members(etcdctl).count == 3)
        #expect(try etcdctl.quietly(["get", "from", "--print-value-only"]).output == "new\n")
    }

    private func members(
        _ etcdctl: Session
    ) throws -> [(id: String, name: String, client: String)] {
        try etcdctl.quietly(["member", "list"]).lines.map { line in
            let fields = line.split(separator: ",").map { $0.drop { $0 == " " } }
            return (String(fields[0]), String(fields[2]), String(fields[4]))
        }.sorted { $0.name < $1.name }
    }

    private func endpointOfLeader(_ etcdctl: Session) throws -> String {
        try eventually("a leader") {
            let lines = try etcdctl.quietly(["endpoint", "status"]).lines
            return lines.first { $0.split(separator: ",")[4] == " true" }
                .map { String($0.prefix { $0 != "," }) }
        }
    }
}
