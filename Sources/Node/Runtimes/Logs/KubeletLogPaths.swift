internal import Glibc
package import HostSystem
internal import Primitives

/// Shows a node's logs at the kubelet's paths, `/var/log/pods` and `/var/log/containers`.
///
/// The files stay in the data directory, because a kubelet deletes what it does not know in
/// `/var/log/pods`. The machine gets one symlink for each pod and container, beside those of other
/// nodes. A container cannot follow these, so it gets the node's `directories` mounted over them.
package struct KubeletLogPaths: Sendable {
    package static let standardRoot: String = "/var/log"

    private let pods: String
    private let containers: String
    private let root: String

    package init(nodeDirectory: String, root: String = standardRoot) {
        let node: String = HostMounts.resolved(nodeDirectory)
        pods = node + "/logs"
        containers = node + "/container-logs"
        self.root = root
    }

    /// The node's own directories, each with its name in `/var/log`.
    package var directories: [(name: String, path: String)] {
        [("pods", pods), ("containers", containers)]
    }

    package func prepare() throws(HostFailure) {
        for directory in directories { try Self.makeReadable(directory.path) }
        for directory in directories {
            try HostFiles.makeFolder("\(root)/\(directory.name)", mode: 0o755)
        }
    }

    /// - Parameter logPath: Ends in `NAMESPACE_POD_UID/CONTAINER/ATTEMPT.log`.
    package func link(_ logPath: String, containerID: String) throws(HostFailure) {
        guard let name = Self.linkName(logPath, containerID) else { return }
        let parts: [String] = BytePath(logPath).components.suffix(3)
        let target: String = "\(root)/pods/" + parts.joined(separator: "/")
        try prepare()
        try Self.makeReadable("\(pods)/\(parts[0])")
        try Self.makeReadable("\(pods)/\(parts[0])/\(parts[1])")
        try Self.makeLink("\(containers)/\(name)", to: target)
        // A restored copy of the cluster on this machine has pods of the same UID.
        try Self.makeLink("\(root)/pods/\(parts[0])", to: "\(pods)/\(parts[0])")
        if owns(parts[0]) { try Self.makeLink("\(root)/containers/\(name)", to: target) }
    }

    package func unlink(_ logPath: String, containerID: String) throws(HostFailure) {
        guard let name = Self.linkName(logPath, containerID) else { return }
        for path in ["\(containers)/\(name)", "\(root)/containers/\(name)"]
        where HostFiles.link(path) != nil {
            try HostFiles.remove(path)
        }
    }

    /// Removes the links of pods whose logs are gone.
    package func prune() throws(HostFailure) {
        try removeLinks { !HostFiles.isFolder("\(pods)/\($0)") }
    }

    /// Removes all links of this node.
    package func purge() throws(HostFailure) {
        try removeLinks { _ in true }
    }

    private func removeLinks(ofPods isGone: (String) -> Bool) throws(HostFailure) {
        for directory in [containers, root + "/containers"] {
            for name in HostFiles.names(in: directory) {
                guard let target = HostFiles.link("\(directory)/\(name)"),
                    let pod = BytePath(target).components.dropLast(2).last, isGone(pod),
                    directory == containers || owns(pod)
                else { continue }
                try HostFiles.remove("\(directory)/\(name)")
            }
        }
        for pod in HostFiles.names(in: root + "/pods") where isGone(pod) && owns(pod) {
            try HostFiles.remove("\(root)/pods/\(pod)")
        }
    }

    private func owns(_ pod: String) -> Bool {
        HostFiles.link("\(root)/pods/\(pod)") == "\(pods)/\(pod)"
    }

    /// `POD_NAMESPACE_CONTAINER-ID.log`, cut to the length of a file name as the kubelet cuts it.
    private static func linkName(_ logPath: String, _ containerID: String) -> String? {
        let parts: [String] = BytePath(logPath).components.suffix(3)
        guard parts.count == 3, case let pod = parts[0].split(separator: "_"), pod.count >= 3 else {
            return nil
        }
        // Collectors expect 64 hexadecimal digits, and a host process has a UUID.
        let digits: String = containerID.filter(\.isHexDigit)
        let id: String = digits + String(repeating: "0", count: max(0, 64 - digits.count))
        return "\(pod[1])_\(pod[0])_\(parts[1])-\(id)".prefix(251) + ".log"
    }

    /// It replaces nothing but a link that leads nowhere.
    private static func makeLink(_ path: String, to target: String) throws(HostFailure) {
        guard HostFiles.status(path) == nil, HostFiles.link(path) != target else { return }
        try HostFiles.remove(path)
        try HostFiles.makeLink(path, to: target)
    }

    /// For collectors that have the group root and no capabilities.
    private static func makeReadable(_ path: String) throws(HostFailure) {
        try HostFiles.makeFolder(path)
        let directory: Descriptor = try HostFiles.open(path, O_RDONLY | O_DIRECTORY)
        defer { withExtendedLifetime(directory) {} }
        try HostCalls.check("chmod", path) { fchmod(directory.number, 0o750) }
    }
}
