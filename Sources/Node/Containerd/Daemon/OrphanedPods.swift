internal import HostNetwork
internal import HostSystem
internal import Primitives
internal import ResourceModel
package import Runtimes

/// Pods outlive their server, and so a data directory that is deleted or moved while they run. The
/// next node on that path would not know them, and would give their addresses to new pods.
package enum OrphanedPods {
    /// Removes what an earlier node on this path left running, unless its records are still there.
    /// - Returns: whether anything was running.
    package static func remove(nodeDirectory: String) async throws(RuntimeFailure) -> Bool {
        // A node creates it at its first start, on either runtime.
        guard HostFiles.status(nodeDirectory + "/containers") == nil else { return false }
        let directory: String = HostMounts.resolved(nodeDirectory)
        return try await runBlocking { () throws(RuntimeFailure) in
            let count: Int = OrphanedProcesses.endAll(ofNode: [nodeDirectory, directory])
            guard try removeContainers(ContainerdPaths(nodeDirectory: directory)) else {
                return count > 0
            }
            do throws(HostNetworkError) {
                try PodNetworkHost(nodeDirectory: directory).removePodLinks()
            } catch {
                throw RuntimeFailure.unavailable("\(error)")
            }
            return true
        }
    }

    /// containerd's database is gone, but each running container has a bundle below /run.
    private static func removeContainers(_ paths: ContainerdPaths) throws(RuntimeFailure) -> Bool {
        guard HostFiles.isFolder(paths.run) else { return false }
        let daemons: [Int32] = OrphanedProcesses.find {
            $0.dropFirst().elementsEqual(["--config", paths.configuration])
        }
        OrphanedProcesses.end(daemons)
        let shims: ContainerdShims = ContainerdShims(paths: paths)
        let bundles: String = shims.bundles
        let ids: [String] = HostFiles.names(in: bundles)
        try shims.endAll()
        for id in ids {
            try removeNetwork(of: id, bundle: bundles + "/" + id)
            if let address = HostFiles.text("\(bundles)/\(id)/address"),
                address.hasPrefix("unix:///run/containerd/s/")
            {
                // A stale socket harms nothing.
                try? HostFiles.remove(String(address.dropFirst("unix://".count)))
            }
        }
        try PodFolders.remove(paths.run)
        try host { () throws(HostFailure) in try paths.releaseStableSocket() }
        return !daemons.isEmpty || !ids.isEmpty
    }

    /// Removes a sandbox's network namespace, and its host ports through the CNI plugin.
    private static func removeNetwork(of id: String, bundle: String) throws(RuntimeFailure) {
        // containerd was killed before it wrote the file: nothing was started.
        let text: String = HostFiles.text(bundle + "/config.json") ?? ""
        guard let spec = try? JSON(parsing: text),
            let path = spec["linux"]["namespaces"].arrayValue?
                .first(where: { $0["type"] == "network" })["path"].stringValue,
            path.hasPrefix("/var/run/netns/cni-") || path.hasPrefix("/run/netns/cni-")
        else { return }
        // The plugin finds its rules by network and container, but only if given some mapping. Rules
        // that stay must not keep the node from starting.
        try? SandboxNetwork.runPortmap(
            "DEL", sandbox: id, mappings: [["hostPort": 1, "containerPort": 1, "protocol": "tcp"]])
        try PodFolders.remove(path)
    }
}
