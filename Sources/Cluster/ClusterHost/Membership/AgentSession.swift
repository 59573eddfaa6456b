internal import APIServer
internal import Certificates
internal import ClusterRecords
internal import FoundationEssentials
internal import HostSystem
internal import Joining
internal import Logging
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
    var state: JSON
    /// Where logs and exec are served.
    private(set) var way: JSON = .emptyObject
    /// The cluster CA's certificate for that address; empty until a server has issued one.
    private var servingCertificate: String = ""
    /// By `client` and `server`, in seconds since 1970.
    private(set) var certificateExpiries: JSON = .emptyObject
    /// Whether the servers cannot reach that address.
    private(set) var needsTunnel: Bool = false
    /// By server URL, since when and why no tunnel can be opened.
    var tunnelFailures: [String: (since: ContinuousClock.Instant, reason: String)] = [:]
    var dismissal: Dismissal?
    var claim: NodeClaim
    /// While the servers take another machine for this node.
    var challenge: Challenge?
    let began: ContinuousClock.Instant = .now
    private var nextRejoin: ContinuousClock.Instant = .now

    /// Joins the cluster, unless the data directory has a certificate for it. One whose certificate is
    /// of no use, and that cannot join, still runs the pods that it has.
    static func open(_ options: AgentSettings, _ log: Logger) async throws -> AgentSession {
        let state: JSON =
            try state(in: options.dataDirectory)
            ?? ["version": 1, "secret": .string(JoinToken.randomHex(64))]
        let certificate: AgentStartup.Certificate =
            state["certificate"].stringValue.map {
                CertificateAuthority.expiry(of: $0) <= now ? .expired : .valid
            } ?? .missing
        // A token from before or after a rotation is for the same cluster.
        let known: [String] = [
            state["authority"].stringValue ?? "",
            authorities(in: state).split(separator: "\n\n").first.map {
                $0.hasSuffix("\n") ? String($0) : $0 + "\n"
            } ?? "",
        ]
        let startup = AgentStartup(
            certificate, isTokenOfKnownCA: options.join.map { known.contains(where: $0.pins) })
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
        guard state["node"].stringValue == options.machine.nodeName else {
            throw LifecycleError(
                "\(options.dataDirectory) belongs to another node: start with --node-name "
                    + (state["node"].stringValue ?? ""))
        }
        if certificate == .expired {
            log.warning(
                "the node's certificate has expired",
                metadata: ["hint": "check this machine's clock; if it is right, \(joinAdvice)"])
        }
        let session: AgentSession = AgentSession(state, options, log)
        if let url = options.join?.url, url != state["joinURL"].stringValue {
            await session.redirect(to: url)
        }
        // A join can change the cache's key, so it is better done before the node agent starts.
        if await session.hasNewToken { try? await session.checkInOrRejoin(.emptyObject) }
        return session
    }

    private static func enroll(
        _ old: JSON, _ join: JoinClient, _ options: AgentSettings, _ log: Logger
    ) async throws -> JSON {
        let (path, name): (String, String) = (
            options.dataDirectory + "/agent.json", options.machine.nodeName
        )
        // The secret is saved first, so that a join that is cut short can be repeated.
        try PrivateFiles.write([(path, old.encodedText + "\n")])
        let isRenewal: Bool = old["certificate"] != nil && old["token"] == .string(join.tokenID)
        let (authority, response): (String, JSON) = try await join.join(
            as: .agent,
            [("name", name), ("networkMode", options.networkMode.rawValue)]
                + (isRenewal ? [("renewal", "true")] : []),
            nodeSecret: old["secret"].stringValue
        ) { log.warning("cannot join yet; retrying", metadata: ["reason": "\($0)"]) }
        var state: JSON = old
        state["node"] = .string(name)
        state["joinURL"] = .string(join.url)
        state["token"] = .string(join.tokenID)
        (state["authority"], state["authorities"]) = (.string(authority), nil)
        for member in response.objectValue?.members ?? [] { state[member.name] = member.value }
        try PrivateFiles.write([(path, state.encodedText + "\n")])
        log.info("joined the cluster", metadata: ["through": "\(join.url)"])
        return state
    }

    /// Known to this agent alone, and another one in another cluster.
    var secret: String {
        (state["secret"].stringValue ?? "") + (state["authority"].stringValue ?? "")
    }

    /// The content of `agent.json`; nil if there is none.
    static func state(in directory: String) throws -> JSON? {
        let path: String = directory + "/agent.json"
        guard let text = try PrivateFiles.read(path) else { return nil }
        guard let json = try? JSON(parsing: Array(text.utf8)), json["version"] == 1 else {
            throw LifecycleError("\(path) is damaged or of a newer version")
        }
        return json
    }

    private init(_ state: JSON, _ options: AgentSettings, _ log: Logger) {
        self.state = state
        self.options = options
        self.log = log
        transport = FailoverTransport(
            servers: Self.servers(in: state), authority: Self.authorities(in: state),
            certificate: state["certificate"].stringValue ?? "",
            key: state["key"].stringValue ?? ""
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
        state["joinURL"] = .string(url)
        transport.use(servers: Self.servers(in: state))
        transport.reconnect(to: url)
        // A check-in that fails is repeated, and logged then.
        try? await checkIn(.emptyObject)
    }

    /// Takes the address at which the next check-in says that logs and exec are served.
    private func serve(at way: JSON) {
        servingCertificate = ""
        // Connections from the address that the machine had before would hang.
        let hosts: [Substring?] = [self.way, way].map {
            $0["address"].stringValue?.prefix { $0 != ":" }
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
    private func install(_ serving: JSON) {
        let identity: CertificateAuthority.Identity = CertificateAuthority.Identity(
            certificate: serving["certificate"].stringValue ?? "",
            key: serving["key"].stringValue ?? "")
        // On a full disk the present certificate serves on, and the next check-in asks again.
        guard (try? PrivateFiles.write(identity.files(certificate.stem))) != nil else { return }
        servingCertificate = identity.certificate
        certificateExpiries["server"] = .integer(
            CertificateAuthority.expiry(of: identity.certificate))
    }

    /// The cluster's network, and a server for pods in loopback mode.
    func presence() async throws -> APIServerInfo {
        if state["network"]["mode"].stringValue != options.networkMode.rawValue {
            // The cluster may have been migrated while the agent was down.
            try? await checkIn(.emptyObject)
        }
        let place: [Substring] = (state["servers"].arrayValue?.first.stringValue ?? "")
            .trimmingPrefix("https://").split(separator: ":")
        guard let network = ClusterNetwork(described: state["network"]), place.count == 2,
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
        _ node: AgentReport, ready: @Sendable (_ way: JSON) -> Void
    ) async throws {
        let network: JSON? = state["network"]
        var isReady: Bool = false
        var problem: String?
        // The node agent waits for the gate. A failure is repeated and logged below.
        if !gate.isOpen { try? await checkIn(.emptyObject) }
        await node.awaitWay()
        while !Task.isCancelled, dismissal == nil {
            if let new = node.way(), new != way { serve(at: new) }
            let problems: [String] = node.problems()
            do {
                // The claim alone, which succeeds on a full store too.
                if !gate.isOpen { try await checkInOrRejoin(.emptyObject) }
                var body: JSON = way
                body["staleAddresses"] = .array(node.staleAddresses().map(JSON.string))
                body["componentProblems"] = .array((problems + tunnelProblems).map(JSON.string))
                if node.canTunnel { body["canTunnel"] = true }
                if gate.isOpen { try await checkInOrRejoin(body) }
                let isServing: Bool = way != .emptyObject && challenge == nil
                if !isReady, isServing { ready(way) }
                (isReady, problem) = (isServing, nil)
            } catch let failure as APIFailure
                where failure.message.hasSuffix(CheckInFailure.removalSuffix)
            {
                log.error("\(failure.message); stopping its pods")
                dismissal = .removed
                state["certificate"] = nil
                // The old registration is revoked for good.
                state["secret"] = .string(JoinToken.randomHex(64))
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
            guard state["network"] == network else {
                throw LifecycleError("the cluster network has changed: start the agent again")
            }
            // A node agent that has restarted has a new token, which the servers need at once.
            let due: ContinuousClock.Instant =
                .now + (problem == nil && challenge == nil ? Self.checkInInterval : .zero)
            while (try? await Task.sleep(for: .seconds(1))) != nil, .now < due,
                node.way() ?? way == way, node.problems() == problems
            {}
        }
    }

    /// Whether the operator has given another token since a server last accepted this agent.
    private var hasNewToken: Bool {
        guard let given = options.join?.tokenID, let used = state["token"] else { return false }
        return used != .string(given) || PlantedBug.rejoinsAfterRemoval.isActive
    }

    /// Uses the join token if the servers refuse the credentials. Only a new token overrides a
    /// removal, or the wait for `keelson node admit`.
    private func checkInOrRejoin(_ body: JSON) async throws {
        do {
            return try await checkIn(body)
        } catch let failure as APIFailure {
            let cause = CheckInFailure(
                code: failure.code, message: failure.message,
                hasMetUnknownCA: transport.takeDistrust())
            guard cause.callsForJoin(isTokenNew: hasNewToken),
                var join = options.join, nextRejoin <= .now, !PlantedBug.neverRejoins.isActive
            else { throw failure }
            (nextRejoin, join.retryTime) = (.now + Self.rejoinInterval, .zero)
            var old: JSON = state
            if cause == .removed { old["secret"] = .string(JoinToken.randomHex(64)) }
            // Earlier releases did not note their token.
            old["token"] = old["token"] ?? .string(join.tokenID)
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
                certificate: state["certificate"].stringValue ?? "",
                key: state["key"].stringValue ?? "")
            transport.reconnect(to: join.url)
            servingCertificate = ""
        }
        try await checkIn(body)
    }

    private func checkIn(_ way: JSON) async throws {
        var body: JSON = way
        body["renew"] = .bool(
            CertificateAuthority.needsRenewal(state["certificate"].stringValue ?? "", now: Self.now)
        )
        body["certifyAddress"] = .bool(
            CertificateAuthority.needsRenewal(servingCertificate, now: Self.now))
        certificateExpiries["client"] = .integer(
            CertificateAuthority.expiry(of: state["certificate"].stringValue ?? ""))
        body["credentials"] = certificateExpiries
        body["credentials"]["authorities"] = .string(JoinToken.hash(Self.authorities(in: state)))
        guard var response = try await post(claiming: body) else { return }
        if let serving = response["serving"], way["token"] == self.way["token"] { install(serving) }
        if way["token"] != nil { needsTunnel = response["tunnel"] == true }
        (response["serving"], response["tunnel"]) = (nil, nil)
        var next: JSON = state
        for member in response.objectValue?.members ?? [] { next[member.name] = member.value }
        if let join = options.join { next["token"] = .string(join.tokenID) }
        guard next != state else { return }
        transport.use(servers: Self.servers(in: next))
        if let certificate = response["certificate"].stringValue,
            let key = response["key"].stringValue
        {
            transport.use(authority: Self.authorities(in: next), certificate: certificate, key: key)
            log.info("renewed the client certificate")
        }
        if !PlantedBug.forgetsRenewedCertificate.isActive { try save(next) }
        state = next
    }

    private func save(_ state: JSON) throws {
        try PrivateFiles.write([(options.dataDirectory + "/agent.json", state.encodedText + "\n")])
    }

    /// The CAs that the cluster has now. `authority` stays the one of the join.
    static func authorities(in state: JSON) -> String {
        (state["authorities"] ?? state["authority"]).stringValue ?? ""
    }

    /// The URL of `--join` comes first: it may be a load balancer's.
    static func servers(in state: JSON) -> [String] {
        let first: String = state["joinURL"].stringValue ?? ""
        let others: [String] = (state["servers"].arrayValue ?? []).compactMap(\.stringValue)
        return [first] + others.filter { $0 != first }.sorted()
    }

    private static var now: Int64 { HostClock.unixSeconds }
}
