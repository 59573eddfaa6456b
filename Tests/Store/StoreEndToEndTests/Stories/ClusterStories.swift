@testable import EndToEndSupport

/// member, as far as it needs no new processes.
enum ClusterStories {
    static let all = [members]

    private static let members = Story(name: "members", dependsOnMembers: true) { etcdctl in
        // Members in the order of their names: that of identifiers depends on the addresses.
        func list() throws -> [[String]] {
            // An old etcdctl takes the word of a member that may lag.
            try etcdctl.settle()
            return try etcdctl.quietly(["member", "list"]).lines.sorted {
                $0.split(separator: ",")[2] < $1.split(separator: ",")[2]
            }.map { $0.split(separator: ",").map { $0.drop { $0 == " " } }.map(String.init) }
        }
        // etcd drops a change of membership, and lets its client wait, while it is not quite done
        // with the one before. Behind a write it is.
        func settle() throws { _ = try etcdctl.quietly(["put", "settled", "1"]) }
        for member in try list() { etcdctl.note(member.joined(separator: ", ")) }
        let first = try list()[0][0]
        try etcdctl.settleMembership()
        try settle()
        try etcdctl("member", "update", first, "--peer-urls=nonsense")
        try etcdctl("member", "update", "deadbeefdeadbeef", "--peer-urls=http://10.0.0.1:2380")
        try settle()
        try etcdctl("member", "update", first)
        try etcdctl(
            "member", "update", first, "--peer-urls=\(etcdctl.cluster.members[0].peer)")
        try settle()
        try etcdctl("member", "remove", "deadbeefdeadbeef")
        try settle()
        try etcdctl("member", "remove", "xyz")
        try etcdctl("member", "remove")
        try etcdctl("member", "promote", first)
        try etcdctl("member", "promote", "deadbeefdeadbeef")
        try settle()
        try etcdctl("member", "add", "x", "--peer-urls=nonsense")
        try etcdctl("member", "add", "x")
        try etcdctl("member", "add")
        try etcdctl("member", "add", "x", "--peer-urls=\(etcdctl.cluster.members[0].peer)")
        try settle()
        let learner = try etcdctl.quietly(
            ["member", "add", "learner", "--learner", "--peer-urls=http://10.0.0.1:2380"])
        try settle()
        etcdctl.note("learner: \(learner.exitCode) \(learner.errors)")
        etcdctl.note(
            learner.lines.first?.replacing(#/cluster .*/#, with: "cluster") ?? learner.errors)
        let id = learner.output.split(separator: " ").dropFirst().first.map(String.init) ?? ""
        try etcdctl("member", "add", "more", "--learner", "--peer-urls=http://10.0.0.2:2380")
        try settle()
        try etcdctl("member", "promote", id)
        try settle()
        for member in try list() { etcdctl.note(member[1...].joined(separator: ", ")) }
        try etcdctl("member", "remove", id)
        try settle()
        try etcdctl("member", "remove", id)
        for member in try list() { etcdctl.note(member[1...].joined(separator: ", ")) }
        try etcdctl("put", "still", "here")
    }
}
