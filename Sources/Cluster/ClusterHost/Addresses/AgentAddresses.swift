internal import HostNetwork
internal import Logging
internal import ServiceModel

/// Which address an agent has, and what happens when the machine gets another.
extension AgentSettings {
    func nodeAddress(toward server: IPv4Address, _ log: Logger) -> NodeAddress {
        let given: IPv4Address? = machine.network.nodeAddress
        let fixed: [NodeAddress.Fixed] = [
            given.map { NodeAddress.Fixed(address: $0, source: .nodeIP) },
            host.map { NodeAddress.Fixed(address: $0, source: .agentListen) },
        ].compactMap(\.self)
        return NodeAddress(
            fixed: { fixed },
            choose: { previous in
                let found: IPv4Address? = given ?? host ?? Self.source(toward: server)
                if let found, !found.isLoopback { return found }
                return NodeAddress.ofMachine(keeping: previous)
            }, log: log)
    }

    /// Where the node's port is bound: for the servers, and at the Node's address.
    func hosts(_ node: NodeAddress, toward server: IPv4Address) -> [IPv4Address] {
        let first: IPv4Address = streamHost(node, toward: server)
        let own: IPv4Address = networkMode == .pod ? node.current : .localhost
        return first == own ? [first] : [first, own]
    }

    /// Where logs and exec are served. A fixed address that is stale cannot be bound.
    func streamHost(_ node: NodeAddress, toward server: IPv4Address) -> IPv4Address {
        let choices: [IPv4Address?] = [
            host, machine.network.nodeAddress, Self.source(toward: server), node.current,
        ]
        return choices.compactMap(\.self).first { !StaleAddress.isMissing($0) } ?? .localhost
    }

    /// Nil while there is no route.
    private static func source(toward server: IPv4Address) -> IPv4Address? {
        try? LocalAddress.toward("\(server)")
    }
}
