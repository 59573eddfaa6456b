internal import APIClient
internal import ArgumentParser
internal import BackupArchive
internal import BackupRecorder
internal import CMalloc
internal import ClusterAccess
internal import CommandSupport
internal import EtcdClient
internal import EtcdServer
internal import FoundationEssentials
internal import HealthPages
internal import HostSystem
internal import Logging
internal import NIOCore
internal import NIOPosix
internal import Reconciliation
internal import ResourceModel
internal import StoreCommands

/// `keelson backup run`.
struct BackupRunCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "run",
        abstract: "Record the objects of any Kubernetes cluster, with every change.",
        discussion: """
            Lists and watches every resource but Events and Leases, until it is interrupted. The \
            kubeconfig needs list and watch. keelson history, get, dashboard and restore read \
            the recording with --from. With --endpoints it follows etcd instead of the API.

            keelson backup run --to s3://bucket/prod --encryption-key-file backup.key
            keelson backup run --to backups --once -n shop
            """, shouldDisplay: false)
    @Option(
        help: ArgumentHelp(
            "Where backups go: a directory, or an s3://, gs://, azblob:// or sftp:// URL.",
            valueName: "location"),
        completion: .directory)
    var to: String = ""
    @Flag(help: "Take one backup and exit.") var once: Bool = false
    @Option(help: ArgumentHelp("File with the key that encrypts the recording.", valueName: "file"))
    var encryptionKeyFile: String?
    @Option(
        help: ArgumentHelp(
            "required (default), or none to record to a bucket without a key.", valueName: "mode"))
    var backupEncryption: String?
    @OptionGroup var options: RecordingOptions
    @Option(
        help: ArgumentHelp(
            "Serve history and volumes on this pod address; see backup install.", valueName: "ip"))
    var serve: String?
    @Option(
        help: ArgumentHelp(
            "With --serve, back up volumes with pods that run this image.", valueName: "image"))
    var volumeImage: String?
    @Option(help: ArgumentHelp("Image pull Secret for --volume-image.", valueName: "name"))
    var imagePullSecret: String?
    @Option(
        help: ArgumentHelp(
            "Pod metadata and spec to merge into the pods of --volume-image.", valueName: "json"))
    var workerTemplate: String?
    @Option(
        help: ArgumentHelp(
            "The kubelet's directory on the nodes; see backup install.", valueName: "path"))
    var kubeletDir: String?
    @Option(
        help: ArgumentHelp("Record only while holding this Lease.", valueName: "namespace/name"))
    var leaderElect: String?
    @Option(help: ArgumentHelp("Serve /metrics and /healthz here.", valueName: "host:port"))
    var metricsListen: String?
    @Option(
        help: ArgumentHelp(
            "Record these etcd members instead of the Kubernetes API.", valueName: "urls"))
    var endpoints: String?
    @Option(help: ArgumentHelp("CA bundle that verifies etcd.", valueName: "file")) var cacert:
        String?
    @Option(help: ArgumentHelp("Client certificate for etcd.", valueName: "file")) var cert: String?
    @Option(help: ArgumentHelp("Private key of the client certificate.", valueName: "file"))
    var key: String?
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    mutating func validate() {
        (to, encryptionKeyFile) = (
            to.isEmpty ? BackupEnvironment.location ?? "" : to,
            encryptionKeyFile ?? BackupEnvironment.keyFile
        )
    }

    /// etcd needs no kubeconfig.
    func session() throws -> Session {
        guard let endpoints, leaderElect == nil else { return try cluster.session() }
        return Session(
            ClusterClient(ClusterEndpoint(server: endpoints)) { _ in },
            namespaceIsGiven: cluster.namespace != nil)
    }

    func run(_ session: Session) throws {
        // Before any thread starts.
        let signals: TerminationSignals? = once ? nil : TerminationSignals()
        if serve != nil { keelson_reuse_large_buffers() }
        let log: Logger = LineLog.logger(level: once ? "error" : "info")
        let transport: ClusterTransport = ClusterTransport(session.client.endpoint)
        let election: LeaderElection? = try election(transport, log)
        let recorder: Recorder = try Recorder(
            try source(session, transport), called: endpoints ?? session.client.endpoint.place,
            settings: try settings(), backsUpVolumes: volumeImage != nil, log: log)
        if PlainFiles.needKey(in: to, keys: recorder.keys, areAllowed: backupEncryption == "none"),
            try !openBackupStore(to).hasPlainBackups()
        {
            throw PlainFiles.refusal(of: to)
        }
        let server: RecorderServer? = try server(of: recorder, session, log)
        if !recorder.isEncrypted, recorder.scope?.includes(resource: "secrets") != false {
            Standard.complain(
                "Warning: without --encryption-key-file, any user who can read \(to) can read the Secrets in it"
            )
        }
        let address: (host: String, port: Int)? = try metricsAddress()
        let status: RecordingStatus? = try MultiThreadedEventLoopGroup.singleton.any()
            .makeFutureWithTask {
                if let address {
                    _ = try await HealthServer.start(host: address.host, port: address.port) {
                        $0 == "/metrics"
                            ? (200, recorder.metrics)
                            : $0 == "/healthz" ? (200, "ok") : (404, "not found")
                    }
                }
                guard let signals else { return try await recorder.run() }
                try await server?.start()
                try await Self.record(recorder, server?.scheduler, election, until: signals)
                return nil
            }.wait()
        guard let status else { return }
        for line in status.unreadableLines + status.failures {
            Standard.complain(PlainText.line("Warning: " + line))
        }
        for line in status.omissionLines { Standard.complain(PlainText.line(line)) }
        Standard.say("Backup of \(status.source) saved in \(to)")
        if status.hasFailedLists { throw CommandFailure("the backup is incomplete") }
    }

    private static func record(
        _ recorder: Recorder, _ volumes: VolumeScheduler?, _ election: LeaderElection?,
        until signals: TerminationSignals
    ) async throws {
        let (stop, doStop): (AsyncStream<Void>, AsyncStream<Void>.Continuation) =
            AsyncStream.makeStream()
        let (failures, fail): (AsyncStream<any Error>, AsyncStream<any Error>.Continuation) =
            AsyncStream.makeStream()
        let work: @Sendable () async -> Void = {
            async let _: Void? = volumes?.run()
            do {
                try await recorder.run()
            } catch {
                guard !Task.isCancelled else { return }
                fail.yield(error)
                doStop.finish()
            }
        }
        await withTaskGroup(of: Void.self) { group in
            group.addTask {
                guard (try? await signals.next()) != nil else { return }
                await recorder.prepareToStop()
                doStop.finish()
            }
            if let election {
                await election.run(until: stop) { _ in await work() }
            } else {
                group.addTask(operation: work)
                for await _ in stop {}
            }
            group.cancelAll()
        }
        fail.finish()
        for await failure in failures { throw failure }
    }

    private static func flags(_ values: KeyValuePairs<String, String?>) -> [String] {
        values.compactMap { flag, value in value.map { "--\(flag)=\($0)" } }
    }

    private func source(_ session: Session, _ transport: ClusterTransport) throws -> Recorder.Source
    {
        var scope: RecordingScope = try options.scope(
            adding: session.namespaceIsGiven ? session.namespace : nil)
        let etcd: [String] = Self.flags([
            "endpoints": endpoints, "cacert": cacert, "cert": cert, "key": key,
        ])
        guard endpoints == nil else {
            guard scope == RecordingScope() else {
                throw CommandFailure("--endpoints records the whole store, and takes no filters")
            }
            return .etcd(try OpenedBackup.etcd(flags: etcd))
        }
        guard etcd.isEmpty else {
            throw CommandFailure("--cacert, --cert and --key need --endpoints")
        }
        if scope.namespaces.isEmpty, try Self.isConfined(session) {
            Standard.complain(
                "Recording only namespace \(session.namespace): this user may not list the other namespaces"
            )
            scope.namespaces = [session.namespace]
        }
        return .api(
            RecordedAPI(
                transport,
                metadata: ClusterTransport(
                    session.client.endpoint, accept: RecordedAPI.metadataType), scope: scope
            ) { [endpoint = session.client.endpoint] in
                let directory: ResourceDirectory = ResourceDirectory(
                    ClusterClient(endpoint, requestTimeout: .seconds(30)) { _ in })
                let kinds: [ResourceKind] = try directory.preferred()
                guard !kinds.isEmpty else {
                    throw CommandFailure(
                        "the server has no aggregated discovery, which came with Kubernetes 1.30")
                }
                return (
                    kinds.filter { $0.verbs.contains("list") && $0.verbs.contains("watch") }.map {
                        RecordedResource(
                            name: $0.printedResource, apiVersion: $0.apiVersion, kind: $0.kind,
                            isNamespaced: $0.isNamespaced)
                    },
                    kinds.filter {
                        $0.verbs.contains("list") && $0.verbs.contains("create")
                            && !$0.verbs.contains("watch")
                    }.map(\.printedResource),
                    directory.staleGroups
                )
            })
    }

    /// Whether the user may list in the kubeconfig's namespace, but not across namespaces.
    private static func isConfined(_ session: Session) throws -> Bool {
        func mayList(_ place: String) throws -> Bool {
            do {
                try session.client.json(
                    ClusterClient.Request("GET", "/api/v1/\(place)configmaps?limit=1"))
                return true
            } catch let failure as APIFailure where failure.code == 403 {
                return false
            }
        }
        return try !mayList("") && mayList("namespaces/\(session.namespace)/")
    }

    private func settings() throws -> StoreSettings {
        guard !to.isEmpty else {
            throw CommandFailure("--to needs a directory or s3://BUCKET/PREFIX")
        }
        guard
            !once
                || (options.backupInterval, options.backupSchedule, leaderElect, metricsListen) == (
                    nil, nil, nil, nil
                )
        else {
            throw CommandFailure(
                "--once cannot be combined with a schedule, --leader-elect or --metrics-listen")
        }
        return try options.settings(
            adding: Self.flags([
                "backup-dir": to, "backup-continuous": "\(!once)",
                "encryption-key-file": encryptionKeyFile, "backup-encryption": backupEncryption,
                // `backup install` has chosen the retention of a recorder that serves.
                "backup-keep-daily": serve == nil && options.retention.given.isEmpty
                    ? "\(BackupSettings.defaultDays)" : nil,
            ]))
    }

    private func server(of recorder: Recorder, _ session: Session, _ log: Logger) throws
        -> RecorderServer?
    {
        guard (serve ?? volumeImage ?? imagePullSecret ?? workerTemplate ?? kubeletDir) != nil
        else { return nil }
        guard let serve, let scope = recorder.scope, !once else {
            throw CommandFailure(
                "--volume-image needs --serve, which cannot be combined with --once or --endpoints")
        }
        return try RecorderServer(
            recorder, settings().backups, scope, on: serve,
            image: volumeImage.map {
                RecorderImage(
                    name: $0, pullSecret: imagePullSecret,
                    template: try workerTemplate.map { try JSON(parsing: $0) },
                    kubeletDirectory: kubeletDir)
            },
            endpoint: session.client.endpoint, log: log)
    }

    private func election(_ transport: ClusterTransport, _ log: Logger) throws -> LeaderElection? {
        guard let leaderElect else { return nil }
        let parts: [String] = leaderElect.split(separator: "/").map(String.init)
        guard parts.count == 2, parts.allSatisfy(NameRule.dns1123Subdomain.allows) else {
            throw CommandFailure(
                "invalid --leader-elect \(GoText.quoted(leaderElect)): expected NAMESPACE/NAME")
        }
        var settings: LeaderElection.Settings = LeaderElection.Settings(
            name: parts[1],
            identity:
                "\(ProcessInfo.processInfo.hostName)_\(serve ?? UUID().uuidString.lowercased())")
        settings.namespace = parts[0]
        if serve != nil {
            // An installed recorder has no standby, so a slow API server is no reason to step down.
            // After a crash it has the same identity, and goes on at once.
            settings.leaseMilliseconds = 70_000
            settings.renewMilliseconds = 60_000
        }
        log.info("waiting for the leader lease", metadata: ["lease": "\(leaderElect)"])
        return LeaderElection(
            settings, client: ObjectClient(transport, manager: "keelson-recorder"),
            clockwork: .ofMachine, log: log)
    }

    private func metricsAddress() throws -> (host: String, port: Int)? {
        guard let metricsListen else { return nil }
        guard let colon = metricsListen.lastIndex(of: ":"),
            let port = UInt16(metricsListen[colon...].dropFirst())
        else {
            throw CommandFailure(
                "invalid --metrics-listen \(GoText.quoted(metricsListen)): expected HOST:PORT")
        }
        let host: String = metricsListen[..<colon].filter { $0 != "[" && $0 != "]" }
        return (host.isEmpty ? "0.0.0.0" : host, Int(port))
    }
}
