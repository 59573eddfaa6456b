package import APIClient
internal import Kinds
package import Logging
internal import NIOCore
internal import NIOPosix
internal import NameServer
internal import NameService
internal import Objects
internal import Planning
internal import Reconciliation
package import ResourceModel
package import ServiceModel
internal import ServiceProxy
internal import ServiceRules

/// Makes services reachable on a machine: nftables rules or, in loopback mode, a proxy serve their
/// addresses, and a DNS server answers for their names, as the API has it at the moment.
package actor ServiceAgent {
    private let client: ObjectClient
    private let settings: ServiceAgentSettings
    private let clockwork: Clockwork
    private let log: Logger
    package nonisolated let gateway: GatewayAgent?
    private var services = ObjectCache()
    private var slices = ObjectCache()
    /// What the proxy and the zone have.
    private var served: [ServiceKey: ServiceRecord] = [:]
    /// What `podNetwork` has yet to be told; nil for a Service that is gone.
    private var untold: [ServiceKey: ServiceRecord?] = [:]
    /// Only where `names` has none.
    private var zone: Zone?
    private var proxy: TrafficProxy?

    private var healthCheckPorts: [ServiceKey: UInt16] = [:]
    /// Nil in the pod network, whose DNS server is a process of its own.
    private var names: DNSServer?
    /// Nil in loopback mode.
    private var podNetwork: PodNetworkAgent?
    private(set) var policies: NetworkPolicyWatcher?
    private var nodes: ObjectCache = ObjectCache()
    private var systemNamespace = ObjectCache()
    private var disabled: Set<BuiltInPart> = []
    /// The Services that get no rules from their endpoints: `kube-dns`, and those of another proxy.
    private var unproxied: Set<ServiceKey> = []
    private var dnsAddressOwners: Set<ServiceKey> = []
    /// Nothing is served before all parts are listed: it would be served without its endpoints.
    private var listed: Set<Part> = []

    private var isListed: Bool { listed.count == Part.allCases.count }

    private enum Part: CaseIterable {
        case service
        case slice
        case settings
    }

    private static let resolvConfMilliseconds: Int64 = 10_000

    package init(
        _ transport: any APITransport, settings: ServiceAgentSettings, clockwork: Clockwork,
        log: Logger, gateway: GatewayAgent? = nil
    ) {
        self.gateway = gateway
        client = ObjectClient(transport, manager: "kube-proxy")
        self.settings = settings
        self.clockwork = clockwork
        self.log = log
    }

    /// The address at which pods and the machine reach this node; nil in loopback mode, and until
    /// the bridge is up.
    /// The machine's addresses on which the Ingress answers.
    var ipv6Addresses: [String] {
        get async { await podNetwork?.ipv6Addresses ?? [] }
    }

    package var bridgeAddress: IPv4Address? {
        get async { await podNetwork?.bridgeAddress }
    }

    /// Tries the pod network's paths, and returns the problems.
    package func checkPaths() async -> [String] {
        // Nodes do not watch each other's readiness: a change of all would cost the square of their number.
        await podNetwork?.checkPaths { [client] name in
            do throws(APIFailure) {
                let node: JSON = try await client.get(ObjectClient.Address(.node, name: name))
                return !Conditions(of: node).isTrue("Ready")
            } catch {
                // A node that has been removed is down too. After any other error, its state is unknown.
                return error.code == 404
            }
        } ?? []
    }

    /// The pod subnets of the other nodes.
    var otherSubnets: [IPv4Range] {
        get async { await podNetwork?.peers.map(\.key) ?? [] }
    }

    var nodeNetwork: NodeNetwork? {
        get async { await podNetwork?.network }
    }

    /// Where NetworkPolicies let a pod of this node connect; nil if none is enforced.
    /// - Throws: until the node knows them.
    package func reach(of pod: JSON) async throws(APIFailure) -> EgressPolicy? {
        guard settings.network.mode == .pod else { return nil }
        guard let known = await policies?.complete(), let network = await nodeNetwork,
            isListed
        else { throw .serviceUnavailable("the node has not set up the pod network yet") }
        guard known.policies.count > 0 else { return nil }
        let others: [String] = nodes.all.flatMap { $0.json["status"]["addresses"].arrayValue ?? [] }
            .compactMap { $0["address"].stringValue }
        return EgressPolicy(
            pod: Resource(pod), policies: known, services: services, slices: slices,
            network: network, nodeAddresses: Set(others.compactMap { IPv4Address($0) } + Self.ownAddresses),
            routes: gateway?.policy)
    }

    static var ownAddresses: [IPv4Address] {
        // Without the list of devices, the addresses of the Nodes remain.
        ((try? System.enumerateDevices()) ?? []).compactMap { IPv4Address($0.address?.ipAddress ?? "") }
    }

    /// Runs until the task is cancelled; then nothing listens any more.
    package func run() async {
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let proxy = TrafficProxy(loop: group.next())
        self.proxy = proxy
        makeNames(on: group.next())
        await withDiscardingTaskGroup { tasks in
            if settings.network.mode == .pod {
                let agent: PodNetworkAgent = PodNetworkAgent(
                    settings, proxy: proxy, clockwork: clockwork, log: log)
                podNetwork = agent
                let informer: Informer = Informer(client, .node, clockwork: clockwork, log: log)
                let policies: NetworkPolicyWatcher = NetworkPolicyWatcher(
                    client, node: settings.nodeName, clockwork: clockwork, log: log
                ) { await self.enforce($0) }
                self.policies = policies
                // A gateway that has outlived the last agent must not lose sight of its replicas.
                if let gateway { await policies.route(to: gateway.configuration.replicaNamespaces(slices: nil)) }
                tasks.addTask { await agent.run() }
                tasks.addTask { await policies.run() }
                tasks.addTask { await informer.run { await self.learnOfNodes($0) } }
            }
            let published = Informer(
                client, .coreNamespace, fieldSelector: "metadata.name=" + PublishedSettings.namespace,
                clockwork: clockwork, log: log)
            tasks.addTask { await published.run { await self.learnOfSettings($0) } }
            if names != nil { tasks.addTask { await self.followResolvConf() } }
            for (kind, part) in [
                (GroupVersionKind.service, Part.service), (.endpointSlice, .slice),
            ] {
                let informer = Informer(client, kind, clockwork: clockwork, log: log)
                tasks.addTask { await informer.run { await self.learn($0, part) } }
            }
        }
        self.proxy = nil
        do {
            try await proxy.close().get()
            try await names?.close().get()
            try await group.shutdownGracefully()
        } catch {
            log.warning("failed to stop the Service proxy", metadata: ["reason": "\(error)"])
        }
    }

    /// Serves a Service anew after something outside the API has changed its record.
    package func refresh(_ key: ServiceKey) async {
        if isListed { await serve([key]) }
    }

    /// Waits until no service leads to an address and the connections to it have ended, at most
    /// so long: then who has it can go without anybody noticing.
    package func drain(_ address: String, atMostMilliseconds: Int64) async {
        guard let address = IPv4Address(address) else { return }
        let deadline = clockwork.monotonic().adding(milliseconds: atMostMilliseconds)
        if let podNetwork { return await podNetwork.drain(address, until: deadline) }
        while isServed(address), clockwork.monotonic() < deadline, !Task.isCancelled {
            await clockwork.pause(milliseconds: Self.drainPollMilliseconds)
        }
        guard let proxy, !isServed(address) else { return }
        let (unused, isUnused) = AsyncStream<Void>.makeStream()
        proxy.whenUnused(address).whenComplete { _ in isUnused.finish() }
        await withTaskGroup { group in
            group.addTask { for await _ in unused {} }
            group.addTask { [clockwork] in await clockwork.wait(deadline) }
            await group.next()
            group.cancelAll()
        }
    }

    /// Waits until no gateway, on this node or another, has a request at a pod or sends it one.
    /// Those of other nodes show that by closing their connections.
    package func drainGateways(_ address: String, atMostMilliseconds: Int64) async {
        let deadline = clockwork.monotonic().adding(milliseconds: atMostMilliseconds)
        let isReplica: Bool = await gateway?.isReplica(address) == true
        await gateway?.drain(address, atMostMilliseconds: atMostMilliseconds)
        guard isReplica, let replica = IPv4Address(address) else { return }
        await podNetwork?.drainOtherNodes(replica, until: deadline)
    }

    /// How often it is looked whether a service has let go of an address.
    private static let drainPollMilliseconds: Int64 = 10

    private func isServed(_ address: IPv4Address) -> Bool {
        served.values.contains { record in
            record.endpoints.contains { $0.address == address }
        }
    }

    private func makeNames(on loop: any EventLoop) {
        let network: ClusterNetwork = settings.network
        guard let domain = DNSName("cluster.local"),
            let zone = try? Zone(
                domain: domain, serverAddress: network.dnsAddress,
                reverseRanges: network.mode == .pod ? [network.pods, network.services] : [.local])
        else { return }
        if network.mode == .loopback {
            names = DNSServer(loop: loop, zone: zone, upstreams: upstreams())
        } else {
            self.zone = zone
        }
    }

    /// The file changes with the network that the machine is on.
    private func followResolvConf() async {
        while !Task.isCancelled {
            await clockwork.pause(milliseconds: Self.resolvConfMilliseconds)
            names?.forward(to: upstreams())
        }
    }

    private func upstreams() -> [SocketAddress] {
        DNSServer.upstreams(inFile: settings.resolvConf, except: settings.network.dnsAddress)
    }

    private func listenOnLoopback() async {
        let host: String = settings.network.dnsAddress.description
        do {
            _ = try await names?.bind(host: host, port: 53).get()
        } catch {
            log.warning(
                "the DNS server cannot listen yet",
                metadata: ["address": "\(host):53", "reason": "\(error)"])
            _ = names?.bindOnceFree(host: host, port: 53)
        }
    }

    private func learnOfNodes(_ news: Informer.News) async {
        let before: Resource? = ownNode
        if !nodes.take(news).isEmpty { await podNetwork?.follow(nodes: nodes.all) }
        guard isListed, ownNode?.uid != before?.uid || ownNode?.zone != before?.zone else { return }
        await serve(Set(services.all.filter { $0.json["spec"]["trafficDistribution"] != nil }.map(\.serviceKey)))
    }

    private var ownNode: Resource? { nodes[ObjectKey("", settings.nodeName)] }

    private func enforce(_ known: NetworkPolicies) async {
        guard listed.contains(.settings) else { return }
        let enforced: NetworkPolicies = disabled.isDisjoint(with: [.networkPolicy, .podNetwork]) ? known : NetworkPolicies()
        // The gateway first, so that none listens before it knows the policies.
        await gateway?.enforce(enforced, beside: self)
        await podNetwork?.enforce(enforced.isolation(on: settings.nodeName))
    }

    private func learnOfSettings(_ news: Informer.News) async {
        guard !systemNamespace.take(news).isEmpty || !listed.contains(.settings) else { return }
        let namespace: JSON? = systemNamespace.all.first?.json
        let published = PublishedSettings(namespace: namespace)
        let hasChanged: Bool = exchange(&disabled, with: published.disabled) != published.disabled
        names?.use(DNSAdditions(published.dns))
        await podNetwork?.follow(routing: PodRouting(namespace: namespace), published)
        await serve(hasChanged ? services.all.map { .added($0) } : [], of: .settings)
        await policies?.repeatLastChange()
        await gateway?.trust(proxies: published.trustedProxies.compactMap { IPv4Range(addressOrCIDR: $0) }, beside: self)
    }

    private func learn(_ news: Informer.News, _ part: Part) async {
        await serve(part == .service ? services.take(news) : slices.take(news), of: part)
    }

    private func serve(_ changes: [ObjectCache.Change], of part: Part) async {
        let isFirst: Bool = listed.insert(part).inserted
        guard isListed else { return }
        var changed: Set<ServiceKey> = isFirst ? Set(services.all.map(\.serviceKey)) : []
        for change in changes {
            for object in change.objects {
                let key = part == .slice ? object.sliceOf : object.serviceKey
                if let key { changed.insert(key) }
            }
        }
        if isFirst || !changed.isEmpty { await serve(changed) }
        if isFirst, podNetwork == nil { await listenOnLoopback() }
    }

    private func serve(_ keys: Set<ServiceKey>) async {
        for key in keys.sorted() { await serve(key) }
        let changed: [ServiceKey: ServiceRecord?] = exchange(&untold, with: [:])
        let dns: JSON = services[ObjectKey(PublishedSettings.namespace, BuiltInService.dnsName)]?.json ?? .null
        await podNetwork?.serve(
            changed, healthCheckPorts: healthCheckPorts,
            dnsAlias: BuiltInService.isDNS(dns) ? IPv4Address(CoreV1.Service(dns).spec.clusterIP) : nil,
            isDNSAddressTaken: !dnsAddressOwners.isEmpty)
    }

    private func serve(_ key: ServiceKey) async {
        let service = services[ObjectKey(key.namespace, key.name)]
        let record = service.flatMap { self.record(of: $0) }
        let isProxied: Bool = service.map(isProxied) ?? true
        let hasSwitched: Bool = isProxied ? unproxied.remove(key) != nil : unproxied.insert(key).inserted
        healthCheckPorts[key] = isProxied ? service?.healthCheckPort : nil
        guard record != served[key] || hasSwitched else { return }
        served[key] = record
        dnsAddressOwners.remove(key)
        if record?.form == .virtual(settings.network.dnsAddress) { dnsAddressOwners.insert(key) }
        untold.updateValue(isProxied ? record : nil, forKey: key)
        await podNetwork?.names.set(record, for: key)
        let proxy: TrafficProxy? = podNetwork == nil ? proxy : nil
        do {
            guard let record else {
                zone?.remove(key)
                names?.change { $0.remove(key) }
                try await proxy?.remove(key).get()
                return
            }
            try zone?.replace(record)
            try names?.change { try $0.replace(record) }
            // Pods are given the API server's own address, so they do without this one.
            let isOptional: Bool = record.form == .virtual(settings.network.apiAddress)
            for problem in try await proxy?.update(record).get() ?? [] {
                log.log(
                    level: isOptional ? .debug : .warning, "cannot serve a port of a Service",
                    metadata: ["service": "\(key)", "reason": "\(problem)"])
            }
        } catch {
            log.warning(
                "cannot serve a Service", metadata: ["service": "\(key)", "reason": "\(error)"])
        }
    }

    private func isProxied(_ service: Resource) -> Bool {
        if gateway?.policy.isGateway(service) == true { return true }
        let proxy: String = service.labels[BuiltInService.proxyLabel].stringValue ?? BuiltInService.proxyName
        return proxy == BuiltInService.proxyName && !disabled.contains(.serviceProxy) && !BuiltInService.isDNS(service.json)
    }

    /// The service as it is to be served; nil while it has no address.
    private func record(of service: Resource) -> ServiceRecord? {
        guard var record = ServiceRecord(service: service, slices: slices, node: ownNode, nodeName: settings.nodeName)
        else { return nil }
        guard let gateway, gateway.policy.isGateway(service) else { return record }
        // No client may reach a replica past the gateway.
        record.exposure.terminating = []
        return gateway.redirect(record, of: service)
    }
}

extension Resource {
    /// As the proxy names a service.
    fileprivate var serviceKey: ServiceKey { ServiceKey(namespace: namespace, name: name) }

    fileprivate var healthCheckPort: UInt16? {
        let number: Int64 = json["spec"]["healthCheckNodePort"].integerValue ?? 0
        return number == 0 ? nil : UInt16(exactly: number)
    }

    /// The service to which a slice belongs.
    fileprivate var sliceOf: ServiceKey? {
        labels["kubernetes.io/service-name"].stringValue.map {
            ServiceKey(namespace: namespace, name: $0)
        }
    }
}

extension ObjectCache.Change {
    /// The object as it was and as it is, as far as there is one.
    fileprivate var objects: [Resource] {
        switch self {
        case .added(let object), .removed(let object): [object]
        case .changed(let old, let new): [old, new]
        case .stale: []
        }
    }
}
