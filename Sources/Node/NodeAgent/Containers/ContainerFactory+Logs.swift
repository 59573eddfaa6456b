internal import HostSystem
internal import Objects
internal import PodModel
internal import Primitives
internal import Runtimes

/// Logs at the kubelet's paths.
extension ContainerFactory {
    /// Links each log once it exists. That includes the containers of an earlier release.
    func linkLogs(of runs: [ContainerRun]) {
        guard let paths = node.logPaths else { return }
        linkedLogs.formIntersection(runs.map(\.id))
        for run in runs where !linkedLogs.contains(run.id) && HostFiles.status(run.logPath) != nil {
            do {
                try paths.link(run.logPath, containerID: run.id)
                linkedLogs.insert(run.id)
            } catch {
                warnOnce(
                    "FailedLinkLog",
                    "log collectors cannot find the log of container \(run.name): \(error)")
            }
        }
    }

    /// Leads a container's mounts of /var/log/pods and /var/log/containers to the node's directories.
    /// - Returns: the mounts to add inside a mount of /var/log.
    func mountPodLogs(of container: Container, in spec: inout ContainerSpec) -> [Mount] {
        guard let paths = node.logPaths else { return [] }
        var inner: [Mount] = []
        for (index, mount) in container.volumeMounts.enumerated() {
            guard let host = podSpec.volumes.first(where: { $0.name == mount.name })?.hostPath,
                mount.subPathExpr.isEmpty,
                // Such a mount would pass the inner ones on to the machine.
                spec.mounts[index].propagation != "Bidirectional",
                let suffix = KubeletDirectory.suffix(
                    of: host.path + "/" + mount.subPath, below: KubeletLogPaths.standardRoot)
            else { continue }
            do {
                try paths.prepare()
            } catch {
                warnOnce(
                    "FailedMount", "volume \(mount.name) does not show the logs of pods: \(error)")
                continue
            }
            for (name, path) in paths.directories {
                if suffix == "/" + name { spec.mounts[index].source = path }
                let target: String =
                    "/" + (BytePath(mount.mountPath).components + [name]).joined(separator: "/")
                if suffix.isEmpty,
                    !spec.mounts.contains(where: { BytePath($0.target).isSame(as: target) })
                {
                    inner.append(
                        Mount(
                            source: path, target: target, isReadOnly: spec.mounts[index].isReadOnly)
                    )
                }
            }
        }
        return inner
    }
}
