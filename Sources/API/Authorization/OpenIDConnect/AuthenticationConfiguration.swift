package import ResourceModel

/// Kubernetes' AuthenticationConfiguration: the OpenID Connect providers whose tokens are accepted.
package struct AuthenticationConfiguration: Sendable {
    /// The asymmetric algorithms of RFC 7518 §3.1.
    package static let algorithms: [String] = ["RS", "PS", "ES"].flatMap { family in
        ["256", "384", "512"].map { family + $0 }
    }

    package static let flags: [String] = [
        "oidc-issuer-url", "oidc-client-id", "oidc-ca-file", "oidc-username-claim",
        "oidc-username-prefix", "oidc-groups-claim", "oidc-groups-prefix", "oidc-signing-algs",
    ]

    private static let versions: [String] = ["v1", "v1beta1", "v1alpha1"].map {
        "apiserver.config.k8s.io/" + $0
    }
    private static let shape: ConfigurationSchema = .object(
        [
            "apiVersion": .oneOf(versions), "kind": .oneOf(["AuthenticationConfiguration"]),
            "jwt": .list(Provider.shape),
            "anonymous": .object([
                "enabled": .bool,
                "conditions": .list(.object(["path": .string], required: ["path"])),
            ]),
        ], required: ["apiVersion", "kind"])

    package private(set) var providers: [Provider] = []
    /// The only paths that a request without credentials may ask for; nil for any.
    package private(set) var anonymousPaths: [String]?
    /// Its form in ClusterSettings; nil if nothing is configured.
    package private(set) var document: JSON?

    package init() {}

    package init(_ json: JSON) throws(ConfigurationProblem) {
        try Self.shape.check(json)
        document = json
        for name in ["apiVersion", "kind"] { document?[name] = nil }
        for (index, entry) in (json["jwt"].arrayValue ?? []).enumerated() {
            let provider: Provider = try Provider(entry, at: "jwt[\(index)].")
            guard !providers.contains(where: { $0.issuer == provider.issuer }) else {
                throw ConfigurationProblem("jwt[\(index)].issuer.url", "duplicate issuer")
            }
            providers.append(provider)
        }
        guard json["anonymous"].objectValue != nil else { return }
        let paths: [String] = (json["anonymous"]["conditions"].arrayValue ?? []).compactMap {
            $0["path"].stringValue
        }
        let isEnabled: Bool = json["anonymous"]["enabled"] == true
        guard isEnabled || paths.isEmpty else {
            throw ConfigurationProblem("anonymous.conditions", "needs enabled: true")
        }
        anonymousPaths = isEnabled && paths.isEmpty ? nil : paths
    }

    /// Reads `spec.authentication` of ClusterSettings: the fields of the file, and `signingAlgorithms`.
    /// - Parameter exempt: the issuers to which `signingAlgorithms` does not apply.
    package init(settings: JSON, exempt: Set<String> = []) throws(ConfigurationProblem) {
        guard settings.objectValue != nil else { throw ConfigurationProblem("", "expected a map") }
        var file: JSON = settings
        file["apiVersion"] = .string(Self.versions[0])
        file["kind"] = "AuthenticationConfiguration"
        file["signingAlgorithms"] = nil
        try self.init(file)
        document = settings
        guard let names = settings["signingAlgorithms"] else { return }
        try ConfigurationSchema.list(.oneOf(Self.algorithms)).check(names, at: "signingAlgorithms")
        for index in providers.indices where !exempt.contains(providers[index].issuer) {
            providers[index].algorithms = (names.arrayValue ?? []).compactMap(\.stringValue)
        }
    }

    /// What kube-apiserver makes of its `--oidc-*` flags.
    /// - Parameter authority: the contents of `--oidc-ca-file`.
    package init(flags: [String: String], requiredClaims: [String], authority: String?)
        throws(ConfigurationProblem)
    {
        guard let issuer = flags["oidc-issuer-url"], let client = flags["oidc-client-id"],
            !client.isEmpty
        else {
            throw ConfigurationProblem("", "--oidc-issuer-url and --oidc-client-id are both needed")
        }
        try Provider.check(url: issuer, at: "--oidc-issuer-url")
        let claim: String = flags["oidc-username-claim"] ?? "sub"
        let given: String = flags["oidc-username-prefix"] ?? ""
        let prefix: String =
            given == "-" ? "" : given.isEmpty && claim != "email" ? issuer + "#" : given
        var entry: JSON = [
            "issuer": ["url": .string(issuer), "audiences": [.string(client)]],
            "claimMappings": ["username": ["claim": .string(claim), "prefix": .string(prefix)]],
        ]
        entry["issuer"]["certificateAuthority"] = authority.map(JSON.string)
        if let groups = flags["oidc-groups-claim"], !groups.isEmpty {
            entry["claimMappings"]["groups"] = [
                "claim": .string(groups), "prefix": .string(flags["oidc-groups-prefix"] ?? ""),
            ]
        } else if flags["oidc-groups-prefix"] != nil {
            throw ConfigurationProblem("--oidc-groups-prefix", "needs --oidc-groups-claim")
        }
        var rules: [JSON] = []
        for pair in requiredClaims {
            let parts: [String] = pair.split(
                separator: "=", maxSplits: 1, omittingEmptySubsequences: false
            ).map(String.init)
            guard parts.count == 2, !parts[0].isEmpty else {
                throw ConfigurationProblem("--oidc-required-claim", "expected CLAIM=VALUE")
            }
            rules.append(["claim": .string(parts[0]), "requiredValue": .string(parts[1])])
        }
        entry["claimValidationRules"] = .array(rules)
        var provider: Provider = try Provider(entry, at: "--oidc-* flags: ")
        provider.algorithms = (flags["oidc-signing-algs"] ?? "RS256")
            .split(separator: ",", omittingEmptySubsequences: false).map(String.init)
        for name in provider.algorithms {
            try ConfigurationSchema.oneOf(Self.algorithms)
                .check(.string(name), at: "--oidc-signing-algs")
        }
        providers = [provider]
        document = [
            "jwt": [entry], "signingAlgorithms": .array(provider.algorithms.map(JSON.string)),
        ]
    }
}
