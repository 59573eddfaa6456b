internal import ResourceModel

/// What an agent tells the servers of its node agent.
struct AgentReport: Sendable {
    /// The address, token and CA of the node's port; nil while the node agent is away.
    var way: @Sendable () -> JSON?
    let upgrader: MachineUpgrader
    /// Waits for a node agent that is starting.
    var awaitWay: @Sendable () async -> Void = {}
    var canTunnel: Bool = false
    var isUnitDisabled: @Sendable () -> Bool = { false }
    var problems: @Sendable () -> [String] = { [] }
    var staleAddresses: @Sendable () -> [String] = { [] }
}
