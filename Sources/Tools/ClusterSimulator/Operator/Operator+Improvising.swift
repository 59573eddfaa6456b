internal import BackupScheduling
internal import HostSystem
internal import Primitives
internal import ResourceModel

/// What people do although no guide says so.
extension Operator {
    private static let configMaps: String = "/api/v1/namespaces/default/configmaps"
    private static let secrets: String = "/api/v1/namespaces/default/secrets"

    private var doAllServe: Bool {
        cluster.servers.allSatisfy { cluster.works($0) && desk.isServing($0) }
    }

    func improvise(_ step: Step, _ machine: Machine) throws {
        let isOneOfSeveral: Bool = machine.role == .server && setup.servers > 1
        switch step.action {
        case .deleteNode
        where machine.role == .agent && machine.isSound && intent.nodes.contains(machine.node):
            try deleteNode(machine)
        case .removeTooMany
        where isOneOfSeveral && cluster.works(machine)
            && cluster.servers.count(where: { !$0.isOn }) == 1:
            block(for: .seconds(20))
            guard desk.findServer(), cluster.servers.allSatisfy({ $0.clusterID == cluster.id })
            else { return }
            if try refusable({ try desk.keelson("node remove \(machine.node) --timeout 5s") }) {
                story.fail("refusal", "\(machine.name) is removed, although the store needs it")
            }
        case .addKey where machine.role == .server && cluster.sharedFlags.isEmpty && doAllServe:
            try addKey(on: machine)
        case .cloneServer where isOneOfSeveral && doAllServe: try clone(server: machine)
        case .snapshotApart where isOneOfSeveral && doAllServe:
            for server in cluster.servers {
                story.tell("take a snapshot of \(server.name) alone")
                server.snapshot = try server.image()
                try write(count: 5, to: Self.configMaps)
            }
            snapshot = (intent, cluster.id)
        case .revertApart
        where isOneOfSeveral && cluster.servers.allSatisfy({ $0.snapshot != nil }):
            try revertApart()
        case .setClockBack where setup.hasBackups && forks == 0 && doAllServe: try setClocksBack()
        default: break
        }
    }

    /// Every server that serves must give the same objects.
    func checkAgreement() {
        for path in [Self.configMaps, Self.secrets] {
            let lists: [(name: String, items: JSON?)] = cluster.servers.filter {
                cluster.works($0) && desk.isServing($0)
            }.map {
                ($0.name, (try? desk.send("GET", path, to: $0))?["items"])
            }
            guard let odd = lists.first(where: { $0.items == nil || $0.items != lists[0].items })
            else { continue }
            story.fail(
                "agreement", "\(odd.name) does not give the same for \(path) as \(lists[0].name)")
        }
    }

    /// `kubectl delete node` in place of `keelson node remove`, and then the restart that brings it back.
    private func deleteNode(_ machine: Machine) throws {
        story.tell("delete the Node \(machine.node), and restart its agent")
        cluster.safety.causes.formUnion([machine.node, "db"])
        for other in cluster.machines where other.node == machine.node {
            other.isUnfenced = other.isOn
        }
        if intent.cordoned == machine.node { intent.cordoned = nil }
        try desk.request("DELETE", "\(Workloads.nodes)/\(machine.node)", unless: 404)
        intent.deletedNodes.insert(machine.node)
        // No server hears of it again if its certificate is void.
        if hasVoidedCredentials { monitor.strangers.insert(machine.node) }
        block(for: .seconds(Scheduler.shared.random.below(90)))
        // A clone may be the one that holds the node.
        for other in cluster.machines where other.node == machine.node && other.isOn {
            stop(other)
            cluster.start(other)
        }
    }

    private func addKey(on first: Machine) throws {
        let path: String = Machine.root + "keys.yaml"
        let key: JSON = [
            "name": "one", "secret": .string(Base64.encode(Bytes(repeating: 7, count: 32))),
        ]
        let file: JSON = [
            "apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration",
            "resources": [["resources": ["secrets"], "providers": [["aesgcm": ["keys": [key]]]]]],
        ]
        try HostFiles.write(file.encoded, at: path, mode: 0o600)
        let flags: [String] = ["--encryption-provider-config", path]
        for server in [first] + cluster.servers.filter({ $0 !== first }) {
            story.tell("restart \(server.name) with an encryption key")
            server.ownFlags = flags
            stop(server)
            cluster.start(server)
            guard wait(for: { doAllServe }) else {
                story.fail("agreement", "\(server.name) does not serve: \(server.lastError)")
            }
            try write(count: 3, to: Self.secrets)
            checkAgreement()
            if server === first, setup.servers > 1, try desk.problems().isEmpty {
                story.fail("status", "it says that all is well, but only \(first.name) has the key")
            }
        }
        for server in cluster.servers { server.ownFlags = [] }
        cluster.sharedFlags = flags
    }

    private func clone(server: Machine) throws {
        let image: Machine.Image = try server.image()
        let clone: Machine = cluster.add(
            "clone\(cluster.newHostNumber())", .server, node: server.node)
        story.tell("\(server.name) is cloned as \(clone.name), which boots at \(clone.address)")
        try clone.replaceDisk(with: image)
        clone.ownFlags = ["--advertise-address", clone.address]
        let host: SimulatedHost? = server.host
        cluster.start(clone)
        block(for: .seconds(20))
        guard host?.process.state == .running, desk.isServing(server), !desk.isServing(clone) else {
            story.fail("agreement", "the clone has taken the place of \(server.name)")
        }
        cluster.discard(clone)
    }

    /// The two older snapshots boot first, so they go on without what only the newest has.
    private func revertApart() throws {
        guard let snapshot else { return }
        story.tell("each server is reverted to its own snapshot, and the last boots late")
        cluster.id = snapshot.id
        fork(to: snapshot.intent)
        for server in cluster.servers { try server.replaceDisk(with: server.snapshot) }
        for server in cluster.servers.dropLast() { cluster.start(server) }
        if desk.findServer() { try write(count: 10, to: Self.configMaps) }
        for server in cluster.servers { cluster.start(server) }
        block(for: .seconds(20))
        checkAgreement()
    }

    private func setClocksBack() throws {
        try desk.request("PATCH", BackupPolicy.path, ["spec": ["interval": "30s"]])
        block(for: .seconds(35))
        story.tell("the servers' clocks are set back by an hour")
        for server in cluster.servers { server.skewSeconds -= 3_600 }
        let before: Set<String> = Set(HostFiles.names(in: Cluster.backups))
        block(for: .seconds(35))
        if Set(HostFiles.names(in: Cluster.backups)).isSubset(of: before) {
            story.fail("backups", "no snapshot is taken within the interval")
        }
        for server in cluster.servers { server.skewSeconds += 3_600 }
        try desk.request("PATCH", BackupPolicy.path, ["spec": ["interval": .null]])
    }

    /// Each goes through a server of its own choice.
    private func write(count: Int, to collection: String) throws {
        for _ in 0..<count where desk.findServer() {
            try desk.request(
                "POST", collection, ["metadata": ["name": .string("note-\(Scheduler.shared.now)")]],
                unless: 409)
        }
    }
}
