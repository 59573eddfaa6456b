internal import Environment
internal import EtcdAPI
internal import Glibc
internal import HostSystem
internal import Logging
internal import NIOCore
internal import NIOPosix
internal import Primitives
internal import Raft
internal import ReplicatedStore
internal import Storage
internal import StoreModel
internal import Transport
internal import Wire

extension StoreNode {
    /// Opens the folder, joins or forms the cluster, and serves. Blocks until the ports are bound.
    /// - Throws: what the operator has to change; nothing runs then.
    package func start() throws {
        do {
            try settings.check()
            reserve.releaseForStart()
            if let database = try MigrationDirectory(folder.root, disk: disk).claim(
                walDirectory: settings.walDirectory)
            {
                log.warning(
                    "cannot check that etcd has not run since the migration: keep its service disabled",
                    metadata: ["database": "\(database)"])
            }
            try folder.prepare()
            guard !folder.isRemoved else { throw StartError.removed }
            if !settings.forcesNewCluster { try folder.refuseDiverged() }
            record = try folder.readRecord()
            credentials = try Credentials(settings.auth)
            peerFiles = try peerTLSFiles()
            if record == nil { record = try makeRecord() }
            origin = settings.forcesNewCluster && folder.origin == .empty ? nil : folder.origin
            try claimDirectory()
            try loop.submit { try self.open() }.wait()
            try bind()
            try loop.submit { self.beginTicking() }.wait()
            gate.open()
        } catch {
            // No job may go on in a folder that somebody else may open next. And what went wrong
            // first is what the operator needs to hear.
            try? loop.submit { self.hasEnded = true }.wait()
            jobs.sync {}
            // As above.
            try? loop.submit { self.abandon() }.wait()
            // As above.
            try? group.syncShutdownGracefully()
            throw StartError(error)
        }
    }

    /// Shuts etcd out, places the log, and warns of what the operator may not expect.
    private func claimDirectory() throws {
        if let aside = try folder.lockOutEtcd() {
            log.warning(
                "moved aside the files of an etcd that ran here; what it stored is not served",
                metadata: ["to": "\(aside)"])
        }
        try folder.placeLog(walDirectory: settings.walDirectory)
        if disk.exists(exportDirectory) { try disk.removeDirectory(exportDirectory) }
        if folder.isWorldWritable {
            log.warning(
                "the data directory is world-writable; mode 0700 is recommended",
                metadata: ["data-dir": "\(folder.root)"])
        }
        let ignored: [String] = settings.ignoredFlags + [settings.discoveryFlag].compactMap(\.self)
        guard !ignored.isEmpty else { return }
        log.warning(
            "flags have no effect in Keelson",
            metadata: ["flags": "\(ignored.joined(separator: ","))"])
    }

    /// Who this member is, at its first start.
    private func makeRecord() throws -> MemberRecord {
        if let flag = settings.discoveryFlag {
            throw SettingsError.unsupported(
                flag: flag, reason: "list the members in --initial-cluster")
        }
        try folder.refuseEtcdLog(
            in: settings.walDirectory,
            remedy:
                ", and this store would start empty: run `keelson migrate`, or name another --wal-dir"
        )
        let settings = settings
        let mine = settings.advertisePeerURLs.sortedTexts
        let record: MemberRecord
        if settings.joinsExisting {
            let answer = try findCluster()
            let listed = answer.members.first { $0.attributes.peerURLs.sorted() == mine }
            guard let listed else { throw StartError.notListed(mine) }
            guard !listed.hasServed else { throw StartError.hasServed(listed.id) }
            record = MemberRecord(
                clusterID: answer.clusterID, memberID: listed.id, name: settings.name,
                token: settings.clusterToken, hasJoined: true,
                members: answer.members.map { ($0.id, $0.attributes) })
        } else {
            record = try MemberRecord(forming: settings)
            let answers = try askOthers()
            let hasServed = answers.contains { answer in
                answer.members.contains { $0.id == record.memberID && $0.hasServed }
            }
            guard !hasServed else { throw StartError.hasServed(record.memberID) }
            if record.members.count > 1 { try folder.replace(folder.foundedPath, with: "") }
        }
        try folder.write(record)
        return record
    }

    /// Where the other members of `--initial-cluster` are.
    private var otherPeerURLs: [ServerURL] {
        let mine = settings.advertisePeerURLs.sortedTexts
        return settings.effectiveInitialCluster.filter { $0.peerURLs.sortedTexts != mine }
            .flatMap(\.peerURLs)
    }

