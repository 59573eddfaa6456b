package import ArgumentParser
internal import EtcdClient
internal import EtcdFormats
internal import FoundationEssentials
internal import HostNetwork
internal import HostSystem
internal import NIOCore
internal import Primitives
internal import Storage

/// `keelson migrate`: moves one member of an etcd cluster to `keelson store`.
package struct MigrateCommand: ParsableCommand {
    package static let configuration = CommandConfiguration(
        commandName: "migrate",
        abstract: "Move a member of etcd to keelson store, with a short outage.",
        discussion: """
            Run this command on each member while etcd is serving. It copies the member's data, \
            compares all keys with etcd's, and follows etcd's log. With --unit or --static-pod \
            it waits until all members are ready, stops etcd and starts the store. Without those \
            flags, you stop etcd and start the store yourself. The command exits once the store \
            is serving, and can be interrupted and repeated. If etcd has authentication enabled, \
            you need a user or certificate with the root role.

            keelson migrate /var/lib/etcd --data-dir /var/lib/keelson-store --unit etcd
            """)
    @Argument(
        help: ArgumentHelp(
            "The data directory of etcd on this machine.", valueName: "etcd-data-dir"))
    var source: String
    @Option(help: "The data directory to create for the store.") var dataDir: String
    @Option(help: "etcd's --wal-dir, if it has one.") var etcdWalDir: String?
    @Option(help: "etcd's systemd unit, which keelson-store.service replaces.") var unit: String?
    @Option(
        help: ArgumentHelp("The manifest of etcd's static pod; needs --image.", valueName: "file"))
    var staticPod: String?
    @Option(help: "Keelson's image for kubeadm, which the node has or can pull.") var image: String?
    @Flag(help: "Return to etcd, keeping all later writes; needs --unit or --static-pod.")
    var rollBack: Bool = false
    @Flag(name: .customLong("drop-v2-data"), help: "Migrate even if etcd has v2 API keys.")
    var dropsVersion2Data: Bool = false
    @OptionGroup var connection: ConnectionOptions

    package init() {}

    package func run() throws {
        let command: MigrateCommand = self
        try runOnBackups { try await command.migrate() }
    }

    private func migrate() async throws {
        guard !source.isEmpty, !dataDir.isEmpty else {
            throw CommandFailure.badArguments("a directory flag has an empty value")
        }
        guard connection.writeOut == nil, !connection.hex else {
            throw CommandFailure.badArguments("--write-out and --hex do not apply to this command")
        }
        var settings: RemoteSettings = try connection.settings(processEnvironment)
        guard settings.endpoints.count == 1 else {
            throw CommandFailure.badArguments(
                "--endpoints must name one URL, that of the member on this machine")
        }
        // A page of the comparison has megabytes, and etcd is busy with the copy.
        if connection.commandTimeout == nil {
            settings.callTimeout = max(settings.callTimeout, .seconds(15))
        }
        let (etcd, store): (String, String) = (
            URL(filePath: source).path, URL(filePath: dataDir).path
        )
        let service: (any EtcdService)? = try service(from: etcd, to: store)
        try await withClient(settings) { client in
            let migration = try EtcdMigration(
                from: etcd, logDirectory: etcdWalDir, to: dataDir, client: client,
                settings: settings,
                onFault: endOnFault())
            // Unbuffered, for a script that waits for the line that begins with "Ready".
            migration.report = { StandardStream.output.offer($0 + "\n") }
            migration.prepareFiles = { try RestoredOwner.adopt($0, in: dataDir) }
            (migration.service, migration.dropsVersion2Data) = (service, dropsVersion2Data)
            do {
                try await rollBack
                    ? migration.rollBack(through: Self.restorer(for: etcd)) : migration.run()
            } catch
                where ["etcdserver: permission denied", "etcdserver: user name is empty"].contains(
                    where: "\(error)".contains)
            {
                throw CommandFailure(
                    message: CommandFailure(any: error).message
                        + ": give --user, or a certificate, with the role root")
            }
        }
    }

    private func service(from etcd: String, to store: String) throws -> (any EtcdService)? {
        guard unit == nil || staticPod == nil else {
            throw CommandFailure.badArguments("give --unit or --static-pod, but not both")
        }
        guard staticPod == nil ? image == nil : image?.isEmpty == false || rollBack else {
            throw CommandFailure.badArguments("--static-pod and --image must be given together")
        }
        if let unit { return try EtcdUnit(unit, etcdDirectory: etcd, dataDirectory: store) }
        if let staticPod {
            return EtcdStaticPod(
                URL(filePath: staticPod).path, image: image, etcdDirectory: etcd,
                dataDirectory: store)
        }
        guard !rollBack else {
            throw CommandFailure.badArguments("--roll-back needs --unit or --static-pod")
        }
        return nil
    }

    private static func restorer(for etcd: String) -> EtcdRestorer {
        let program: String? = Spawn.find("etcdutl") ?? Spawn.find("etcdctl")
        return EtcdRestorer(
            export: { snapshot, output in
                try EtcdSnapshot.export(
                    SnapshotBackend(
                        path: snapshot, disk: PosixDisk(), ending: .any, onFault: endOnFault()),
                    to: output, disk: PosixDisk()
                ).revision.rawValue
            },
            // Variables of etcdctl in this command's environment may conflict with the flags.
            restore: program.map { path in
                {
                    try HostCommand.run(
                        [path, "snapshot", "restore"] + $0, environment: ["ETCDCTL_API=3"])
                }
            },
            adopt: { try RestoredOwner.adopt($0, in: etcd) })
    }
}
