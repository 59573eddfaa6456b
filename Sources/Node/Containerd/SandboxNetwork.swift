internal import HostNetwork
internal import HostSystem
internal import ResourceModel
internal import ServiceRules

/// What the CNI plugins have made on the host for a sandbox, from the result that they cache.
struct SandboxNetwork: Sendable {
    static let cacheDirectory: String = "/var/lib/cni/results"

    let sandbox: String
    /// The host's end of its veth pair.
    let link: String
    private let result: JSON
    private let mappings: [JSON]

    /// Nil if the sandbox is not on Keelson's bridge.
    init?(sandbox: String) {
        let text: String? = HostFiles.text("\(Self.cacheDirectory)/keelson-\(sandbox)-eth0")
        // A file that is no JSON tells nothing.
        guard let cached = try? JSON(parsing: text ?? ""), let result = cached["result"] else {
            return nil
        }
        let names: [String] = (result["interfaces"].arrayValue ?? [])
            .filter { $0["sandbox"] == nil }.compactMap { $0["name"].stringValue }
        guard names.count == 2, names[0] == NodeNetwork.bridge else { return nil }
        (self.sandbox, link, self.result) = (sandbox, names[1], result)
        mappings = cached["capabilityArgs"]["portMappings"].arrayValue ?? []
    }

    /// Puts links back on the bridge and brings them up. It blocks.
    /// - Returns: the sandboxes that it has reconnected, and those whose link is gone.
    static func reconnect(_ all: [SandboxNetwork]) throws -> (repaired: [String], lost: [String]) {
        let links: [String: Bool] = HostListings.bridgePorts(
            in: try HostCommand.run(["ip", "-o", "link", "show"]))
        // The node's network makes the bridge again within a round.
        let loose: [SandboxNetwork] =
            links[NodeNetwork.bridge] == nil ? [] : all.filter { links[$0.link] == false }
        for network in loose {
            try HostCommand.run(
                ["ip", "-batch", "-"],
                input: """
                    link set \(network.link) master \(NodeNetwork.bridge) up
                    link set \(network.link) type bridge_slave hairpin on

                    """)
        }
        return (loose.map(\.sandbox), all.filter { links[$0.link] == nil }.map(\.sandbox))
    }

    /// Those whose host ports lack rules, as after a firewall's reload. It blocks.
    static func lackingHostPorts(_ all: [SandboxNetwork]) throws -> [SandboxNetwork] {
        let mapped: [SandboxNetwork] = all.filter { !$0.mappings.isEmpty }
        // Without iptables the plugin uses a table of its own.
        guard !mapped.isEmpty, Spawn.find("iptables") != nil else { return [] }
        let listing: String = try HostCommand.run(["iptables", "-w", "5", "-t", "nat", "-S"])
        return mapped.filter { !HostListings.hasHostPorts(of: $0.sandbox, in: listing) }
    }

    /// The plugin adds only what is missing. It blocks.
    func restoreHostPorts() throws {
        try Self.runPortmap("ADD", sandbox: sandbox, mappings: mappings, result: result)
    }

    static func runPortmap(
        _ command: String, sandbox: String, mappings: [JSON], result: JSON? = nil
    ) throws {
        guard let plugins = ContainerdHost.pluginDirectory else { return }
        var request: JSON = [
            "cniVersion": "0.4.0", "name": "keelson", "type": "portmap",
            "runtimeConfig": ["portMappings": .array(mappings)],
        ]
        request["prevResult"] = result
        let namespace: String? = result["interfaces"].arrayValue?.last["sandbox"].stringValue
        try HostCommand.run(
            [
                "env", "CNI_COMMAND=\(command)", "CNI_CONTAINERID=\(sandbox)", "CNI_IFNAME=eth0",
                "CNI_NETNS=\(namespace ?? "")", "CNI_PATH=\(plugins)", plugins + "/portmap",
            ], input: request.encodedText)
    }
}
