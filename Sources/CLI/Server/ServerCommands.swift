package import ArgumentParser
internal import ClusterHost
internal import Gateway
internal import Glibc
internal import HostSystem
internal import ModelGateway
internal import NameServer
internal import Primitives
internal import Runtimes
internal import StoreCommands

/// The commands that run a machine's part of a cluster.
package enum ServerCommands {
    package static var cluster: [any ParsableCommand.Type] {
        [UpCommand.self, DownCommand.self, ServerCommand.self, AgentCommand.self]
    }

    package static var recover: any ParsableCommand.Type { RecoverCommand.self }
    package static var image: any ParsableCommand.Type { ImageCommand.self }
    package static var envtest: any ParsableCommand.Type { EnvtestCommand.self }
    package static var store: any ParsableCommand.Type { StoreCommand.self }

    /// Under the name `etcd` the program is `keelson store`; then this does not return.
    package static func runStoreIfCalledAsEtcd(_ arguments: [String]) {
        guard arguments.first.flatMap({ BytePath($0).components.last }) == "etcd" else { return }
        SystemdNotifier.claimSocket()
        StoreCommand.run(Array(arguments.dropFirst()), isCalledAsEtcd: true)
        exit(0)
    }

    /// Becomes one of the processes that a node starts from its own binary, if the arguments ask
    /// for one; then it does not return.
    package static func runHelperIfAsked(_ arguments: [String]) {
        ContainerShim.runIfAsked(arguments)
        GatewayMain.runIfAsked(arguments, with: { ModelRoutes(peers: $0) })
        DNSMain.runIfAsked(arguments)
        KubeAPIServerMain.runIfAsked(arguments)
        VolumeWorkerMain.runIfAsked(arguments)
        ModelContainerMain.runIfAsked(arguments)
        guard arguments.count == 3, let component = Component(rawValue: arguments[1]) else {
            return
        }
        if component == .node {
            Distribution.linkLibraries()
            // containerd inherits it, and a stricter one would keep a container's user out of its
            // own image. Keelson gives its private files their modes itself.
            umask(0o022)
        }
        do {
            try runToEnd(
                component.prepare { given in
                    var flags: [String] = given
                    return try MachineSettings(taking: &flags)
                })
            exit(0)
        } catch {
            LogQueue.standardError.append("keelson \(component.rawValue): \(error)\n")
            exit(1)
        }
    }
}
