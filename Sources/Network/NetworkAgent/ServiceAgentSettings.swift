package import ServiceModel

/// What a node needs to know to serve Services.
package struct ServiceAgentSettings: Sendable {
    package var network: ClusterNetwork
    package var nodeName: String
    /// The node's InternalIP, which may change at any time.
    package var nodeAddress: @Sendable () -> IPv4Address
    /// DATA/node, as an absolute path.
    package var nodeDirectory: String
    /// Where this machine's API server is bound.
    package var apiHost: IPv4Address
    package var apiPort: UInt16
    /// False on an agent, whose pods reach the API through the endpoints of its Service.
    package var hasAPIServer: Bool = true
    /// The file that names the upstream DNS servers.
    package var resolvConf: String

    package init(
        network: ClusterNetwork, nodeName: String,
        nodeAddress: @escaping @Sendable () -> IPv4Address, nodeDirectory: String,
        apiHost: IPv4Address, apiPort: UInt16, resolvConf: String
    ) {
        self.network = network
        self.nodeName = nodeName
        self.nodeAddress = nodeAddress
        self.nodeDirectory = nodeDirectory
        self.apiHost = apiHost
        self.apiPort = apiPort
        self.resolvConf = resolvConf
    }
}
