internal import APIServer
internal import Controllers
internal import FoundationEssentials
internal import HostNetwork
internal import NetworkAgent
internal import NodeAgent
internal import ServiceModel

/// The network flags of `keelson server`.
struct NetworkFlags: Sendable {
    private var asked: NetworkRequest = NetworkRequest()
    private(set) var nodeAddress: IPv4Address?
    private var resolvConf: String = "/etc/resolv.conf"

    static func take(from arguments: [String]) throws -> (NetworkFlags, rest: [String]) {
        let (values, rest): ([String: String], [String]) = try OwnFlags.take(
            ["cluster-cidr", "service-cidr", "node-cidr-mask-size", "node-ip", "resolv-conf"],
            from: arguments)
        func value<Value>(_ flag: String, _ expected: String, _ read: (String) -> Value?) throws
            -> Value?
        {
            guard let text = values[flag] else { return nil }
            if let value = read(text) { return value }
            throw MachineSettings.WrongValue(flag: flag, text: text, expected: expected)
        }
        var flags: NetworkFlags = NetworkFlags()
        flags.asked.pods = try value("cluster-cidr", "an IPv4 range, such as 10.244.0.0/16") {
            IPv4Range(cidr: $0)
        }
        flags.asked.services = try value("service-cidr", "an IPv4 range, such as 10.96.0.0/16") {
            IPv4Range(cidr: $0)
        }
        flags.asked.nodePrefixBits = try value("node-cidr-mask-size", "a prefix length") { Int($0) }
        flags.nodeAddress = try value("node-ip", "an IPv4 address") { IPv4Address($0) }
        let file: String? = try value("resolv-conf", "a readable file") {
            FileManager.default.isReadableFile(atPath: $0) ? $0 : nil
        }
        flags.resolvConf = file ?? flags.resolvConf
        let migration: [String] = ["--migrate-network", "--migrate-network=true"]
        flags.asked.migrates = rest.contains(where: migration.contains)
        return (flags, rest.filter { !migration.contains($0) && $0 != "--migrate-network=false" })
    }

    /// What the server asks of the cluster network.
    /// - Throws: if the flags do not fit the runtime, or the machine cannot have the pod network.
    func request(usesPodNetwork: Bool, hasNode: Bool, dataDirectory: String) throws
        -> NetworkRequest
    {
        var request: NetworkRequest = asked
        let hasRanges: Bool =
            asked.pods != nil || asked.services != nil || asked.nodePrefixBits != nil
        guard hasNode else {
            request.mode = usesPodNetwork || hasRanges ? .pod : nil
            return request
        }
        guard usesPodNetwork else {
            guard !hasRanges, nodeAddress == nil else {
                throw NetworkConflict.invalid(
                    "--cluster-cidr, --service-cidr, --node-cidr-mask-size and --node-ip "
                        + "configure the pod network, which needs --runtime containerd")
            }
            request.mode = .loopback
            return request
        }
        let directory: String = DataDirectory(dataDirectory).node
        if let obstacle = PodNetworkHost(nodeDirectory: directory).obstacle() {
            throw NetworkConflict.invalid(obstacle)
        }
        request.mode = .pod
        request.hostRoutes = try PodNetworkHost.routes()
        return request
    }

    func agentSettings(
        _ server: ServerPresence, isRemote: Bool, nodeName: String, nodeDirectory: String,
        address: @escaping @Sendable () -> IPv4Address
    ) -> ServiceAgentSettings {
        var settings: ServiceAgentSettings = ServiceAgentSettings(
            network: server.network, nodeName: nodeName,
            nodeAddress: { server.network.mode == .pod ? address() : .localhost },
            nodeDirectory: nodeDirectory, apiHost: server.host, apiPort: server.port,
            resolvConf: resolvConf)
        settings.hasAPIServer = !isRemote
        return settings
    }
}

extension ServiceAgentSettings {
    /// An address at which the API server can be dialled.
    fileprivate var apiAddress: IPv4Address { apiHost.bits == 0 ? nodeAddress() : apiHost }
}

extension ClusterFacts {
    init(_ settings: ServiceAgentSettings) {
        self.init(
            network: settings.network, apiAddress: { settings.apiAddress },
            apiPort: settings.apiPort)
    }
}

extension NodeSettings {
    func on(_ network: ServiceAgentSettings) -> NodeSettings {
        var settings: NodeSettings = self
        settings.currentAddress = { "\(network.nodeAddress())" }
        settings.apiPort = network.hasAPIServer ? network.apiPort : nil
        settings.servesLoadBalancers = network.network.mode == .pod
        settings.resolverFile = network.resolvConf
        settings.clusterDNS = "\(network.network.dnsAddress)"
        // In loopback mode port 443 needs root, and all clusters of a machine share the address.
        settings.kubernetesService =
            network.network.mode == .pod
            ? ("\(network.network.apiAddress)", 443)
            : ("\(network.apiAddress)", Int(network.apiPort))
        return settings
    }
}
