internal import APIServer
package import ArgumentParser
package import BackupArchive
internal import BackupHistory
internal import ClusterAccess
package import CommandSupport
internal import HTTPClient
internal import HostSystem
internal import Logging
internal import ModelKinds
internal import NIOCore
internal import NIOPosix
package import ObjectHistory
internal import Objects
package import StoreCommands

/// The flags of the commands that read a backup in place of a cluster.
package struct BackupSourceOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Read a recording, a backup location, or a Keelson or etcd snapshot.",
            valueName: "backup"),
        completion: .file())
    package var from: String?
    @Option(
        help: ArgumentHelp(
            "ID of the cluster, if the location has backups of several.", valueName: "id"))
    package var fromCluster: String?
    @Option(help: ArgumentHelp("File with the backup's encryption key.", valueName: "file"))
    package var encryptionKeyFile: String?
    @OptionGroup var providers: ProviderOptions

    package init() {}

    /// - Parameter forLocation: false for a command that asks about the present, unless it has `--from`.
    package mutating func useEnvironment(forLocation: Bool, hasFile: Bool = false) {
        if forLocation { from = from ?? BackupEnvironment.location }
        if from != nil || hasFile {
            encryptionKeyFile = encryptionKeyFile ?? BackupEnvironment.keyFile
        }
    }

    package mutating func validate() { useEnvironment(forLocation: false) }

    /// As they were given.
    package var flags: [String] {
        [
            ("--from", from), ("--from-cluster", fromCluster),
            ("--encryption-key-file", encryptionKeyFile),
            ("--encryption-provider-config", providers.encryptionProviderConfig),
        ].flatMap { flag, value in value.map { [flag, $0] } ?? [] }
    }

    /// Nil without `--from`.
    /// - Parameter file: read in its place.
    package func open(at moment: Moment?, file: String? = nil) throws -> OpenedBackup? {
        guard let from = file ?? from else {
            guard let flag = flags.first else { return nil }
            throw CommandFailure("\(flag) needs --from")
        }
        return try OpenedBackup(
            from, at: moment, cluster: fromCluster, keys: try BackupKeys(file: encryptionKeyFile),
            providers: try providers.keys())
    }

    /// Reads a location whose place and keys the caller has found.
    package func open(_ location: String, cluster: String?, keys: BackupKeys, at moment: Moment?)
        throws -> OpenedBackup
    {
        try OpenedBackup(
            location, at: moment, cluster: fromCluster ?? cluster, keys: keys,
            providers: try providers.keys())
    }

    /// With `--from`, a session with an API server in this process, which has the backup's objects.
    /// No kubeconfig is read then.
    package func session(
        _ cluster: ClusterOptions, at moment: Moment? = nil, needsHistory: Bool = false
    )
        throws -> Session
    {
        guard let backup = try open(at: moment) else { return try cluster.session() }
        let archive: (any HistoryArchive)? = backup.timeline?.history
        guard archive != nil || !needsHistory else {
            throw CommandFailure(
                "\(from ?? "") has no history of objects, which takes a recording: "
                    + "keelson get --from and keelson snapshot diff read it")
        }
        for gap in needsHistory ? backup.status?.gaps.suffix(5) ?? [] : [] {
            Standard.complain(
                "Warning: the recording has a gap, whose changes are dated at its end: " + gap.text)
        }
        let server: ReadOnlyServer = try MultiThreadedEventLoopGroup.singleton.any()
            .makeFutureWithTask {
                var surroundings: ServerEnvironment = .ofMachine
                // Ages are those of then.
                if moment != nil {
                    surroundings.clock.wall = {
                        WallTime(seconds: backup.state.milliseconds / 1_000)
                    }
                }
                return try await ReadOnlyServer.start(
                    backup.objects, at: backup.state, archive: archive,
                    added: ModelAPI.serverExtension,
                    surroundings: surroundings, version: ServerVersion.keelson,
                    log: LineLog.logger(level: "error"))
            }.wait()
        var endpoint: ClusterEndpoint = ClusterEndpoint(server: "http://127.0.0.1:\(server.port)")
        let namespace: String? = ClusterOptions.plain(cluster.namespace).flatMap {
            $0.isEmpty ? nil : $0
        }
        (endpoint.proxy, endpoint.namespace) = ("", namespace ?? "default")
        endpoint.headers = [HTTPHeader("Authorization", "Bearer " + server.token)]
        try ObjectPlace.check(endpoint.namespace, as: "namespace")
        return Session(
            ClusterClient(endpoint) { Standard.complain("Warning: \($0)") },
            namespaceIsGiven: namespace != nil)
    }
}
