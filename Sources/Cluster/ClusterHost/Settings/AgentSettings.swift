package import Joining
internal import ResourceModel
package import ServiceModel

/// What an operator decides about an agent.
package struct AgentSettings: Sendable {
    package var machine: MachineSettings
    package let dataDirectory: String
    package var join: JoinClient?
    package var keepsCacheOnDisk: Bool = true
    package var logLevel: String = "info"
    package var networkMode: ClusterNetwork.Mode = .loopback
    /// Where logs and exec are served.
    package var host: IPv4Address?
    package var port: Int = KubeletEndpoint.defaultPort

    /// Without `--node-name`, the node has the name that its data directory has.
    package init(machine: MachineSettings, dataDirectory: String) {
        (self.machine, self.dataDirectory) = (machine, dataDirectory)
        // A file that cannot be read is reported when the session opens.
        let kept: String? = (try? AgentSession.state(in: dataDirectory))?.node
        if !machine.hasNodeName, let kept { self.machine.nodeName = kept }
    }

    /// Whether the agent of a directory has run without containerd.
    package static func ranProcesses(in directory: String) throws -> Bool {
        try AgentSession.state(in: directory)?.network.mode == "loopback"
    }
}
