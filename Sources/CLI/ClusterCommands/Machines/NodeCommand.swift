internal import ArgumentParser
internal import BackupRestore
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Messages
internal import Objects
internal import ResourceModel

/// `keelson node`: the machines of a cluster.
package struct NodeCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "node", abstract: "Manage the machines of the cluster.",
        subcommands: [NodeRemoveCommand.self, NodeAdmitCommand.self])

    package init() {}
}

struct NodeAdmitCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "admit",
        abstract:
            "After a cluster restore, accept an agent that joined after the backup.",
        discussion: """
            The agent then stops those of its pods that the restored cluster does not have.

            keelson node admit worker-1
            """)

    @Argument(help: "Name of the node.") var name: String
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        guard NameRule.dns1123Subdomain.allows(name) else {
            throw CommandFailure("\(GoText.quoted(name)) is not the name of a node")
        }
        _ = try session.client.json(ClusterClient.Request("POST", "/keelson/v1/admit/" + name))
        Standard.say("node/\(name) admitted")
    }
}

struct NodeRemoveCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "remove",
        abstract: "Drain a node, remove its store member or revoke its certificate, and delete it.",
        discussion: "keelson node remove worker-1")

    @Argument(help: "Name of the node.") var name: String
    @Option(help: "How long to wait for its pods to end.") var timeout: String = "5m"
    @Flag(help: "Remove the node even if pods remain after the timeout.") var force: Bool = false
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    private var nodePath: String { "/api/v1/nodes/" + name }

    func run(_ given: Session) throws {
        guard NameRule.dns1123Subdomain.allows(name) else {
            throw CommandFailure("\(GoText.quoted(name)) is not the name of a node")
        }
        let waitTimeout: Duration = try ShortDuration.parse(timeout, flag: "timeout") ?? .zero
        let client: ClusterClient = try otherServer(given).client
        var removal: ClusterClient.Request = ClusterClient.Request(
            "DELETE", "/keelson/v1/nodes/" + name)
        removal.query = [("dryRun", "All")]
        let planned = try KeelsonV1.NodeRemoval(retrying { try client.json(removal) })
        Standard.say(try ClaimVolume.advice(onLosing: name, client))
        if try send(ClusterClient.Request("GET", nodePath), client) != nil {
            try drain(client, until: .now + waitTimeout)
        } else if planned.json == .emptyObject {
            throw APIFailure.notFound(GroupName("nodes", group: ""), name)
        }
        removal.query = []
        // The store refuses while its members are not all connected, and may lose its leader.
        let result = try KeelsonV1.NodeRemoval(retrying { try client.json(removal) })
        if let member = result.member ?? planned.member {
            Standard.say("member \(member) removed")
        }
        try retrying {
            _ = try send(ClusterClient.Request("DELETE", nodePath), client)
            let lease: String = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/"
            _ = try send(ClusterClient.Request("DELETE", lease + name), client)
            let pods: NodePods = NodePods(node: name, client: client)
            for pod in try pods.list() { _ = try pods.evict(pod, graceSeconds: 0, deletes: true) }
        }
        Standard.say("node/\(name) removed")
    }

    /// A server stops when its member is removed, so another one has to finish the job.
    private func otherServer(_ session: Session) throws -> Session {
        let servers: [KeelsonV1.Server] = try KeelsonV1.ServerList(
            session.client.json(ClusterClient.Request("GET", "/keelson/v1/servers"))
        ).items
        guard servers.first?.node ?? servers.first?.name == name else {
            return session
        }
        for server in servers.dropFirst() {
            var options: ClusterOptions = cluster
            options.server = server.url
            let other: Session = try options.session()
            if (try? other.client.bytes(ClusterClient.Request("GET", "/readyz"))) != nil {
                return other
            }
        }
        return session
    }

    private func drain(_ client: ClusterClient, until deadline: ContinuousClock.Instant) throws {
        var cordon: ClusterClient.Request = ClusterClient.Request("PATCH", nodePath)
        cordon.contentType = "application/merge-patch+json"
        cordon.body = Node.patch { $0.spec.unschedulable = true }.encoded
        _ = try client.json(cordon)
        Standard.say("node/\(name) cordoned")
        let pods: NodePods = NodePods(node: name, client: client)
        while true {
            let left: [Pod] = try pods.list().filter { !NodePods.stays($0) }
            // A node that is down will never confirm that its pods have ended.
            let node: JSON? = try send(ClusterClient.Request("GET", nodePath), client)
            let isUp: Bool = Node(node ?? .null).isReady
            guard isUp, !left.isEmpty else { return }
            for pod in left where !pod.isTerminating {
                if try pods.evict(pod) == nil { Standard.say("evicting pod \(pod.key)") }
            }
            if .now > deadline {
                guard !force else { return }
                throw CommandFailure(
                    "pods remain on \(name), which stays cordoned: "
                        + left.prefix(5).map { "\($0.key)" }.joined(separator: ", ")
                        + ". Check their disruption budgets and finalizers, or add --force")
            }
            Standard.pause(.milliseconds(500))
        }
    }

    /// Nil if the object does not exist.
    private func send(_ request: ClusterClient.Request, _ client: ClusterClient) throws -> JSON? {
        do {
            return try client.json(request)
        } catch let failure as APIFailure where failure.code == 404 {
            return nil
        }
    }

    private func retrying<Value>(_ body: () throws -> Value) throws -> Value {
        let deadline: ContinuousClock.Instant = .now + .seconds(30)
        while true {
            do {
                return try body()
            } catch let failure as APIFailure where failure.code >= 500 && .now < deadline {
                Standard.pause(.milliseconds(500))
            }
        }
    }
}
