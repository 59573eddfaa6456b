internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Messages
internal import Objects
internal import Printing
internal import ResourceModel

/// What `top pods` and `top nodes` share.
struct UsageOptions: ParsableArguments {
    @Argument(help: "Name of the only object to show.") var name: String?
    @Option(name: [.customShort("l", allowingJoined: true), .long], help: "Label selector.")
    var selector: String = ""
    @Option(help: "Put the largest first: cpu or memory.") var sortBy: String?
    @Flag(help: "Do not print headings.") var noHeaders: Bool = false

    typealias Row = (names: [String], usage: ResourceAmounts, cells: [String])

    func metrics(_ path: String, _ session: Session) throws -> [JSON] {
        guard [nil, "cpu", "memory"].contains(sortBy) else {
            throw CommandFailure("--sort-by accepts only cpu or memory")
        }
        var request: ClusterClient.Request = ClusterClient.Request(
            "GET", "/apis/metrics.k8s.io/v1beta1" + path)
        request.query = [("labelSelector", selector)]
        do {
            let items: [JSON] = try session.client.json(request)["items"].arrayValue ?? []
            let chosen: [JSON] = items.filter { name == nil || $0.objectName == name }
            if let name, chosen.isEmpty {
                throw CommandFailure("metrics not available for \(GoText.quoted(name))")
            }
            return chosen
        } catch let failure as APIFailure where failure.code == 404 {
            throw CommandFailure("Metrics API not available")
        }
    }

    func show(_ rows: [Row], under headings: [String]) {
        let ordered: [Row] = rows.sorted { left, right in
            guard let sortBy else { return left.names.lexicographicallyPrecedes(right.names) }
            return right.usage[sortBy] ?? Quantity(billionths: 0) < left.usage[sortBy]
                ?? Quantity(billionths: 0)
        }
        var widths: [Int] = []
        Standard.say(
            PrintedTable(names: headings, rows: ordered.map { $0.names + $0.cells }).lines(
                &widths, hasNames: !noHeaders))
    }

    static func cell(_ resource: String, of usage: ResourceAmounts) -> String {
        let amount: Quantity = usage[resource] ?? Quantity(billionths: 0)
        return resource == "cpu" ? "\(amount.thousandthsRoundedUp)m" : "\(amount.roundedUp >> 20)Mi"
    }
}

struct TopPodsCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "pods", abstract: "Show the CPU and memory that pods use.",
        discussion: "keelson top pods -A --sort-by memory", aliases: ["pod", "po"])
    @OptionGroup var usage: UsageOptions
    @Flag(name: [.customShort("A"), .long], help: "Show all namespaces.") var allNamespaces: Bool =
        false
    @Flag(help: "Show each container.") var containers: Bool = false
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let pods: [JSON] = try usage.metrics(
            (allNamespaces ? "" : "/namespaces/" + session.namespace) + "/pods", session)
        guard !pods.isEmpty else {
            return Standard.complain(
                "No resources found" + (allNamespaces ? "" : " in \(session.namespace) namespace."))
        }
        let rows: [UsageOptions.Row] = pods.flatMap { pod in
            let place: [String] = (allNamespaces ? [pod.objectNamespace] : []) + [pod.objectName]
            let each: [(names: [String], usage: ResourceAmounts)] =
                ExternalKinds.PodMetrics(pod).containers.map {
                    (place + [$0.name], ResourceAmounts($0.usage))
                }
            return (containers ? each : [(place, each.map(\.usage).reduce(ResourceAmounts(), +))])
                .map { row in
                    (
                        row.names, row.usage,
                        ["cpu", "memory"].map { UsageOptions.cell($0, of: row.usage) }
                    )
                }
        }
        usage.show(
            rows,
            under: (allNamespaces ? ["NAMESPACE"] : []) + (containers ? ["POD"] : []) + [
                "NAME", "CPU(cores)", "MEMORY(bytes)",
            ])
    }
}

struct TopNodesCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "nodes",
        abstract: "Show the CPU and memory that nodes use, and their share of the allocatable.",
        discussion: "keelson top nodes", aliases: ["node", "no"])
    @OptionGroup var usage: UsageOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let used: [String: JSON?] = Dictionary(
            try usage.metrics("/nodes", session).map {
                ($0.objectName, ExternalKinds.NodeMetrics($0).usage)
            }
        ) { first, _ in first }
        guard !used.isEmpty else { throw CommandFailure("metrics not available yet") }
        let nodes: [JSON] = try session.list(
            try session.directory.kind(named: "nodes"), namespace: "", labels: usage.selector
        ).items
        let rows: [UsageOptions.Row] = nodes.filter {
            usage.name == nil || $0.objectName == usage.name
        }.map { node in
            let (amounts, whole): (ResourceAmounts, ResourceAmounts) = (
                ResourceAmounts(used[node.objectName] ?? nil),
                Node(node).status.allocatable
            )
            let cells: [String] = ["cpu", "memory"].flatMap { resource -> [String] in
                guard let part = amounts[resource], let all = whole[resource], all.billionths > 0
                else { return ["<unknown>", "<unknown>"] }
                return [
                    UsageOptions.cell(resource, of: amounts),
                    "\(part.billionths / max(all.billionths / 100, 1))%",
                ]
            }
            return ([node.objectName], amounts, cells)
        }
        usage.show(rows, under: ["NAME", "CPU(cores)", "CPU(%)", "MEMORY(bytes)", "MEMORY(%)"])
    }
}
