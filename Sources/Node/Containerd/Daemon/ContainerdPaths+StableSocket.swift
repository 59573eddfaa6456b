internal import HostSystem
internal import Primitives

/// A name for containerd's socket that is the same on every machine, for charts and `crictl`.
extension ContainerdPaths {
    package static let stableSocket: String = runRoot + "/containerd.sock"

    /// Relative, so that it also works in a container that mounts the directory.
    private var stableTarget: String { BytePath(run).name + "/containerd.sock" }

    /// Links the stable name to this node's socket, unless another node of the machine has it.
    func claimStableSocket() throws(HostFailure) {
        if let target = HostFiles.link(Self.stableSocket) {
            guard !HostFiles.isFolder("\(Self.runRoot)/\(BytePath(target).head)/node") else {
                return
            }
            try HostFiles.remove(Self.stableSocket)
        }
        try HostFiles.makeFolder(Self.runRoot)
        try HostFiles.makeLink(Self.stableSocket, to: stableTarget)
    }

    func releaseStableSocket() throws(HostFailure) {
        if HostFiles.link(Self.stableSocket) == stableTarget {
            try HostFiles.remove(Self.stableSocket)
        }
    }
}
