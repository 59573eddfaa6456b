/// A flag of `keelson server` or `keelson agent`. The help and the configuration file both follow these tables.
struct ServerFlag: Sendable {
    private static let usageWidth: Int = 29

    /// As in `--name VALUE`.
    private let usage: String
    private let lines: [String]

    private init(_ usage: String, _ lines: String...) {
        self.usage = usage
        self.lines = lines
    }

    var name: String { String(usage.dropFirst(2).prefix { $0 != " " }) }
    var isSwitch: Bool { !usage.contains(" ") }
    var isRepeatable: Bool { lines.joined(separator: " ").hasSuffix("may be repeated") }
    /// Whether its value is a list between commas.
    var takesList: Bool { usage.hasSuffix(" LIST") || usage.hasSuffix(" URLS") }
    var takesPath: Bool { ["FILE", " DIR", " PATH", " LOCATION"].contains(where: usage.hasSuffix) }

    static func help(of flags: [ServerFlag]) -> String {
        flags.map { flag in
            let indent: String = "\n  " + String(repeating: " ", count: usageWidth)
            let room: Int = usageWidth - flag.usage.count
            return "  " + flag.usage + (room > 0 ? String(repeating: " ", count: room) : indent)
                + flag.lines.joined(separator: indent)
        }.joined(separator: "\n")
    }

    static let sections: [(title: String, flags: [ServerFlag])] = [
        ("General", general),
        ("Joining (\"keelson token create\" prints the command)", joining),
        ("API server", api),
        ("Node", node),
        (
            "Network (all but --resolv-conf concern the pod network of --runtime containerd)",
            network
        ),
        ("Built-in parts (these seed spec.disable of ClusterSettings)", parts),
        ("Backups (these seed the cluster's BackupPolicy)", backups),
        ("Restoring", restoring),
        ("Store", store),
    ]

    /// All that an agent takes.
    static let ofAgent: [ServerFlag] =
        agent + node + network.filter { ["node-ip", "resolv-conf"].contains($0.name) }

    static let agent: [ServerFlag] = [
        ServerFlag(
            "--join URL", "A server of the cluster; needed at the first start, and when",
            "the only server's address has changed"),
        ServerFlag("--token TOKEN", "Join token for the first start; or KEELSON_TOKEN"),
        ServerFlag("--token-file FILE", "A file with that token"),
        ServerFlag("--data-dir DIR", "Data directory (default agent.keelson)"),
        ServerFlag(
            "--listen IPV4:PORT", "Where logs, exec and metrics are served (default: the",
            "local address that routes to the server, port 10250).",
            "If the port is taken, a free one is used"),
        ServerFlag(
            "--node-cache disk|memory", "With disk (default), pods start after a reboot even if no",
            "server is reachable. With memory, no Secret is cached on disk"),
        ServerFlag("--config FILE", "Read flags from a YAML file whose keys are flag names"),
        ServerFlag("--default-config FILE", "Default for --config; the file may be missing"),
        ServerFlag("--check", "Check the flags, the configuration and the data, and exit"),
        ServerFlag("--log-level LEVEL", "debug, info, warn or error (default info)"),
    ]

    private static let general: [ServerFlag] = [
        ServerFlag("--data-dir DIR", "Data directory; holds the kubeconfig (default NAME.keelson)"),
        ServerFlag("--name NAME", "Name of the store member (default: its node's, or \"default\")"),
        ServerFlag(
            "--roles LIST", "Parts to run (default store,api,controllers,node); store",
            "alone lets you remove an object that breaks the API server"),
        ServerFlag("--manifests DIR", "Continuously apply the manifests in this directory"),
        ServerFlag("--config FILE", "Read flags from a YAML file whose keys are flag names"),
        ServerFlag("--default-config FILE", "Default for --config; the file may be missing"),
        ServerFlag("--check", "Check the flags, the configuration and the data, and exit"),
        ServerFlag("--log-level LEVEL", "debug, info, warn or error (default info)"),
    ]

    private static let joining: [ServerFlag] = [
        ServerFlag(
            "--join URL", "Join the cluster of this server; used at the first start, and",
            "after that server was restored"),
        ServerFlag("--token TOKEN", "Join token for the first start; or KEELSON_TOKEN"),
        ServerFlag("--token-file FILE", "A file with that token"),
    ]

