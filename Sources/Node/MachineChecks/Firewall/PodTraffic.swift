package import ServiceModel
internal import ServiceRules

/// The connections that a node's firewall must let pass.
package struct PodTraffic: Sendable {
    /// Another node, as this one routes to its pods.
    package struct Peer: Sendable {
        package var subnet: IPv4Range
        package var gateway: IPv4Address
        package var device: String

        package init(subnet: IPv4Range, gateway: IPv4Address, device: String) {
            self.subnet = subnet
            self.gateway = gateway
            self.device = device
        }

        var isEncrypted: Bool { device.hasPrefix(NodeNetwork.wireGuardPrefix) }
        var isTunnelled: Bool { device == NodeNetwork.tunnel || isEncrypted }
    }

    /// Of the pods of all nodes.
    package var pods: IPv4Range
    /// Of this node's pods.
    package var subnet: IPv4Range
    /// The device of the default route.
    package var uplink: String?
    /// Where the API server listens, if this machine has one.
    package var apiPort: UInt16?
    package var peers: [Peer] = []
    /// The TCP ports at which other nodes reach this one.
    package var clusterPorts: [UInt16] = []

    /// Stands for any port of a pod: no firewall has a rule about this one alone.
    private static let anyPort: UInt16 = 47_111

    package init(pods: IPv4Range, subnet: IPv4Range) {
        self.pods = pods
        self.subnet = subnet
    }

    /// What passes the bridge: DNS and the API, probes, other pods and the outside.
    var bridged: [Packet] {
        let bridge: String = NodeNetwork.bridge
        let (gateway, pod): (IPv4Address, IPv4Address) = (
            subnet.address(at: 1), subnet.address(at: 2)
        )
        func forward(
            _ source: IPv4Address, _ from: String, _ destination: IPv4Address, _ to: String,
            port: UInt16 = Self.anyPort
        ) -> Packet {
            Packet(
                hook: .forward, inInterface: from, outInterface: to, source: source,
                destination: destination, port: port)
        }
        func input(_ transport: String, _ port: UInt16) -> Packet {
            Packet(
                hook: .input, inInterface: bridge, outInterface: "", source: pod,
                destination: gateway, transport: transport, port: port, isTranslated: true)
        }
        var packets: [Packet] = [
            input("udp", NodeNetwork.dnsPort), forward(pod, bridge, subnet.address(at: 3), bridge),
            Packet(
                hook: .output, inInterface: "", outInterface: bridge, source: gateway,
                destination: pod, port: Self.anyPort),
        ]
        if let apiPort { packets.append(input("tcp", apiPort)) }
        // An address for documentation (RFC 5737).
        if let uplink {
            packets.append(forward(pod, bridge, IPv4Address(203, 0, 113, 7), uplink, port: 443))
        }
        // One peer stands for those behind the same device.
        var devices: Set<String> = []
        for peer in peers where devices.insert(peer.device).inserted {
            let other: IPv4Address = peer.subnet.address(at: 2)
            packets += [
                forward(pod, bridge, other, peer.device), forward(other, peer.device, pod, bridge),
            ]
        }
        return packets
    }

    /// For each port of the cluster, the packets of the nodes that may use it.
    var fromPeers: [[Packet]] {
        func packets(_ peers: [Peer], _ transport: String, _ port: UInt16) -> [Packet] {
            // The route to a tunnelled peer does not say where its own packets come from.
            peers.map {
                Packet(
                    hook: .input, inInterface: $0.isTunnelled ? uplink : $0.device,
                    outInterface: "",
                    source: $0.isTunnelled ? nil : $0.gateway, destination: nil,
                    transport: transport, port: port)
            }
        }
        return
            (clusterPorts.map { packets(peers, "tcp", $0) }
            + [
                packets(
                    peers.filter(\.isTunnelled), "udp",
                    peers.contains(where: \.isEncrypted)
                        ? NodeNetwork.wireGuardPort : NodeNetwork.tunnelPort)
            ])
            .filter { !$0.isEmpty }
    }
}