    /// What members are asked through before this one listens.
    private func questionPort() throws -> LoopBound<FramePort> {
        let files = peerFiles
        return try loop.submit { [loop] in
            LoopBound(try FramePort(loop: loop, tls: files) { $0.close("not serving yet") })
        }.wait()
    }

    /// What the other members of `--initial-cluster` know, asked once and all at the same time. Of
    /// a cluster that begins now few answer, and those know of nobody who has served.
    private func askOthers() throws -> [PeerQuestion.Answer] {
        let others = otherPeerURLs
        guard !others.isEmpty else { return [] }
        let port = try questionPort()
        let questions = others.map { url in
            loop.flatSubmit { [loop] in PeerQuestion.ask(url, port: port.value, loop: loop) }
        }
        // Who does not answer knows nothing that could be heeded.
        let answers: [PeerQuestion.Answer?] = questions.map { try? $0.wait() }
        try refuseEtcd(at: zip(others, answers).filter { $1 == nil }.map(\.0))
        return answers.compactMap(\.self)
    }

    /// Throws if one of these peers is etcd, which alone serves its version on the peer port.
    private func refuseEtcd(at urls: [ServerURL]) throws {
        var files = ClientTLSFiles()
        files.trustedAuthorities = peerFiles?.trustedAuthorities
        files.certificate = peerFiles?.clientCertificate ?? peerFiles?.certificate
        files.key = peerFiles?.clientKey ?? peerFiles?.key
        files.skipsVerification = peerFiles?.skipsVerification ?? false
        let pages: [EventLoopFuture<String>] = urls.map { url in
            HTTPPage.request(
                "/version", host: url.host, port: url.port, tls: url.isSecure ? files : nil,
                timeout: .seconds(2), loop: loop, unixPath: url.socketPath)
        }
        // A peer that does not answer this either is down.
        for (url, page) in zip(urls, pages.map { try? $0.wait() })
        where page?.contains("\"etcdserver\"") == true {
            throw StartError.peerIsEtcd(url)
        }
    }

    /// Asks the other members of `--initial-cluster`, a few times.
    private func findCluster() throws -> PeerQuestion.Answer {
        let mine = settings.advertisePeerURLs.sortedTexts
        let others = otherPeerURLs
        let port = try questionPort()
        var problem = "--initial-cluster names no other member"
        var unlisting: PeerQuestion.Answer?
        for round in 0..<5 {
            for url in others {
                do {
                    let answer = try loop.flatSubmit { [loop] in
                        PeerQuestion.ask(url, port: port.value, loop: loop)
                    }.wait()
                    let isListed = answer.members.contains {
                        $0.attributes.peerURLs.sorted() == mine && !$0.hasServed
                    }
                    if isListed { return answer }
                    unlisting = answer
                } catch {
                    problem = "\(error)"
                    if round == 0 { try refuseEtcd(at: [url]) }
                }
            }
            // A member that was just added may not be known everywhere yet.
            if round < 4 { usleep(500_000) }
        }
        if let unlisting { return unlisting }
        throw StartError.noCluster(problem)
    }

    /// Opens the member; on the loop.
    private func open() throws {
        let configuration = memberConfiguration()
        let backends = LMDBBackendProvider(
            directory: folder.backendPath, disk: disk, sizeMax: settings.mapBytes,
            onFault: { [log] error in
                let reason = MemberFailure.backend(error).text
                log.critical("the member failed", metadata: ["reason": "\(reason)"])
                exit(1)
            })
        if settings.forcesNewCluster {
            log.warning("forcing a new single-member cluster")
            let own = record.memberID
            record.members.removeAll { $0.0 != own }
            try Member.makeAlone(
                configuration: configuration, disk: disk, backends: backends, now: HostClock.instant
            )
            for path in [folder.divergedPath, folder.foundedPath] where disk.exists(path) {
                try disk.remove(path)
            }
            try folder.write(record)
        }
        let opened = try Member.open(
            configuration: configuration, disk: disk, backends: backends, now: HostClock.instant)
        member = MemberService(member: opened, delegate: self)
        member.measured = { [unowned self] in metrics.step(hasApplied: $0, nanoseconds: $1) }
        member.respond = { [unowned self] in respond(to: $0, with: $1) }
        links = try PeerLinks(
            loop: loop, tls: peerFiles, checksAddresses: !settings.peerTLS.skipsAddressCheck,
            owner: self, log: log, now: HostClock.instant)
        let policy: TLSPolicy = settings.peerTLS.policy
        links.offersReverse = policy.allowedCommonNames.isEmpty && policy.allowedHostnames.isEmpty
        links.port.refused = refusals.handler(for: "peers")
        pages = HTTPPages(node: self)
        router = GRPCRouter(
            http: pages, messageBytesMax: settings.requestBytesMax + (512 << 10))
        router.measuresLatency = settings.measuresLatency
        router.dropped = { [unowned self] ticket in
            self.relayedCalls[CounterKey(ticket)] = nil
            self.authorizedReads[CounterKey(ticket)] = nil
            self.member.forget(RequestID(ticket))
        }
        registerServices()
        turn.body = { [unowned self] in self.runTurn() }
        log.info(
            "opened member",
            metadata: [
                "name": "\(record.name)", "member-id": "\(MemberRecord.hex(member.id.rawValue))",
                "cluster-id": "\(MemberRecord.hex(member.clusterID))",
                "data-dir": "\(folder.root)", "revision": "\(member.revision)",
                "applied-index": "\(member.appliedIndex)",
            ])
    }

