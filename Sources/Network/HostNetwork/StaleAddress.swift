internal import Glibc
package import ServiceModel

/// Where an address is fixed that the machine may lose, as by DHCP.
///
/// SAFETY: `bind` reads a structure of the stated size, which outlives the call.
package enum StaleAddress: Sendable {
    case nodeIP
    case advertiseAddress
    case apiListen
    case agentListen
    case peerFlags
    /// The peer URL in a joined server's `cluster.json`.
    case joinedServer

    /// Whether the kernel says that the address is not this machine's. No packet is sent.
    package static func isMissing(_ address: IPv4Address) -> Bool {
        let file: Int32 = socket(AF_INET, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard file >= 0 else { return false }
        defer { close(file) }
        var place: sockaddr_in = sockaddr_in()
        place.sin_family = sa_family_t(AF_INET)
        place.sin_addr.s_addr = address.bits.bigEndian
        let generic: [sockaddr] = [unsafe unsafeBitCast(place, to: sockaddr.self)]
        let size: socklen_t = socklen_t(MemoryLayout<sockaddr_in>.size)
        return unsafe bind(file, generic, size) != 0 && errno == EADDRNOTAVAIL
    }

    /// The problem, ending with its remedy.
    package func message(_ address: IPv4Address) -> String {
        let remedy: String =
            switch self {
            case .nodeIP: "restart with another --node-ip, or without one to follow the machine"
            case .advertiseAddress:
                "restart with another --advertise-address, or without one to follow the machine; "
                    + "if it is translated by NAT, add --node-ip"
            case .apiListen: "restart with another --api-listen; 0.0.0.0:PORT follows the machine"
            case .agentListen: "restart with another --listen, or without one to follow the machine"
            case .peerFlags:
                "run keelson member update at another server, and restart with new peer URLs"
            case .joinedServer:
                "restart this server with --advertise-address NEW_ADDRESS, which the other servers "
                    + "then learn"
            }
        let role: String = self == .joinedServer ? ", at which its cluster knows it" : ""
        return "the machine does not have the address \(address)\(role). Give it that address, or "
            + remedy
    }
}
