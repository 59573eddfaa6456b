internal import GatewayModel
package import Planning
internal import ResourceModel

/// Computes a gateway's configuration from Services and their EndpointSlices.
package struct GatewayRoutes {
    /// Below the NodePort range and the kernel's ephemeral ports.
    private static let bridgePorts: Range<Int> = 20_000..<30_000

    let policy: any RoutePolicy
    let slices: ObjectCache
    /// The node's address in the pod network; nil in loopback mode.
    let bridge: String?
    /// Keeps the bridge ports that clients are connected to.
    let previous: GatewayConfiguration
    /// Places that another program holds.
    let taken: Set<String>

    var configuration: GatewayConfiguration = GatewayConfiguration()

    static func isOnLoopback(_ service: Resource) -> Bool {
        CoreV1.Service(service.json).spec.clusterIP.hasPrefix("127.")
    }

    package static func ports(of service: Resource) -> [CoreV1.ServicePort] {
        CoreV1.Service(service.json).spec.ports.filter { $0.transport == "TCP" }
    }

    package static func http2Ports(of service: Resource) -> [String] {
        ports(of: service).filter {
            $0.appProtocol == "kubernetes.io/h2c" || $0.targetPort == "h2c"
        }.map(\.name)
    }

    /// The port of a Service that may be called. One without a selector may lead anywhere.
    package static func calledPort(_ number: Int, of service: Resource) -> CoreV1.ServicePort? {
        guard !CoreV1.Service(service.json).spec.selector.isEmpty else { return nil }
        return ports(of: service).first { $0.port == number }
    }

    mutating func listen(for service: Resource) {
        let address: String = CoreV1.Service(service.json).spec.clusterIP
        for port in Self.ports(of: service) {
            let name: String = port.name
            let target: GatewayListener.Target = self.target(of: service, port: name)
            var listener: GatewayListener = GatewayListener(
                address: address, port: port.port, target: target)
            if !address.hasPrefix("127.") {
                guard let bridge, let number = bridgePort(for: target, at: bridge) else { continue }
                (listener.address, listener.port) = (bridge, number)
            }
            if !configuration.listeners.contains(listener) {
                configuration.listeners.append(listener)
            }
        }
    }

    /// The gateway listens there itself, so that it knows its clients. Source ranges are IPv4, and admit none of them.
    mutating func listen(for entry: Resource, onIPv6 addresses: [String]) {
        let service = CoreV1.Service(entry.json)
        guard service.spec.type == "LoadBalancer", service.spec.loadBalancerClass ?? "" == "",
            service.spec.loadBalancerSourceRanges.isEmpty,
            !service.status.loadBalancer.ingress.isEmpty
        else { return }
        for port in Self.ports(of: entry) {
            let target: GatewayListener.Target = self.target(of: entry, port: port.name)
            configuration.listeners += addresses.map {
                GatewayListener(address: $0, port: port.port, target: target)
            }
        }
    }

    private func bridgePort(for target: GatewayListener.Target, at bridge: String) -> Int? {
        let known: [GatewayListener] = (configuration.listeners + previous.listeners).filter {
            $0.address == bridge
        }
        if let own = known.first(where: { $0.target == target && !taken.contains($0.place) }) {
            return own.port
        }
        // Going on from the highest, so that a port is not reused while rules still lead to it.
        let used: Set<Int> = Set(known.map(\.port))
        let start: Int = used.max() ?? Self.bridgePorts.lowerBound
        return Self.bridgePorts.first { $0 >= start && !used.contains($0) }
            ?? Self.bridgePorts.first { !used.contains($0) }
    }

    /// Where requests to a port of a Service go. Adds its route if that is missing.
    mutating func target(of service: Resource, port: String) -> GatewayListener.Target {
        let target: GatewayListener.Target = policy.target(of: service, port: port)
        guard case .route(let key, _) = target, configuration.routes[key] == nil else {
            return target
        }
        var route: Route = policy.route(of: service) ?? Route()
        (route.namespace, route.name) = (service.namespace, service.name)
        route.replicas = replicas(of: service)
        route.http2Ports = Self.http2Ports(of: service)
        configuration.routes[key] = route
        return target
    }

    /// A callee is the first ready pod that its Service selects, and only that pod's node calls it.
    /// So it is called once, and no address that a user has written is connected to.
    mutating func addCallees(among services: ObjectCache, on node: String) {
        for (key, route) in configuration.routes {
            guard let (name, number) = policy.callee(of: route),
                let service = services[ObjectKey(route.namespace, name)],
                let port = Self.calledPort(number, of: service)
            else { continue }
            var pods: [(address: String, node: String?, port: Int)] = []
            for slice in slices(of: service) where slice.controller?.uid == service.uid {
                let slice = DiscoveryV1.EndpointSlice(slice.json)
                let target: Int? = slice.ports.first { $0.name ?? "" == port.name }?.port
                for endpoint in slice.endpoints where endpoint.conditions.ready != false {
                    guard let address = endpoint.addresses.first, let target else { continue }
                    pods.append((address, endpoint.nodeName, target))
                }
            }
            guard let first = pods.min(by: { $0.address < $1.address }), first.node == node else {
                continue
            }
            configuration.routes[key]?.callee = Replica(
                address: first.address, revision: "", ports: ["": first.port])
        }
    }

    private func slices(of service: Resource) -> [Resource] {
        let selector: LabelSelector = LabelSelector([
            .init("kubernetes.io/service-name", .equals, [service.name])
        ])
        return slices.matching(selector, in: service.namespace)
    }

    private func replicas(of service: Resource) -> [Replica] {
        var found: [String: Replica] = [:]
        for slice in slices(of: service) {
            let revision: String = slice.labels[EndpointSlicePlanner.groupLabel].stringValue ?? ""
            for endpoint in DiscoveryV1.EndpointSlice(slice.json).endpoints
            where endpoint.conditions.ready != false {
                guard let address = endpoint.addresses.first else { continue }
                var replica: Replica =
                    found[address] ?? Replica(address: address, revision: revision, ports: [:])
                for port in DiscoveryV1.EndpointSlice(slice.json).ports {
                    replica.ports[port.name ?? ""] = port.port
                }
                found[address] = replica
            }
        }
        return found.values.sorted { $0.address < $1.address }
    }
}
