internal import FoundationEssentials

/// In loopback mode the server itself listens on each Service's port, and on 53 for DNS.
package enum PrivilegedPorts {
    package static let remedy: String =
        "Run as root, or restart after: sudo sysctl net.ipv4.ip_unprivileged_port_start=53"

    /// The lowest port that this process may listen on.
    package static var lowestAllowed: Int {
        let status: String = read("/proc/self/status")
        let line: Substring = status.split(separator: "\n").first { $0.hasPrefix("CapEff:") } ?? ""
        let capabilities: UInt64 = UInt64(line.suffix(16), radix: 16) ?? 0
        // CAP_NET_BIND_SERVICE.
        guard capabilities & (1 << 10) == 0 else { return 0 }
        return Int(read("/proc/sys/net/ipv4/ip_unprivileged_port_start").dropLast()) ?? 1_024
    }

    private static func read(_ path: String) -> String {
        (try? String(contentsOfFile: path, encoding: .utf8)) ?? ""
    }
}
