internal import Glibc
internal import HostSystem
internal import ServiceModel

/// Asks a DNS server a question without waiting: the answer is looked for at the next probe.
///
/// SAFETY: the C functions are given buffers with their sizes, and keep neither.
struct DNSProbe {
    /// The SOA record of cluster.local, which is never forwarded.
    private static let query: [UInt8] =
        [0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0] + Array("\u{7}cluster\u{5}local".utf8) + [
            0, 0, 6, 0, 1,
        ]

    private let socket: Descriptor = Descriptor(
        Glibc.socket(
            AF_INET, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue), 0)
    )

    /// - Returns: whether an earlier question has been answered since the last call.
    func ask(_ host: IPv4Address, port: UInt16) -> Bool {
        var answer: [UInt8] = [0]
        var isAnswered: Bool = false
        while unsafe recv(socket.number, &answer, 1, 0) > 0 { isAnswered = true }
        var address: sockaddr_in = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        (address.sin_port, address.sin_addr.s_addr) = (port.bigEndian, host.bits.bigEndian)
        unsafe withUnsafePointer(to: address) { pointer in
            unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                // A question that cannot be sent goes unanswered.
                _ = unsafe sendto(
                    socket.number, Self.query, Self.query.count, 0, $0,
                    socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
        return isAnswered
    }
}
