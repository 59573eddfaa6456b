package import APIClient
internal import Environment
internal import Gateway
internal import GatewayModel
internal import HostSystem
internal import Kinds
package import Logging
internal import Planning
internal import Reconciliation
internal import ResourceModel
package import ServiceModel
internal import ServiceRules
internal import Synchronization

/// The node's side of its gateway: keeps the process running while there is something to serve,
/// sends it the routes, and writes what it reports to the API.
package actor GatewayAgent {
    private static let publishMilliseconds: Int64 = 2_000
    private static let secretMilliseconds: Int64 = 5_000

    private let client: ObjectClient
    nonisolated let policy: any RoutePolicy
    private let node: String
    private let directory: String
    private let program: String
    private let clockwork: Clockwork
    private let log: Logger

    private(set) var caches: [GroupVersionKind: ObjectCache] = [:]
    private var bridge: String?
    private var trustedProxies: IngressSources?
    private var networkPolicies: NetworkPolicies = NetworkPolicies()
    private(set) var configuration: GatewayConfiguration
    private var control: GatewayControl?
    private var status: GatewayStatus?
    private var children: [Int32] = []
    /// The child that has not been connected to yet.
    private var starting: Int32?
    private var lastHeard: ContinuousClock.Instant = .now
    private nonisolated let probes: Wakeups = Wakeups()
    private var published: [String: (report: RouteReport, next: MonotonicInstant)] = [:]
    private var hosts = HostReports()
    private var ipv6Addresses: [String] = []
    /// The listeners on the bridge. Those of the last run count from the start, so that the rules
    /// of a restarted server lead to the gateway without a gap.
    private let fronts: Mutex<[GatewayListener.Target: GatewayListener]>
    private let secrets: IngressSecretFiles
    private var secretFiles: [IngressSecret: IngressSecretFiles.Entry] = [:]
    private var secretsDue: MonotonicInstant?
    private var problems: Set<IngressRules.Problem> = []
    private var toldProblems: Set<IngressRules.Problem> = []
    private let recorder: EventRecorder
    private let changes: Wakeups = Wakeups()
    private let reports: Wakeups = Wakeups()

    private static let watched: [GroupVersionKind] = [
        .service, .endpointSlice, IngressContract.ingress, IngressContract.ingressClass,
    ]

    /// - Parameter program: the executable that becomes the gateway.
    package init(
        _ transport: any APITransport, node: String, directory: String, program: String,
        policy: any RoutePolicy, clockwork: Clockwork, log: Logger
    ) {
        self.policy = policy
        let client: ObjectClient = ObjectClient(transport, manager: "keelson-gateway")
        self.client = client
        (self.node, self.directory, self.program) = (node, directory, program)
        (self.clockwork, self.log) = (clockwork, log)
        let stored: GatewayConfiguration =
            GatewayControl.storedConfiguration(in: directory) ?? GatewayConfiguration()
        configuration = stored
        trustedProxies = stored.trustedProxies
        fronts = Mutex(Self.fronts(of: stored))
        secrets = IngressSecretFiles(client: client, directory: directory + "/certificates")
        recorder = EventRecorder(client: client, instance: node, clockwork: clockwork, log: log)
    }

    private static func fronts(of configuration: GatewayConfiguration)
        -> [GatewayListener.Target: GatewayListener]
    {
        let listeners: [GatewayListener] = configuration.listeners.filter {
            !$0.address.hasPrefix("127.") && !$0.address.contains(":")
        }
        return Dictionary(listeners.map { ($0.target, $0) }) { first, _ in first }
    }

    /// Runs until the task is cancelled; the gateway goes on after that.
    package func run(beside services: ServiceAgent) async {
        await withDiscardingTaskGroup { group in
            for kind in Self.watched {
                let informer: Informer = Informer(client, kind, clockwork: clockwork, log: log)
                group.addTask { await informer.run { await self.learn($0, of: kind, services) } }
            }
            group.addTask { await self.stayConnected() }
            group.addTask { await Supervisor.run(Supervised(agent: self), log: self.log) }
            group.addTask { for await _ in self.reports.stream { await self.publish() } }
            while !Task.isCancelled {
                await clockwork.tick(milliseconds: 1_000)
                await tick(services)
            }
        }
    }

    /// Makes a Service lead to the gateway. On loopback the gateway listens on the
    /// Service's own address, which the proxy leaves free when there are no endpoints.
    nonisolated func redirect(_ record: ServiceRecord, of service: Resource) -> ServiceRecord {
        guard policy.isGateway(service) else { return record }
        var record: ServiceRecord = record
        (record.endpoints, record.shares) = ([], [:])
        for port in record.ports where !GatewayRoutes.isOnLoopback(service) {
            let target: GatewayListener.Target = policy.target(of: service, port: port.name)
            guard port.protocol == .tcp, let front = fronts.withLock({ $0[target] }),
                let address = IPv4Address(front.address)
            else { continue }
            if record.endpoints.isEmpty { record.endpoints = [Endpoint(address: address)] }
            record.endpoints[0].ports[port.name] = UInt16(clamping: front.port)
        }
        return record
    }

    /// Waits until the gateway has no requests at an address and sends it no more.
    package func drain(_ address: String, atMostMilliseconds: Int64) async {
        let deadline: MonotonicInstant = clockwork.monotonic().adding(
            milliseconds: atMostMilliseconds)
        while isInUse(address), clockwork.monotonic() < deadline, !Task.isCancelled {
            await clockwork.pause(milliseconds: 20)
        }
    }

    /// Whether an address is a replica, ready or not, of a route that every node's gateway has.
    package func isReplica(_ address: String) -> Bool {
        caches[.endpointSlice]?.all { slice in
            let service: String = slice.labels["kubernetes.io/service-name"].stringValue ?? ""
            return configuration.routes["\(slice.namespace)/\(service)"].map {
                $0.policy != .emptyObject
            } == true
                && DiscoveryV1.EndpointSlice(slice.json).endpoints.contains {
                    $0.addresses.first == address
                }
        }.isEmpty == false
    }

    private func isInUse(_ address: String) -> Bool {
        status?.addressesInUse.contains(address) == true
            || configuration.routes.values.contains {
                $0.replicas.contains { $0.address == address }
            }
    }

    // MARK: Routes

    private var isListed: Bool { caches.count == Self.watched.count }

    private func learn(_ news: Informer.News, of kind: GroupVersionKind, _ services: ServiceAgent)
        async
    {
        let isFirst: Bool = caches[kind] == nil
        let changed: [ObjectCache.Change] = caches[kind, default: ObjectCache()].take(news)
        for change in changed where kind == IngressContract.ingress { hosts.note(change) }
        if isFirst || changed.contains(where: matters) { await refresh(services) }
    }

    func enforce(_ policies: NetworkPolicies, beside services: ServiceAgent) async {
        networkPolicies = policies
        if !configuration.listeners.isEmpty { await refresh(services) }
    }

    /// Sets the front proxies whose `X-Forwarded-` headers the Ingress believes.
    package func trust(proxies: [IPv4Range], beside services: ServiceAgent) async {
        let ranges: [ClosedRange<UInt32>] = proxies.map { $0.first.bits...$0.last.bits }
        let new: IngressSources? =
            ranges.isEmpty ? nil : IngressSources(allowed: ranges, denied: [])
        guard new != trustedProxies else { return }
        trustedProxies = new
        await refresh(services)
    }

    /// Most Services and EndpointSlices have nothing to do with the gateway.
    private func matters(_ change: ObjectCache.Change) -> Bool {
        let object: Resource
        switch change {
        case .added(let one), .removed(let one), .changed(_, let one): object = one
        case .stale: return false
        }
        guard object.kind == .endpointSlice else {
            return object.kind != .service || policy.isGateway(object)
                || !configuration.listeners.isEmpty
        }
        let service: String = object.labels["kubernetes.io/service-name"].stringValue ?? ""
        return configuration.routes["\(object.namespace)/\(service)"] != nil
            || configuration.routes.values.contains {
                $0.namespace == object.namespace && policy.callee(of: $0)?.service == service
            }
    }

    private func tick(_ services: ServiceAgent) async {
        reports.send()
        let address: String? = await services.bridgeAddress?.description
        let isRenewed: Bool = await renewSecrets()
        let others: [String: ClosedRange<UInt32>] = await Self.gateways(of: services.otherSubnets)
        let hasNewPeers: Bool = configuration.peers.map { $0.others != others } ?? false
        let hasTakenPort: Bool = configuration.listeners.contains {
            !$0.address.contains(":") && status?.problems[$0.place] != nil
        }
        let hasNewAddresses: Bool = await services.ipv6Addresses != ipv6Addresses
        if address != bridge || hasTakenPort || isRenewed || hasNewPeers || hasNewAddresses {
            await refresh(services)
        }
        await tellProblems()
    }

    private static func gateways(of subnets: [IPv4Range]) -> [String: ClosedRange<UInt32>] {
        subnets.reduce(into: [:]) { $0["\($1.address(at: 1))"] = $1.first.bits...$1.last.bits }
    }

    // MARK: Ingress

    private var ingresses: [Resource] {
        let classes: ObjectCache = caches[IngressContract.ingressClass] ?? ObjectCache()
        return caches[IngressContract.ingress]?.all { IngressContract.isOurs($0, classes: classes) }
            ?? []
    }

    /// - Returns: whether any has changed.
    private func renewSecrets() async -> Bool {
        guard isListed, secretsDue.map({ $0 <= clockwork.monotonic() }) ?? true else {
            return false
        }
        secretsDue = clockwork.monotonic().adding(milliseconds: Self.secretMilliseconds)
        let wanted: Set<IngressSecret> = IngressSecretFiles.secrets(of: ingresses)
        secretFiles = secretFiles.filter { wanted.contains($0.key) }
        // Nothing is on its way to the disk while all are known.
        if secretFiles.count == wanted.count {
            let known: [String] = secretFiles.values.compactMap {
                if case .file(let path) = $0 { path } else { nil }
            }
            let served: [String: String] = configuration.ingress?.certificates ?? [:]
            secrets.removeFiles(
                except: Set(known).union(served.values).union(
                    (configuration.ingress?.secretFiles ?? [:]).values))
        }
        var hasChanged: Bool = false
        for key in wanted {
            guard let entry = await secrets.fetch(key), entry != secretFiles[key] else { continue }
            secretFiles[key] = entry
            hasChanged = true
        }
        return hasChanged
    }

    /// At a tick, not at once: a manifest's Service and Secret may follow its Ingress.
    private func tellProblems() async {
        let new: Set<IngressRules.Problem> = problems.subtracting(toldProblems)
        toldProblems = problems
        for problem in new {
            await recorder.tell(
                EventNote(
                    about: problem.ingress, uid: problem.uid, type: .warning,
                    reason: problem.reason, message: problem.message, component: "keelson-gateway"))
        }
    }

    // MARK: The configuration

    package func refresh(_ services: ServiceAgent) async {
        for key in IngressSecretFiles.secrets(of: ingresses) where secretFiles[key] == nil {
            if let entry = await secrets.fetch(key) { secretFiles[key] = entry }
        }
        let subnets: [IPv4Range] = await services.otherSubnets
        let network: NodeNetwork? = await services.nodeNetwork
        bridge = network?.gateway.description
        ipv6Addresses = await services.ipv6Addresses
        guard isListed, let all = caches[.service], let slices = caches[.endpointSlice] else {
            return
        }
        let served: [Resource] = all.all(where: policy.isGateway)
        // Until the pod network is up, a running gateway keeps the listeners that it has.
        guard
            bridge != nil
                || served.allSatisfy(GatewayRoutes.isOnLoopback)
        else { return }
        var routes: GatewayRoutes = GatewayRoutes(
            policy: policy, slices: slices, bridge: bridge, previous: configuration,
            taken: Set((status?.problems ?? [:]).keys))
        for service in served { routes.listen(for: service) }
        if let entry = served.first(where: { $0.key == IngressContract.service }) {
            routes.listen(for: entry, onIPv6: ipv6Addresses)
        }
        let ours: [Resource] = ingresses
        let rules: IngressRules = IngressRules(
            ours, services: all, secretFiles: secretFiles, routes: &routes)
        problems = rules.problems
        if !ours.isEmpty { routes.configuration.ingress = rules.table }
        // Until a Secret can be read, its hosts keep the certificate that they have.
        if IngressSecretFiles.secrets(of: ours).contains(where: { secretFiles[$0] == nil }) {
            let old: [String: String] = configuration.ingress?.certificates ?? [:]
            routes.configuration.ingress?.certificates.merge(old) { new, _ in new }
        }
        if all[IngressContract.service]?.annotation("keelson.dev/access-log") == "true" {
            routes.configuration.logsRequests = true
        }
        routes.configuration.trustedProxies = trustedProxies
        routes.addCallees(among: all, on: node)
        if let network, !served.isEmpty {
            routes.configuration.peers = PeerNetwork(
                address: "\(network.gateway)", others: Self.gateways(of: subnets))
            routes.configuration.clients = networkPolicies.clientPolicy(
                for: Array(routes.configuration.routes.values), on: node, network: network)
        }
        if routes.configuration != configuration {
            configuration = routes.configuration
            control?.send(.apply(configuration))
        }
        changes.send()
        await services.policies?.route(to: configuration.replicaNamespaces(slices: slices))
        let new: [GatewayListener.Target: GatewayListener] = Self.fronts(of: configuration)
        guard fronts.withLock({ exchange(&$0, with: new) }) != new else { return }
        for service in served {
            await services.refresh(ServiceKey(namespace: service.namespace, name: service.name))
        }
    }

    // MARK: The process

    private struct Supervised: SupervisedProcess {
        let agent: GatewayAgent
        let name: String = "the gateway"
        let probeTimeout: Duration = .seconds(20)

        var probeRequests: Wakeups { agent.probes }

        func probe() async -> ProcessHealth { await agent.health() }
        func start() async throws { try await agent.start() }
        func kill() async { await agent.kill() }
    }

    private func health() -> ProcessHealth {
        children.removeAll(where: GatewayProcess.hasEnded)
        let hasFailed: Bool = starting.map { !children.contains($0) } ?? false
        if hasFailed { starting = nil }
        if configuration.listeners.isEmpty { return .unneeded }
        // A gateway reports at least every five seconds.
        if control != nil { return lastHeard.duration(to: .now) < .seconds(7) ? .fine : .silent }
        guard starting == nil, GatewayProcess.holder(directory: directory) == nil else {
            return .silent
        }
        return .absent(hasFailed ? GatewayProcess.lastWords(directory: directory) : nil)
    }

    private func start() throws {
        let child: Int32 = try GatewayProcess.start(
            program: program, verb: ReleasedNames.gatewayVerb, directory: directory)
        children.append(child)
        starting = child
    }

    private func kill() { GatewayProcess.stop(directory: directory, or: starting) }

    private func stayConnected() async {
        for await _ in changes.stream {
            repeat {
                if let connected = try? await GatewayControl(directory: directory) {
                    await follow(connected)
                } else if !configuration.listeners.isEmpty {
                    probes.send()
                    await clockwork.pause(milliseconds: 20)
                }
            } while !configuration.listeners.isEmpty && !Task.isCancelled
        }
    }

    private func follow(_ connected: GatewayControl) async {
        (control, starting) = (connected, nil)
        connected.send(.apply(configuration))
        for await new in connected.statuses {
            for (place, problem) in new.problems where status?.problems[place] == nil {
                log.warning(
                    "the gateway cannot listen",
                    metadata: ["address": "\(place)", "reason": "\(problem)"])
            }
            (status, lastHeard) = (new, .now)
            reports.send()
            if new.build != GatewayControl.build { connected.send(.retire) }
            // A gateway with nothing to serve exits when its agent hangs up.
            if configuration.listeners.isEmpty, new.addressesInUse.isEmpty { break }
        }
        connected.close()
        (control, status) = (nil, nil)
    }

    // MARK: Reports

    private func publish() async {
        let due: [(service: Resource, report: TrafficReport)] =
            status.map {
                hosts.due(
                    failing: $0.failingHosts ?? [], working: $0.workingHosts ?? [:],
                    routes: configuration.routes, services: caches[.service] ?? ObjectCache())
            } ?? []
        for (service, report) in due {
            do throws(APIFailure) {
                try await write(report.lease(of: service, on: node))
                hosts.noteWritten(report, of: service)
            } catch {
                // The report stays due, and is tried again every second.
                guard !Task.isCancelled, hosts.shouldLogFailure(at: clockwork.wall()) else {
                    continue
                }
                log.warning(
                    "failed to report an Ingress backend",
                    metadata: ["service": "\(service.key)", "reason": "\(error.message)"])
            }
        }
        published = published.filter { configuration.routes[$0.key] != nil }
        for (key, report) in status?.routes ?? [:] {
            let before: RouteReport = published[key]?.report ?? RouteReport()
            let isUrgent: Bool = policy.isUrgent(report, after: before)
            let isDue: Bool = published[key].map { $0.next <= clockwork.monotonic() } ?? true
            guard report != before, isUrgent || isDue, let route = configuration.routes[key],
                route.policy != .emptyObject,
                let service = caches[.service]?[ObjectKey(route.namespace, route.name)],
                let lease = policy.lease(
                    report, of: service, on: node, at: clockwork.wall())
            else { continue }
            do throws(APIFailure) {
                try await write(Resource(lease))
                published[key] = (
                    report, clockwork.monotonic().adding(milliseconds: Self.publishMilliseconds)
                )
            } catch {
                guard !Task.isCancelled else { return }
                log.warning(
                    "failed to report traffic",
                    metadata: ["service": "\(key)", "reason": "\(error.message)"])
            }
        }
    }

    private func write(_ lease: Resource) async throws(APIFailure) {
        do throws(APIFailure) {
            _ = try await client.patch(
                ObjectClient.Address(.leaseResource, namespace: lease.namespace, name: lease.name),
                lease.json)
        } catch  where error.reason == .notFound {
            _ = try await client.create(
                lease.json, at: ObjectClient.Address(.leaseResource, namespace: lease.namespace))
        }
    }
}
