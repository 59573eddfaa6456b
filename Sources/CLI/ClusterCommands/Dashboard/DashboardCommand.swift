internal import ArgumentParser
internal import BackupSource
internal import ClusterAccess
internal import CommandSupport
internal import DashboardServer
internal import HostSystem
internal import NIOCore
internal import NIOPosix

/// `keelson dashboard`.
package struct DashboardCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "dashboard", abstract: "Serve the web dashboard on this machine.",
        discussion: """
            Prints a URL on 127.0.0.1 with a random token, and serves it until interrupted. The \
            page uses your kubeconfig, so it shows and changes only what you may.

            keelson dashboard --read-only
            """)
    @Option(help: "Port on 127.0.0.1 (default: any free one).") var port: UInt16?
    @Flag(help: "Disable changes to the cluster and requests to models.") var readOnly: Bool = false
    @OptionGroup(title: "Backup") var backup: BackupSourceOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    func session() throws -> Session { try backup.session(cluster) }

    func run(_ session: Session) throws {
        // Wrong credentials or a wrong address are better told here than in the browser.
        try session.client.json(ClusterClient.Request("GET", "/api"))
        var settings: DashboardSettings = DashboardSettings(session.client.endpoint)
        settings.port = Int(port ?? 0)
        (settings.isReadOnly, settings.backup) = (readOnly || backup.from != nil, backup.from)
        settings.startsInNamespace = session.namespaceIsGiven
        settings.connectionFlags = connectionFlags
        let server: Dashboard = Dashboard(settings)
        try MultiThreadedEventLoopGroup.singleton.any().makeFutureWithTask {
            try await server.run { Standard.say($0) }
        }.wait()
    }

    /// For the commands that the page runs.
    private var connectionFlags: [String] {
        let values: [(flag: String, value: String?)] =
            [
                ("kubeconfig", cluster.kubeconfig), ("context", cluster.context),
                ("cluster", cluster.cluster), ("user", cluster.user.last),
                ("server", cluster.server), ("token", cluster.token),
                ("certificate-authority", cluster.certificateAuthority),
                ("client-certificate", cluster.clientCertificate),
                ("client-key", cluster.clientKey),
                ("tls-server-name", cluster.tlsServerName),
                ("request-timeout", cluster.requestTimeout), ("as", cluster.impersonated),
            ] + cluster.impersonatedGroups.map { ("as-group", $0) }
        return values.compactMap { flag, value in
            value.flatMap { $0.isEmpty ? nil : "--\(flag)=\($0)" }
        }
            + (cluster.insecureSkipTlsVerify ? ["--insecure-skip-tls-verify"] : [])
    }
}
