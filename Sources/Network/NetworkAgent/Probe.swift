internal import Glibc
internal import HostSystem
internal import ServiceModel
internal import ServiceRules

/// Sends one request without waiting. Its answer is looked for later, so a slow one counts too.
///
/// SAFETY: the C functions are given buffers with their sizes, and keep neither.
struct Probe {
    enum Kind {
        case dnsQuery, connection, ping
        /// As large as the route allows.
        case largePing
    }

    /// The SOA record of cluster.local, which is never forwarded.
    private static let query: [UInt8] =
        [0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0] + Array("\u{7}cluster\u{5}local".utf8) + [
            0, 0, 6, 0, 1,
        ]
    /// With its checksum.
    private static let echoRequest: [UInt8] = [8, 0, 0xF7, 0xFF, 0, 0, 0, 0]

    private let kind: Kind
    private let socket: Descriptor
    /// Of a large ping, with its IP header.
    private(set) var packetBytes: Int = 0

    /// A request that cannot be sent goes unanswered.
    init(_ kind: Kind, to host: IPv4Address, port: UInt16 = 0, from source: IPv4Address? = nil) {
        let isPing: Bool = kind == .ping || kind == .largePing
        let type: UInt32 =
            (isPing ? SOCK_RAW : kind == .connection ? SOCK_STREAM : SOCK_DGRAM).rawValue
        let number: Int32 = Glibc.socket(
            AF_INET, Int32(type | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue),
            isPing ? Int32(IPPROTO_ICMP) : 0)
        (self.kind, socket) = (kind, Descriptor(number))
        if let source { unsafe Self.call(bind, number, source, port: 0) }
        unsafe Self.call(connect, number, host, port: port)
        guard kind != .connection else { return }
        if isPing {
            // SOL_RAW and ICMP_FILTER: only an echo reply counts, not the other node's own request.
            var blocked: UInt32 = ~1
            _ = unsafe setsockopt(number, 255, 1, &blocked, 4)
            // Until now the socket has taken every ICMP packet of the machine.
            for _ in 0..<1_000 { if unsafe recv(number, &blocked, 4, 0) < 0 { break } }
        }
        var request: [UInt8] = isPing ? Self.echoRequest : Self.query
        if kind == .largePing {
            var (mtu, size): (Int32, socklen_t) = (0, 4)
            _ = unsafe getsockopt(number, Int32(IPPROTO_IP), IP_MTU, &mtu, &size)
            packetBytes = min(Int(mtu), 9_000)
            // Zeros leave the checksum as it is.
            request += repeatElement(0, count: max(0, packetBytes - 28))
        }
        _ = unsafe send(number, request, request.count, 0)
    }

    /// A ping and a query. A firewall may drop either of them without harm to pods.
    static func all(toNodeOf subnet: IPv4Range, from source: IPv4Address?) -> [Probe] {
        [Kind.ping, .dnsQuery].map {
            Probe($0, to: subnet.address(at: 1), port: NodeNetwork.dnsPort, from: source)
        }
    }

    var isAnswered: Bool {
        // The socket gets the replies to small pings too.
        var byte: UInt8 = 0
        while kind == .largePing {
            let size: Int = unsafe recv(socket.number, &byte, 1, Int32(MSG_PEEK | MSG_TRUNC))
            if size < 0 || size >= packetBytes { return size >= 0 }
            _ = unsafe recv(socket.number, &byte, 1, 0)
        }
        var wanted: pollfd = pollfd(
            fd: socket.number, events: Int16(kind == .connection ? POLLOUT : POLLIN), revents: 0)
        return unsafe poll(&wanted, 1, 0) == 1 && wanted.revents == wanted.events
    }

    private static func call(
        _ function: (Int32, UnsafePointer<sockaddr>?, socklen_t) -> Int32, _ socket: Int32,
        _ host: IPv4Address, port: UInt16
    ) {
        var address: sockaddr_in = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        (address.sin_port, address.sin_addr.s_addr) = (port.bigEndian, host.bits.bigEndian)
        unsafe withUnsafePointer(to: address) { pointer in
            unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                _ = unsafe function(socket, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
    }
}
