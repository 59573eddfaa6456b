internal import APIClient
internal import ClusterConnection
internal import HealthChecks
internal import Joining
internal import Messages
package import Objects
internal import ResourceModel

/// Reads a machine's Node with the credentials in its data directory.
package enum OwnNode {
    package static func ofServer(in directory: String) async throws -> Node {
        guard let file = try NodeFile(in: directory) else {
            throw LifecycleError("it has no name yet")
        }
        let transport = ClusterTransport(
            try .ofServer(kubeconfig: directory + "/kubeconfig"), timeout: .seconds(10))
        return Node(
            try await ObjectClient(transport, manager: "keelson").call(
                APIRequest("GET", path(file.name))))
    }

    package static func ofAgent(in directory: String) async throws -> Node {
        guard let state = try AgentSession.state(in: directory), let name = state.node else {
            throw LifecycleError("it has not joined yet")
        }
        let transport = FailoverTransport(
            servers: AgentSession.servers(in: state),
            authority: AgentSession.authorities(in: state),
            certificate: state.certificate ?? "", key: state.key)
        return Node(try await transport.get(path(name)))
    }

    private static func path(_ name: String) -> String { "/api/v1/nodes/" + name }
}
