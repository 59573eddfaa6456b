internal import APIServer
internal import AdmissionControl
internal import ClusterRecords
internal import Objects
internal import Primitives
internal import ResourceModel
internal import ServiceModel
internal import StoreModel
internal import Transport

/// `pods/proxy`, `services/proxy` and `nodes/proxy`.
extension PodConnections {
    private struct Destination {
        var host: String
        var port: Int
        var isKubelet: Bool = false
        var isGateway: Bool = false
        /// The node that passes the request on.
        var way: NodeEndpoint?
    }

    private static let hopByHopHeaders: Set<String> = [
        "connection", "upgrade", "keep-alive", "te", "trailer", "expect", "proxy-authorization",
        "proxy-connection", "x-forwarded-uri",
    ]

    func proxySubresource(_ call: ResourceCall, _ exchange: Exchange) async throws(APIFailure)
        -> Outcome
    {
        let request: HTTPRequest = call.request
        let proxy: ProxyRequest = try ProxyRequest(call.address, target: request.target)
        let options: JSON = [
            "kind": .string(call.kind.kind + "ProxyOptions"), "apiVersion": "v1",
            "path": .string(proxy.path),
        ]
        try await external.admit(.connect, call, options)
        let key: Bytes = call.resource.keys.key(namespace: call.address.namespace, name: proxy.name)
        guard let stored = try await store.object(key) else {
            throw .notFound(call.kind, proxy.name)
        }
        let object: JSON = try call.kind.parsed(stored)
        let destination: Destination
        switch call.kind.kind {
        case "Pod": destination = try await self.destination(pod: Pod(object), proxy)
        case "Node":
            if let page = try await nodePage(of: object, proxy, call, exchange) { return page }
            destination = try self.destination(node: object, proxy)
        default:
            destination = try await self.destination(service: CoreV1.Service(object), proxy, call)
        }
        let isLoopbackMode: Bool = settledNetwork.network.mode == .loopback
        guard ProxyRequest.allows(destination.host, isLoopbackMode: isLoopbackMode) else {
            throw .badRequest("address not allowed")
        }
        let isUpgrade: Bool = request.header("upgrade") != nil
        // Relative links of the root page need the slash.
        if proxy.path.isEmpty, !isUpgrade, ["GET", "HEAD"].contains(request.method) {
            return .answer(
                Answer(status: 301, headers: [("location", proxy.prefix + "/" + proxy.query)]))
        }
        let authority: String = "\(destination.host):\(destination.port)"
        var target: RequestRelay.Target = RequestRelay.Target(
            host: destination.host, port: destination.port, authorities: [])
        target.path = (proxy.path.isEmpty ? "/" : proxy.path) + proxy.query
        let way: NodeEndpoint? =
            destination.isGateway && facts.nodeName == nil ? try await anyNode() : destination.way
        if let way {
            let path: String = "/\(Self.gatewayRoute)/\(authority)" + (target.path ?? "")
            target = way.target
            target.path = path
        }
        target.backend = RequestRelay.Backend(
            usesTLS: way != nil || destination.isKubelet || proxy.scheme == "https",
            body: request.body,
            location: { proxy.rewrite(location: $0, authority: authority) })
        target.backend?.page = { page in
            HTMLLinkRewriter.rewrite(page) { proxy.rewrite(location: $0, authority: authority) }
        }
        if destination.isKubelet { target.identity = try await kubeletIdentity() }
        var headers: [(name: String, value: String)] = Exchange.relayedHeaders(of: request).filter {
            // The body is unpacked by now.
            !Self.hopByHopHeaders.contains($0.name)
                && !($0.name == "content-encoding" && $0.value == "gzip")
        }
        // The links of a compressed page could not be rewritten.
        if request.header("accept")?.contains("text/html") == true {
            headers.removeAll { $0.name == "accept-encoding" }
        }
        if let way { headers.append(("authorization", "Bearer \(way.token)")) }
        headers.append(("host", authority))
        headers.append(("content-length", String(request.body.count)))
        headers.append(("x-forwarded-uri", proxy.prefix + proxy.path))
        headers.append(("connection", isUpgrade ? "Upgrade" : "close"))
        if let upgrade = request.header("upgrade") { headers.append(("upgrade", upgrade)) }
        try await relay(
            exchange, to: target, headers: headers, failure: "error trying to reach service")
        return .stream
    }