    private func memberConfiguration() -> MemberConfiguration {
        // Not even a restart may repeat the numbers of requests.
        var random = SystemRandomNumberGenerator()
        var configuration = MemberConfiguration(
            id: record.memberID, clusterID: record.clusterID, directory: folder.memberPath,
            seed: random.next())
        configuration.logDirectory = folder.logDirectory(walDirectory: settings.walDirectory)
        configuration.initialMembers = record.hasJoined ? [] : record.members
        configuration.tickNanoseconds = Int64(settings.heartbeatMilliseconds) * 1_000_000
        configuration.commitTicks = max(1, 5_000 / settings.heartbeatMilliseconds)
        configuration.quietCommitTicks =
            settings.quietCommitMilliseconds / settings.heartbeatMilliseconds
        configuration.raft.electionTicks = electionTicks
        configuration.raft.silence = settings.hasDefaultTiming ? .standard : nil
        configuration.raft.termBlock = RaftConfiguration.standardTermBlock
        configuration.raft.snapshotPauseTicksMax = 60_000 / settings.heartbeatMilliseconds
        configuration.limits.transactionOperationsMax = settings.transactionOperationsMax
        configuration.entriesKept = settings.catchUpEntries
        // The services bound what clients send; in the log many small operations take more.
        configuration.requestBytesMax = 4 * settings.requestBytesMax
        configuration.quotaBytes = settings.effectiveQuotaBytes
        configuration.defersRanges = true
        configuration.encodeEvent = { $0.encodedForResponse }
        configuration.segmentBytes = settings.segmentBytes
        let timeout = 5_000 + 2 * settings.electionMilliseconds
        configuration.requestTimeoutTicks = timeout / settings.heartbeatMilliseconds
        configuration.watchProgressTicks = max(
            1, Int(settings.watchProgressNanoseconds / configuration.tickNanoseconds))
        return configuration
    }

    /// Binds all ports, the peers' first.
    private func bind() throws {
        for url in settings.listenPeerURLs {
            peerPorts.append(
                try bound(url, "peers") { [links] in
                    if let path = url.socketPath {
                        return links!.port.bind(unixPath: path, usesTLS: url.isSecure).map { 0 }
                    }
                    return links!.port.bind(
                        host: url.bindHost, port: url.port, usesTLS: url.isSecure)
                })
        }
        if settings.checksCorruptionAtStart {
            try loop.flatSubmit { self.checkCorruptionAtStart() }.wait()
        }
        let tls: TLSFiles? = try clientTLSFiles()
        clientPorts = try bindClients(settings.listenClientURLs, "clients", tls) {
            $0.servesHTTP = settings.listenClientHTTPURLs.isEmpty
        }
        _ = try bindClients(settings.listenClientHTTPURLs, "http", tls) { $0.servesGRPC = false }
        for url in settings.listenMetricsURLs {
            metricsPorts.append(try bind(url, "metrics", MetricsOnly(pages: pages), tls))
        }
        guard !settings.localSocketPath.isEmpty else { return }
        let local: ServerURL = ServerURL(socketPath: settings.localSocketPath)
        _ = try bind(local, "local", clientRouter(local) { $0.isPrivileged = true }, nil)
    }

    /// URLs of one address share a listener, which then serves with and without TLS (etcd).
    /// - Returns: the port of each.
    private func bindClients(
        _ urls: [ServerURL], _ kind: String, _ tls: TLSFiles?, _ adjust: (ClientRouter) -> Void
    ) throws -> [Int] {
        var ports: [Int] = []
        for (place, url) in urls.enumerated() {
            let same: [Int] = urls.indices.filter {
                $0 == place || urls[$0].sharesAddress(with: url)
            }
            guard same[0] == place else {
                ports.append(ports[same[0]])
                continue
            }
            let main: ServerURL = same.map { urls[$0] }.first(where: \.isSecure) ?? url
            let plain: ServerURL? = same.map { urls[$0] }.first { main.isSecure && !$0.isSecure }
            if plain != nil, tls?.requiresClientCertificate == true {
                log.warning(
                    "clients without TLS need no certificate", metadata: ["url": "\(main)"])
            }
            ports.append(
                try bind(
                    main, kind, clientRouter(main, adjust), tls,
                    plain: plain.map { clientRouter($0, adjust) }))
        }
        return ports
    }

