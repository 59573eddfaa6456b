internal import ArgumentParser
internal import ClusterAccess
internal import EtcdClient
internal import FoundationEssentials
internal import HostNetwork
internal import Kinds
internal import ModelKinds
internal import Printing
internal import ResourceModel

/// `keelson status`.
struct StatusCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Summarize the store, nodes, workloads, models and problems.",
        discussion: "Exits with 1 if there is a problem.\n\nkeelson status")
    @Option(help: "Comma-separated store endpoints.")
    var endpoints: String?
    @Option(name: [.customShort("o", allowingJoined: true), .long], help: "Output format: json.")
    var output: String?
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        guard output == nil || output == "json" else {
            throw CommandFailure("invalid --output \(GoText.quoted(output ?? "")): expected json")
        }
        let servers = ServerReports(cluster)
        let named = endpoints ?? Standard.variable("ETCDCTL_ENDPOINTS")
        let place =
            named
            ?? LocalStore.endpoint(ProcessInfo.processInfo.environment, kubeconfig: cluster.kubeconfig)
        // Members of joined servers have no client port, and a remote user has no socket.
        let asksStore =
            named != nil || (servers.count == 0 && !servers.isForbidden)
            || (servers.count == 1 && place.hasPrefix("unix"))
        let store =
            asksStore
            ? try StoreOverview.ask(place, ProcessInfo.processInfo.environment) : servers.store
        var overview = ClusterOverview(nowSeconds: Standard.nowSeconds)
        var backups = BackupOverview()
        var version: String?
        var problems = store.problems + servers.problems
        // The client may have failed over to another server.
        if servers.count == 0 || servers.unreachableURLs.contains(session.client.endpoint.server) {
            problems += LocalServerAddress.problems(
                url: session.client.endpoint.server, kubeconfig: cluster.kubeconfig)
        }
        for warning in servers.warnings { Standard.complain("Warning: " + warning) }
        var hidden: [String] = servers.isForbidden ? ["servers"] : []
        do {
            let answer = try session.client.json(ClusterClient.Request("GET", "/version"))
            version = answer["gitVersion"].stringValue
            overview = try self.overview(session, hidden: &hidden)
            problems += try ClaimVolume.problems(session.client)
            problems += try AdmissionTrial.problems(session, namespace: session.namespace)
            backups = try BackupOverview(session, nowSeconds: Standard.nowSeconds)
        } catch {
            // What the store has said may be the reason.
            problems.append("API: " + session.text(error).trimmingPrefix("error: "))
        }
        problems += backups.problems + overview.problems
        // Only the server's own user can open its socket.
        if named == nil, !servers.isForbidden, place.hasPrefix("unix") {
            problems += overview.unservedPorts(below: PrivilegedPorts.lowestAllowed).map {
                "\($0) is not served. \(PrivilegedPorts.remedy)"
            }
        }
        guard output == nil else {
            return try StatusDocument.print(version, problems, servers, store, backups)
        }
        Standard.say("Server \(session.client.endpoint.server), \(version ?? "of unknown version")")
        if let rehearsal = servers.rehearsal { Standard.say(Colour.yellow(rehearsal)) }
        show("Store", ["MEMBER", "ROLE", "ADDRESS", "SIZE", "TERM"], store.rows)
        show("Backups", BackupOverview.columns, backups.rows)
        if let drill = backups.drill { Standard.say("  " + PlainText.line(drill)) }
        show("Nodes", ["NODE", "STATE", "PODS", "VERSION", "ADDRESS"], overview.nodeRows)
        show(
            "Workloads", ["NAMESPACE", "WORKLOAD", "DESIRED", "READY", "IMAGES"],
            overview.workloadRows)
        show(
            "Models", ["NAMESPACE", "NAME", "STATE", "MODEL", "REPLICAS", "URL"],
            overview.modelRows)
        show(
            "Services", ["NAMESPACE", "NAME", "ADDRESS", "PORTS", "ENDPOINTS"],
            overview.serviceRows)
        Standard.say("")
        if !hidden.isEmpty {
            Standard.say("Not checked, for lack of permission: \(hidden.joined(separator: ", ")).")
        }
        guard !problems.isEmpty else { return Standard.say(Colour.green("All is well.")) }
        Standard.say(Colour.red(problems.count == 1 ? "1 problem" : "\(problems.count) problems"))
        Standard.say(Self.shortened(problems.map { PlainText.line($0) }).map { "  " + $0 })
        throw CommandFailure.told
    }

    private func show(_ title: String, _ names: [String], _ rows: [[String]]) {
        guard !rows.isEmpty else { return }
        Standard.say(["", Colour.bold(title)])
        let plain = rows.map { $0.map { PlainText.line($0) } }
        Standard.say(
            Self.shortened(PrintedTable(names: names, rows: plain).lines).map { "  " + $0 })
    }

    /// The first lines, and how many more there are.
    private static func shortened(_ lines: [String]) -> [String] {
        let more = lines.count - linesMax
        return more > 1 ? lines.prefix(linesMax) + ["... and \(more) more"] : lines
    }

    /// Of one part of the screen.
    private static let linesMax = 25

    /// - Parameter hidden: gets what the user may not list. A tenant is shown its namespace.
    private func overview(_ session: Session, hidden: inout [String]) throws -> ClusterOverview {
        func list(_ name: String) throws -> [JSON] {
            let kind = try session.directory.kind(named: name)
            for namespace in name == "nodes" ? [""] : ["", session.namespace] {
                do {
                    let items: [JSON] = try session.list(kind, namespace: namespace).items
                    let others: String = "namespaces other than \(namespace)"
                    if !namespace.isEmpty, !hidden.contains(others) { hidden.append(others) }
                    return items
                } catch let failure as APIFailure where failure.reason == .forbidden {
                    // Without pods nothing could be checked.
                    if name == "pods", !namespace.isEmpty { throw failure }
                }
            }
            hidden.append(name)
            return []
        }
        let isOwned = { (object: JSON) in
            object["metadata"]["ownerReferences"].arrayValue?.isEmpty == false
        }
        var overview = ClusterOverview(nowSeconds: Standard.nowSeconds)
        overview.nodes = try list("nodes")
        overview.pods = try list("pods")
        // Jobs come last, and also explain the CronJobs that own them.
        for kind in BuiltInKinds.served where kind.traits.isWorkload && kind.kind != "Job" {
            overview.workloads += try list(kind.resource).filter { !isOwned($0) }
        }
        overview.jobs = try list("jobs")
        overview.workloads += overview.jobs.filter { !isOwned($0) }
        overview.services = try list("services")
        overview.slices = try list("endpointslices")
        if hidden.contains("endpointslices") { overview.services = [] }
        do {
            overview.models = try list("modeldeployments.models.keelson.dev")
        } catch let failure as APIFailure where failure.reason == .notFound {
            // A plain Kubernetes has no models.
        }
        return overview
    }
}

/// Colours, on a terminal that takes them.
enum Colour {
    static func bold(_ text: String) -> String { wrapped(text, "1") }
    static func dim(_ text: String) -> String { wrapped(text, "2") }
    static func red(_ text: String) -> String { wrapped(text, "31") }
    static func green(_ text: String) -> String { wrapped(text, "32") }
    static func yellow(_ text: String) -> String { wrapped(text, "33") }

    private static func wrapped(_ text: String, _ code: String) -> String {
        Standard.isColoured ? "\u{1B}[\(code)m\(text)\u{1B}[0m" : text
    }
}
