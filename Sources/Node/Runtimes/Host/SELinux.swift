internal import Glibc
internal import HostSystem

package enum SELinux {
    /// Why no container is labelled here; nil if they are. It is read once, because containerd is configured by it.
    package static let obstacle: String? = {
        // The file exists in enforcing and in permissive mode.
        guard HostFiles.status("/sys/fs/selinux/enforce") != nil else {
            return "SELinux is off on this node"
        }
        let files: [String] =
            ["/usr/share/containers/selinux/contexts"]
            + HostFiles.names(in: "/etc/selinux").map { "/etc/selinux/\($0)/contexts/lxc_contexts" }
        let hasPolicy: Bool = files.compactMap { HostFiles.text($0) }.contains {
            canLabel(contexts: $0, isKnown: isKnownToKernel)
        }
        return hasPolicy
            ? nil
            : "this node has no SELinux policy for containers: install container-selinux, and restart Keelson"
    }()

    /// Whether the labels that a contexts file gives to containers exist. Debian 12 ships the file without their
    /// policy, and no container starts with an unknown label.
    package static func canLabel(contexts: String, isKnown: (String) -> Bool) -> Bool {
        var labels: [String: String] = [:]
        for line in contexts.split(separator: "\n") {
            let parts: [String] = line.split(separator: "=", maxSplits: 1).map {
                String($0.filter { !$0.isWhitespace && $0 != "\"" })
            }
            if parts.count == 2 { labels[parts[0]] = parts[1] }
        }
        return ["process", "file"].allSatisfy { labels[$0].map(isKnown) ?? false }
    }

    /// A label counts as known if the policy forbids the question, so that such a node still confines its pods.
    private static func isKnownToKernel(_ label: String) -> Bool {
        do {
            try HostFiles.append(label, to: "/sys/fs/selinux/context")
            return true
        } catch {
            return error.code != EINVAL
        }
    }
}
