/// Flags for places, logs and metrics.
extension StoreFlag {
    static let operation: [StoreFlag] = [
        text("wal-dir", "directory of the write-ahead log") { $0.walDirectory = $1 },
        urls("listen-client-http-urls", "serve HTTP here, and only gRPC on the client URLs") {
            $0.listenClientHTTPURLs = $1
        },
        switches("enable-grpc-gateway", "serve JSON under /v3/ (true)") { $0.servesGateway = $1 },
        list("log-outputs", "stderr, stdout or files") { settings, names in
            let known: [String] = names.map {
                ["default", "systemd/journal"].contains($0) ? "stderr" : $0
            }
            settings.logOutputs = known.isEmpty ? ["stderr"] : Set(known).sorted()
        },
        choice("log-format", "console or json", ["console", "json"]) { $0.logsJSON = $1 == "json" },
        choice("metrics", "basic, or extensive for gRPC latencies", ["basic", "extensive"]) {
            $0.measuresLatency = $1 == "extensive"
        },
        choice(
            "snapshot-format", "what etcdctl snapshot save gets: keelson or etcd",
            ["keelson", "etcd"]
        ) {
            $0.sendsEtcdSnapshots = $1 == "etcd"
        },
        duration(
            "corrupt-check-time", "interval of comparing the members' hashes (0s: never)",
            atLeast: 0
        ) {
            $0.corruptCheckNanoseconds = $1
        },
        switches("compact-hash-check-enabled", "compare them after each compaction") {
            $0.checksCompactHash = $1
        },
        duration("compact-hash-check-time", "interval of looking for a compaction (1m)", atLeast: 0)
        {
            if $1 > 0 { $0.compactHashCheckNanoseconds = $1 }
        },
        switches("initial-corrupt-check", "compare hashes with the peers before serving") {
            $0.checksCorruptionAtStart = $1
        },
        switches("enable-lease-checkpoint", "keep leases' remaining time (always on)") {
            if !$1 { $0.ignoredFlags.append("enable-lease-checkpoint=false") }
        },
        switches("enable-lease-checkpoint-persist", "also across restarts (always on)") {
            if !$1 { $0.ignoredFlags.append("enable-lease-checkpoint-persist=false") }
        },
        list("feature-gates", "CompactHashCheck, InitialCorruptCheck, LeaseCheckpoint") {
            settings, gates in
            for gate in gates {
                switch gate {
                case "CompactHashCheck=true": settings.checksCompactHash = true
                case "CompactHashCheck=false": settings.checksCompactHash = false
                case "InitialCorruptCheck=true": settings.checksCorruptionAtStart = true
                case "InitialCorruptCheck=false": settings.checksCorruptionAtStart = false
                case "LeaseCheckpoint=true", "LeaseCheckpointPersist=true": break
                default: settings.ignoredFlags.append("feature-gates=" + gate)
                }
            }
        },
    ]

    /// A flag with a comma-separated list.
    static func list(
        _ name: String, _ help: String,
        _ set: @escaping @Sendable (inout StoreSettings, [String]) -> Void
    ) -> StoreFlag {
        text(name, help) { set(&$0, GoValues.list($1)) }
    }

    /// A flag with one of a few values, or an empty one for its default.
    static func choice(
        _ name: String, _ help: String, _ values: [String],
        _ set: @escaping @Sendable (inout StoreSettings, String) -> Void
    ) -> StoreFlag {
        StoreFlag(name: name, isBoolean: false, help: help) {
            (value, settings) throws(SettingsError) in
            guard value.isEmpty || values.contains(value) else {
                throw .badValue(
                    flag: name, value: value, expected: values.joined(separator: " or "))
            }
            set(&settings, value)
        }
    }
}
