internal import Glibc
package import HostSystem
package import Logging
package import Runtimes

/// What a machine needs for containerd, and the removal of all that a node has made.
package enum ContainerdHost {
    static let plugins: [String] = ["bridge", "host-local", "loopback", "portmap"]
    private static let pluginDirectories: [String] = [
        "/usr/lib/cni", "/usr/libexec/cni", "/opt/cni/bin",
    ]

    static var pluginDirectory: String? {
        pluginDirectories.first { missingPlugins(in: $0).isEmpty }
            ?? Distribution.programs(named: "containernetworking-plugins")
    }

    /// The runtimes that are installed beside runc, by handler. NVIDIA's GPU operator installs the
    /// toolkit outside the search path.
    static var runtimes: [String: String] {
        let toolkit: String = "/usr/local/nvidia/toolkit/nvidia-container-runtime"
        let nvidia: String? =
            HostFiles.status(toolkit) != nil
            ? toolkit : HostProgram("nvidia-container-runtime")?.path
        return nvidia.map { ["nvidia": $0] } ?? [:]
    }

    private static func missingPlugins(in directory: String) -> [String] {
        plugins.filter { HostFiles.status(directory + "/" + $0) == nil }
    }

    /// Nil if containerd can run here; otherwise one line that says why not.
    package static func obstacle() -> String? {
        if geteuid() != 0 { return "containerd needs root: run keelson with sudo" }
        // CAP_NET_ADMIN is 12.
        guard ProcessRuntime.mayMount, ProcessRuntime.hasCapability(12) else {
            return "containerd needs CAP_SYS_ADMIN and CAP_NET_ADMIN, which this process lacks"
        }
        let programs: [(name: String, package: String)] = [
            ("containerd", "containerd"), ("ctr", "containerd"), ("runc", "runc"),
            ("containerd-shim-runc-v2", "containerd"),
        ]
        if let missing = programs.first(where: { HostProgram($0.name) == nil }) {
            return "\(missing.name) is not installed: install the package \(missing.package)"
        }
        if pluginDirectory == nil {
            let missing: [String] =
                pluginDirectories.map(missingPlugins).min { $0.count < $1.count } ?? plugins
            return "CNI plugins are missing (\(missing.joined(separator: ", "))) from "
                + pluginDirectories.joined(separator: ", ")
                + ": install the package containernetworking-plugins"
        }
        if hasReadOnlyCgroups {
            return "containerd needs writable cgroups at /sys/fs/cgroup"
        }
        return nil
    }

    /// The same with the checks that are too slow for each process of a node.
    package static func obstacle(
        nodeDirectory: String, settings: ContainerdSettings = ContainerdSettings()
    ) -> String? {
        obstacle() ?? NodePackage.containerd.obstacle
            ?? ImageFileSystem.obstacle(nodeDirectory: nodeDirectory, settings: settings)
    }

    /// SAFETY: the path is a literal.
    private static var hasReadOnlyCgroups: Bool {
        unsafe access("/sys/fs/cgroup/cgroup.procs", W_OK) != 0
            && access("/sys/fs/cgroup/memory/cgroup.procs", W_OK) != 0
    }

    /// The runtime of a node; its `run` starts and supervises the daemon.
    /// - Parameter endpoint: the socket of an engine that is managed elsewhere.
    package static func open(
        nodeDirectory: String, endpoint: String?, settings: ContainerdSettings,
        hosts: ProcessRuntime, log: Logger
    ) throws(HostFailure) -> (runtime: CRIRuntime, daemon: ContainerdDaemon?) {
        let directory: String = HostMounts.canonical(nodeDirectory) ?? nodeDirectory
        let own: ContainerdDaemon = ContainerdDaemon(
            nodeDirectory: directory, settings: settings)
        let daemon: ContainerdDaemon? = endpoint == nil ? own : nil
        let socket: String = endpoint ?? own.paths.socket
        try HostFiles.remove(endpointLink(directory))
        try HostFiles.makeLink(endpointLink(directory), to: socket)
        do {
            try daemon?.paths.claimStableSocket()
        } catch {
            log.warning("failed to link the containerd socket", metadata: ["reason": "\(error)"])
        }
        let runtime: CRIRuntime = CRIRuntime(
            socket: socket, daemon: daemon, hosts: hosts, nodeDirectory: directory, log: log)
        return (runtime, daemon)
    }

    /// Ends and removes all pods of a node whose server is stopped, on either runtime, with their
    /// mounts and network namespaces, and stops its containerd. The data directory is the caller's.
    package static func purge(nodeDirectory: String) async throws {
        guard let nodeDirectory = HostMounts.canonical(nodeDirectory) else { return }
        let hosts: ProcessRuntime = ProcessRuntime(dataFolder: nodeDirectory, shimProgram: "") {
            ""
        }
        try await hosts.recover()
        for sandbox in await hosts.sandboxes() { try await hosts.removeSandbox(sandbox.id) }
        let daemon: ContainerdDaemon = ContainerdDaemon(
            nodeDirectory: nodeDirectory, settings: ContainerdSettings())
        let isOwn: Bool = HostFiles.status(daemon.paths.configuration) != nil
        var sockets: [String] = isOwn ? [daemon.paths.socket] : []
        if let last = HostFiles.link(endpointLink(nodeDirectory)), last != daemon.paths.socket {
            sockets.append(last)
        }
        for socket in sockets {
            let runtime: CRIRuntime = CRIRuntime(
                socket: socket, daemon: nil, hosts: hosts, nodeDirectory: nodeDirectory,
                log: Logger(label: "keelson"))
            if isOwn, socket == daemon.paths.socket {
                try await daemon.keepConfiguration()
                try await daemon.awaitReady(runtime)
            }
            let sandboxes: [SandboxRecord] = try await runtime.sandboxes()
            try await withThrowingDiscardingTaskGroup { group in
                for sandbox in sandboxes {
                    group.addTask { try await runtime.removeSandbox(sandbox.id) }
                }
            }
        }
        if isOwn {
            try await daemon.stopWithContainers()
            try PodFolders.remove(daemon.paths.run)
            try daemon.paths.releaseStableSocket()
            try HostMounts.detachAll(below: daemon.paths.root)
        }
        removeCgroupParents()
        try HostMounts.detachAll(below: nodeDirectory + "/pods")
        try KubeletDirectory(nodeDirectory: nodeDirectory).purge()
    }

    /// A symlink to the socket of the engine that the node used last.
    package static func endpointLink(_ nodeDirectory: String) -> String {
        nodeDirectory + "/runtime-endpoint"
    }

    private static func removeCgroupParents() {
        PodCgroups(.cgroupfs).removeUnusedLevels()
        if Systemd.isManageable { PodCgroups(.systemd).removeUnusedLevels() }
        for hierarchy in HostFiles.names(in: "/sys/fs/cgroup") + ["."] {
            // It stays while another node of this machine has pods.
            try? HostFiles.removeFolder("/sys/fs/cgroup/\(hierarchy)/keelson-pods")
        }
    }
}
