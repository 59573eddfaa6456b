internal import Objects
internal import Planning
internal import ResourceModel
internal import ServiceModel

/// What the pod network of one node takes from the cluster's Nodes.
struct NodeTable {
    private(set) var subnet: IPv4Range?
    private(set) var routes: PeerRouter.Inputs
    private(set) var reserved: [IPv4Address: ReservedPorts] = [:]
    /// The names of the other nodes.
    private(set) var peerNames: [IPv4Range: String] = [:]
    /// The internal addresses behind each external one.
    private(set) var behindNAT: [IPv4Address: Set<IPv4Address>] = [:]
    private(set) var warnings: [String] = []

    init(_ nodes: [Resource], _ settings: ServiceAgentSettings, after previous: PeerRouter.Inputs) {
        routes = PeerRouter.Inputs(routing: previous.routing)
        let pods: IPv4Range = settings.network.pods
        var keys: Set<WireGuardKey> = []
        // A node cannot take a key from the one that has it.
        for node in nodes.filter({ Self.hasKeptKey($0, previous) })
            + nodes.filter({ !Self.hasKeptKey($0, previous) })
        {
            guard let range = node.podSubnet else { continue }
            guard pods.contains(range.first), pods.contains(range.last) else {
                warnings.append(
                    "the podCIDR \(range) of node \(node.name) is outside the pod range \(pods)")
                continue
            }
            let address: IPv4Address? = node.address("InternalIP")
            let ports = ReservedPorts(annotation: node.annotation(ReservedPorts.annotation))
            if let address { reserved[address] = ports }
            if let address, let external = node.address("ExternalIP") {
                behindNAT[external, default: []].insert(address)
            }
            if let key = node.wireGuardKey, keys.insert(key).inserted { routes.keys[range] = key }
            routes.external[range] = node.address("ExternalIP")
            if node.name == settings.nodeName {
                subnet = range
            } else if address == nil {
                (routes.peers[range], routes.external[range]) = (
                    previous.peers[range], previous.external[range]
                )
                routes.unaddressed.insert(range)
                if previous.directOnly.contains(range) { routes.directOnly.insert(range) }
            } else if address?.isLoopback == false {
                routes.peers[range] = address
                if !ports.tunnelsOnLink { routes.directOnly.insert(range) }
                peerNames[range] = node.name
            }
        }
    }

    private static func hasKeptKey(_ node: Resource, _ previous: PeerRouter.Inputs) -> Bool {
        node.podSubnet.flatMap { previous.keys[$0]?.text }
            == node.annotation(WireGuardKey.annotation)
    }
}

extension Resource {
    fileprivate var podSubnet: IPv4Range? {
        IPv4Range(cidr: Objects.Node(json).spec.podCIDR)
    }

    fileprivate var wireGuardKey: WireGuardKey? {
        annotation(WireGuardKey.annotation).flatMap(WireGuardKey.init)
    }

    fileprivate func address(_ type: String) -> IPv4Address? {
        Objects.Node(json).status.addresses.first { $0.type == type }.flatMap {
            IPv4Address($0.address)
        }
    }
}
