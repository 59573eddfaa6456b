/// The help of the commands whose flags ArgumentParser does not read.
enum ServerHelp {
    static let text: String = """
        Run the store, API server, controllers and node agent in the foreground.

        Usage: keelson server [FLAGS]

        General:
          --data-dir DIR               Data directory; holds the kubeconfig (default NAME.keelson)
          --name NAME                  Name of the store member (default: its node's, or "default")
          --roles LIST                 Parts to run (default store,api,controllers,node); store
                                       alone is for removing an object that stops the API
          --manifests DIR              Keep the cluster equal to the manifests in this directory
          --log-level LEVEL            debug, info, warn or error (default info)

        Joining ("keelson token create" prints the command):
          --join URL                   Join the cluster of this server; used at the first start, and
                                       after that server was restored
          --token TOKEN                Join token; or --token-file FILE, or KEELSON_TOKEN

        API server:
          --api-listen IPV4:PORT       Address to serve on (default 127.0.0.1:6443; with --join,
                                       the address that leads to that server)
          --advertise-address IPV4     Address for other machines, with --api-listen 0.0.0.0:PORT;
                                       moves a joined server that has lost its address
          --tls-san NAME               Further DNS name or IP address of the serving certificate;
                                       may be repeated
          --replace-cluster-ca         Make the CA in DIR/pki the cluster CA
          --encryption-provider-config FILE
                                       Encrypt at rest, as a Kubernetes EncryptionConfiguration says
          --audit-log-path FILE        Write audit events; - for stdout
          --audit-policy-file FILE     What to audit (default: every request, at the Metadata level)
          --audit-log-maxsize MB       Size at which the audit log is rotated (default 100)
          --audit-log-maxbackup N      Rotated audit logs to keep (default 10)
          --emulated-version 1.N       Serve the API of an earlier Kubernetes, from 1.34 on
          --token-auth-file FILE       Static bearer tokens, one a line: token,user,uid,"groups"
          --authentication-config FILE OpenID Connect providers, as an AuthenticationConfiguration
          --oidc-issuer-url URL        Or one provider: its https:// issuer
          --oidc-client-id ID          The audience that its ID tokens must have
          --oidc-ca-file FILE          CA of its certificate (default: the system's)
          --oidc-username-claim CLAIM  Claim with the user's name (default sub)
          --oidc-username-prefix TEXT  Prefix of names; - for none (default ISSUER#, none for email)
          --oidc-groups-claim CLAIM    Claim with the user's groups
          --oidc-groups-prefix TEXT    Prefix of groups
          --oidc-required-claim K=V    Claim that a token must have; repeatable
          --oidc-signing-algs LIST     Accepted signing algorithms (default RS256)

        Node:
          --node-name NAME             Name of the Node (default: the host name at the first start)
          --node-label KEY=VALUE       Label of the Node, set at each start; may be repeated
          --node-taint KEY[=VALUE]:EFFECT
                                       Taint of the Node, set when it registers; may be repeated
          --node-external-ip IPV4      Public address of a machine behind NAT
          --runtime NAME               process or containerd (default process)
          --default-runtime NAME       The same without --runtime, unless the data directory has
                                       run with the process runtime
          --container-runtime-endpoint unix:///PATH
                                       Use a CRI runtime that is already running
          --registry-mirror HOST=URL   Pull HOST's images from URL; may be repeated
          --registry-ca HOST=FILE      CA bundle of a registry; may be repeated
          --image-credential-provider-config PATH
                                       The kubelet's CredentialProviderConfig, or a directory of them
          --image-credential-provider-bin-dir DIR
                                       Where those providers' programs are
          --default-runtime-handler NAME
                                       Handler of pods without a RuntimeClass (default runc)
          --containerd-config-dir DIR  *.toml files that are merged into containerd's configuration
                                       (default /etc/keelson/containerd.d)
          --system-reserved LIST       Resources that pods do not get, as in cpu=500m,memory=1Gi
          --shutdown-grace-period TIME Most time for pods to stop at a shutdown (default 2m)
          --max-pods N                 Most pods on this node (default 250)
          --model-cache SIZE           Size of the model cache (default: fits the disk)
          --process-memory-limit SIZE  Restart leaking controllers or node agents beyond this (default: a
                                       third and an eighth of the machine's memory, at least 512Mi)
          --eviction-hard LIST         Evict pods below these (default memory.available<100Mi and
                                       nodefs.available<5%, at most 1Gi)
          --pods-on-exit keep|stop     What happens to pods when the server stops (default keep)

        Network (all but --resolv-conf concern the pod network of --runtime containerd):
          --cluster-cidr CIDR          Pod range of a new cluster (default 10.244.0.0/16)
          --service-cidr CIDR          Service range of a new cluster (default 10.96.0.0/16)
          --node-cidr-mask-size BITS   Prefix length of each node's subnet (default 24)
          --node-ip IPV4               Address of this node (default: that of the default route)
          --migrate-network            Move an existing cluster to this runtime's network mode
                                       and these ranges; Services get new addresses
          --resolv-conf FILE           Upstream DNS servers (default /etc/resolv.conf)

        Backups (these seed the cluster's BackupPolicy):
          --backup-dir LOCATION        A directory or s3://BUCKET/PREFIX (default: no backups)
          --default-backup-dir DIR     Stands in for --backup-dir, except with --store-endpoints
          --backup-interval DURATION   Time between snapshots (default 1h)
          --backup-continuous          Also archive every change, for point-in-time restore
                                       (default for a new cluster, within 1 GiB of disk;
                                       --backup-continuous=false turns it off)
          --encryption-key-file FILE   Encrypt backups with this key

        Restoring:
          --restore-from LOCATION      Replace the store with a backup, as the only member, and
                                       print the command for the other servers; done once
          --to MOMENT                  An RFC 3339 time, an age such as 10m, or a revision: r4711
          --from-cluster ID            The cluster, if the location has several
          --rehearsal                  Restore a copy on this machine that has its own credentials,
                                       only reads the location, and does not reach the original
          --rehearsal-egress           Let the pods of a rehearsal reach other machines

        Store:
          --listen-client-urls URLS    Serve the etcd API (default: only on DIR/store.sock)
          --listen-peer-urls URLS      Listen for other members (default: none, and port 2380 once
                                       a server joins)
          --store-endpoints URLS       Use this etcd cluster instead of the embedded store,
                                       with --cacert, --cert and --key as for etcdctl
          --store-overrides TEXT       Keep Events in a store of their own: '/events#URL;URL', with
                                       the same certificates, or none. The cluster remembers it
          All other flags of "keelson store --help" apply as well.

        Example:
          keelson server --data-dir /var/lib/keelson/server --runtime containerd
          kubectl --kubeconfig /var/lib/keelson/server/kubeconfig get nodes
        """

