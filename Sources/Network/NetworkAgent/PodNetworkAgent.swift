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
    private var services: NodeServices
    private var changes: [ServiceKey: ServiceRecord?] = [:]
    private var healthCheckPorts: [ServiceKey: UInt16] = [:]
    private var subnet: IPv4Range?
    private var isolation: PodIsolation?
    /// Rules written before that would lift the isolation that the last server left.
    private var knowsPolicies: Bool = false
    /// Routes written before that would lift the encryption.
    private var knowsRouting: Bool = false
    private var disabled: Set<BuiltInPart> = []
    private var balancerRanges: [String] = []
    private(set) var ipv6Addresses: [String] = []
    private let ipv6Relays: IPv6Relays
    private var dnsAdditions: JSON = .emptyObject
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
        services = NodeServices(settings: settings)
        host = PodNetworkHost(nodeDirectory: settings.nodeDirectory)
        rules = RuleInstaller(host: host, clockwork: clockwork)
        router = PeerRouter(host: host, clockwork: clockwork, log: log)
        self.proxy = proxy
        ipv6Relays = IPv6Relays(beside: proxy)
        names = DNSSupervisor(settings, clockwork: clockwork, log: log)
        self.clockwork = clockwork
        self.log = log
        (wakes, wake) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    var network: NodeNetwork? { prepared }

    var peers: [IPv4Range: IPv4Address] { disabled.contains(.podNetwork) ? [:] : routes.peers }

    var bridgeAddress: IPv4Address? { prepared?.gateway }

    /// - Parameter changed: nil for a Service that is gone.
    func serve(
        _ changed: [ServiceKey: ServiceRecord?], healthCheckPorts: [ServiceKey: UInt16],
        dnsAlias: IPv4Address?, isDNSAddressTaken: Bool
    ) {
        (services.dnsAlias, services.isDNSAddressTaken) = (dnsAlias, isDNSAddressTaken)
        for (key, record) in changed {
            let isShared: Bool =
                record.map {
                    EndpointMaps.suffice(for: $0)
                        && $0.form != .virtual(settings.network.apiAddress)
                } ?? true
            services.all[key] = isShared ? nil : record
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
                || table.behindNAT != services.behindNAT || hasMoved
        else {
            return
        }
        services.behindNAT = table.behindNAT
        (subnet, routes, reserved) = (table.subnet ?? subnet, table.routes, table.reserved)
        wake.yield()
    }

    func follow(routing: PodRouting?, _ published: PublishedSettings) {
        (disabled, dnsAdditions) = (published.disabled, published.dns ?? .emptyObject)
        balancerRanges = published.loadBalancerAddresses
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
        var own: [PathChecks.Path] = node.hasExternalProxy ? [.externalProxy] : []
        // The pods of a Service that has taken the DNS address report their own trouble.
        if !services.isDNSAddressTaken {
            own += disabled.contains(.dns) ? [.externalDNS] : [.dnsQuery, .serviceConnection]
        }
        if !node.hasExternalCNI { own += PathChecks.neighbours(of: node.subnet, among: peerNames) }
        let tunnelled: Set<IPv4Range> = await router.tunnelledNeighbours
        paths.send(own, from: node, tunnelled: tunnelled)
        for pause: Int64 in [20, 200, 1_000] {
            await clockwork.pause(milliseconds: pause)
            if pause == 1_000, !paths.collect() {
                for name in paths.silentPeers where await isDown(name) { paths.excuse(name) }
            }
            guard paths.collect() else { continue }
            // The interfaces may have got the right MTU.
            if !paths.mtuProblems.isEmpty { reroute() }
            return await router.problems(routes.routing, besides: paths.mtuProblems)
                + Self.leftovers(on: node)
        }
        (fingerprint, isCheckDue) = (nil, true)
        wake.yield()
        return await router.problems(
            routes.routing, besides: paths.problems(on: node, routes) + paths.mtuProblems)
            + Self.leftovers(on: node)
    }

    /// The device of an earlier CNI plugin may have the bridge's address, and its pods are then unreachable.
    private static func leftovers(on node: NodeNetwork) -> [String] {
        guard !node.hasExternalCNI else { return [] }
        let own: [String] = [NodeNetwork.bridge, NodeNetwork.tunnel, NodeNetwork.wireGuardPrefix]
        // If the devices cannot be listed, the next round tries again.
        return ((try? System.enumerateDevices()) ?? []).filter { device in
            !own.contains(where: device.name.hasPrefix)
                && IPv4Address(device.address?.ipAddress ?? "").map(node.cluster.pods.contains)
                    == true
        }.map {
            "the device \($0.name) has an address in the pod range \(node.cluster.pods). If it belongs to a CNI plugin, "
                + "add pod-network to spec.disable of ClusterSettings, or uninstall the plugin and reboot"
        }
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
                for warning in warnings
                where !ExternalCNI.isInUse(nodeDirectory: settings.nodeDirectory) {
                    report(warning)
                }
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
        (next.hasExternalCNI, next.hasExternalProxy) = (
            disabled.contains(.podNetwork), disabled.contains(.serviceProxy)
        )
        next.isEncrypted = routes.routing == .wireguard && !next.hasExternalCNI
        if next.hasExternalCNI { await router.forgetPeers() }
        let isNew: Bool = next != prepared || fingerprint == nil
        if isNew {
            // The tunnel starts from the node's address, and routes went with the old one.
            (routed, fingerprint) = (nil, nil)
            next.filtersBridge = try await runBlocking { [next] in try host.prepare(next) }
        }
        next.balancerRanges = balancerRanges.compactMap(IPv4Range.init(addressOrCIDR:))
        let node: NodeNetwork = next
        var isolation: PodIsolation? = node.hasExternalCNI ? nil : self.isolation
        if isolation != nil, !node.filtersBridge {
            report(
                "NetworkPolicies are not enforced between the pods of this node: load the kernel "
                    + "module br_netfilter and restart the node")
        }
        isolation?.gateways = Set(peers.keys.map { $0.address(at: 1) })
        let (services, servesDNS): (NodeServices, Bool) = (services, !disabled.contains(.dns))
        try await rules.install(
            RuleInstaller.Inputs(
                services: services.records(on: node, servesDNS: servesDNS), node: node,
                isolation: isolation,
                reserved: reserved), changes: exchange(&changes, with: [:]))
        do throws(HostFailure) {
            if servesDNS {
                try await names.publish(on: node.gateway, additions: dnsAdditions)
            } else {
                try await names.withdraw()
            }
        } catch {
            // Tried again at the next sync. A full disk must not stop the rest.
            report("cannot update the DNS server: \(error)")
        }
        // Only now may pods start: they find DNS and Services at once.
        if isNew {
            try await runBlocking {
                PodNetworkHost.raiseConntrackLimits()
                try host.publish(node)
            }
        }
        prepared = node
        await relay(services.relays(on: node))
        ipv6Addresses = IPv6Addresses.ofMachine(in: balancerRanges)
        // A relay's connections are the node's own, which no NetworkPolicy would stop.
        let relayed: [ServiceRecord] = self.isolation == nil ? services.ipv6Relays(on: node) : []
        for problem in await ipv6Relays.serve(relayed, at: ipv6Addresses.filter { $0 != "::1" }) {
            report(problem)
        }
        await serveHealthChecks(services.all, node)
        if routed != routes {
            // First, so that a call of `reroute` meanwhile is not lost.
            routed = routes
            if !node.hasExternalCNI {
                for warning in try await router.install(routes, from: node) { report(warning) }
            }
            fingerprint = await runBlocking { host.fingerprint(of: node) }
        }
    }

    private func serveHealthChecks(
        _ services: [ServiceKey: ServiceRecord], _ node: NodeNetwork
    ) async {
        var statuses: [UInt16: HealthCheckPorts.Status] = [:]
        for (key, port) in healthCheckPorts {
            let addresses: Set<IPv4Address> = Set(
                services[key]?.endpoints.filter(node.isLocal).map(\.address) ?? [])
            statuses[port] = HealthCheckPorts.Status(
                service: key, localEndpoints: addresses.count)
        }
        for problem in await healthChecks.serve(statuses) { report(problem) }
    }

    private func relay(_ wanted: [ServiceKey: ServiceRecord]) async {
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
