package import APIServer
internal import Controllers
package import EtcdClient
internal import EtcdServer
package import HostSystem
package import Logging
internal import MembershipAPI
internal import Planning
internal import Storage
internal import StoreModel

/// An API server in kube-apiserver's place, for controller-runtime's envtest. Its controllers run in
/// its own process: a test has nothing that must outlive their crash.
package enum TestAPIServer {
    /// Runs until a signal comes.
    package static func run(
        _ settings: APIServerSettings, store: RemoteSettings, _ choice: EnabledControllers,
        until signals: TerminationSignals, _ log: Logger
    ) async throws {
        let client: RemoteClient = RemoteClient(store)
        let server: APIServerNode = APIServerNode(
            settings: settings, store: RetryingClient(client),
            surroundings: .ofMachine,
            keelsonVersion: ServerVersion.keelson, log: log)
        let (ready, isReady) = AsyncStream<LocalTransport>.makeStream()
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await server.run(disk: PosixDisk()) { isReady.yield($1) } }
            // The controllers end first. A request to a server whose event loop has ended is never answered.
            group.addTask {
                try await withThrowingTaskGroup(of: Void.self) { clients in
                    clients.addTask {
                        for await transport in ready where !choice.controllers.isEmpty {
                            await control(transport, choice, log)
                        }
                    }
                    defer { clients.cancelAll() }
                    _ = try await signals.next()
                }
            }
            defer { group.cancelAll() }
            try await group.next()
        }
        await client.close()
    }

    private static func control(
        _ transport: LocalTransport, _ choice: EnabledControllers, _ log: Logger
    ) async {
        let server: APIServerInfo = transport.server
        var controllers: ControllerService = ControllerService(
            transport.acting(as: .controllers), instance: "envtest",
            cluster: ControllerConfiguration(
                network: server.network, apiAddress: { server.host }, apiPort: server.port),
            isAlone: { true }, clockwork: .ofMachine, log: log)
        controllers.addedPlanners = [IdleNodePlanner(count: choice.nodes)]
        controllers.isSelected = { choice.controllers.contains($0) }
        controllers.addedWork = { _ in
            guard choice.controllers.contains("serviceaccount-controller") else { return }
            await ServerCAPublisher(
                transport, instance: "envtest", authorities: server.authorities,
                clockwork: .ofMachine, log: log
            ).run()
        }
        await controllers.run()
    }
}
