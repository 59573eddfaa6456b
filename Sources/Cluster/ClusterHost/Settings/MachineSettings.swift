package import Containerd
internal import NodeAgent
package import PodModel

/// What an operator decides about a machine's part in the cluster, be it a server or an agent.
package struct MachineSettings: Sendable {
    /// Its name among the nodes.
    package var nodeName: String
    /// Whether `--node-name` gave it, rather than the host name or the data directory.
    package var hasNodeName: Bool = false
    /// Known once the store is open.
    var isRehearsal: Bool = false
    /// Its store's name among the members; servers of one machine differ in it.
    var memberName: String = "agent"
    package var roles: ServerRoles = .agent
    /// Whether its pods end with the server, instead of going on until it comes back.
    package var endsPods: Bool = false
    /// False with `--disable-upgrades`.
    package var acceptsUpgrades: Bool = true
    package var podsMax: Int = 0
    /// What it may keep of models; nil follows the disk.
    package var modelBytesMax: Int64?
    package var runtime: RuntimeSettings = RuntimeSettings()
    package var network: NetworkSettings = NetworkSettings()
    package var registration = NodeRegistration()
    package var credentialProviders: [CredentialProvider] = []
    /// `--registry-auth-file`.
    package var registryAuthFile: String?
    /// What was wrong with optional files at the start. The machine runs without them.
    package var skippedFiles: [String] = []

    /// The same, with what is wrong with `registryAuthFile` now.
    package var fileProblems: [String] {
        let logins: String? = registryAuthFile.flatMap { CredentialProviders.auths(in: $0).problem }
        return skippedFiles.map { $0 + ". Repair it, and restart Keelson" }
            + [logins].compactMap { $0.map { "--registry-auth-file: " + $0 } }
    }
    package var eviction: Eviction = Eviction()
    package var reserved: SystemReserved = SystemReserved()
    /// The most that pods get to stop when the machine shuts down.
    package var shutdownGracePeriod: Duration = .seconds(120)
    /// What each child process may use; nil follows the machine's memory.
    package var processBytesMax: Int64?
    /// A directory that the cluster follows.
    package var manifests: String?
    /// Those that it was read from, which a child process reads again.
    package var flags: [String] = []

    package init(nodeName: String) { self.nodeName = nodeName }

    /// The name of this process among those that run controllers; the same when it comes back.
    var instance: String { "\(nodeName)_\(memberName)" }
}

/// Which container runtime a node uses, and how it reaches registries.
package struct RuntimeSettings: Sendable {
    package var usesContainerd: Bool = false
    /// The socket of an engine that is managed elsewhere; nil for a containerd of the node's own.
    package var endpoint: String?
    package var containerd: ContainerdSettings = ContainerdSettings()

    package init() {}
}