    private func destination(pod: Pod, _ proxy: ProxyRequest) async throws(APIFailure)
        -> Destination
    {
        let declared: [Int64] = pod.spec.containers.flatMap(\.ports).map { Int64($0.containerPort) }
        let port: Int = try proxy.portNumber(or: declared.first)
        // A node always reaches its own pods. A server may have no pod network, or be shut out by a NetworkPolicy.
        if proxy.scheme != "https", let host = pod.address, let node = pod.nodeName,
            node != facts.nodeName,
            let way = try await NodeEndpoint.find(node, store)
        {
            return Destination(host: host, port: port, way: way)
        }
        return Destination(host: try await host(of: pod), port: port)
    }

    private func host(of pod: Pod) async throws(APIFailure) -> String {
        let name: String = GoText.quoted(pod.name)
        guard let host = pod.address else {
            throw .badRequest("pod \(name) has no IP address")
        }
        if host.hasPrefix("127."), let own = facts.nodeName,
            let node = pod.nodeName, node != own
        {
            throw .serviceUnavailable(
                "pod \(name) has a loopback address on node \(GoText.quoted(node)): ask the server "
                    + "of that node, or use port-forward")
        }
        try await checkConnected(pod.spec.nodeName)
        return host
    }

    private func destination(node: JSON, _ proxy: ProxyRequest) throws(APIFailure) -> Destination {
        let status: NodeStatus = Node(node).status
        let address: CoreV1.NodeAddress? =
            status.addresses.first { $0.type == "InternalIP" }
            ?? status.addresses.first { $0.type == "ExternalIP" }
        guard let host = address?.address else {
            throw .serviceUnavailable("node \(GoText.quoted(proxy.name)) has no address")
        }
        let kubelet = Int64(status.daemonEndpoints.kubeletEndpoint.Port)
        guard !proxy.port.isEmpty || (1...65_535).contains(kubelet) else {
            throw .serviceUnavailable(
                "node \(GoText.quoted(proxy.name)) has no kubelet API: name a port, as in "
                    + "nodes/NAME:9100/proxy, or read its usage from metrics.k8s.io")
        }
        let port: Int = try proxy.portNumber(or: kubelet)
        return Destination(host: host, port: port, isKubelet: Int64(port) == kubelet)
    }

    /// A Service that the gateway serves is reached through that of a node, which splits
    /// its traffic, checks its keys and wakes it.
    private func gateway(of service: CoreV1.Service, portName: String) -> Destination? {
        let spec: CoreV1.ServiceSpec = service.spec
        guard facts.nodeName != nil || cluster != nil,
            service.annotation("keelson.dev/gateway") != nil, !spec.selector.isEmpty,
            IPv4Address(spec.clusterIP) != nil,
            let port = spec.ports.first(where: { $0.name == portName })
        else { return nil }
        return Destination(host: spec.clusterIP, port: port.port, isGateway: true)
    }

    /// As in Kubernetes, only an endpoint that is a pod counts: writing an EndpointSlice must not
    /// be enough to send the server elsewhere.
    private func destination(service: CoreV1.Service, _ proxy: ProxyRequest, _ call: ResourceCall)
        async throws(APIFailure) -> Destination
    {
        var portName: String = proxy.port
        if let number = Int(proxy.port) {
            guard let port = service.spec.ports.first(where: { $0.port == number }) else {
                throw .serviceUnavailable(
                    "no service port \(number) found for service \(GoText.quoted(proxy.name))")
            }
            portName = port.name
        }
        if let front = gateway(of: service, portName: portName) { return front }
        var slices: [JSON] = []
        try await store.forEachObject(
            RegistryKeys(group: "discovery.k8s.io", resource: "endpointslices", isNamespaced: true),
            in: call.address.namespace
        ) { found in
            let labels: JSON? = StoredObject(found.value)?.value(at: "metadata.labels")
            guard labels["kubernetes.io/service-name"].stringValue == proxy.name,
                let slice = try? JSON(parsing: found.value)
            else { return }
            slices.append(slice)
        }
        let pods: RegistryKeys = RegistryKeys(group: "", resource: "pods", isNamespaced: true)
        var failure: APIFailure = .serviceUnavailable(
            "no endpoints available for service \(GoText.quoted(call.name))")
        for slice in slices.shuffled().map(DiscoveryV1.EndpointSlice.init) {
            guard let number = slice.ports.first(where: { $0.name ?? "" == portName })?.port else {
                continue
            }
            for endpoint in slice.endpoints.shuffled() where endpoint.conditions.ready != false {
                guard let name = endpoint.targetRef?.name,
                    let stored = try await store.object(
                        pods.key(namespace: call.address.namespace, name: name)),
                    let pod = try? Pod(JSON(parsing: stored.bytes)),
                    pod.address == endpoint.addresses.first
                else { continue }
                do throws(APIFailure) {
                    return Destination(host: try await host(of: pod), port: number)
                } catch {
                    failure = error
                }
            }
        }
        throw failure
    }
}
