internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Objects
internal import ResourceModel

/// The nodes that `cordon`, `uncordon` and `drain` mean.
struct NodeOptions: ParsableArguments {
    @Argument(help: "Names of nodes.") var names: [String] = []
    @Option(name: [.customShort("l", allowingJoined: true), .long], help: "Label selector.")
    var selector: String?
    @Option(help: "Print what would be done, and change nothing.") var dryRun: DryRun = .none

    /// - Returns: the nodes' names.
    func setUnschedulable(_ isOn: Bool, _ session: Session) throws -> [String] {
        guard names.isEmpty != (selector == nil) else {
            throw CommandFailure("specify either the names of nodes or --selector")
        }
        let kind: ResourceKind = try session.directory.kind(named: "nodes")
        func place(_ name: String) -> ObjectPlace {
            ObjectPlace(
                kind, namespace: "",
                name: String(name.trimmingPrefix("node/").trimmingPrefix("nodes/")))
        }
        let nodes: [JSON] =
            try selector.map { try session.list(kind, namespace: "", labels: $0).items }
            ?? names.map { try session.get(place($0)) }
        for node in nodes {
            let isSame: Bool = Node(node).spec.unschedulable == isOn
            if !isSame, dryRun != .client {
                _ = try session.patch(
                    place(node.objectName), ["spec": ["unschedulable": isOn ? true : .null]],
                    type: .strategic,
                    manager: "kubectl", isDryRun: dryRun == .server)
            }
            Standard.say(
                "node/\(node.objectName) \(isSame ? "already " : "")\(isOn ? "" : "un")cordoned\(dryRun.suffix)"
            )
        }
        return nodes.map(\.objectName)
    }
}

package struct CordonCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "cordon", abstract: "Keep new pods off nodes.",
        discussion: "keelson cordon worker-1")
    @OptionGroup var nodes: NodeOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    func run(_ session: Session) throws { _ = try nodes.setUnschedulable(true, session) }
}

package struct UncordonCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "uncordon", abstract: "Let nodes take new pods again.",
        discussion: "keelson uncordon worker-1")
    @OptionGroup var nodes: NodeOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    func run(_ session: Session) throws { _ = try nodes.setUnschedulable(false, session) }
}

