internal import GatewayModel
internal import ModelGateway
internal import ModelKinds
internal import ModelPlanning
internal import NetworkAgent
internal import Planning
internal import ResourceModel
internal import StockServing

/// Computes the configuration of a gateway pod from the pods and Services of its namespace. Kubernetes'
/// EndpointSlices do not say which revision an endpoint is.
struct PodRoutes {
    let own: Pod
    let service: Resource
    let pods: [Pod]
    let services: ObjectCache

    /// - Parameter anyAddress: with it, `kubectl port-forward` reaches the listeners too.
    func configuration(listeningOn anyAddress: String) -> GatewayConfiguration? {
        var policy: ModelRoutePolicy = ModelRoutePolicy(node: own.name)
        // The pod's own NetworkPolicies limit where payloads go.
        policy.sink = GatewayContract.logger
        guard var route = policy.route(of: service), let address = own.address else { return nil }
        route.http2Ports = GatewayRoutes.http2Ports(of: service)
        route.replicas = pods.filter {
            policy.service(ofReplica: Resource($0.json)) == service.name
        }
        .compactMap(replica).sorted { $0.address < $1.address }
        // Keys have their limits across all models of the namespace.
        let gateways: [Pod] = pods.filter {
            $0.labels[GatewayContract.gatewayLabel] != nil && !$0.isFinished
        }
        var peers: PeerNetwork = PeerNetwork(address: address, others: [:])
        for other in gateways.compactMap(\.address) where other != address {
            peers.others[other] = 0...0
        }
        let label: JSON? = own.labels[GatewayContract.gatewayLabel]
        peers.keeper =
            gateways.filter {
                $0.labels[GatewayContract.gatewayLabel] == label && $0.isReady && !$0.isTerminating
            }.min { ($0.creation, $0.name) < ($1.creation, $1.name) }?.address ?? address
        if peers.keeper == address, let (name, number) = policy.callee(of: route),
            let callee = services[ObjectKey(service.namespace, name)],
            GatewayRoutes.calledPort(number, of: callee) != nil,
            let place = CoreV1.Service(callee.json).spec[optional: \.clusterIP], place != "None"
        {
            route.callee = Replica(address: place, revision: "", ports: ["": number])
        }
        var result: GatewayConfiguration = GatewayConfiguration()
        (result.routes[service.key.description], result.peers) = (route, peers)
        for port in GatewayRoutes.ports(of: service) {
            guard let number = Self.number(of: port, at: own),
                !result.listeners.contains(where: { $0.port == number })
            else { continue }
            let target: GatewayListener.Target = .route(
                key: service.key.description, port: port.name)
            result.listeners.append(
                GatewayListener(address: anyAddress, port: number, target: target))
        }
        return result
    }

    private func replica(_ pod: Pod) -> Replica? {
        guard pod.isActive, pod.isReady, let address = pod.address,
            let revision = pod.labels[ModelAPI.revisionLabel].stringValue
        else { return nil }
        var replica: Replica = Replica(address: address, revision: revision, ports: [:])
        for port in GatewayRoutes.ports(of: service) {
            replica.ports[port.name] = Self.number(of: port, at: pod)
        }
        return replica
    }

    private static func number(of port: CoreV1.ServicePort, at pod: Pod) -> Int? {
        guard let name = port.targetPort.stringValue else {
            return port.targetPort.integerValue.map { Int($0) }
        }
        return pod.spec.port(named: name, transport: "TCP")
    }
}
