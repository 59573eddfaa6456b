internal import Glibc
package import HostSystem
internal import Primitives

/// The node's stand-in for `/var/lib/kubelet`, where CSI drivers register and mount volumes. It is
/// in the data directory, so that several nodes, or a kubelet, can share a machine.
///
/// Nothing in it is ever removed recursively: a mount there holds data that is not the node's.
package struct KubeletDirectory: Sendable {
    /// What drivers' manifests name. A hostPath volume of this path leads to `path`.
    package static let standardPath: String = "/var/lib/kubelet"

    package let path: String

    package init(nodeDirectory: String) {
        path = nodeDirectory + "/kubelet"
    }

    /// What follows the standard path, with its slash; nil for a path that is elsewhere.
    package static func suffix(of given: String, below root: String = standardPath) -> String? {
        let (parts, head): ([String], [String]) = (
            BytePath(given).components, BytePath(root).components
        )
        guard BytePath(given).isAbsolute, !BytePath(given).hasDotDot, parts.starts(with: head)
        else {
            return nil
        }
        return parts.dropFirst(head.count).map { "/" + $0 }.joined()
    }

    /// Makes what drivers expect to find. Only nodes that run a driver need it.
    package func prepare() throws(HostFailure) {
        for name in ["plugins", "plugins_registry", "pods"] {
            try HostFiles.makeFolder(path + "/" + name, mode: 0o750)
        }
        if ProcessRuntime.mayMount { try HostMounts.share(path) }
    }

    /// Links the standard path to it, unless that is taken: some drivers run `mount` in the
    /// machine's own namespace.
    package func linkStandardPath() {
        guard HostFiles.status(Self.standardPath) == nil else { return }
        // Only root can, and most drivers work without. A link that leads nowhere is replaced.
        try? HostFiles.remove(Self.standardPath)
        try? HostFiles.makeLink(Self.standardPath, to: path)
    }

    /// Unmounts everything, so that the data directory can be deleted.
    package func purge() throws(HostFailure) {
        if let target = HostFiles.link(Self.standardPath),
            HostMounts.canonical(target) == HostMounts.canonical(path), HostFiles.isFolder(path)
        {
            try HostFiles.remove(Self.standardPath)
        }
        try HostMounts.detachAll(below: path)
    }
}