    private static let api: [ServerFlag] = [
        ServerFlag(
            "--api-listen IPV4:PORT", "Address to serve on (default 127.0.0.1:6443; with --join,",
            "the local address that routes to that server)"),
        ServerFlag(
            "--advertise-address IPV4",
            "Address for other machines, with --api-listen 0.0.0.0:PORT;",
            "also use it when a joined server's address has changed"),
        ServerFlag(
            "--tls-san NAME", "Extra DNS name or IP address for the serving certificate;",
            "may be repeated"),
        ServerFlag("--replace-cluster-ca", "Make the CA in DIR/pki the cluster CA"),
        ServerFlag(
            "--encryption-provider-config FILE",
            "Kubernetes EncryptionConfiguration for encryption at rest"),
        ServerFlag("--audit-log-path FILE", "Write audit events; - for stdout"),
        ServerFlag(
            "--audit-policy-file FILE",
            "What to audit (default: every request, at the Metadata level)"),
        ServerFlag(
            "--audit-log-maxsize MB", "Size at which the audit log is rotated (default 100)"),
        ServerFlag("--audit-log-maxbackup N", "Rotated audit logs to keep (default 10)"),
        ServerFlag(
            "--emulated-version 1.N", "Serve the API of an earlier Kubernetes, from 1.34 on"),
        ServerFlag(
            "--token-auth-file FILE", "Static bearer tokens, one a line: token,user,uid,\"groups\""),
        ServerFlag(
            "--authentication-config FILE",
            "OpenID Connect providers, as an AuthenticationConfiguration"),
        ServerFlag("--oidc-issuer-url URL", "https:// issuer of a single provider"),
        ServerFlag("--oidc-client-id ID", "The audience that its ID tokens must have"),
        ServerFlag("--oidc-ca-file FILE", "CA of its certificate (default: the system's)"),
        ServerFlag("--oidc-username-claim CLAIM", "Claim with the user's name (default sub)"),
        ServerFlag(
            "--oidc-username-prefix TEXT",
            "Prefix of names; - for none (default ISSUER#, none for email)"),
        ServerFlag("--oidc-groups-claim CLAIM", "Claim with the user's groups"),
        ServerFlag("--oidc-groups-prefix TEXT", "Prefix of groups"),
        ServerFlag("--oidc-required-claim K=V", "Claim that a token must have; may be repeated"),
        ServerFlag("--oidc-signing-algs LIST", "Accepted signing algorithms (default RS256)"),
    ]

    private static let node: [ServerFlag] = [
        ServerFlag(
            "--node-name NAME", "Name of the Node (default: the host name at the first start)"),
        ServerFlag(
            "--node-label KEY=VALUE", "Label of the Node, set at each start; may be repeated"),
        ServerFlag(
            "--node-taint KEY[=VALUE]:EFFECT",
            "Taint of the Node, set when it registers; may be repeated"),
        ServerFlag("--node-external-ip IPV4", "Public address of a machine behind NAT"),
        ServerFlag("--runtime NAME", "process or containerd (default process)"),
        ServerFlag(
            "--default-runtime NAME", "Default for --runtime, unless the data directory has",
            "already been used with the process runtime"),
        ServerFlag(
            "--container-runtime-endpoint unix:///PATH", "Use a CRI runtime that is already running"
        ),
        ServerFlag("--registry-mirror HOST=URL", "Pull HOST's images from URL; may be repeated"),
        ServerFlag("--registry-ca HOST=FILE", "CA bundle of a registry; may be repeated"),
        ServerFlag(
            "--registry-auth-file FILE",
            "Logins for all pulls of this node, as in Docker's config.json"),
        ServerFlag(
            "--image-credential-provider-config PATH",
            "The kubelet's CredentialProviderConfig, or a directory of them"),
        ServerFlag(
            "--image-credential-provider-bin-dir DIR", "Directory of the provider binaries"),
        ServerFlag(
            "--default-runtime-handler NAME",
            "Handler of pods without a RuntimeClass (default runc)"),
        ServerFlag(
            "--containerd-config-dir DIR",
            "*.toml files that are merged into containerd's configuration",
            "(default /etc/keelson/containerd.d)"),
        ServerFlag(
            "--system-reserved LIST", "Reserved for the system, as in cpu=500m,memory=1Gi"),
        ServerFlag(
            "--shutdown-grace-period TIME", "Time limit for pods to stop at shutdown (default 2m)"),
        ServerFlag("--max-pods N", "Maximum number of pods on this node (default 250)"),
        ServerFlag("--model-cache SIZE", "Size of the model cache (default: fits the disk)"),
        ServerFlag(
            "--process-memory-limit SIZE",
            "Restart the controllers or the node agent above this memory use",
            "(default: a third of the machine's memory for the controllers",
            "and an eighth for the node agent, but at least 512Mi)"),
        ServerFlag(
            "--eviction-hard LIST", "Eviction thresholds (default memory.available<100Mi and",
            "nodefs.available<5%, at most 1Gi)"),
        ServerFlag(
            "--pods-on-exit keep|stop", "What happens to pods when the server stops (default keep)"),
        ServerFlag("--disable-upgrades", "Leave this machine out of keelson upgrade"),
    ]

