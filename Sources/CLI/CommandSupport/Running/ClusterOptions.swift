package import ArgumentParser
package import ClusterAccess
internal import HostSystem

/// The flags of every command that asks a cluster.
package struct ClusterOptions: ParsableArguments {
    @Option(
        name: [.customShort("n", allowingJoined: true), .long],
        help: "Namespace (default: the context's).", completion: Completion.namespaces)
    package var namespace: String?
    @Option(
        help: "Path to the kubeconfig file.",
        completion: .file())
    package var kubeconfig: String?
    @Option(
        help: "Kubeconfig context (default: the current one).",
        completion: Completion.configured(.contexts))
    package var context: String?
    @Option(
        help: "Kubeconfig cluster (default: the context's).",
        completion: Completion.configured(.clusters))
    package var cluster: String?
    @Option(help: "Kubeconfig user (default: the context's).", completion: Completion.configured(.users))
    package var user: [String] = []
    @Option(
        name: [.customShort("s", allowingJoined: true), .long], help: "URL of the API server.")
    package var server: String?
    @Option(help: "Bearer token.") package var token: String?
    @Option(
        help: "Path to the CA certificate.", completion: .file())
    package var certificateAuthority: String?
    @Option(help: "Path to the client certificate.", completion: .file())
    package var clientCertificate: String?
    @Option(help: "Path to the client certificate's key.", completion: .file())
    package var clientKey: String?
    @Option(help: "Name to verify the server's certificate for (default: the URL's host).")
    package var tlsServerName: String?
    @Flag(help: "Do not verify the server's certificate.") package var insecureSkipTlsVerify = false
    @Option(help: "Timeout of each request, such as 30s (default: none).")
    package var requestTimeout: String?
    @Option(name: .customLong("as"), help: "User to impersonate.") package var impersonated: String?
    @Option(name: .customLong("as-group"), help: "Group to impersonate; repeatable.")
    package var impersonatedGroups: [String] = []
    @Option(
        name: [.customShort("v", allowingJoined: true), .customLong("v")],
        help: ArgumentHelp("Verbosity: from 6 on, each request is logged.", valueName: "level"))
    var verbosity: Int?

    package init() {}

    /// What the flags and files lead to.
    package func session(warns: Bool = true) throws -> Session {
        var overrides = Kubeconfig.Overrides()
        // As for kubectl, `--context "$UNSET"` says nothing.
        overrides.context = context == "" ? nil : context
        overrides.cluster = cluster == "" ? nil : cluster
        overrides.user = user.last == "" ? nil : user.last
        overrides.namespace = Self.plain(namespace)
        overrides.server = server
        overrides.token = token
        overrides.authorityFile = certificateAuthority
        overrides.certificateFile = clientCertificate
        overrides.keyFile = clientKey
        overrides.serverName = tlsServerName
        overrides.trustsAnyone = insecureSkipTlsVerify
        overrides.impersonatedUser = impersonated
        overrides.impersonatedGroups = impersonatedGroups
        var endpoint = try configuration().access(overrides, readFile: Standard.read)
        endpoint.isVerbose = verbosity ?? 0 >= 6
        try ObjectPlace.check(endpoint.namespace, as: "namespace")
        if warns, endpoint.withholdsCredentials {
            Standard.complain("Warning: credentials are not sent to \(endpoint.server): no TLS")
        }
        let timeout = try requestTimeout.flatMap {
            try ShortDuration.parse($0, flag: "request-timeout")
        }
        let client = ClusterClient(endpoint, requestTimeout: timeout) {
            Standard.complain("Warning: \($0)")
        }
        let session = Session(client, namespaceIsGiven: overrides.namespace?.isEmpty == false)
        let choices: [(String, String?)] = [
            ("kubeconfig", kubeconfig), ("context", context), ("cluster", cluster), ("server", server),
        ]
        session.clusterFlags = choices.compactMap { flag, value in value.map { "--\(flag)=\($0)" } }
        return session
    }

    /// `-n=x` means the same as `-n x`.
    package static func plain(_ value: String?) -> String? {
        value?.hasPrefix("=") == true ? String(value!.dropFirst()) : value
    }

    /// What the files say, or else the pod's service account.
    package func configuration() throws -> Kubeconfig {
        try Kubeconfig.load(kubeconfig, inCluster: server == nil ? .last : .skipped, context: context == "" ? nil : context)
    }
}
