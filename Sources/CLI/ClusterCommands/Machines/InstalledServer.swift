internal import ClusterAccess
internal import CommandSupport
internal import EtcdClient
internal import Glibc
internal import HealthChecks
internal import HostSystem
internal import Messages
internal import ResourceModel
internal import SystemdUnits

/// Opens a server that listens only on loopback to other machines.
enum InstalledServer {
    /// The URL at which other machines would look for the session's server.
    static func url(of session: Session) throws -> String {
        let list: JSON = try session.client.json(
            ClusterClient.Request("GET", "/keelson/v1/servers"))
        return KeelsonV1.ServerList(list).items.first?.url ?? session.client.endpoint.server
    }

    /// Whether the session leads to this machine's unit keelson-server, and this user can restart it.
    static func isBehind(_ session: Session) -> Bool {
        guard geteuid() == 0, SystemdUnit.server.state?.phase == .running,
            let own = try? ClusterEndpoint.ofServer(
                kubeconfig: LocalStore.packagedDirectory + "/kubeconfig")
        else { return false }
        let asked: ClusterEndpoint = session.client.endpoint
        return own.server == asked.server && own.identity.authorities == asked.identity.authorities
    }

    /// The `--api-listen` that opens the server of a URL.
    static func openAddress(for url: String) -> String {
        "0.0.0.0:" + (url.split(separator: ":").last ?? "6443")
    }

    /// Restarts the unit on all addresses. Standard output is left to the join commands.
    static func open(at url: String) throws {
        let arguments: [String] = [
            "keelson", "up", "--service", "server", "--api-listen", openAddress(for: url),
        ]
        let process: Int32 = try Spawn(
            path: LocalNode.program, arguments: arguments, standard: [0, 2, 2]
        ).start()
        guard Spawn.wait(for: process) == 0 else { throw CommandFailure.told }
    }
}