    static let agent: String = """
        Run a worker node of a cluster in the foreground.

        Usage: keelson agent --join URL --token TOKEN [FLAGS]

          --join URL                   A server of the cluster; needed at the first start, and when
                                       the only server's address has changed
          --token TOKEN                Join token; or --token-file FILE, or KEELSON_TOKEN
          --data-dir DIR               Data directory (default agent.keelson)
          --listen IPV4:PORT           Where logs, exec and metrics are served (default: the
                                       address that leads to the server, port 10250); a free
                                       port stands in for one that is taken
          --node-cache disk|memory     With disk, the default, the node starts its pods after a
                                       reboot without a server; memory stores no Secret
          --log-level LEVEL            debug, info, warn or error (default info)

        The Node flags of "keelson server --help" apply as well, and --node-ip and --resolv-conf.

        Example:
          keelson token create --role agent    # on a server; prints the command for this machine
          keelson agent --join https://10.0.0.1:6443 --token TOKEN --runtime containerd
        """

    static let up: String = """
        Start a cluster on this machine, in the background.

        Usage: keelson up [--data-dir DIR] [FLAGS OF keelson server]

        It runs containers with containerd where it can (root, containerd, runc, CNI plugins and
        nftables). Otherwise it uses the process runtime, and says why.

        These defaults differ from those of "keelson server":
          --data-dir DIR               ~/.keelson/server; the log is DIR/server.log
          --backup-dir DIR             The data directory's path followed by -backups
          --pods-on-exit keep|stop     stop

        Example:
          keelson up
          keelson create deployment nginx --image=nginx
          keelson down
        """
}
