internal import Environment
internal import HostNetwork
internal import HostSystem
internal import Kinds
internal import Logging
internal import NIOCore
internal import Planning
internal import Reconciliation
internal import ResourceModel
internal import ServiceModel
internal import ServiceProxy
internal import ServiceRules

/// Keeps the machine's bridge, routes and nftables rules as the Nodes and Services want them.
/// All of it stays in the kernel when the server stops, and is left alone until the next server
/// has listed the cluster's state.
actor PodNetworkAgent {
    private static let retryMilliseconds: Int64 = 1_000
    private static let checkMilliseconds: Int64 = 10_000
    /// Time for other nodes to remove an endpoint too, and for handshakes under way to finish.
    private static let settleMilliseconds: Int64 = 1_000

    private let settings: ServiceAgentSettings
    private let host: PodNetworkHost
    private let proxy: TrafficProxy
    let names: DNSSupervisor
    private let healthChecks: HealthCheckPorts = HealthCheckPorts()
    private let clockwork: Clockwork
    private let log: Logger
    private let wakes: AsyncStream<Void>
    private let wake: AsyncStream<Void>.Continuation

    private let rules: RuleInstaller
    /// Whether Services and EndpointSlices have been listed.
    private var knowsServices: Bool = false
    /// Those that need chains of their own. Of the others, only the changes since the last sync.
    private var services: [ServiceKey: ServiceRecord] = [:]
    private var changes: [ServiceKey: ServiceRecord?] = [:]
    private var healthCheckPorts: [ServiceKey: UInt16] = [:]
    private var subnet: IPv4Range?
    private var isolation: PodIsolation?
    /// Rules written before that would lift the isolation that the last server left.
    private var knowsPolicies: Bool = false
    /// Routes written before that would lift the encryption.
    private var knowsRouting: Bool = false
    private let router: PeerRouter
    private var routes = PeerRouter.Inputs()
    private var reserved: [IPv4Address: ReservedPorts] = [:]

    /// What the machine has been given; nil where that is unknown.
    private var prepared: NodeNetwork?
    private var routed: PeerRouter.Inputs?
    private var relays: [ServiceKey: ServiceRecord] = [:]
    private var isCheckDue: Bool = false
    /// Of the machine after the last sync that changed it; nil if it is to be set up again.
    private var fingerprint: [String]?
    private var failure: (since: MonotonicInstant, reason: String)?
    private var paths: PathChecks = PathChecks()
    /// The names of the other nodes that are ready.
    private var peerNames: [IPv4Range: String] = [:]
    private var reported: Set<String> = []

    init(
        _ settings: ServiceAgentSettings, proxy: TrafficProxy, clockwork: Clockwork, log: Logger
    ) {
        self.settings = settings
        host = PodNetworkHost(nodeDirectory: settings.nodeDirectory)
        rules = RuleInstaller(host: host, clockwork: clockwork)
        router = PeerRouter(host: host, clockwork: clockwork, log: log)
        self.proxy = proxy
        names = DNSSupervisor(settings, clockwork: clockwork, log: log)
        self.clockwork = clockwork
        self.log = log
        (wakes, wake) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    var network: NodeNetwork? { prepared }

    var peers: [IPv4Range: IPv4Address] { routes.peers }

    var bridgeAddress: IPv4Address? { prepared?.gateway }

    /// - Parameter changed: nil for a Service that is gone.
    func serve(_ changed: [ServiceKey: ServiceRecord?], healthCheckPorts: [ServiceKey: UInt16]) {
        let own: [ServiceRecord.Form] = [
            .virtual(settings.network.apiAddress), .virtual(settings.network.dnsAddress),
        ]
        for (key, record) in changed {
            let isShared: Bool =
                record.map { EndpointMaps.suffice(for: $0) && !own.contains($0.form) } ?? true
            services[key] = isShared ? nil : record
            changes.updateValue(isShared ? record : nil, forKey: key)
        }
        knowsServices = true
        self.healthCheckPorts = healthCheckPorts
        wake.yield()
    }

    /// - Parameter isolation: nil while the cluster has no NetworkPolicy.
    func enforce(_ isolation: PodIsolation?) {
        guard !knowsPolicies || isolation != self.isolation else { return }
        (self.isolation, knowsPolicies) = (isolation, true)
        wake.yield()
    }

    func follow(nodes: [Resource]) {
        let table = NodeTable(nodes, settings, after: routes)
        peerNames = table.peerNames
        for warning in table.warnings { report(warning) }
        // While its Node is deleted and registered again, the node keeps serving its pods.
        let hasMoved: Bool = prepared.map { $0.address != settings.nodeAddress() } ?? false
        guard
            table.subnet ?? subnet != subnet || table.routes != routes || table.reserved != reserved
                || hasMoved
        else {
            return
        }
        (subnet, routes, reserved) = (table.subnet ?? subnet, table.routes, table.reserved)
        wake.yield()
    }

    func follow(routing: PodRouting?) {
        (routes.routing, knowsRouting) = (routing, true)
        wake.yield()
    }

    private func reroute() {
        routed = nil
        wake.yield()
    }

    /// Runs until the task is cancelled. Changes that arrive during a sync go into the next one.
    func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await self.watchMachine() }
            group.addTask { await self.names.run() }
            group.addTask { await self.router.run { await self.reroute() } }
            for await _ in wakes {
                do {
                    try await sync()
                    failure = nil
                } catch {
                    routed = nil
                    failure = failure ?? (clockwork.monotonic(), "\(error)")
                    report("cannot set up the pod network: \(error)")
                    await clockwork.pause(milliseconds: Self.retryMilliseconds)
                    wake.yield()
                }
            }
        }
        _ = await healthChecks.serve([:])
    }

    /// Waits until no rule leads to an endpoint and its connections have ended.
    func drain(_ address: IPv4Address, until deadline: MonotonicInstant) async {
        func hasTime() -> Bool { clockwork.monotonic() < deadline && !Task.isCancelled }
        while await rules.leads(to: address), hasTime() {
            await clockwork.pause(milliseconds: 10)
        }
        guard let left = await rules.retired[address] else { return }
        await clockwork.wait(min(deadline, left.adding(milliseconds: Self.settleMilliseconds)))
        while hasTime(),
            await runBlocking({ [host] in host.hasConnections(to: address) })
        {
            await clockwork.pause(milliseconds: 500)
        }
    }

    /// Waits until no other node has a connection to a pod of this one.
    func drainOtherNodes(_ address: IPv4Address, until deadline: MonotonicInstant) async {
        guard !peers.isEmpty else { return }
        // They learn at about the same time as this node that the pod ends.
        await clockwork.wait(
            min(deadline, clockwork.monotonic().adding(milliseconds: Self.settleMilliseconds)))
        while clockwork.monotonic() < deadline, !Task.isCancelled,
            await runBlocking({ [host] in
                host.hasConnections(to: address, isDirect: true)
            })
        {
            await clockwork.pause(milliseconds: 250)
        }
    }

    /// Tries DNS, a Service and other nodes. A path that fails has the machine set up again.
    /// - Returns: what keeps failing, each with its remedy.
    func checkPaths(isDown: @Sendable (_ node: String) async -> Bool) async -> [String] {
        if let failure, failure.since.adding(milliseconds: 20_000) < clockwork.monotonic() {
            return ["the pod network cannot be set up: \(failure.reason). Run: keelson doctor"]
        }
        guard let node = prepared else { return [] }
        // The pods of a Service that has taken the DNS address report their own trouble.
        let hasOwnDNS: Bool = !services.values.contains {
            $0.form == .virtual(node.cluster.dnsAddress)
        }
        let tunnelled: Set<IPv4Range> = await router.tunnelledNeighbours
        paths.send(
            (hasOwnDNS ? [.dnsQuery, .serviceConnection] : [])
                + PathChecks.neighbours(of: node.subnet, among: peerNames), from: node,
            tunnelled: tunnelled)
        for pause: Int64 in [20, 200, 1_000] {
            await clockwork.pause(milliseconds: pause)
            if pause == 1_000, !paths.collect() {
                for name in paths.silentPeers where await isDown(name) { paths.excuse(name) }
            }
            guard paths.collect() else { continue }
            // The interfaces may have got the right MTU.
            if !paths.mtuProblems.isEmpty { reroute() }
            return await router.problems(routes.routing, besides: paths.mtuProblems)
        }
        (fingerprint, isCheckDue) = (nil, true)
        wake.yield()
        return await router.problems(
            routes.routing, besides: paths.problems(on: node, routes) + paths.mtuProblems)
    }

    /// Other software changes rules and routes too: a firewall reload flushes all tables.
    private func watchMachine() async {
        let network: ClusterNetwork = settings.network
        var round: Int = 0
        while !Task.isCancelled {
            if round % 6 == 0 {
                let warnings: [String] = await runBlocking {
                    PodNetworkHost.warnings(for: network)
                }
                for warning in warnings { report(warning) }
                // The kernel drops routes when their link goes down.
                routed = nil
            }
            round += 1
            await clockwork.pause(milliseconds: Self.checkMilliseconds)
            isCheckDue = true
            wake.yield()
        }
    }

    private func sync() async throws {
        guard let subnet, knowsServices, knowsPolicies, knowsRouting else { return }
        let host: PodNetworkHost = host
        if exchange(&isCheckDue, with: false) || routed != routes {
            if try await rules.findsRulesRemoved() {
                log.warning("the nftables rules were removed by another program; restoring them")
                fingerprint = nil
            }
            if let prepared, let known = fingerprint,
                await runBlocking({ host.fingerprint(of: prepared) }) != known
            {
                log.warning(
                    "another program changed the pod network's routes or sysctls; restoring them")
                fingerprint = nil
            }
        }
        let address: IPv4Address = settings.nodeAddress()
        var next: NodeNetwork =
            prepared ?? NodeNetwork(cluster: settings.network, subnet: subnet, address: address)
        (next.subnet, next.address) = (subnet, address)
        next.isEncrypted = routes.routing == .wireguard
        let isNew: Bool = next != prepared || fingerprint == nil
        if isNew {
            // The tunnel starts from the node's address, and routes went with the old one.
            (routed, fingerprint) = (nil, nil)
            next.filtersBridge = try await runBlocking { [next] in try host.prepare(next) }
        }
        let node: NodeNetwork = next
        if self.isolation != nil, !node.filtersBridge {
            report(
                "NetworkPolicies are not enforced between the pods of this node: load the kernel "
                    + "module br_netfilter and restart the node")
        }
        var isolation: PodIsolation? = self.isolation
        isolation?.gateways = Set(peers.keys.map { $0.address(at: 1) })
        let services: [ServiceKey: ServiceRecord] = services
        try await rules.install(
            RuleInstaller.Inputs(
                services: records(services, node), node: node, isolation: isolation,
                reserved: reserved), changes: exchange(&changes, with: [:]))
        do throws(HostFailure) {
            try await names.publish(on: node.gateway)
        } catch {
            // Tried again at the next sync. A full disk must not stop the rest.
            report("cannot update the DNS server: \(error)")
        }
        // Only now may pods start: they find DNS and Services at once.
        if isNew { try await runBlocking { try host.publish(node) } }
        prepared = node
        await relay(services, node)
        await serveHealthChecks(services, node)
        if routed != routes {
            // First, so that a call of `reroute` meanwhile is not lost.
            routed = routes
            for warning in try await router.install(routes, from: node) { report(warning) }
            fingerprint = await runBlocking { host.fingerprint(of: node) }
        }
    }

    /// The Services, with the API and DNS addresses led to this machine's own servers.
    private func records(
        _ services: [ServiceKey: ServiceRecord], _ node: NodeNetwork
    ) -> [ServiceRecord] {
        let network: ClusterNetwork = settings.network
        let isOnBridge: Bool = settings.apiHost.isLoopback || settings.apiHost.bits == 0
        let api: Endpoint = Endpoint(
            address: isOnBridge ? node.gateway : settings.apiHost, ports: ["": settings.apiPort])
        var records: [ServiceRecord] = [
            ServiceRecord(
                namespace: "", name: "api", form: .virtual(network.apiAddress),
                ports: [ServicePort(number: 443)], endpoints: [api])
        ]
        if !settings.hasAPIServer { records = [] }
        records += services.values
            .filter { !settings.hasAPIServer || $0.form != .virtual(network.apiAddress) }
            .sorted { $0.key < $1.key }
        // A Service that has taken the DNS address replaces the built-in server.
        guard !records.contains(where: { $0.form == .virtual(network.dnsAddress) }) else {
            return records
        }
        return records + [
            ServiceRecord(
                namespace: "", name: "dns", form: .virtual(network.dnsAddress),
                ports: [ServicePort(number: 53), ServicePort(protocol: .udp, number: 53)],
                endpoints: [Endpoint(address: node.gateway, ports: ["": DNSSupervisor.port])])
        ]
    }

    private func serveHealthChecks(
        _ services: [ServiceKey: ServiceRecord], _ node: NodeNetwork
    ) async {
        var statuses: [UInt16: HealthCheckPorts.Status] = [:]
        for (key, port) in healthCheckPorts {
            let addresses: Set<IPv4Address> = Set(services[key]?.endpoints.map(\.address) ?? [])
            statuses[port] = HealthCheckPorts.Status(
                service: key, localEndpoints: addresses.count { node.isLocal($0) })
        }
        for problem in await healthChecks.serve(statuses) { report(problem) }
    }

    /// The kernel does not translate from or to 127.0.0.1 unless `route_localnet` opens the
    /// machine's loopback ports to its neighbours. So the proxy carries those two cases: pods to an
    /// API server on localhost, and localhost to node ports.
    private func relay(_ services: [ServiceKey: ServiceRecord], _ node: NodeNetwork) async {
        var wanted: [ServiceKey: ServiceRecord] = [:]
        if settings.apiHost.isLoopback {
            let record: ServiceRecord = ServiceRecord(
                namespace: "", name: "api", form: .virtual(node.gateway),
                ports: [ServicePort(number: settings.apiPort)],
                endpoints: [Endpoint(address: settings.apiHost, ports: ["": settings.apiPort])])
            wanted[record.key] = record
        }
        for service in services.values where !service.exposure.nodePorts.isEmpty {
            guard case .virtual(let address) = service.form, !service.endpoints.isEmpty else {
                continue
            }
            var record: ServiceRecord = ServiceRecord(
                namespace: service.namespace, name: service.name, form: .virtual(.localhost),
                endpoints: [Endpoint(address: address)])
            for port in service.ports where port.protocol == .tcp {
                guard let nodePort = service.exposure.nodePorts[port.name] else { continue }
                record.ports.append(ServicePort(name: port.name, number: nodePort))
                record.endpoints[0].ports[port.name] = port.number
            }
            wanted[record.key] = record
        }
        // The proxy's futures fail only when its event loop has shut down.
        for key in relays.keys where wanted[key] == nil { try? await proxy.remove(key).get() }
        for (key, record) in wanted where relays[key] != record {
            for problem in (try? await proxy.update(record).get()) ?? [] {
                report("cannot serve a port of \(key) in user space: \(problem)")
            }
        }
        relays = wanted
    }

    /// Logs each problem once, however often it is met.
    private func report(_ problem: String) {
        if reported.count > 1_000 { reported = [] }
        if !Task.isCancelled, reported.insert(problem).inserted { log.warning("\(problem)") }
    }
}
