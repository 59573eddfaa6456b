package import ArgumentParser
internal import EtcdClient
internal import EtcdSnapshots
internal import FoundationEssentials
internal import HostSystem
internal import NIOCore
internal import Primitives

/// `keelson migrate`: moves one member of an etcd cluster to `keelson store`.
package struct MigrateCommand: ParsableCommand {
    package static let configuration = CommandConfiguration(
        commandName: "migrate",
        abstract: "Move a member of etcd to keelson store, with a short outage.",
        discussion: """
            Run it on each member while etcd serves. It copies the member, compares all keys with \
            etcd's, and follows etcd's log. When all members are ready, stop etcd and start keelson \
            store with etcd's flags and the new --data-dir. The command ends when the store serves. \
            It only reads etcd's directory, and can be interrupted and repeated. If etcd has \
            authentication, it needs a user or certificate with the role root.

            keelson migrate /var/lib/etcd --data-dir /var/lib/keelson-store
            """)
    @Argument(
        help: ArgumentHelp(
            "The data directory of etcd on this machine.", valueName: "etcd-data-dir"))
    var source: String
    @Option(help: "The data directory to create for the store.") var dataDir: String
    @Option(help: "etcd's --wal-dir, if it has one.") var etcdWalDir: String?
    @OptionGroup var connection: ConnectionOptions

    package init() {}

    package func run() throws {
        let command: MigrateCommand = self
        try runOnBackups { try await command.migrate() }
    }

    private func migrate() async throws {
        guard !source.isEmpty, !dataDir.isEmpty else {
            throw CommandFailure.badArguments("a directory's name is empty")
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
        let endpoint: EtcdEndpoint = settings.endpoints[0]
        try await withClient(settings) { client in
            let migration = try EtcdMigration(
                from: URL(filePath: source).path, logDirectory: etcdWalDir, to: dataDir,
                client: client, endpoint: endpoint,
                onFault: endOnFault())
            // Unbuffered, for a script that waits for the line that begins with "Ready".
            migration.report = { StandardStream.output.offer($0 + "\n") }
            migration.prepareFiles = { try RestoredOwner.adopt($0, in: dataDir) }
            try await migration.run()
        }
    }
}
