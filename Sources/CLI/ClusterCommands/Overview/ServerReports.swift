internal import ClusterAccess
internal import ClusterRecords
internal import CommandSupport
internal import HostSystem
internal import MachineChecks
internal import Messages
internal import ResourceModel

/// What each server of a Keelson cluster says of itself and of its store member.
struct ServerReports {
    /// 0 if the API does not respond, or is not Keelson's.
    private(set) var count: Int = 0
    /// Whether the user may not ask, as a tenant.
    private(set) var isForbidden: Bool = false
    /// Whether the API is another Kubernetes, whose store is not ours to ask.
    private(set) var isForeign: Bool = false
    private(set) var store: StoreOverview = StoreOverview()
    private(set) var problems: [String] = []
    private(set) var unreachableURLs: [String] = []
    private(set) var rehearsal: String?
    /// By member name.
    private(set) var appliedIndexes: [String: Int64] = [:]
    private(set) var warnings: Set<String> = []

    init() {}

    init(_ given: ClusterOptions) {
        var options: ClusterOptions = given
        options.requestTimeout = given.requestTimeout ?? "10s"
        var servers: [KeelsonV1.Server] = []
        do {
            servers = try KeelsonV1.ServerList(Self.request("servers", options)).items
        } catch {
            isForeign =
                error is APIFailure && (try? options.session(warns: false).isKeelson()) == false
            isForbidden = !isForeign && (error as? APIFailure)?.reason == .forbidden
        }
        count = servers.count
        if servers.count(where: { $0.member != nil }) == 2 {
            warnings.insert(ServerCount.warningForTwo)
        }
        var divergences: Set<String> = []
        var unreachable: [(name: String, member: String)] = []
        var skews: [(name: String, skew: ClockSkew)] = []
        for (index, server) in servers.enumerated() {
            let url: String = server.url ?? ""
            let name: String = server.node ?? server.name ?? url
            let title: String = server.name ?? name
            // The first is the one that the kubeconfig leads to.
            if index > 0 { options.server = url }
            guard let report = Self.get("status", options).map(KeelsonV1.ServerStatus.init) else {
                unreachableURLs.append(url)
                store.rows.append([title, "does not answer", url, "", ""])
                unreachable.append((name, title))
                continue
            }
            let sent: Int64 = Standard.nowSeconds
            if let time = Timestamp.seconds(
                KeelsonV1.ServerTime(Self.get("time", options) ?? .null).time)
            {
                let skew: ClockSkew = ClockSkew(
                    sent: sent, remote: time, received: Standard.nowSeconds)
                skews.append((name, skew))
            }
            for problem in report.problems {
                let message: String = problem.message
                switch problem.reason {
                case "LoopbackNetwork": warnings.insert(message)
                case "MemberDiverged": divergences.insert(message)
                case "NoLeader": store.problems.append("server \(name): \(message)")
                default: problems.append("server \(name): \(message)")
                }
            }
            if report.problems.allSatisfy({ $0.reason != "NoLeader" }),
                let failure = Self.readFailure(options)
            {
                store.problems.append(
                    "server \(name): a read through it fails: \(failure). See its log")
            }
            if let egress = report.rehearsal?.allowsEgress {
                rehearsal =
                    "This cluster is a rehearsal: it writes no backups, and its pods have \(egress ? "" : "no ")egress."
            }
            guard let member = report.member else { continue }
            appliedIndexes[title] = member.appliedIndex
            store.rows.append([
                title, member.isLeader ? "leader" : "follower", url,
                StoreOverview.size(member.sizeBytes),
                "\(member.term)",
            ])
        }
        // A diverged server has stopped itself, so starting it would not help.
        for (name, member) in unreachable
        where !divergences.contains(where: { $0.contains(" member \(member) (") }) {
            store.problems.append(
                "server \(name): unreachable. Start it, or run: keelson node remove \(name)"
                    + ". If its address has changed, restart it with --advertise-address"
            )
        }
        store.problems += divergences.sorted()
        problems += ClockSkew.problems(ofServers: skews)
        store.rows.sort { $0[0] < $1[0] }
    }

    /// A server can report on itself and still fail every request that needs the other members.
    private static func readFailure(_ options: ClusterOptions) -> String? {
        do {
            _ = try options.session(warns: false).client.json(
                ClusterClient.Request("GET", "/api/v1/namespaces/kube-system"))
            return nil
        } catch let failure as APIFailure {
            return failure.code < 500 ? nil : PlainText.line(failure.message)
        } catch {
            return PlainText.line("\(error)")
        }
    }

    private static func get(_ route: String, _ options: ClusterOptions) -> JSON? {
        try? request(route, options)
    }

    private static func request(_ route: String, _ options: ClusterOptions) throws -> JSON {
        try options.session(warns: false).client.json(
            ClusterClient.Request("GET", "/keelson/v1/" + route))
    }
}
