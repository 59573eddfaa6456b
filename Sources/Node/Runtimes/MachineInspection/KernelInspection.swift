internal import HostNetwork
internal import HostSystem
package import MachineChecks

/// Finds out what the kernel lacks by using it: a list of modules says nothing about a kernel that
/// has them built in, or about a container. Every call blocks, and needs root.
package enum KernelInspection {
    package static func missing(of modules: [KernelModule]) -> [KernelModule] {
        modules.filter { !isAvailable($0) }
    }

    package static func problem(_ module: KernelModule) -> MachineProblem {
        let release: Substring = (HostFiles.text("/proc/sys/kernel/osrelease") ?? "").prefix {
            $0 != "\n"
        }
        return module.problem(hasModules: HostFiles.isFolder("/lib/modules/\(release)"))
    }

    /// What was turned off after the node set up its pod network.
    package static func disabledFeatures() -> [MachineProblem] {
        let unloaded: [MachineProblem] = hasBridgeNetfilter ? [] : [problem(.bridgeNetfilter)]
        return unloaded
            + ["net.ipv4.ip_forward", "net.bridge.bridge-nf-call-iptables"].filter {
                HostFiles.text("/proc/sys/" + $0.replacing(".", with: "/"))?.hasPrefix("0") == true
            }.map(MachineProblem.disabled(sysctl:))
    }

    private static var hasBridgeNetfilter: Bool {
        HostFiles.status("/proc/sys/net/bridge/bridge-nf-call-iptables") != nil
    }

    private static func isAvailable(_ module: KernelModule) -> Bool {
        let chain: String =
            "add table ip t; add chain ip t c { type nat hook postrouting priority 100; }; "
        switch module {
        case .overlay:
            return HostFiles.text("/proc/filesystems")?.contains("overlay") == true
                || canLoad(module)
        case .bridgeNetfilter:
            return hasBridgeNetfilter || canLoad(module)
        case .bridge, .veth: return isSupported(["ip", "link", "add", "type", module.rawValue])
        case .vxlan:
            return isSupported(["ip", "link", "add", "type", "vxlan", "id", "1", "dstport", "8472"])
        case .nftables: return isSupported(["nft", "add table ip t"])
        case .connectionTracking:
            return isSupported(["nft", chain + "add rule ip t c ct status dnat"])
        case .masquerading: return isSupported(["nft", chain + "add rule ip t c masquerade"])
        }
    }

    /// Loading br_netfilter changes how other programs' bridges are filtered, so this only asks. A
    /// module that is disabled by `install NAME /bin/false` passes a dry run, but shows that line.
    private static func canLoad(_ module: KernelModule) -> Bool {
        let steps: String? = try? HostCommand.run([
            "modprobe", "--dry-run", "--verbose", module.rawValue,
        ])
        return steps?.contains("insmod ") == true && steps?.contains("install ") == false
    }

    /// Runs a command in a network namespace that ends with it. Failures that do not come from the
    /// kernel's lack of the feature, such as a missing program, are other checks' to report.
    private static func isSupported(_ command: [String]) -> Bool {
        guard let program = Spawn.find(command[0]) else { return true }
        do {
            try HostCommand.run(
                ["env", "LC_ALL=C", "unshare", "--net", program] + command.dropFirst())
            return true
        } catch {
            return !["Unknown device type", "not supported", "rule: No such file"].contains {
                error.description.contains($0)
            }
        }
    }
}
