import AdmissionControl
import Authorization
import Describing
import GatewayModel
import ModelGateway
import ModelKinds
import NameService
import Planning
import ResourceModel
import ServiceModel
import ServiceRules

@testable import APIServer
@testable import NetworkAgent

/// Everything that reads a stored object. Work is bounded by counting what comes out.
struct Consumers {
    private static let actionsMax = 2_000
    private static let bytesMax = 32 << 20

    private let object: Resource
    private let resource: ServedResource
    private var observed: Observed
    private let now: WallTime

    init(of json: JSON, _ resource: ServedResource, in world: World) {
        var json = json
        // Newer than what the caches have.
        let version = world.observed[Resource(json).kind].resourceVersion + 1
        json["metadata"]["resourceVersion"] = .string("\(version)")
        (object, self.resource, observed, now) = (
            Resource(json), resource, world.observed, world.now
        )
        _ = observed[object.kind].apply(json)
        for kind in observed.kinds { observed[kind].advance(to: version) }
    }

    /// - Parameter begin: is told the name of each consumer before it runs.
    func run(begin: (String) -> Void = { _ in }) throws {
        begin("the API server")
        try serve()
        begin("describe")
        try describe()
        for planner in World.planners {
            try plans(of: planner, begin: begin).forEach(Self.check)
        }
        switch resource.kind.kind {
        case "Pod":
            begin("the node")
            try PodRun(object.json, at: now.seconds).run()
        case "HorizontalPodAutoscaler":
            begin("the autoscaler")
            autoscale()
        case "Service", "EndpointSlice", "Ingress", "NetworkPolicy":
            begin("the gateway and the rules")
            try route()
        default: break
        }
    }

    var plans: [Plan] { World.planners.flatMap { plans(of: $0) } }

    private func plans(of planner: any Planner, begin: (String) -> Void = { _ in }) -> [Plan] {
        let reads = type(of: planner).reads
        guard reads.isEmpty || reads.contains(object.kind) else { return [] }
        begin(type(of: planner).name)
        return planner.keys(affectedBy: object, in: observed).map {
            planner.plan($0, in: observed, at: now)
        }
    }

    static func check(bytes: Int, of what: String) throws {
        if bytes > bytesMax { throw Finding(description: "\(what) has \(bytes) bytes") }
    }

    private static func check(_ plan: Plan) throws {
        if plan.actions.count > actionsMax {
            throw Finding(description: "a plan has \(plan.actions.count) actions")
        }
        var bytes = 0
        for action in plan.actions {
            switch action {
            case .create(let json), .patch(_, let json), .updateStatus(_, let json, _):
                bytes += json.encoded.count
            case .emit(let note): bytes += note.message.utf8.count
            default: break
            }
            try check(bytes: bytes, of: "a plan")
        }
    }

    private func all(_ kind: String) -> [JSON] {
        observed.kinds.filter { $0.kind == kind }.flatMap { observed[$0].all }.map(\.json)
    }

    private func serve() throws {
        let kind = resource.kind
        let row = JSON.array(kind.columns.map { $0.cell(object.json, now.seconds) })
        try Self.check(bytes: row.encoded.count, of: "a table's row")
        _ = kind.strategy.selectableFields(object.json)
        _ = Deletion(of: object.json, kind: kind, options: DeleteOptions(), nowSeconds: now.seconds)
        if kind.kind == "PriorityLevelConfiguration" || kind.kind == "FlowSchema" {
            _ = FlowConfiguration(
                schemas: all("FlowSchema"), levels: all("PriorityLevelConfiguration"),
                serverSeats: 600)
        }
        guard ["Pod", "PersistentVolumeClaim", "LimitRange", "ResourceQuota"].contains(kind.kind)
        else { return }
        func subject(_ kind: String) -> JSON {
            object.kind.kind == kind ? object.json : all(kind)[0]
        }
        var pod = subject("Pod")
        let ranges = LimitRanges([subject("LimitRange")])
        ranges.setDefaults(in: &pod)
        _ = ranges.problems(ofPod: pod) + ranges.problems(ofClaim: subject("PersistentVolumeClaim"))
        var quota = ResourceQuota(subject("ResourceQuota"))
        let usage = quota.usage(of: pod, GroupName("pods", group: ""))
        quota.setStatus(
            used: usage + usage
                + quota.usage(
                    of: subject("PersistentVolumeClaim"),
                    GroupName("persistentvolumeclaims", group: "")))
        let restricted: JSON = [
            "metadata": ["labels": ["pod-security.kubernetes.io/enforce": "restricted"]]
        ]
        _ = PodSecurity("enforce", namespace: restricted).complaint(
            about: pod, ModelAPI.serverExtension)
    }

