/// How a Service is reached besides its ClusterIP, and its traffic policies.
package struct ServiceExposure: Hashable, Sendable {
    /// By port name.
    package var nodePorts: [String: UInt16] = [:]
    package var externalIPs: [IPv4Address] = []
    package var loadBalancerIPs: [IPv4Address] = []
    /// `loadBalancerSourceRanges`; nil admits every client.
    package var sourceRanges: [IPv4Range]?
    /// `externalTrafficPolicy: Local`.
    package var isExternalLocal: Bool = false
    /// `internalTrafficPolicy: Local`.
    package var isInternalLocal: Bool = false
    /// The endpoints that `trafficDistribution` prefers for this node's traffic; empty for all alike.
    package var preferred: Set<IPv4Address> = []
    /// The terminating endpoints that still serve, where a port or this node may lack a ready one.
    package var terminating: [Endpoint] = []

    package init() {}
}
