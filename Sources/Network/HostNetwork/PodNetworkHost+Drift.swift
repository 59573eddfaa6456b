internal import Glibc
internal import HostSystem
internal import ServiceModel
package import ServiceRules

/// Cheap ways to notice that another program has changed the pod network. None starts a process.
///
/// SAFETY: `send` and `recv` are given arrays with their sizes, and keep neither.
extension PodNetworkHost {
    /// The routes, tunnel neighbours, sysctls and CNI configuration as they are now. A link that is
    /// deleted, goes down or loses its address takes its routes along.
    package func fingerprint(of node: NodeNetwork) -> [String] {
        func lines(_ path: String) -> [String] {
            (HostFiles.text(path, bytesMax: 16 << 20) ?? "").utf8.split(separator: 0x0A)
                .map { String(decoding: $0, as: UTF8.self) }
        }
        guard !node.hasExternalCNI else {
            return lines(Self.forwardingSysctl) + ["\(StaleAddress.isMissing(node.gateway))"]
        }
        let routes: [String] = lines("/proc/net/route").filter { line in
            let field: Substring? = line.split(separator: "\t", maxSplits: 2).dropFirst().first
            guard let bits = UInt32(field ?? "", radix: 16) else { return false }
            let destination: IPv4Address = IPv4Address(bits: UInt32(bigEndian: bits))
            return node.cluster.pods.contains(destination)
                || node.cluster.services.contains(destination)
        }
        let neighbours: [String] = lines("/proc/net/arp").filter {
            $0.hasSuffix(NodeNetwork.tunnel)
        }
        return routes + neighbours.sorted()
            + [Self.forwardingSysctl, Self.bridgeFilterSysctl, conflistPath].flatMap(lines)
    }

    /// The number of nftables transactions, in any table; nil if the kernel does not tell.
    package static func rulesGeneration() -> UInt32? {
        // NETLINK_NETFILTER
        let socket: Descriptor = Descriptor(
            Glibc.socket(AF_NETLINK, Int32(SOCK_RAW.rawValue | SOCK_CLOEXEC.rawValue), 12))
        defer { withExtendedLifetime(socket) {} }
        // An nlmsghdr for NFT_MSG_GETGEN with NLM_F_REQUEST, and an empty nfgenmsg; little-endian.
        let request: [UInt8] = [20, 0, 0, 0, 16, 10, 1, 0] + [UInt8](repeating: 0, count: 12)
        var response: [UInt8] = [UInt8](repeating: 0, count: 256)
        guard unsafe send(socket.number, request, request.count, 0) == request.count,
            unsafe recv(socket.number, &response, 256, Int32(MSG_DONTWAIT)) >= 28,
            // NFT_MSG_NEWGEN, whose first attribute is NFTA_GEN_ID.
            response[4...5] == [15, 10], response[22] == 1
        else { return nil }
        return response[24..<28].reduce(0) { $0 << 8 | UInt32($1) }
    }
}
