internal import Glibc
internal import NIOCore
internal import ServiceModel
internal import ServiceRules

/// Asks the kernel about this machine's addresses and ports. No packet is sent.
///
/// SAFETY: the C functions read and fill structures of the stated sizes that outlive the calls.
enum LocalAddress {
    /// The source address of connections to a host.
    static func toward(_ host: String) throws(LifecycleError) -> IPv4Address {
        var hints: addrinfo = unsafe addrinfo()
        unsafe hints.ai_family = AF_INET
        var list: UnsafeMutablePointer<addrinfo>?
        guard unsafe getaddrinfo(host, "443", &hints, &list) == 0, let first = unsafe list else {
            throw LifecycleError("cannot resolve \(host) to an IPv4 address")
        }
        defer { unsafe freeaddrinfo(list) }
        let file: Int32 = socket(AF_INET, Int32(SOCK_DGRAM.rawValue), 0)
        defer { close(file) }
        guard unsafe connect(file, first.pointee.ai_addr, first.pointee.ai_addrlen) == 0 else {
            throw LifecycleError("cannot reach \(host): \(lastError)")
        }
        return IPv4Address(bits: UInt32(bigEndian: name(of: file).sin_addr.s_addr))
    }

    /// The address of the pods' bridge; nil until the node has set it up.
    static var ofBridge: IPv4Address? {
        // The callers ask again.
        ((try? System.enumerateDevices()) ?? []).filter { $0.name == NodeNetwork.bridge }
            .compactMap { $0.address?.ipAddress.flatMap { IPv4Address($0) } }.first
    }

    /// Checks that a TCP port can be bound.
    /// - Returns: the port; a free one for 0.
    @discardableResult
    static func probe(_ host: IPv4Address, port: Int) throws(LifecycleError) -> Int {
        let file: Int32 = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        defer { close(file) }
        var on: Int32 = 1
        unsafe setsockopt(file, SOL_SOCKET, SO_REUSEADDR, &on, 4)
        var address: sockaddr_in = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = UInt16(clamping: port).bigEndian
        address.sin_addr.s_addr = host.bits.bigEndian
        let generic: sockaddr = unsafe unsafeBitCast(address, to: sockaddr.self)
        guard unsafe bind(file, [generic], size) == 0 else {
            throw LifecycleError("cannot listen on \(host):\(port): \(lastError)")
        }
        return Int(UInt16(bigEndian: name(of: file).sin_port))
    }

    private static let size: socklen_t = socklen_t(MemoryLayout<sockaddr_in>.size)

    private static func name(of file: Int32) -> sockaddr_in {
        var address: sockaddr = sockaddr()
        var length: socklen_t = size
        unsafe getsockname(file, &address, &length)
        return unsafe unsafeBitCast(address, to: sockaddr_in.self)
    }

    private static var lastError: String { unsafe String(cString: strerror(errno)) }
}
