internal import HostSystem
package import ServiceModel
package import ServiceRules

/// Routes to the pods of other nodes through WireGuard: the kernel's, or else wireguard-go, which
/// runs for as long as its device exists.
extension PodNetworkHost {
    package struct WireGuardPeer: Equatable, Sendable {
        let key: WireGuardKey
        let address: IPv4Address
        /// Whether a NAT may lie between, whose mapping has to be kept open.
        let isDistant: Bool

        package init(key: WireGuardKey, address: IPv4Address, isDistant: Bool) {
            (self.key, self.address, self.isDistant) = (key, address, isDistant)
        }
    }

    private static let wireGuardOverheadBytes: Int = 60
    /// WireGuard's REJECT_AFTER_TIME.
    private static let sessionSeconds: Int64 = 180

    private var keyFile: String { nodeDirectory + "/wireguard.key" }

    /// The file has the private and the public key, a line each.
    private var keyPair: (secret: Substring, shared: WireGuardKey)? {
        let lines: [Substring] = (HostFiles.text(keyFile) ?? "").split(separator: "\n")
        return lines.count == 2 ? WireGuardKey(String(lines[1])).map { (lines[0], $0) } : nil
    }

    /// Makes the node's key pair if there is none. Only one task may call it.
    package func wireGuardKey() throws -> WireGuardKey? {
        if keyPair == nil, Spawn.find("wg") != nil {
            let secret: String = try HostCommand.run(["wg", "genkey"])
            let shared: String = try HostCommand.run(["wg", "pubkey"], input: secret)
            try HostFiles.write(Array((secret + shared).utf8), at: keyFile, mode: 0o600)
        }
        return keyPair?.shared
    }

    /// - Parameter moved: the peers whose address has changed. Others stay where their packets come
    ///   from, which behind NAT is not the address that they know.
    /// - Parameter kept: the peers without an address, which keep their endpoint.
    package func encrypt(
        to peers: [IPv4Range: WireGuardPeer], moved: Set<IPv4Range>,
        keeping kept: [IPv4Range: WireGuardKey], from node: NodeNetwork
    ) throws(HostNetworkError) {
        guard Spawn.find("wg") != nil else {
            throw HostNetworkError("install the package wireguard-tools")
        }
        guard let (secret, own) = keyPair else {
            throw HostNetworkError("\(keyFile) has not been written")
        }
        // wireguard-go names its socket after the device, in one directory for all network namespaces.
        let device: String = NodeNetwork.wireGuardPrefix + own.text.filter(\.isLetter).prefix(6)
        if Self.wireGuardDevices != [device] {
            try removeWireGuard()
            try Self.addWireGuard(device)
        }
        let connected = Set(
            try HostCommand.run(["wg", "show", device, "latest-handshakes"]).split(separator: "\n")
                .filter {
                    HostClock.unixSeconds - (Int64($0.dropFirst(45)) ?? 0) < Self.sessionSeconds
                }
                .map { String($0.prefix(44)) })
        let samples: [IPv4Address] = [true, false].compactMap { isDistant in
            peers.values.filter { $0.isDistant == isDistant }.map(\.address).min()
        }
        let mtu: Int = (samples.map(Self.mtu).min() ?? 1_500) - Self.wireGuardOverheadBytes
        var settings: String =
            "[Interface]\nPrivateKey = \(secret)\nListenPort = \(NodeNetwork.wireGuardPort)\n"
        var routes: String = ""
        for (subnet, key) in kept.merging(peers.mapValues(\.key), uniquingKeysWith: { $1 }) {
            settings += "[Peer]\nPublicKey = \(key.text)\nAllowedIPs = \(subnet)\n"
            routes +=
                "route replace \(subnet) via \(subnet.first) dev \(device) onlink proto \(NodeNetwork.routeProtocol)\n"
            guard let peer = peers[subnet] else { continue }
            if peer.isDistant { settings += "PersistentKeepalive = 25\n" }
            if moved.contains(subnet) || !connected.contains(key.text) {
                settings += "Endpoint = \(peer.address):\(NodeNetwork.wireGuardPort)\n"
            }
        }
        Self.removeBroadcastRoute(of: node)
        try HostCommand.run(["wg", "syncconf", device, "/proc/self/fd/0"], input: settings)
        try HostCommand.run(
            ["ip", "-4", "-batch", "-"],
            input:
                "address replace \(node.subnet.first)/32 dev \(device)\nlink set \(device) up mtu \(mtu)\n"
                + routes)
    }

    package func removeWireGuard() throws(HostNetworkError) {
        for device in Self.wireGuardDevices {
            try HostCommand.run(["ip", "link", "delete", device])
        }
    }

    private static var wireGuardDevices: [String] {
        HostFiles.names(in: "/proc/sys/net/ipv4/conf").filter {
            $0.hasPrefix(NodeNetwork.wireGuardPrefix)
        }
    }

    private static func addWireGuard(_ device: String) throws(HostNetworkError) {
        do {
            try HostCommand.run(["ip", "link", "add", device, "type", "wireguard"])
        } catch {
            guard Spawn.find("wireguard-go") != nil else {
                throw HostNetworkError(
                    "the kernel has no module wireguard: install the package wireguard-go")
            }
            try HostCommand.run(["wireguard-go", device])
        }
    }
}
