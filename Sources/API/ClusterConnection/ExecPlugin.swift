internal import FoundationEssentials
internal import HTTPClient
internal import HostSystem
internal import Primitives
internal import ResourceModel

/// A kubeconfig's `exec` entry: a program that prints an ExecCredential.
struct ExecPlugin: Sendable {
    private static let versions: [String] = [
        "client.authentication.k8s.io/v1", "client.authentication.k8s.io/v1beta1",
    ]

    private let command: String
    private let arguments: [String]
    private let variables: [String: String]
    private let apiVersion: String
    private let interactiveMode: String
    private let installHint: String
    /// Set with `provideClusterInfo`.
    private let cluster: JSON?

    init(_ exec: JSON, cluster: JSON?, endpoint: ClusterEndpoint) throws(Kubeconfig.Failure) {
        func invalid(_ problem: String) -> Kubeconfig.Failure {
            Kubeconfig.Failure(description: "exec plugin: " + problem)
        }
        let version: String = exec["apiVersion"].stringValue ?? ""
        guard Self.versions.contains(version) else {
            throw invalid(
                "invalid apiVersion \"\(version)\": use \(Self.versions.joined(separator: " or "))")
        }
        guard let command = exec["command"].stringValue, !command.isEmpty else {
            throw invalid("command must be specified")
        }
        let mode: String =
            exec["interactiveMode"].stringValue
            ?? (version == Self.versions[0] ? "" : "IfAvailable")
        guard ["Never", "IfAvailable", "Always"].contains(mode) else {
            throw invalid("interactiveMode must be Never, IfAvailable or Always")
        }
        let given: JSON = exec["args"] ?? .null
        let arguments: [String] = (given.arrayValue ?? []).compactMap(\.stringValue)
        guard given.isNull || given.arrayValue?.count == arguments.count else {
            throw invalid("args must be a list of strings")
        }
        var variables: [String: String] = [:]
        for entry in exec["env"].arrayValue ?? [] {
            guard let name = entry["name"].stringValue, !name.isEmpty,
                let value = (entry["value"] ?? "").stringValue
            else { throw invalid("each env entry needs a name and a string value") }
            variables[name] = value
        }
        self.command = command
        self.arguments = arguments
        self.variables = variables
        apiVersion = version
        interactiveMode = mode
        installHint = exec["installHint"].stringValue ?? ""
        self.cluster = exec["provideClusterInfo"] == true ? Self.describe(cluster, endpoint) : nil
    }

    private static func describe(_ cluster: JSON?, _ endpoint: ClusterEndpoint) -> JSON {
        var info: JSON = ["server": .string(endpoint.server)]
        info["tls-server-name"] = endpoint.identity.serverName.map(JSON.string)
        if endpoint.identity.trustsAnyone { info["insecure-skip-tls-verify"] = true }
        info["certificate-authority-data"] = endpoint.identity.authorities.map {
            .string(Base64.encode($0))
        }
        info["proxy-url"] = cluster["proxy-url"]
        let extensions: [JSON] = cluster["extensions"].arrayValue ?? []
        info["config"] =
            extensions.first { $0["name"] == "client.authentication.k8s.io/exec" }?["extension"]
        return info
    }

    /// No failure repeats the plugin's output, which may hold a secret.
    func run() throws(HTTPFailure) -> Credential {
        let isInteractive: Bool = interactiveMode != "Never" && StandardStream.input.isTerminal
        guard isInteractive || interactiveMode != "Always" else {
            throw failure("needs a terminal, but standard input is not one")
        }
        var spec: JSON = ["interactive": .bool(isInteractive)]
        spec["cluster"] = cluster
        let request: JSON = [
            "kind": "ExecCredential", "apiVersion": .string(apiVersion), "spec": spec,
        ]
        var environment: [String: String] = ProcessInfo.processInfo.environment
        environment.merge(variables) { $1 }
        environment["KUBERNETES_EXEC_INFO"] = request.encodedText
        let output: Bytes
        do {
            output = try PluginProcess.output(
                of: [command] + arguments, environment: environment, keepsInput: isInteractive)
        } catch {
            let hint: String = error.isMissing && !installHint.isEmpty ? "\n\n" + installHint : ""
            throw failure(error.problem + hint)
        }
        return try credential(in: output)
    }

    private func credential(in output: Bytes) throws(HTTPFailure) -> Credential {
        guard let response = try? JSON(parsing: output), response["kind"] == "ExecCredential" else {
            throw failure("did not print an ExecCredential in JSON")
        }
        guard response["apiVersion"].stringValue == apiVersion else {
            throw failure("did not respond in the configured API version \(apiVersion)")
        }
        func text(_ name: String) -> String? {
            response["status"][name].stringValue.flatMap { $0.isEmpty ? nil : $0 }
        }
        let credential: Credential = Credential(
            token: text("token"), certificate: text("clientCertificateData").map { Bytes($0.utf8) },
            key: text("clientKeyData").map { Bytes($0.utf8) },
            expiry: text("expirationTimestamp").flatMap(Timestamp.seconds))
        guard (credential.certificate == nil) == (credential.key == nil) else {
            throw failure("returned only a certificate or a key, not both")
        }
        guard credential.token != nil || credential.certificate != nil else {
            throw failure("returned neither a token nor a certificate")
        }
        guard credential.expiry != nil || text("expirationTimestamp") == nil else {
            throw failure("returned an expirationTimestamp that is not in RFC 3339 format")
        }
        return credential
    }

    private func failure(_ problem: String) -> HTTPFailure {
        .invalid("getting credentials: exec: executable \(command) \(problem)")
    }
}
