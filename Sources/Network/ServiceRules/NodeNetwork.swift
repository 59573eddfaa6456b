package import ServiceModel

/// One node's part of the pod network.
package struct NodeNetwork: Equatable, Sendable {
    package static let bridge: String = "kbr0"
    /// The VXLAN device, which is up only while it is needed.
    package static let tunnel: String = "kvx0"
    package static let tunnelPort: UInt16 = 8_472
    /// How the name of the WireGuard device begins.
    package static let wireGuardPrefix: String = "kwg"
    /// Not 51820, which the machine's own VPN may have.
    package static let wireGuardPort: UInt16 = 51_871
    /// Where the DNS server listens, on the bridge's address.
    package static let dnsPort: UInt16 = 10_053
    /// Marks Keelson's routes (`ip route show proto 107`).
    package static let routeProtocol: String = "107"

    package var cluster: ClusterNetwork
    package var subnet: IPv4Range
    /// The node's InternalIP, which is also the address of its hostNetwork pods.
    package var address: IPv4Address
    /// Whether netfilter sees bridged packets (br_netfilter). Without it a reply from a pod on the
    /// same bridge would bypass the reverse translation, so all Service traffic is masqueraded.
    package var filtersBridge: Bool = true
    /// Whether the pods of other nodes are reached through WireGuard alone.
    package var isEncrypted: Bool = false
    /// Whether an external CNI plugin connects the pods. It may give them addresses outside `subnet`.
    package var hasExternalCNI: Bool = false
    /// Whether kube-proxy or the like serves all Services but those of Keelson's own processes.
    package var hasExternalProxy: Bool = false
    /// A LoadBalancer that has the node's address also answers on the machine's addresses in these ranges.
    package var balancerRanges: [IPv4Range] = []

    package init(cluster: ClusterNetwork, subnet: IPv4Range, address: IPv4Address) {
        self.cluster = cluster
        self.subnet = subnet
        self.address = address
    }

    /// The bridge's address, where the DNS server and the gateway listen. It is the pods' default gateway, or
    /// link-local if the pod range belongs to an external plugin.
    package var gateway: IPv4Address {
        hasExternalCNI ? IPv4Address(169, 254, 20, 107) : subnet.address(at: 1)
    }

    /// The range in which this node's pods may lie.
    var ownPods: IPv4Range { hasExternalCNI ? cluster.pods : subnet }

    package func isLocal(_ endpoint: Endpoint) -> Bool {
        endpoint.isLocal
            ?? (subnet.contains(endpoint.address) || [address, gateway].contains(endpoint.address))
    }

    /// The CNI configuration list. It leaves out `ipMasq`: one nftables rule does that for all pods.
    /// Its version is the last that plugins before 1.0 know; it needs nothing of a later one.
    package func conflist(ipamDirectory: String, mtu: Int) -> String {
        """
        {
          "cniVersion": "0.4.0",
          "name": "keelson",
          "plugins": [
            {
              "type": "bridge",
              "bridge": "\(Self.bridge)",
              "isGateway": true,
              "hairpinMode": true,
              "mtu": \(mtu),
              "ipam": {
                "type": "host-local",
                "dataDir": \(Self.jsonString(ipamDirectory)),
                "ranges": [[{"subnet": "\(subnet)"}]],
                "routes": [{"dst": "0.0.0.0/0"}]
              }
            },
            {"type": "portmap", "capabilities": {"portMappings": true}}
          ]
        }

        """
    }

    private static func jsonString(_ text: String) -> String {
        let escaped: [String] = text.unicodeScalars.map { scalar in
            guard scalar.value < 0x20 || scalar == "\"" || scalar == "\\" else {
                return String(scalar)
            }
            return "\\u00" + (scalar.value < 16 ? "0" : "") + String(scalar.value, radix: 16)
        }
        return "\"" + escaped.joined() + "\""
    }
}
