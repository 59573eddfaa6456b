package import ServiceModel

/// What the controllers and the node agent of a server need to know of it.
package struct APIServerInfo: Sendable {
    package var network: ClusterNetwork = .loopback
    /// The bound address; 0.0.0.0 for all of the machine's.
    package var host: IPv4Address = .localhost
    package var port: UInt16 = 6_443
    /// The CA that signed the serving certificate, and those that a rotation has retired, in PEM.
    package var authorities: @Sendable () -> (current: String, retired: [String]) = { ("", []) }

    /// The other API servers that respond, on the same port.
    package var otherServers: @Sendable () -> [IPv4Address] = { [] }

    package init() {}
}
