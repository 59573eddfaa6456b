/// One flag of the store, by etcd's name.
package struct StoreFlag: Sendable {
    /// Without dashes.
    package let name: String
    /// A flag that may stand without a value.
    package let isBoolean: Bool
    /// One line.
    package let help: String
    let apply: @Sendable (String, inout StoreSettings) throws(SettingsError) -> Void

    /// The environment variable that stands for it: `ETCD_` and the name in capitals.
    package var variable: String {
        "ETCD_" + name.uppercased().map { $0 == "-" ? "_" : String($0) }.joined()
    }

    static func text(
        _ name: String, _ help: String,
        _ set: @escaping @Sendable (inout StoreSettings, String) -> Void
    ) -> StoreFlag {
        StoreFlag(name: name, isBoolean: false, help: help) { (value, settings) in
            set(&settings, value)
        }
    }

    static func urls(
        _ name: String, _ help: String,
        _ set: @escaping @Sendable (inout StoreSettings, [ServerURL]) -> Void
    ) -> StoreFlag {
        StoreFlag(name: name, isBoolean: false, help: help) {
            (value, settings) throws(SettingsError) in
            set(&settings, try ServerURL.list(value))
        }
    }

    static func number(
        _ name: String, _ help: String, atLeast least: Int = 1,
        _ set: @escaping @Sendable (inout StoreSettings, Int) -> Void
    ) -> StoreFlag {
        StoreFlag(name: name, isBoolean: false, help: help) {
            (value, settings) throws(SettingsError) in
            guard let number = Int(value), number >= least else {
                throw .badValue(
                    flag: name, value: value,
                    expected: least == Int.min ? "a whole number" : "a number from \(least) on")
            }
            set(&settings, number)
        }
    }

    static func switches(
        _ name: String, _ help: String,
        _ set: @escaping @Sendable (inout StoreSettings, Bool) -> Void
    ) -> StoreFlag {
        StoreFlag(name: name, isBoolean: true, help: help) {
            (value, settings) throws(SettingsError) in
            guard let flag = GoValues.bool(value) else {
                throw .badValue(flag: name, value: value, expected: "true or false")
            }
            set(&settings, flag)
        }
    }

    static func duration(
        _ name: String, _ help: String, atLeast least: Int64 = 1,
        _ set: @escaping @Sendable (inout StoreSettings, Int64) -> Void
    ) -> StoreFlag {
        StoreFlag(name: name, isBoolean: false, help: help) {
            (value, settings) throws(SettingsError) in
            guard let nanoseconds = GoValues.nanoseconds(value), nanoseconds >= least else {
                throw .badValue(flag: name, value: value, expected: "a duration such as 10m")
            }
            set(&settings, nanoseconds)
        }
    }

    /// The certificate flags of one kind of listener; `change` applies a change to its settings.
    private static func tls(
        _ prefix: String, _ kind: String,
        _ change: @escaping @Sendable (inout StoreSettings, (inout TLSSettings) -> Void) -> Void
    ) -> [StoreFlag] {
        [
            text("\(prefix)cert-file", "TLS certificate file for \(kind)") { all, value in
                change(&all) { $0.certificate = value }
            },
            text("\(prefix)key-file", "TLS key file of that certificate") { all, value in
                change(&all) { $0.key = value }
            },
            text("\(prefix)trusted-ca-file", "PEM file with the trusted CAs") {
                all, value in
                change(&all) { $0.trustedAuthorities = value }
            },
            switches(
                "\(prefix)client-cert-auth", "require a client certificate"
            ) { all, value in change(&all) { $0.requiresClientCertificate = value } },
        ]
    }

    /// All flags that have an effect, in the order of the help text.
    package static let all: [StoreFlag] =
        places + cluster + limits + keepAlive + clientTLS + peerTLS + backups
        + security + authentication + operation

    private static let places: [StoreFlag] = [
        text("name", "name of this member") { $0.name = $1 },
        text("data-dir", "data directory (default NAME.etcd)") { $0.dataDirectory = $1 },
        urls("listen-client-urls", "URLs to listen on for client traffic") { $0.listenClientURLs = $1 },
        urls("advertise-client-urls", "client URLs to advertise") {
            $0.advertiseClientURLs = $1
        },
        urls("listen-peer-urls", "URLs to listen on for peer traffic") { $0.listenPeerURLs = $1 },
        urls("initial-advertise-peer-urls", "peer URLs to advertise") {
            if !$1.isEmpty { $0.advertisePeerURLs = $1 }
        },
        urls("listen-metrics-urls", "extra URLs for /metrics and /health") {
            $0.listenMetricsURLs = $1
        },
        text("log-level", "debug, info, warn or error") {
            $0.logLevel = $1
            // Released versions start with any level, so an unknown one is only a warning.
            if !["debug", "info", "warn", "error", "dpanic", "panic", "fatal"].contains($1) {
                $0.ignoredFlags.append("log-level=" + $1)
            }
        },
    ]

    private static let cluster: [StoreFlag] = [
        initialCluster, initialState,
        text("initial-cluster-token", "token that distinguishes clusters") { $0.clusterToken = $1 },
        number("heartbeat-interval", "heartbeat interval in milliseconds") {
            $0.heartbeatMilliseconds = $1
            $0.hasDefaultTiming = false
        },
        number("election-timeout", "election timeout in milliseconds") {
            $0.electionMilliseconds = $1
            $0.hasDefaultTiming = false
        },
        switches("force-new-cluster", "force a new cluster with this member only") {
            $0.forcesNewCluster = $1
        },
        switches("strict-reconfig-check", "refuse changes that would lose the quorum") {
            $0.checksReconfiguration = $1
        },
        number("max-learners", "maximum number of learners", atLeast: 0) { $0.learnersMax = $1 },
        catchUpEntries,
    ]

    private static let limits: [StoreFlag] = [
        number(
            "quota-backend-bytes", "backend size that raises NOSPACE (0: 2 GiB)",
            atLeast: Int.min
        ) { $0.quotaBytes = $1 },
        number(
            "wal-segment-bytes", "size of a WAL segment; the first is smaller",
            atLeast: 64 << 10
        ) { $0.segmentBytes = $1 },
        number("max-txn-ops", "maximum operations in a transaction") {
            $0.transactionOperationsMax = $1
        },
        number("max-request-bytes", "maximum request size in bytes") { $0.requestBytesMax = $1 },
        number("max-concurrent-streams", "streams per connection (no limit)", atLeast: 0) {
            if $1 > 0 { $0.concurrentStreamsMax = min($1, Int(Int32.max)) }
        },
        duration(
            "watch-progress-notify-interval", "interval of progress notifications", atLeast: 0
        ) { if $1 > 0 { $0.watchProgressNanoseconds = $1 } },
    ]

    private static let keepAlive: [StoreFlag] = [
        duration(
            "grpc-keepalive-min-time", "minimum interval of client pings", atLeast: 0
        ) { $0.keepAlive.pingNanosecondsMin = $1 },
        duration(
            "grpc-keepalive-interval", "idle time before a client is pinged", atLeast: 0
        ) { $0.keepAlive.intervalNanoseconds = $1 },
        duration(
            "grpc-keepalive-timeout", "timeout for a client's ping response", atLeast: 0
        ) { $0.keepAlive.timeoutNanoseconds = $1 },
    ]

    private static let clientTLS = tls("", "clients") { settings, change in
        change(&settings.clientTLS)
    }
    private static let peerTLS = tls("peer-", "peers") { settings, change in
        change(&settings.peerTLS)
    }

    private static let initialCluster = StoreFlag(
        name: "initial-cluster", isBoolean: false, help: "initial members as NAME=URL,NAME=URL"
    ) { (value, settings) throws(SettingsError) in
        settings.initialCluster = try InitialMember.list(value)
    }

    private static let initialState = StoreFlag(
        name: "initial-cluster-state", isBoolean: false, help: "new, or existing to join one"
    ) { (value, settings) throws(SettingsError) in
        switch value {
        case "new", "": settings.joinsExisting = false
        case "existing": settings.joinsExisting = true
        default:
            throw .badValue(
                flag: "initial-cluster-state", value: value, expected: "new or existing")
        }
    }

    private static let catchUpEntries = StoreFlag(
        name: "snapshot-catchup-entries", isBoolean: false,
        help: "log entries kept for slow followers"
    ) { (value, settings) throws(SettingsError) in
        guard let count = UInt64(value) else {
            throw .badValue(
                flag: "snapshot-catchup-entries", value: value, expected: "a positive number")
        }
        if count > 0 { settings.catchUpEntries = count }
    }
}
