internal import HostSystem

/// How late the kernel's OOM killer takes a process: from -1000, never, to 1000, first.
package enum OOMScore {
    /// Of the server, containerd, the gateway and the DNS server: below every pod.
    package static let system: Int64 = -999

    /// Protects this process and those that it starts. Containers get scores of their own.
    package static func protectSelf() {
        // It needs CAP_SYS_RESOURCE. Without it no pod gets a score below ours either.
        try? HostFiles.append("\(system)", to: "/proc/self/oom_score_adj")
    }
}
