internal import APIClient
internal import Primitives
internal import ResourceModel

/// Counts what agents ask of their server after its restart, and after half of them were cut off. Heartbeats,
/// check-ins, clock checks and bookmarks are left out: those go on in any case.
final class Census {
    private struct Work {
        var handshakes: Int = 0
        var requests: Int = 0
        var bytes: Int = 0
    }

    /// What an agent's Service proxy, router and gateway watch.
    private static let collections: [String] =
        ["/api/v1/nodes", "/api/v1/services", "/apis/discovery.k8s.io/v1/endpointslices"]
        + ["ingresses", "ingressclasses", "networkpolicies"].map {
            "/apis/networking.k8s.io/v1/" + $0
        }
    /// For each agent, however many there are.
    private static let bound = Work(handshakes: 2, requests: 30, bytes: 8_000)

    private let agents: Int
    private var work = Work()
    /// Requests by resource.
    private var tally: [String: Int] = [:]
    private var haveAllJoined: Bool = false
    /// Pairs of processes. libcurl puts all routine requests between two on one connection.
    private var connections: Set<[Int]> = []

    init(agents: Int) { self.agents = agents }

    func watch(_ api: any APITransport) async {
        while (try? await Task.sleep(for: .seconds(15))) != nil {
            // The node's cache keeps watching what is asked for.
            for path in Self.collections where haveAllJoined {
                try? await api.send(APIRequest("GET", path + "?watch=true")).close()
            }
        }
    }

    func sent(_ url: String, to server: SimulatedProcess, isConnected: Bool) {
        let client: SimulatedProcess = Scheduler.shared.current
        guard client.machine?.role == .agent else { return }
        if !isConnected,
            !(url.contains("/api") || url.hasSuffix("/epochs") || Self.isPeriodic(url))
                || connections.insert([client.id, server.id]).inserted
        {
            work.handshakes += 1
        }
        guard !Self.isPeriodic(url) else { return }
        work.requests += 1
        let path: String = BytePath(url.prefix { $0 != "?" }).components.suffix(2).joined(
            separator: "/"
        ).filter { !$0.isNumber }
        tally[
            url.contains("watch=true") ? "watches" : url.contains("limit=") ? "lists" : path,
            default: 0] += 1
    }

    func received(_ bytes: Bytes, for url: String) {
        guard Scheduler.shared.current.machine?.role == .agent, !Self.isPeriodic(url),
            !bytes.starts(with: #"{"type":"BOOKMARK""#.utf8)
        else { return }
        work.bytes += bytes.count
        if bytes.count < 1_000, let json = try? JSON(parsing: bytes),
            let failure = APIFailure(status: json["object"] ?? json)
        {
            tally["errors \(failure.code)", default: 0] += 1
        }
    }

    private static func isPeriodic(_ url: String) -> Bool {
        ["heartbeat=true", "/keelson/v1/node", "/keelson/v1/time"].contains(where: url.hasSuffix)
    }

    func take(in cluster: Cluster) throws {
        cluster.network.census = self
        Scheduler.shared.agentCores = Int64(agents)
        let admin = Operator(cluster)
        let server: Machine = cluster.add("s1", .server)
        cluster.start(server)
        guard admin.wait(for: { admin.desk.isServing(server) }) else {
            cluster.story.fail("join", "s1 does not start")
        }
        let flags: [String] = try admin.desk.run("token create --role agent").lines[0].split(
            separator: " "
        ).dropFirst(2).map(String.init)
        let machines: [Machine] = (1...agents).map { cluster.add("a\($0)", .agent) }
        for machine in machines {
            machine.joinFlags = flags
            cluster.start(machine)
            block(for: .seconds(10) / agents)
        }
        try expect(ready: agents, after: 15, admin)
        haveAllJoined = true
        try expect(ready: agents, after: 20, admin)
        try count("a restart", cluster.story) {
            server.kill()
            block(for: .seconds(5))
            cluster.start(server)
            // By then each has compared its Nodes with the server's.
            try expect(ready: agents, after: 30 + agents / 2, admin)
        }
        try count("a flap", cluster.story) {
            for machine in machines.prefix(agents / 2) { machine.link = .cut }
            try expect(ready: agents - agents / 2, after: 70, admin)
            // Those who were cut off have lost theirs, and count again with their next new socket.
            connections = []
            for machine in machines { machine.link = .up }
            try expect(ready: agents, after: 30, admin)
        }
    }

    private func count(_ what: String, _ story: Story, _ body: () throws -> Void) rethrows {
        (work, tally) = (Work(), [:])
        try body()
        story.tell(
            "\(what) with \(agents) agents: \(work.handshakes) handshakes, \(work.requests) requests, \(work.bytes) bytes"
        )
        story.tell(tally.sorted(by: <).map { "\($1) \($0)" }.joined(separator: ", "))
        for figure in [\Work.handshakes, \.requests, \.bytes]
        where !(1...Self.bound[keyPath: figure] * agents).contains(work[keyPath: figure]) {
            story.fail("storm", "\(what) may cost an agent no more than \(Self.bound)")
        }
    }

    private func expect(ready: Int, after seconds: Int, _ admin: Operator) throws {
        block(for: .seconds(seconds))
        let found: Int = try admin.desk.list("/api/v1/nodes").count { node in
            node["status"]["conditions"].arrayValue?.contains {
                $0["type"] == "Ready" && $0["status"] == "True"
            } == true
        }
        if found != ready {
            admin.story.fail("recovery", "\(found) nodes are ready instead of \(ready)")
        }
    }
}
