internal import HostSystem
internal import Runtimes

/// The shims of a node's own containerd. When a request to run a sandbox is cancelled, as by the
/// server's exit, containerd may forget the shim that it has just started.
struct ContainerdShims {
    private static let runcRoot: String = "/run/containerd/runc/k8s.io"

    let paths: ContainerdPaths

    /// Each container that containerd knows has a directory in it.
    var bundles: String { paths.run + "/state/io.containerd.runtime.v2.task/k8s.io" }

    private func all() -> [Int32] {
        OrphanedProcesses.find {
            $0.first?.hasSuffix("containerd-shim-runc-v2") == true && $0.contains(paths.socket)
        }
    }

    private func value(of flag: String, _ shim: Int32) -> String? {
        OrphanedProcesses.arguments(of: shim).drop { $0 != flag }.dropFirst().first
    }

    /// Those whose sandbox containerd does not know, and that run no container. A shim that is
    /// about to exit looks the same.
    func abandoned() -> Set<Int32> {
        Set(
            all().filter { shim in
                guard value(of: "-namespace", shim) == "k8s.io", let id = value(of: "-id", shim),
                    !HostFiles.isFolder(bundles + "/" + id)
                else { return false }
                // `runc init` is a container that was created and never started.
                return OrphanedProcesses.children(of: shim).allSatisfy {
                    let words: [String] = OrphanedProcesses.arguments(of: $0)
                    return words.count == 2 && words[0].hasSuffix("runc") && words[1] == "init"
                }
            })
    }

    func end(_ shims: [Int32]) throws(RuntimeFailure) {
        let ids: [String] = shims.compactMap { value(of: "-id", $0) }
        OrphanedProcesses.end(shims)
        for id in ids { try delete(id) }
    }

    /// Ends all shims and their containers, once containerd has stopped.
    func endAll() throws(RuntimeFailure) {
        for id in HostFiles.names(in: bundles) { try delete(id) }
        try end(all())
    }

    private func delete(_ id: String) throws(RuntimeFailure) {
        _ = try HostProgram("runc")?.run(["--root", Self.runcRoot, "delete", "--force", id])
    }
}
