package import PodModel

/// What is known of a machine before it registers as a node.
package struct NodeSettings: Sendable {
    /// The node's name: among all machines of the cluster its own.
    package var name: String
    /// Where pods, containers and logs are kept.
    package var dataFolder: String
    /// The machine's address, as pods and people see it. It may change at any time.
    package var address: String { currentAddress() }
    package var currentAddress: @Sendable () -> String = { "127.0.0.1" }
    /// The name server in pods' resolv.conf; nil leaves them the machine's.
    package var clusterDNS: String? = nil
    /// What `KUBERNETES_SERVICE_HOST` and `KUBERNETES_SERVICE_PORT` say.
    package var kubernetesService: (host: String, port: Int)? = nil
    /// The resolv.conf that pods take the machine's part from; nil for /etc/resolv.conf.
    package var resolverFile: String? = nil
    /// The port of this machine's API server; nil on an agent.
    package var apiPort: UInt16? = nil
    /// Whether Services can take ports of the node's address, as they can in the pod network.
    package var servesLoadBalancers: Bool = false
    /// The port of the kubelet API at `address`; zero while there is none.
    package var kubeletPort: @Sendable () -> Int = { 0 }
    /// Further families for the node's `/metrics`, in Prometheus' text format.
    package var addedMetrics: [@Sendable () async -> String] = []
    /// Whether the node listens for device plugins.
    package var hasDevicePlugins: Bool = true
    /// Whether a node with a container engine links its pods' logs into the machine's /var/log.
    package var showsKubeletLogPaths: Bool = false
    /// Names that the nodes of one machine share, and where each leads for this node's pods.
    package var hostPathAliases: [String: String] = [:]
    let meter: NodeMetricsRecorder = NodeMetricsRecorder()
    /// The name of the built-in pause image.
    package var pauseImage: String = ""
    /// Processors, in whole ones.
    package var processors: Int
    /// Memory, in bytes.
    package var memoryBytes: Int64
    /// Pods that may run at a time.
    package var podsMax = 250
    package var registration = NodeRegistration()
    package var credentialProviders = CredentialProviders([])
    package var eviction: Eviction = Eviction()
    /// When this process started, in seconds since 1970.
    package var startSeconds: Int64 = .max
    package var reserved: SystemReserved = SystemReserved()
    /// keelson's version.
    package var version: String
    /// As in `6.1.0`.
    package var kernelVersion: String
    /// As in `Debian GNU/Linux 13 (trixie)`.
    package var osImage: String = "Linux"
    /// As in `amd64`.
    package var architecture: String

    /// Identifies the machine; not empty.
    package var machineID: String
    /// Identifies its last start; not empty.
    package var bootID: String

    /// Describes a machine.
    package init(
        name: String, dataFolder: String, processors: Int, memoryBytes: Int64, version: String,
        kernelVersion: String, architecture: String, machineID: String, bootID: String
    ) {
        self.name = name
        self.dataFolder = dataFolder
        self.processors = processors
        self.memoryBytes = memoryBytes
        self.version = version
        self.kernelVersion = kernelVersion
        self.architecture = architecture
        self.machineID = machineID
        self.bootID = bootID
    }
}
