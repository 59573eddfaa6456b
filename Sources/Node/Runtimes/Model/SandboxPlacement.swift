/// Where the kernel counts what a sandbox uses.
package struct SandboxPlacement: Sendable {
    /// The pod's cgroup, as a path from the root of each hierarchy.
    package var cgroup: String?
    /// A process in its network namespace; nil on the host's network.
    package var networkProcess: Int64?

    package init(cgroup: String?, networkProcess: Int64?) {
        self.cgroup = cgroup
        self.networkProcess = networkProcess
    }
}

extension ContainerRuntime {
    package func placement(of sandbox: String) async -> SandboxPlacement? { nil }
}
