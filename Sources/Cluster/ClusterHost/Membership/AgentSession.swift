internal import APIServer
internal import Certificates
internal import ClusterRecords
internal import FoundationEssentials
internal import HostSystem
internal import Joining
internal import Logging
internal import Messages
internal import ResourceModel
internal import ServiceModel
internal import Streaming

/// An agent's membership: its credentials and the servers that it knows, kept in `agent.json`
/// (docs/internals/formats/registry.md) so that it starts while servers are down.
actor AgentSession {
    /// Why the machine must stop its pods.
    enum Dismissal: Sendable {
        case removed
        /// Another machine is this node.
        case duplicate
    }

    private static let rejoinInterval: Duration = .seconds(15)
    static let checkInInterval: Duration = .seconds(10)
    private static let joinAdvice: String = "run the command that keelson token create prints"

    nonisolated let gate: NodeGate
    nonisolated let transport: FailoverTransport
    let options: AgentSettings
    let log: Logger
    var state: StoredV1.AgentState
    /// Where logs and exec are served.
    private(set) var way = KeelsonV1.CheckIn()
    /// The cluster CA's certificate for that address; empty until a server has issued one.
    private var servingCertificate: String = ""
    /// By `client` and `server`, in seconds since 1970.
    private(set) var certificateExpiries = KeelsonV1.Credentials()
    /// Whether the servers cannot reach that address.
    private(set) var needsTunnel: Bool = false
    /// By server URL, since when and why no tunnel can be opened.
    var tunnelFailures: [String: (since: ContinuousClock.Instant, reason: String)] = [:]
    /// What the last check-in was told.
    private var upgradeOrder: KeelsonV1.UpgradeOrder?
    var dismissal: Dismissal?
    var claim: NodeClaim
    /// While the servers take another machine for this node.
    var challenge: Challenge?
    let began: ContinuousClock.Instant = .now
    private var nextRejoin: ContinuousClock.Instant = .now

    /// Joins the cluster, unless the data directory has a certificate for it. One whose certificate is
    /// of no use, and that cannot join, still runs the pods that it has.
    static func open(_ options: AgentSettings, _ log: Logger) async throws -> AgentSession {
        let state: StoredV1.AgentState =
            try state(in: options.dataDirectory)
            ?? StoredV1.AgentState(version: 1, secret: JoinToken.randomHex(64))
        let certificate: AgentStartup.Certificate =
            state.certificate.map {
                CertificateAuthority.expiry(of: $0) <= now ? .expired : .valid
            } ?? .missing
        // A token from before or after a rotation is for the same cluster.
        let known: [String] = [
            state.authority,
            authorities(in: state).split(separator: "\n\n").first.map {
                $0.hasSuffix("\n") ? String($0) : $0 + "\n"
            } ?? "",
        ]
        let startup = AgentStartup(
            certificate,
            isTokenOfKnownCA: options.join.flatMap {
                $0.tokenID == nil ? nil : known.contains(where: $0.pins)
            })
        guard startup != .refuse else {
            throw LifecycleError("this machine is not in a cluster: \(joinAdvice)")
        }
        if let join = options.join, startup != .resume {
            do {
                return AgentSession(try await enroll(state, join, options, log), options, log)
            } catch let error as JoinError where startup == .joinOrResume {
                log.warning("cannot join again", metadata: ["reason": "\(error)"])
            }
        }
        guard state.node == options.machine.nodeName else {
            throw LifecycleError(
                "\(options.dataDirectory) belongs to another node: start with --node-name "
                    + (state.node ?? ""))
        }
        if certificate == .expired {
            log.warning(
                "the node's certificate has expired",
                metadata: ["hint": "check this machine's clock; if it is right, \(joinAdvice)"])
        }
        let session: AgentSession = AgentSession(state, options, log)
        if let url = options.join?.url, url != state.joinURL {
            await session.redirect(to: url)
        }
        // A join can change the cache's key, so it is better done before the node agent starts.
        if await session.hasNewToken { try? await session.checkInOrRejoin(KeelsonV1.CheckIn()) }
        return session
    }

    private static func enroll(
        _ old: StoredV1.AgentState, _ join: JoinClient, _ options: AgentSettings, _ log: Logger
    ) async throws -> StoredV1.AgentState {
        let (path, name): (String, String) = (
            options.dataDirectory + "/agent.json", options.machine.nodeName
        )
        // The secret is saved first, so that a join that is cut short can be repeated.
        try PrivateFiles.write([(path, old.json.encodedText + "\n")])
        let isRenewal: Bool = old.certificate != nil && old.token == join.tokenID
        let (authority, response): (String, JSON) = try await join.join(
            as: .agent,
            [("name", name), ("networkMode", options.networkMode.rawValue)]
                + (isRenewal ? [("renewal", "true")] : []),
            nodeSecret: old.secret
        ) { log.warning("cannot join yet; retrying", metadata: ["reason": "\($0)"]) }
        var state: StoredV1.AgentState = old
        state.node = name
        state.joinURL = join.url
        state.token = join.tokenID
        state.authority = authority
        state.authorities = nil
        for member in response.objectValue?.members ?? [] { state.json[member.name] = member.value }
        try PrivateFiles.write([(path, state.json.encodedText + "\n")])
        log.info("joined the cluster", metadata: ["through": "\(join.url)"])
        return state
    }

    /// Known to this agent alone, and another one in another cluster.
    var secret: String {
        (state.secret ?? "") + state.authority
    }

    /// The content of `agent.json`; nil if there is none.
    static func state(in directory: String) throws -> StoredV1.AgentState? {
        let path: String = directory + "/agent.json"
        guard let text = try PrivateFiles.read(path) else { return nil }
        guard let state = try? StoredV1.AgentState(JSON(parsing: text)), state.version == 1 else {
            throw LifecycleError("\(path) is damaged or of a newer version")
        }
        return state
    }

    private init(_ state: StoredV1.AgentState, _ options: AgentSettings, _ log: Logger) {
        self.state = state
        self.options = options
        self.log = log
        transport = FailoverTransport(
            servers: Self.servers(in: state), authority: Self.authorities(in: state),
            certificate: state.certificate ?? "",
            key: state.key
        ) { server, reason in
            log.warning("switched server", metadata: ["to": "\(server)", "reason": "\(reason)"])
        }
        gate = NodeGate(transport)
        claim = NodeClaim(
            Claimant(
                process: JoinToken.randomHex(16),
                machine: JoinToken.hash(
                    Machine.id + Machine.line(of: "/sys/class/dmi/id/product_uuid")
                        + options.dataDirectory),
                address: ""))
    }

    /// A new `--join` leads to a server whose address has changed.
    private func redirect(to url: String) async {
        state.joinURL = url
        transport.use(servers: Self.servers(in: state))
        transport.reconnect(to: url)
        // A check-in that fails is repeated, and logged then.
        try? await checkIn(KeelsonV1.CheckIn())
    }

    /// Takes the address at which the next check-in says that logs and exec are served.
    private func serve(at way: KeelsonV1.CheckIn) {
        servingCertificate = ""
        // Connections from the address that the machine had before would hang.
        let hosts: [Substring?] = [self.way, way].map {
            $0.address?.prefix { $0 != ":" }
        }
        if hosts[0] != nil, hosts[0] != hosts[1] { transport.reconnect() }
        self.way = way
    }

    private var certificate: NodeCertificate {
        .agent(
            dataDirectory: options.dataDirectory,
            clusterAuthority: Self.authorities(in: state))
    }

    /// The listener takes new files for its next connection.
    private func install(_ serving: KeelsonV1.KeyPair) {
        let identity: CertificateAuthority.Identity = CertificateAuthority.Identity(
            certificate: serving.certificate,
            key: serving.key)
        // On a full disk the present certificate serves on, and the next check-in asks again.
        guard (try? PrivateFiles.write(identity.files(certificate.stem))) != nil else { return }
        servingCertificate = identity.certificate
        certificateExpiries.server = CertificateAuthority.expiry(of: identity.certificate)
    }

    /// The cluster's network, and a server for pods in loopback mode.
    func presence() async throws -> APIServerInfo {
        if state.network.mode != options.networkMode.rawValue {
            // The cluster may have been migrated while the agent was down.
            try? await checkIn(KeelsonV1.CheckIn())
        }
        let place: [Substring] = (state.servers.first ?? "")
            .trimmingPrefix("https://").split(separator: ":")
        guard let network = ClusterNetwork(described: state.network), place.count == 2,
            let host = IPv4Address(place[0]), let port = UInt16(place[1])
        else { throw LifecycleError("\(options.dataDirectory)/agent.json is damaged") }
        guard network.mode == options.networkMode else {
            let runtime: String = network.mode == .pod ? "containerd" : "process"
            throw LifecycleError("this cluster's network needs --runtime \(runtime)")
        }
        var server: APIServerInfo = APIServerInfo()
        (server.network, server.authorities) = (
            network, { [transport] in (transport.authority, []) }
        )
        (server.host, server.port) = (host, port)
        return server
    }

    /// Keeps the servers informed and the certificate renewed, until the machine is dismissed or the
    /// task cancelled.
    /// - Parameter ready: is called after the first check-in that succeeds.
    func checkInUntilDismissed(
        _ node: AgentReport, ready: @Sendable (_ way: KeelsonV1.CheckIn) -> Void
    ) async throws {
        let network: KeelsonV1.Network = state.network
        var isReady: Bool = false
        var problem: String?
        // The node agent waits for the gate. A failure is repeated and logged below.
        if !gate.isOpen { try? await checkIn(KeelsonV1.CheckIn()) }
        await node.awaitWay()
        while !Task.isCancelled, dismissal == nil {
            if let new = node.way().map(KeelsonV1.CheckIn.init), new != way { serve(at: new) }
            let problems: [String] = node.problems()
            let release: KeelsonV1.Release = node.upgrader.report
            do {
                // The claim alone, which succeeds on a full store too.
                if !gate.isOpen { try await checkInOrRejoin(KeelsonV1.CheckIn()) }
                var body: KeelsonV1.CheckIn = way
                body.staleAddresses = node.staleAddresses()
                body.componentProblems = problems + tunnelProblems
                if node.canTunnel { body.canTunnel = true }
                if node.isUnitDisabled() { body.isUnitDisabled = true }
                body.release = release
                if gate.isOpen {
                    try await checkInOrRejoin(body)
                    if challenge == nil {
                        node.upgrader.receive(upgradeOrder, isWorking: node.way() != nil)
                    }
                }
                let isServing: Bool = way != KeelsonV1.CheckIn() && challenge == nil
                if !isReady, isServing { ready(way) }
                (isReady, problem) = (isServing, nil)
            } catch let failure as APIFailure
                where failure.message.hasSuffix(CheckInFailure.removalSuffix)
            {
                log.error("\(failure.message); stopping its pods")
                dismissal = .removed
                state.certificate = nil
                // The old registration is revoked for good.
                state.secret = JoinToken.randomHex(64)
                return try save(state)
            } catch {
                let reason: String = (error as? APIFailure)?.message ?? "\(error)"
                if problem == nil, !Task.isCancelled {
                    log.warning(
                        "cannot check in with a server",
                        metadata: [
                            "reason": "\(reason)",
                            "hint":
                                "if its address or its CA has changed, \(Self.joinAdvice)",
                        ])
                }
                problem = reason
                // It runs its pods without a server, so a service manager must not give up on it.
                SystemdNotifier.ready()
            }
            guard state.network == network else {
                throw LifecycleError("the cluster network has changed: start the agent again")
            }
            // A node agent that has restarted has a new token, which the servers need at once.
            let due: ContinuousClock.Instant =
                .now + (problem == nil && challenge == nil ? Self.checkInInterval : .zero)
            while (try? await Task.sleep(for: .seconds(1))) != nil, .now < due,
                node.way().map(KeelsonV1.CheckIn.init) ?? way == way, node.problems() == problems,
                node.upgrader.report == release
            {}
        }
    }

    /// Whether the operator has given another token since a server last accepted this agent.
    private var hasNewToken: Bool {
        guard let given = options.join?.tokenID, let used = state.token else { return false }
        return used != given || PlantedBug.rejoinsAfterRemoval.isActive
    }

    /// Uses the join token if the servers refuse the credentials. Only a new token overrides a
    /// removal, or the wait for `keelson node admit`.
    private func checkInOrRejoin(_ body: KeelsonV1.CheckIn) async throws {
        do {
            return try await checkIn(body)
        } catch let failure as APIFailure {
            let cause = CheckInFailure(
                code: failure.code, message: failure.message,
                hasMetUnknownCA: transport.takeDistrust())
            guard cause.callsForJoin(isTokenNew: hasNewToken),
                var join = options.join, join.tokenID != nil, nextRejoin <= .now,
                !PlantedBug.neverRejoins.isActive
            else { throw failure }
            (nextRejoin, join.retryTime) = (.now + Self.rejoinInterval, .zero)
            var old: StoredV1.AgentState = state
            if cause == .removed { old.secret = JoinToken.randomHex(64) }
            // Earlier releases did not note their token.
            old.token = old.token ?? join.tokenID
            do {
                state = try await Self.enroll(old, join, options, log)
            } catch let error as JoinError {
                guard !error.description.hasSuffix(CheckInFailure.removalSuffix) else {
                    throw APIFailure(401, .unauthorized, error.description)
                }
                log.warning("cannot join again", metadata: ["reason": "\(error)"])
                throw failure
            }
            transport.use(servers: Self.servers(in: state))
            transport.use(
                authority: Self.authorities(in: state),
                certificate: state.certificate ?? "",
                key: state.key)
            transport.reconnect(to: join.url)
            servingCertificate = ""
        }
        try await checkIn(body)
    }

    private func checkIn(_ way: KeelsonV1.CheckIn) async throws {
        var body: KeelsonV1.CheckIn = way
        body.renew = CertificateAuthority.needsRenewal(state.certificate ?? "", now: Self.now)
        body.certifyAddress = CertificateAuthority.needsRenewal(servingCertificate, now: Self.now)
        certificateExpiries.client = CertificateAuthority.expiry(of: state.certificate ?? "")
        body.credentials = certificateExpiries
        body.credentials.authorities = JoinToken.hash(Self.authorities(in: state))
        guard var response = try await post(claiming: body) else { return }
        if let serving = response.serving, way.token == self.way.token { install(serving) }
        if way.token != nil { needsTunnel = response.tunnel == true }
        response.serving = nil
        response.tunnel = nil
        upgradeOrder = response.upgrade
        response.upgrade = nil
        var next: StoredV1.AgentState = state
        for member in response.json.objectValue?.members ?? [] {
            next.json[member.name] = member.value
        }
        if let token = options.join?.tokenID { next.token = token }
        guard next != state else { return }
        transport.use(servers: Self.servers(in: next))
        if let certificate = response.certificate,
            let key = response.key
        {
            transport.use(authority: Self.authorities(in: next), certificate: certificate, key: key)
            log.info("renewed the client certificate")
        }
        if !PlantedBug.forgetsRenewedCertificate.isActive { try save(next) }
        state = next
    }

    private func save(_ state: StoredV1.AgentState) throws {
        try PrivateFiles.write([
            (options.dataDirectory + "/agent.json", state.json.encodedText + "\n")
        ])
    }

    /// The CAs that the cluster has now. `authority` stays the one of the join.
    static func authorities(in state: StoredV1.AgentState) -> String {
        state.authorities ?? state.authority
    }

    /// The URL of `--join` comes first: it may be a load balancer's.
    static func servers(in state: StoredV1.AgentState) -> [String] {
        [state.joinURL] + state.servers.filter { $0 != state.joinURL }.sorted()
    }

    private static var now: Int64 { HostClock.unixSeconds }
}
