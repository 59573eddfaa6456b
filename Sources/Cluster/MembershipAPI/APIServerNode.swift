package import APIServer
internal import ClusterRecords
package import Environment
package import Logging
internal import NIOCore
internal import Primitives
package import ResourceModel
internal import ServiceModel
package import StoreModel
package import Streaming
internal import Synchronization
internal import Transport

/// A Kubernetes-style API server on a store: TLS, HTTP/1.1 and HTTP/2 on one port.
///
/// Connections, the watch caches and all watchers live on one event loop; requests are answered
/// by structured tasks, a bounded number at a time. The server keeps no state but caches: several
/// of them may serve one store.
package struct APIServerNode: Sendable {
    private let settings: APIServerSettings
    private let store: any KeyValueClient
    private let surroundings: ServerEnvironment
    private let podStreams: any PodStreams
    private let hooks: ClusterHooks
    private let added: KindExtension
    private let keelsonVersion: String
    private let log: Logger

    /// Seconds that requests under way have to finish when the server stops.
    private static let graceSeconds: Int64 = 3

    /// Enough for 5,000 nodes whose watches have an HTTP/1.1 connection each.
    private static let connectionsMax: Int = 100_000

    /// Prepares a server.
    /// - Parameter podStreams: leads to the pods, for their logs.
    package init(
        settings: APIServerSettings, store: any KeyValueClient, surroundings: ServerEnvironment,
        podStreams: any PodStreams = NoPodStreams(), hooks: ClusterHooks = ClusterHooks(),
        added: KindExtension = KindExtension(), keelsonVersion: String, log: Logger
    ) {
        self.added = added
        self.settings = settings
        self.store = store
        self.surroundings = surroundings
        self.podStreams = podStreams
        self.hooks = hooks
        self.keelsonVersion = keelsonVersion
        self.log = log
    }

    /// Serves until the task is cancelled. `ready` is called once requests are answered, with the
    /// bound port and a way in for what runs in this process.
    /// - Throws: what keeps it from starting.
    package func run(
        disk: sending any Disk,
        ready: @escaping @Sendable (_ port: Int, _ api: LocalTransport) -> Void
    ) async throws {
        let identity = ServerIdentity(root: settings.dataDirectory)
        var authentication = try authentication(disk)
        authentication.identityProviders = IdentityProviders(
            settings.authentication, reread: settings.rereadAuthentication)
        let localToken = token()
        let peerToken = token()
        for token in [localToken, peerToken] { authentication.admit(localToken: token) }
        for component in LocalTransport.Component.allCases {
            authentication.admit(localToken: component.token(from: localToken), as: component.rawValue)
        }
        var names = ["localhost", "kubernetes", "kubernetes.default", "kubernetes.default.svc"]
        names.append("kubernetes.default.svc.cluster.local")
        if settings.address == nil { names.append(settings.host) }
        let addresses = try settings.addresses {
            try System.enumerateDevices().compactMap { $0.address?.ipAddress }
        }
        // The certificate is made before the store has a quorum, so it goes by the local member.
        let expected: ClusterNetwork = settings.network.applied(
            to: await NetworkRecord.peek(in: store))
        let outer: String =
            hooks.outerAddress?() ?? settings.advertiseAddress
            ?? settings.outerAddress(among: addresses)
        let more: [[UInt8]] = [expected.apiAddress, IPv4Address(outer) ?? .localhost].map(\.octets)
        let certificates: ServerCertificates = try ServerCertificates(
            identity, names: Set(names + settings.extraNames).sorted(),
            addresses: Set(addresses + more + settings.extraAddresses).sorted {
                $0.lexicographicallyPrecedes($1)
            }, now: surroundings.now, log: log)
        try await certificates.prepare(store, replacesClusterCA: settings.replacesClusterCA)
        let cluster: ClusterState = ClusterState(
            certificates: certificates, hooks: hooks, settings: settings)
        let group: any EventLoopGroup = EventLoops.dedicated()
        do {
            try await serve(
                group.next(), identity, cluster, authentication,
                NodeEndpoint(address: outer, authority: "", token: peerToken)
            ) { port, connection, network in
                var server: APIServerInfo = APIServerInfo()
                server.network = network
                server.host = IPv4Address(settings.host) ?? .localhost
                server.port = UInt16(clamping: port)
                server.authorities = { [weak cluster] in
                    cluster?.changing.withLock { ($0.way.authority, $0.retiredAuthorities) } ?? ("", [])
                }
                server.otherServers = { [weak cluster] in cluster?.changing.withLock { $0.otherServers } ?? [] }
                let local: LocalTransport = LocalTransport(
                    connection: connection, token: localToken, server: server)
                cluster.changing.withLock { $0.transport = local }
                ready(port, local)
            }
        } catch {
            // What went wrong first is what the operator needs to hear.
            try? await group.shutdownGracefully()
            throw error
        }
        try await group.shutdownGracefully()
    }

    /// 256 bits that nobody can guess.
    private func token() -> String {
        (0..<4).map { _ in String(surroundings.random(), radix: 16) }.joined()
    }

    private func authentication(_ disk: any Disk) throws -> Authentication {
        guard !settings.tokenFile.isEmpty else { return Authentication() }
        let file = try disk.open(settings.tokenFile, .existing)
        defer { file.close() }
        let bytes = try file.read(at: 0, count: try file.size())
        return try Authentication(tokenFile: String(decoding: bytes, as: UTF8.self))
    }

    private func serve(
        _ loop: any EventLoop, _ identity: ServerIdentity, _ cluster: ClusterState,
        _ authentication: Authentication, _ way: NodeEndpoint,
        _ ready: @escaping @Sendable (Int, LocalConnection, ClusterNetwork) -> Void
    ) async throws {
        var facts: ServerFacts = ServerFacts(
            address: "\(settings.host):\(settings.port)", keelsonVersion: keelsonVersion,
            nodeName: settings.nodeName)
        facts.networkRequest = settings.network
        facts.features = settings.features
        facts.release = settings.release
        facts.settings = settings
        facts.audit = hooks.audit
        facts.uploadResource = hooks.uploadResource
        facts.podRefusal = hooks.rehearsal?.refusal
        facts.clientAuthorities = { await cluster.certificates.clientAuthorities }
        var assembled: APIServerParts = try await APIServerParts.make(
            loop: loop, store: store, authentication: authentication, facts: facts,
            surroundings: surroundings, added: added, log: log)
        assembled.routes = cluster.routes(for: assembled.service, podStreams: podStreams)
        let parts: APIServerParts = assembled
        let trusted: String = await cluster.certificates.trustFile
        var files = TLSFiles(
            certificate: settings.servingCertificate?.certificate ?? identity.serverStem + ".crt",
            key: settings.servingCertificate?.key ?? identity.serverStem + ".key",
            trustedAuthorities: settings.clientCAFile ?? trusted, acceptsClientCertificate: true)
        files.ticketSecret = identity.authorityStem + ".key"
        let listener = try await loop.submit { [files] in
            var limits = HTTP2Limits()
            limits.headerListBytesMax = RequestInlet.headBytesMax
            // Frames have 16 KiB.
            limits.continuationsMax = RequestInlet.headBytesMax >> 14 + 8
            let listener = try Listener(
                loop: loop, router: parts.router.value, turn: LoopTurn(loop: loop), tls: files,
                limits: limits, connectionsMax: Self.connectionsMax)
            // As kube-apiserver's. A JVM on a busy machine needs more than five seconds.
            listener.handshakeSeconds = 32
            listener.connected = parts.service.metrics.countHandshake
            return listener
        }.get()
        let host = settings.host == "localhost" ? "127.0.0.1" : settings.host
        let port: Int = try await listener.bind(host: host, port: settings.port).get()
        // Clients would send a request for 0.0.0.0 to their proxy.
        let dialled: String = settings.host == "0.0.0.0" ? "127.0.0.1" : settings.host
        try await cluster.certificates.writeKubeconfig(serverURL: "https://\(dialled):\(port)")
        let connection = try await loop.submit {
            LocalConnection(
                loop: loop, router: NIOLoopBound(parts.router.value, eventLoop: loop))
        }.get()
        var way = way
        way.address += ":\(port)"
        cluster.changing.withLock { [way] in $0.way = way }
        await parts.run {
            ready(port, connection, parts.service.settledNetwork.network)
        }
        // Requests under way may finish.
        try await loop.flatSubmit {
            parts.stop()
            return listener.close(graceSeconds: Self.graceSeconds)
        }.get()
        _ = try parts.service.settledNetwork.get()
    }
}
