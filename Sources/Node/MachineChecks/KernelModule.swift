/// A part of the kernel that containers or the pod network need.
package enum KernelModule: String, Sendable, CaseIterable {
    case overlay, bridge, veth, vxlan
    case bridgeNetfilter = "br_netfilter"
    case nftables = "nf_tables"
    case connectionTracking = "nft_ct"
    case masquerading = "nft_masq"

    private var purpose: String {
        switch self {
        case .overlay: "images"
        case .bridge, .veth: "the pods' network interfaces"
        case .vxlan: "pods on nodes of other links"
        case .bridgeNetfilter: "NetworkPolicies and the source addresses of Service clients"
        case .nftables, .connectionTracking, .masquerading: "Services"
        }
    }

    /// - Parameter hasModules: whether /lib/modules has a directory for the running kernel. It has
    ///   none after an upgrade has removed that kernel's package.
    package func problem(hasModules: Bool) -> MachineProblem {
        let start: String =
            hasModules
            ? "Install or unblock it if modprobe fails."
            : "The running kernel has no modules in /lib/modules: reboot into an installed one first."
        return MachineProblem(
            .kernel,
            "the kernel module \(rawValue), needed for \(purpose), is missing. \(start) Run: "
                + "modprobe \(rawValue) && echo \(rawValue) >> /etc/modules-load.d/keelson.conf")
    }
}

extension MachineProblem {
    /// Of a sysctl that the node has set to 1, and something else has reset.
    package static func disabled(sysctl name: String) -> MachineProblem {
        MachineProblem(
            .kernel,
            "the sysctl \(name) was set to 0, which cuts pods off. Remove that setting from "
                + "/etc/sysctl.conf and /etc/sysctl.d. Run: sysctl -w \(name)=1")
    }
}
