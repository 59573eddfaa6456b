internal import APIServer
internal import ClusterHost
internal import EtcdClient
internal import FoundationEssentials
internal import Glibc
internal import HostSystem
internal import Logging
internal import Runtimes
internal import ServiceModel
internal import StoreCommands

/// What the `kube-apiserver` of `keelson envtest` runs: kube-apiserver's flags as envtest sets them.
struct KubeAPIServerMain {
    static let word: String = "envtest-apiserver"

    private static let honoured: [String] = [
        "etcd-servers", "cert-dir", "bind-address", "secure-port", "client-ca-file",
        "tls-cert-file",
        "tls-private-key-file", "token-auth-file", "service-cluster-ip-range",
        "disable-admission-plugins", "emulated-version",
    ]
    /// Flags whose one supported value is Keelson's behaviour.
    private static let fixed: [String: [String]] = [
        "authorization-mode": ["RBAC", "Node,RBAC", "RBAC,Node"], "allow-privileged": ["true"],
    ]
    /// envtest always sets these. Tokens are signed with the server's own key.
    private static let replaced: [String] = [
        "service-account-issuer", "service-account-key-file", "service-account-signing-key-file",
    ]
    /// Suites set these, and most run without them.
    private static let warned: [String] = [
        "feature-gates", "runtime-config", "enable-admission-plugins", "advertise-address", "v",
    ]

    private var settings: APIServerSettings = APIServerSettings()
    private let store: RemoteSettings
    private let choice: EnabledControllers
    private var warnings: [String] = []

    /// Does not return if the arguments ask for it.
    static func runIfAsked(_ arguments: [String]) {
        guard arguments.dropFirst().first == word else { return }
        guard !arguments.contains("--help") else {
            print("Keelson in place of kube-apiserver, for envtest. Flags:")
            for name in (honoured + fixed.keys + replaced).sorted() { print("  --\(name)") }
            exit(0)
        }
        let signals: TerminationSignals = TerminationSignals()
        let log: Logger = LineLog.logger(level: "warn")
        do {
            let main: KubeAPIServerMain = try KubeAPIServerMain(Array(arguments.dropFirst(2)))
            for warning in main.warnings { log.warning("\(warning)") }
            OpenFiles.allowMany()
            try runToEnd { [settings = main.settings, store = main.store, choice = main.choice] in
                try await TestAPIServer.run(settings, store: store, choice, until: signals, log)
            }
            exit(0)
        } catch {
            StandardStream.error.offer("error: \(error)\n")
            exit(1)
        }
    }

    private init(_ given: [String]) throws {
        var arguments: [String] = given.map { $0 == "--allow-privileged" ? $0 + "=true" : $0 }
        let endpoints: [String] = try OwnFlags.takeList("etcd-servers", from: &arguments)
        let disabled: [String] = try OwnFlags.takeList(
            "disable-admission-plugins", from: &arguments)
        let (values, rest): ([String: String], [String]) = try OwnFlags.take(
            Self.honoured + Self.fixed.keys + Self.replaced + Self.warned, from: arguments)
        if let unknown = rest.first {
            throw FlagError("Keelson's envtest does not support \(unknown)")
        }
        for (name, allowed) in Self.fixed where !allowed.contains(values[name] ?? allowed[0]) {
            throw FlagError("Keelson's envtest supports only --\(name)=\(allowed[0])")
        }
        guard let directory = values["cert-dir"], !endpoints.isEmpty else {
            throw FlagError("--cert-dir and --etcd-servers are required")
        }
        warnings = Self.warned.filter { values[$0] != nil }.map { "--\($0) has no effect" }
        warnings += disabled.filter { $0 != "ServiceAccount" }.map {
            "admission plugin \($0) cannot be disabled"
        }
        store = RemoteSettings(endpoints: try endpoints.map { try EtcdEndpoint($0) })
        choice = try EnabledControllers(
            ProcessInfo.processInfo.environment[EnabledControllers.variable] ?? "")
        try settings.listen(
            on: "\(values["bind-address"] ?? "0.0.0.0"):\(values["secure-port"] ?? "6443")")
        settings.dataDirectory = directory + "/keelson"
        try HostFiles.makeFolder(settings.dataDirectory)
        let certificate: String = values["tls-cert-file"] ?? directory + "/apiserver.crt"
        if values["tls-cert-file"] != nil || HostFiles.status(certificate) != nil {
            settings.servingCertificate = (
                certificate, values["tls-private-key-file"] ?? directory + "/apiserver.key"
            )
        }
        settings.clientCAFile = values["client-ca-file"]
        try settings.emulate(values["emulated-version"])
        settings.tokenFile = values["token-auth-file"] ?? ""
        settings.createsKubernetesService = true
        settings.features = choice.features.union(
            disabled.contains("ServiceAccount") ? [] : [.serviceAccountAdmission])
        // Of a dual-stack range only the first, IPv4 one is used.
        let range: String = String(
            (values["service-cluster-ip-range"] ?? "10.0.0.0/24").prefix { $0 != "," })
        guard let services = IPv4Range(cidr: range) else {
            throw FlagError(
                "invalid --service-cluster-ip-range \"\(range)\": expected an IPv4 CIDR")
        }
        settings.network = NetworkRequest(mode: .pod)
        (settings.network.services, settings.network.pods) = (
            services, IPv4Range(cidr: "198.18.0.0/15")
        )
    }
}