package struct DrainCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "drain",
        abstract: "Cordon nodes and evict their pods, within disruption budgets.",
        discussion: "keelson drain worker-1 --ignore-daemonsets --delete-emptydir-data")
    @OptionGroup var nodes: NodeOptions
    @Flag(help: "Drain even if the node has DaemonSet pods. They are not evicted.")
    var ignoreDaemonsets: Bool = false
    @Flag(help: "Also evict pods with an emptyDir volume. Its data is lost.")
    var deleteEmptydirData: Bool = false
    @Flag(help: "Also evict pods without a controller. Nothing recreates them.") var force: Bool =
        false
    @Flag(help: "Delete pods, whatever their disruption budgets say.") var disableEviction: Bool =
        false
    @Option(help: "Grace period of each pod, in seconds (default: the pod's own).") var gracePeriod:
        Int64 =
            -1
    @Option(help: "Only pods with these labels.") var podSelector: String = ""
    @Option(help: "How long to wait (default: no limit).") var timeout: String?
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    func run(_ session: Session) throws {
        let waiting: Waiting = Waiting(
            session, timeout: try timeout.flatMap { try ShortDuration.parse($0, flag: "timeout") })
        for node in try nodes.setUnschedulable(true, session) {
            let pods: [Pod] = try evicted(
                from: NodePods(node: node, client: session.client).list(labels: podSelector), node)
            for pod in pods { Standard.say("evicting pod \(pod.key)\(nodes.dryRun.suffix)") }
            let source = NodePods(node: node, client: session.client)
            switch nodes.dryRun {
            case .none: try evict(pods, source, waiting)
            case .server: try checkEvictions(of: pods, source)
            case .client: break
            }
            Standard.say("node/\(node) drained\(nodes.dryRun.suffix)")
        }
    }

    /// - Throws: if a flag is missing for any of the pods.
    private func evicted(from all: [Pod], _ node: String) throws -> [Pod] {
        let live: [Pod] = all.filter { !$0.isFinished }
        let leaving: [Pod] = live.filter { !NodePods.stays($0) }
        let obstacles: [(pods: [Pod], isAllowed: Bool, refusal: String, warning: String)] = [
            (
                live.filter { $0.controller?.kind?.kind == "DaemonSet" }, ignoreDaemonsets,
                "DaemonSet-managed Pods (use --ignore-daemonsets to ignore)",
                "ignoring DaemonSet-managed Pods"
            ),
            (
                leaving.filter {
                    $0.spec.volumes.contains { $0.emptyDir != nil }
                },
                deleteEmptydirData,
                "Pods with local storage (use --delete-emptydir-data to override)",
                "deleting Pods with local storage"
            ),
            (
                leaving.filter { $0.controller == nil }, force,
                "Pods that declare no controller (use --force to override)",
                "deleting Pods that declare no controller"
            ),
        ].filter { !$0.pods.isEmpty }
        func listed(_ pods: [Pod]) -> String { pods.map { "\($0.key)" }.joined(separator: ", ") }
        let refusals: [String] = obstacles.filter { !$0.isAllowed }.map {
            "cannot delete \($0.refusal): \(listed($0.pods))"
        }
        guard refusals.isEmpty else {
            throw CommandFailure(
                (["unable to drain node \(GoText.quoted(node)):"] + refusals).joined(
                    separator: "\n"))
        }
        for obstacle in obstacles {
            Standard.complain("Warning: \(obstacle.warning): \(listed(obstacle.pods))")
        }
        return all.filter { !NodePods.stays($0) }
    }

    private func checkEvictions(of pods: [Pod], _ node: NodePods) throws {
        let refusals: [String] = try pods.compactMap { pod in
            try node.evict(pod, deletes: disableEviction, isDryRun: true)
                .map { "cannot evict pod \(pod.key): \($0)" }
        }
        guard refusals.isEmpty else { throw CommandFailure(refusals.joined(separator: "\n")) }
    }

    private func evict(_ pods: [Pod], _ node: NodePods, _ waiting: Waiting) throws {
        var (left, refused): ([Pod], Set<String>) = (pods, [])
        while true {
            let present: [String: Pod] = Dictionary(try node.list().map { ($0.uid, $0) }) {
                first, _ in first
            }
            for pod in left where present[pod.uid] == nil {
                Standard.say("pod/\(pod.name) \(disableEviction ? "deleted" : "evicted")")
            }
            left = left.compactMap { present[$0.uid] }
            guard let first = left.first else { return }
            guard !waiting.isOver else {
                throw CommandFailure(
                    "timed out waiting for pod \(first.key); the node stays cordoned")
            }
            for pod in left where !pod.isTerminating {
                let refusal: String? = try node.evict(
                    pod, graceSeconds: gracePeriod < 0 ? nil : gracePeriod, deletes: disableEviction
                )
                if let refusal, refused.insert(pod.uid).inserted {
                    Standard.complain("cannot evict pod \(pod.key) yet: \(refusal)")
                }
            }
            Standard.pause(.milliseconds(500))
        }
    }
}

/// The pods of one node, for `drain` and `node remove`.
struct NodePods {
    let node: String
    let client: ClusterClient

    func list(labels: String = "") throws -> [Pod] {
        var request: ClusterClient.Request = ClusterClient.Request("GET", "/api/v1/pods")
        request.query = [("fieldSelector", "spec.nodeName=" + node), ("labelSelector", labels)]
        return (try client.json(request)["items"].arrayValue ?? []).map(Pod.init)
    }

    /// A DaemonSet's pod and a kubelet's static pod would come back at once.
    static func stays(_ pod: Pod) -> Bool {
        ["DaemonSet", "Node"].contains(pod.controller?.kind?.kind)
    }

    /// - Returns: the refusal of a disruption budget; nil if the pod goes or has gone.
    func evict(
        _ pod: Pod, graceSeconds: Int64? = nil, deletes: Bool = false, isDryRun: Bool = false
    ) throws -> String? {
        var options = MetaV1.DeleteOptions.with { $0.preconditions.uid = pod.uid }
        options.gracePeriodSeconds = graceSeconds.map { Seconds(integerLiteral: Int($0)) }
        if isDryRun { options.dryRun = ["All"] }
        let eviction = PolicyV1.Eviction.with {
            $0.deleteOptions = options
            $0.metadata.name = pod.name
            $0.metadata.namespace = pod.namespace
        }
        var request: ClusterClient.Request = ClusterClient.Request(
            deletes ? "DELETE" : "POST",
            "/api/v1/namespaces/\(pod.namespace)/pods/\(pod.name)" + (deletes ? "" : "/eviction"))
        request.body = (deletes ? options.json : eviction.json).encoded
        do {
            try client.json(request)
        } catch let failure as APIFailure where [404, 409, 429].contains(failure.code) {
            if failure.code == 429 { return failure.message }
        }
        return nil
    }
}