    private func clientRouter(_ url: ServerURL, _ adjust: (ClientRouter) -> Void)
        -> any StreamRouter
    {
        let limited: ClientRouter = ClientRouter(router, pages)
        if !url.isSecure, url.socketPath == nil, !settings.allowedHosts.contains("*") {
            limited.allowedHosts = settings.allowedHosts
        }
        adjust(limited)
        return limited.isTransparent ? router : limited
    }

    private func bind(
        _ url: ServerURL, _ kind: String, _ router: any StreamRouter, _ tls: TLSFiles?,
        plain: (any StreamRouter)? = nil
    ) throws -> Int {
        var limits = HTTP2Limits()
        limits.streamsMax = settings.concurrentStreamsMax
        // A client that closes its watches resets all their streams at once.
        limits.resetBurst = UInt64(max(1_000, min(settings.concurrentStreamsMax ?? .max, 100_000)))
        settings.keepAlive.apply(to: &limits)
        let listener = try Listener(
            loop: loop, router: router, turn: turn, tls: url.isSecure ? tls : nil, limits: limits)
        listener.plainRouter = plain
        listener.refused = refusals.handler(for: kind)
        try loop.submit { self.listeners.append(listener) }.wait()
        return try bound(url, kind) {
            guard let path = url.socketPath else {
                return listener.bind(host: url.bindHost, port: url.port)
            }
            return listener.bind(unixPath: path, isPrivate: path == settings.localSocketPath)
                .map { 0 }
        }
    }

    private func bound(
        _ url: ServerURL, _ kind: String, _ bind: () -> EventLoopFuture<Int>
    ) throws -> Int {
        do {
            let port = try bind().wait()
            log.info("listening", metadata: ["for": "\(kind)", "url": "\(url)", "port": "\(port)"])
            return port
        } catch {
            let code = (error as? IOError)?.errnoCode
            throw StartError.cannotListen(url, code.map(systemText) ?? "\(error)")
        }
    }

    /// Lets go of what a start that failed has opened; on the loop.
    private func abandon() {
        hasEnded = true
        links?.close()
        for listener in listeners { _ = listener.close(graceSeconds: 0) }
        member?.close()
        member = nil
    }
}

extension MemberDescription {
    /// Whether it has told the cluster where its clients find it, as each member does once it takes
    /// part. Without its folder it must not come back: it has forgotten its votes and what it
    /// acknowledged, and a majority that counts on it could lose writes.
    fileprivate var hasServed: Bool { !attributes.clientURLs.isEmpty }
}

extension ServerURL {
    /// `localhost` means the IPv4 address, as in etcd.
    var bindHost: String { host == "localhost" ? "127.0.0.1" : host }

    /// Port zero is another port each time.
    fileprivate func sharesAddress(with other: ServerURL) -> Bool {
        guard socketPath == nil, other.socketPath == nil else {
            return socketPath == other.socketPath
        }
        return port != 0 && port == other.port && bindHost == other.bindHost
    }
}

extension MemberRecord {
    /// The first member of a new cluster, from the flags.
    /// - Throws: `StartError` where the flags contradict each other.
    init(forming settings: StoreSettings) throws {
        let cluster = settings.effectiveInitialCluster
        let mine = settings.advertisePeerURLs.sortedTexts
        guard let own = cluster.first(where: { $0.name == settings.name }) else {
            throw StartError.nameMissing(settings.name)
        }
        guard own.peerURLs.sortedTexts == mine else {
            throw StartError.otherURLs(
                settings.name, given: own.peerURLs.sortedTexts, advertised: mine)
        }
        let members = cluster.map { member in
            let urls = member.peerURLs.sortedTexts
            return (
                ClusterIdentity.memberID(peerURLs: urls, token: settings.clusterToken),
                MemberAttributes(name: member.name, peerURLs: urls)
            )
        }
        guard Set(members.map(\.0)).count == members.count else { throw StartError.sameURLs }
        self.init(
            clusterID: ClusterIdentity.clusterID(of: members.map(\.0)),
            memberID: ClusterIdentity.memberID(peerURLs: mine, token: settings.clusterToken),
            name: settings.name, token: settings.clusterToken, hasJoined: false, members: members)
    }
}
