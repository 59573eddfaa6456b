internal import Glibc
internal import HostSystem

/// The transient scope of a host container where systemd owns the cgroup tree. It lies in the pod's
/// slice, and its subtree is delegated: `shim` holds the shim, and `container` the container with
/// its limits. systemd removes all of it when the shim exits.
enum ContainerScope {
    private static let timeoutMilliseconds: Int = 60_000

    /// Moves a shim that has not started its container yet. Blocks.
    /// - Returns: the container's cgroups, which are still to be created.
    static func enter(
        shim: Int32, container id: String, slice: String
    ) throws(RuntimeFailure) -> ContainerGroups {
        let unit: String = "keelson-\(id).scope"
        try Systemd.startScope(unit, in: PodCgroups.unit(slice), process: shim)
        let mounts: String = HostFiles.text("/proc/self/mountinfo", bytesMax: 64 << 20) ?? ""
        for _ in 0..<timeoutMilliseconds {
            guard let groups = HostFiles.text("/proc/\(shim)/cgroup") else { break }
            guard groups.contains("/" + unit) else {
                poll(nil, 0, 1)
                continue
            }
            // The manager has one thread: once it responds again, it has moved the shim in every
            // hierarchy.
            _ = Systemd.isShuttingDown
            let layout: CgroupLayout = CgroupLayout(
                mounts: mounts, groups: HostFiles.text("/proc/\(shim)/cgroup") ?? "")
            let scopes: [String] = layout.ownGroups.filter { $0.hasSuffix("/" + unit) }
            try host { () throws(HostFailure) in
                for scope in scopes {
                    // A cgroup with processes cannot enable controllers for its children.
                    try HostFiles.makeFolder(scope + "/shim", mode: 0o755)
                    try HostFiles.append("\(shim)", to: scope + "/shim/cgroup.procs")
                }
            }
            return ContainerGroups(paths: scopes.map { $0 + "/container" }, isInPod: true)
        }
        throw .engine("systemd did not start \(unit)")
    }
}
