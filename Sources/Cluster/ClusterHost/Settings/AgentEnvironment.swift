package import Joining
package import ResourceModel
internal import ServiceModel

/// What an agent's session takes from its machine. The defaults are those of Linux.
package struct AgentEnvironment: Sendable {
    package var dialer: Dialer = .system
    package var machineID: @Sendable () -> String = {
        Machine.id + Machine.line(of: "/sys/class/dmi/id/product_uuid")
    }
    /// The machine's address on the route to a host; nil while there is no route.
    package var sourceAddress: @Sendable (_ host: String) -> String? = {
        (try? LocalAddress.toward($0))?.description
    }
}

/// What an agent tells the servers of its node agent.
package struct AgentReport: Sendable {
    /// The address, token and CA of the node's port; nil while the node agent is away.
    var way: @Sendable () -> JSON?
    /// Waits for a node agent that is starting.
    var awaitWay: @Sendable () async -> Void = {}
    var problems: @Sendable () -> [String] = { [] }
    var staleAddresses: @Sendable () -> [String] = { [] }

    package init(way: @escaping @Sendable () -> JSON?) { self.way = way }
}
