internal import HostNetwork
internal import HostSystem
internal import MachineChecks
internal import Objects
internal import ResourceModel
internal import Runtimes
internal import ServiceRules

/// The node that runs on this machine.
enum LocalNode {
    /// Containers of one kernel share its boot ID, so the address decides too, and then the name.
    static func find(among nodes: [JSON]) -> JSON? {
        let addresses: String? = try? HostCommand.run(["ip", "-4", "-o", "address", "show"])
        let candidates: [JSON] = nodes.filter { node in
            Node(node).status.nodeInfo.bootID == kernelValue("random/boot_id")
        }
        let reachable: [JSON] = candidates.filter { node in
            Node(node).status.addresses.contains {
                addresses?.contains(" inet \($0.address)/") ?? true
            }
        }
        let name: String = NodeName.ofHost(kernelValue("hostname"))
        // A node whose address is stale is still this machine's.
        return reachable.first { $0.objectName == name } ?? reachable.first
            ?? candidates.first { $0.objectName == name }
    }

    static func runsImages(_ node: JSON) -> Bool {
        Node(node).status.nodeInfo[optional: \.containerRuntimeVersion]?.hasPrefix("process")
            == false
    }

    static var hasPodNetwork: Bool {
        (try? HostCommand.run(["ip", "link", "show", NodeNetwork.bridge])) != nil
    }

    /// The path of this program.
    static var program: String { HostFiles.link("/proc/self/exe") ?? "keelson" }

    private static func kernelValue(_ name: String) -> String {
        String((HostFiles.text("/proc/sys/kernel/" + name) ?? "").prefix { $0 != "\n" })
    }
}
