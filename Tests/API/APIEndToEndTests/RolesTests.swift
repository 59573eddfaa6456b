import TestThreads
import Testing

@testable import EndToEndSupport

/// The flags of `keelson server`: which parts of the control plane a process runs, and how.
@Suite(.ownThreads) struct RolesTests {
    @Test(arguments: [
        (
            "--roles=store,api,cook",
            "unknown role \"cook\": expected store, api, controllers, node"
        ),
        ("--roles=store,node", "role api cannot be left out: use keelson agent"),
        ("--roles=", "role store cannot be left out: that needs --store-endpoints"),
        ("--max-pods=none", "invalid --max-pods \"none\": expected 1 to 5000"),
        ("--max-pods=0", "invalid --max-pods \"0\": expected 1 to 5000"),
        ("--model-cache=x", "invalid --model-cache \"x\": expected a size, as in 64Gi"),
        ("--model-cache=-1", "invalid --model-cache \"-1\": expected a size, as in 64Gi"),
        ("--max-pods=5001", "invalid --max-pods \"5001\": expected 1 to 5000"),
        ("--pods-on-exit=go", "invalid --pods-on-exit \"go\": expected keep or stop"),
    ])
    func `a wrong flag ends the process with a line`(flag: String, problem: String) throws {
        let answer = try ChildProcess.run([Programs.keelson, "server", flag])
        #expect(answer.exitCode == 2)
        #expect(answer.errors == "error: \(problem)\n")
    }

    @Test func `the store listens where etcd's variables say so`() throws {
        let scratch = try Scratch()
        let address = "http://127.0.0.1:\(try Ports.free())"
        let port = try Ports.free()
        let server = try ChildProcess(
            [
                Programs.keelson, "server", "--data-dir", scratch.path + "/data",
                "--api-listen", "127.0.0.1:\(port)", "--roles", "store,api",
            ],
            variables: ["ETCD_LISTEN_CLIENT_URLS": address, "ETCD_ADVERTISE_CLIENT_URLS": address],
            voice: .file(scratch.path + "/log"))
        defer { withExtendedLifetime(scratch) { server.end() } }
        try eventually("the store to answer") {
            let answer = try ChildProcess.run(["/usr/bin/curl", "--silent", address + "/health"])
            return answer.exitCode == 0 ? true : nil
        }
    }

    @Test func `controllers run unless they are left out`() throws {
        for (roles, replicaSets) in [(nil, 1), ("store,api", 0)] {
            let plane = try ControlPlane(roles: roles)
            try plane("create", "deployment", "web", "--image=web:1")
            if replicaSets > 0 {
                try eventually("a replica set") {
                    try plane("get", "replicasets", "--output=name").isEmpty ? nil : true
                }
            } else {
                // Whoever would have made one would be the leader of the controllers by now.
                #expect(try plane("get", "leases", "--all-namespaces").isEmpty)
            }
        }
    }

    @Test func `controllers hand over to another server when theirs is stopped`() throws {
        let planes = try ControlPlane.three(roles: "store,api,controllers")
        var others = planes
        var isReleased = false
        // The lease has two seconds to be released, which a busy machine may take for itself.
        for _ in 1...3 where !isReleased {
            let holder = try eventually("somebody to lead") {
                let holder = try planes[0].controllersHolder()
                return holder.isEmpty ? nil : holder
            }
            let index = try #require(planes.indices.first { holder.hasSuffix("_m\($0)") })
            others = planes.indices.filter { $0 != index }.map { planes[$0] }
            try planes[index].stop()
            // The store may have to elect a leader first. A lease that is not released would be
            // held for another 15 s.
            let next = try eventually("an answer") { try others[0].controllersHolder() }
            isReleased = next != holder
            if !isReleased { try planes[index].start() }
        }
        #expect(isReleased)
        try others[0]("create", "deployment", "web", "--image=web:1")
        try eventually("a replica set") {
            try others[0]("get", "replicasets", "--output=name").isEmpty ? nil : true
        }
    }
}

extension ControlPlane {
    /// Which server's controllers are active; empty if none are.
    fileprivate func controllersHolder() throws -> String {
        try self(
            "get", "lease", "keelson-controllers", "--namespace=kube-system",
            "--output=jsonpath={.spec.holderIdentity}")
    }
}