    private func describe() throws {
        let name = object.kind.kind
        // What a description shows of other kinds.
        let hosts = [
            "Pod": "Node", "ResourceQuota": "Namespace", "LimitRange": "Namespace",
            "EndpointSlice": "Service", "ReplicaSet": "Deployment",
        ]
        for json in [object.json] + (hosts[name].map { all($0).prefix(1) } ?? []) {
            let kind = Resource(json).kind
            var description = ObjectDescription(
                json, kind: kind.group.isEmpty ? kind.kind : "\(kind.kind).\(kind.group)",
                clock: .init(nowSeconds: now.seconds))
            for relation in ObjectDescription.relations(of: description.kind) {
                let related =
                    switch relation {
                    case .selectedPods, .podsOfNode, .podsOfClaim: "Pod"
                    case .leaseOfNode: "Lease"
                    case .replicaSets: "ReplicaSet"
                    case .endpointSlices, .namespaceEndpointSlices: "EndpointSlice"
                    case .namespaceServices: "Service"
                    case .quotas: "ResourceQuota"
                    case .limitRanges: "LimitRange"
                    }
                description.related[relation] =
                    related == name ? [object.json, object.json] : Array(all(related).prefix(1))
            }
            if name == "Event" { description.events = [object.json] }
            try Self.check(bytes: description.text.utf8.count, of: "a description")
        }
    }

    private func autoscale() {
        let pods = all("Pod").map { Pod($0) }
        var history = ScalingHistory()
        for (current, value) in [
            (2, "9223372036854775807"), (Int(Int32.max), "-9223372036854775807"), (3, "0"),
        ] as [(Int, JSON)] {
            var step = AutoscalerStep(object, at: now)
            let items: [JSON] = pods.map {
                [
                    "metadata": ["name": .string($0.name)], "value": value,
                    "containers": [["usage": ["memory": value]]],
                ]
            }
            let results = step.metrics.map { metric in
                Result { () throws(AutoscalingFailure) in
                    try ReplicaProposal(
                        for: metric, items: items, pods: pods.filter { $0.name == "rich" },
                        current: current, behavior: step.behavior, at: now)
                }
            }
            history.noteChange(
                by: step.decide(current: current, results, &history) - current, at: now)
        }
    }

    private func route() throws {
        let (services, slices) = (observed[.service], observed[.endpointSlice])
        let policy = ModelRoutePolicy(node: "n1")
        var routes = GatewayRoutes(
            policy: policy, slices: slices, bridge: "10.0.0.1", previous: GatewayConfiguration(),
            taken: [])
        for service in services.all where policy.serves(service) { routes.listen(for: service) }
        _ = IngressRules(
            all("Ingress").map(Resource.init), services: services, secretFiles: [:],
            routes: &routes)
        routes.addCallees(among: services, on: "n1")
        for route in routes.configuration.routes.values {
            var balancer = RouteBalancer()
            balancer.update(route)
            balancer.backlog.note(isWaiting: true, ready: 0)
            for _ in 0..<3 { _ = balancer.choose(port: route.mainPort) }
        }
        var policies = NetworkPolicies()
        policies.pods = [.cluster: observed[.pod], .node: observed[.pod]]
        for json in all("NetworkPolicy") { _ = policies.policies.apply(json) }
        _ = policies.neededScopes(routed: ["default"])
        let records = services.all.compactMap { ServiceRecord(service: $0, slices: slices) }
        let node = NodeNetwork(
            cluster: World.network,
            subnet: IPv4Range(containing: IPv4Address(10, 0, 0, 0), prefixBits: 24),
            address: IPv4Address(192, 0, 2, 1))
        let rules = ServiceRules(records, on: node, isolation: policies.isolation(on: "n1"))
        try Self.check(bytes: rules.ruleset.script(replacing: nil).utf8.count, of: "the nft script")
        var zone = try Zone(
            domain: DNSName("cluster.local").orFail("no name"),
            serverAddress: IPv4Address(10, 96, 0, 10))
        // A name that DNS cannot hold is an error, not a trap.
        for record in records { try? zone.replace(record) }
    }
}