    private static let network: [ServerFlag] = [
        ServerFlag("--cluster-cidr CIDR", "Pod range of a new cluster (default 10.244.0.0/16)"),
        ServerFlag("--service-cidr CIDR", "Service range of a new cluster (default 10.96.0.0/16)"),
        ServerFlag(
            "--node-cidr-mask-size BITS", "Prefix length of each node's subnet (default 24)"),
        ServerFlag("--node-ip IPV4", "Address of this node (default: that of the default route)"),
        ServerFlag(
            "--migrate-network", "Move an existing cluster to this runtime's network mode",
            "and these ranges; Services get new addresses"),
        ServerFlag("--resolv-conf FILE", "Upstream DNS servers (default /etc/resolv.conf)"),
    ]

    private static let parts: [ServerFlag] = [
        ServerFlag(
            "--disable LIST", "Turn off ingress (or traefik), servicelb, local-storage,",
            "metrics-server, dns (or coredns), network-policy,",
            "service-proxy or pod-network; may be repeated"),
        ServerFlag("--disable-network-policy", "The same as --disable network-policy"),
        ServerFlag("--disable-kube-proxy", "The same as --disable service-proxy"),
        ServerFlag("--flannel-backend none", "The same as --disable pod-network"),
    ]

    private static let backups: [ServerFlag] = [
        ServerFlag(
            "--backup-dir LOCATION", "A directory or s3://BUCKET/PREFIX (default: no backups)"),
        ServerFlag(
            "--default-backup-dir DIR", "Default for --backup-dir; ignored with --store-endpoints"),
        ServerFlag(
            "--backup-encryption MODE", "none allows a bucket without --encryption-key-file"),
        ServerFlag("--backup-interval DURATION", "Time between snapshots (default 1h)"),
        ServerFlag(
            "--backup-continuous", "Also archive every change, for point-in-time restore",
            "(default for a new cluster, within 1 GiB of disk;",
            "--backup-continuous=false turns it off)"),
        ServerFlag("--encryption-key-file FILE", "Encrypt backups with this key"),
    ]

    private static let restoring: [ServerFlag] = [
        ServerFlag(
            "--restore-from LOCATION", "Restore a backup as a one-member store, and",
            "print the command for the other servers. Not repeated on restart"),
        ServerFlag("--to MOMENT", "An RFC 3339 time, an age such as 10m, or a revision: r4711"),
        ServerFlag("--from-cluster ID", "Cluster ID, if the location has several"),
        ServerFlag(
            "--rehearsal", "Restore a copy on this machine that has its own credentials,",
            "only reads the location, and does not reach the original"),
        ServerFlag("--rehearsal-egress", "Let the pods of a rehearsal reach other machines"),
    ]

    private static let store: [ServerFlag] = [
        ServerFlag(
            "--listen-client-urls URLS", "Serve the etcd API (default: only on DIR/store.sock)"),
        ServerFlag(
            "--listen-peer-urls URLS",
            "Listen for other members (default: none, and port 2380 once", "a server joins)"),
        ServerFlag("--store-endpoints URLS", "Use this etcd cluster instead of the embedded store"),
        ServerFlag("--cacert FILE", "CA of that cluster"),
        ServerFlag("--cert FILE", "Client certificate for it"),
        ServerFlag("--key FILE", "Key of that certificate"),
        ServerFlag(
            "--store-overrides TEXT",
            "Keep Events in a separate store: '/events#URL;URL', or none.",
            "It uses the same certificates. The cluster remembers the value"),
    ]
}
