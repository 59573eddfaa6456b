internal import Transport

/// Flags that limit who may connect, and how.
extension StoreFlag {
    static let security: [StoreFlag] = [
        version("tls-min-version", "lowest TLS version: TLS1.2 or TLS1.3") {
            $0.versionMin = $1 ?? .v12
        },
        version("tls-max-version", "highest TLS version: TLS1.2 or TLS1.3") { $0.versionMax = $1 },
        cipherSuites,
        switches("auto-tls", "generate a self-signed certificate for clients") {
            $0.clientTLS.isAutomatic = $1
        },
        switches("peer-auto-tls", "generate a self-signed certificate for peers") {
            $0.peerTLS.isAutomatic = $1
        },
        number("self-signed-cert-validity", "auto-TLS validity in years (1)", atLeast: 0) {
            $0.selfSignedYears = min(max($1, 1), 1_000)
        },
        text("client-crl-file", "revocation list for client certificates") {
            $0.clientTLS.policy.revocationList = $1.isEmpty ? nil : $1
        },
        text("peer-crl-file", "revocation list for peer certificates") {
            $0.peerTLS.policy.revocationList = $1.isEmpty ? nil : $1
        },
        list("client-cert-allowed-hostname", "allowed host names of client certificates") {
            $0.clientTLS.policy.allowedHostnames = $1
        },
        list("peer-cert-allowed-hostname", "allowed host names of peer certificates") {
            $0.peerTLS.policy.allowedHostnames = $1
        },
        list("peer-cert-allowed-cn", "allowed common names of peer certificates") {
            $0.peerTLS.policy.allowedCommonNames = $1
        },
        text("peer-client-cert-file", "certificate for outgoing peer connections") {
            $0.peerTLS.clientCertificate = $1
        },
        text("peer-client-key-file", "key of that certificate") { $0.peerTLS.clientKey = $1 },
        switches(
            "peer-skip-client-san-verification", "do not match peer certificates to addresses"
        ) { $0.peerTLS.skipsAddressCheck = $1 },
        list("cors", "origins allowed by CORS (*)") { $0.corsOrigins = $1.isEmpty ? ["*"] : $1 },
        list("host-whitelist", "Host headers allowed without TLS (*)") {
            $0.allowedHosts = $1.isEmpty ? ["*"] : $1
        },
    ]

    private static let cipherSuites: StoreFlag = StoreFlag(
        name: "cipher-suites", isBoolean: false, help: "allowed TLS cipher suites, by IANA name"
    ) { (value, settings) throws(SettingsError) in
        let names: [String] = GoValues.list(value)
        if let unknown = names.first(where: { !TLSPolicy.isCipherSuite($0) }) {
            throw .badValue(
                flag: "cipher-suites", value: unknown,
                expected: "a suite such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256")
        }
        settings.clientTLS.policy.cipherSuites = names
        settings.peerTLS.policy.cipherSuites = names
    }

    private static func version(
        _ name: String, _ help: String,
        _ set: @escaping @Sendable (inout TLSPolicy, TLSPolicy.Version?) -> Void
    ) -> StoreFlag {
        choice(name, help, ["TLS1.2", "TLS1.3"]) { settings, value in
            let version: TLSPolicy.Version? = value.isEmpty ? nil : value == "TLS1.2" ? .v12 : .v13
            set(&settings.clientTLS.policy, version)
            set(&settings.peerTLS.policy, version)
        }
    }
}
