package import ArgumentParser
internal import Gateway
internal import ModelGateway
internal import NameServer
internal import Runtimes

/// The commands that run a machine's part of a cluster.
package enum ServerCommands {
    package static var cluster: [any ParsableCommand.Type] {
        [
            UpCommand.self, DownCommand.self, ServerCommand.self, AgentCommand.self,
            ImageCommand.self,
        ]
    }

    package static var store: any ParsableCommand.Type { StoreCommand.self }

    /// Becomes one of the processes that a node starts from its own binary, if the arguments ask
    /// for one; then it does not return.
    package static func runHelperIfAsked(_ arguments: [String]) {
        ContainerShim.runIfAsked(arguments)
        GatewayMain.runIfAsked(arguments, with: { ModelRoutes(peers: $0) })
        DNSMain.runIfAsked(arguments)
        Component.runIfAsked(arguments)
    }
}
