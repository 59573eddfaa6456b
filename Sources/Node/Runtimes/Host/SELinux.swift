internal import HostSystem

package enum SELinux {
    /// Enforcing or permissive.
    package static var isEnabled: Bool { HostFiles.status("/sys/fs/selinux/enforce") != nil }

    /// Why containerd labels no container here; nil if it does.
    package static var obstacle: String? {
        guard isEnabled else { return "SELinux is off on this node" }
        let files: [String] =
            ["/usr/share/containers/selinux/contexts"]
            + HostFiles.names(in: "/etc/selinux").map { "/etc/selinux/\($0)/contexts/lxc_contexts" }
        return files.contains { HostFiles.status($0) != nil }
            ? nil : "this node has no SELinux policy for containers: install container-selinux"
    }
}
