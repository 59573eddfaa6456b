internal import APIServer
internal import Controllers
internal import HostNetwork
internal import NetworkAgent
internal import NodeAgent
package import ServiceModel

/// What a machine asks of the cluster network.
package struct NetworkSettings: Sendable {
    package var asked: NetworkRequest = NetworkRequest()
    package var nodeAddress: IPv4Address?
    package var resolvConf: String = "/etc/resolv.conf"

    package init() {}

    /// What the server asks of the cluster network.
    /// - Throws: if the flags do not fit the runtime, or the machine cannot have the pod network.
    package func request(usesPodNetwork: Bool, hasNode: Bool, dataDirectory: String) throws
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
        _ server: APIServerInfo, isRemote: Bool, nodeName: String, nodeDirectory: String,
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

    /// The same for pods. On the pod network, the node relays them from its bridge to a server on loopback.
    fileprivate var apiAddressForPods: IPv4Address {
        network.mode == .pod && apiAddress.isLoopback
            ? LocalAddress.ofBridge ?? apiAddress : apiAddress
    }
}

extension ControllerConfiguration {
    init(_ settings: ServiceAgentSettings) {
        self.init(
            network: settings.network, apiAddress: { settings.apiAddressForPods },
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
