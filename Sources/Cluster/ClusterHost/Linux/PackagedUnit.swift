internal import HostSystem

/// The systemd unit keelson-server or keelson-agent, as its files show it. Asking them starts no program.
package enum PackagedUnit: String, CaseIterable, Sendable {
    case server
    case agent

    /// Where units are installed, in the order of precedence. What is enabled under /run is gone at boot.
    private static let directories: [String] = ["/etc", "/usr/local/lib", "/usr/lib", "/lib"].map {
        $0 + "/systemd/system"
    }

    /// The unit that a process belongs to.
    package init?(of process: Int32) {
        let groups: [Substring] = (HostFiles.text("/proc/\(process)/cgroup") ?? "").split(
            separator: "\n")
        let unit: PackagedUnit? = Self.allCases.first { unit in
            groups.contains { $0.hasSuffix("/" + unit.file) }
        }
        guard let unit else { return nil }
        self = unit
    }

    private var file: String { "keelson-\(rawValue).service" }

    /// Whether it can be enabled and is not. A unit without `[Install]` is started by another one.
    var isDisabled: Bool {
        let isWanted: Bool = Self.directories.contains { directory in
            HostFiles.names(in: directory).contains { name in
                [".wants", ".requires"].contains(where: name.hasSuffix)
                    && HostFiles.names(in: directory + "/" + name).contains(file)
            }
        }
        guard !isWanted else { return false }
        let text: String? = Self.directories.compactMap { HostFiles.text($0 + "/" + file) }.first
        return text?.split(separator: "\n").contains("[Install]") == true
    }
}
