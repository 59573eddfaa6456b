internal import Glibc
internal import NIOCore

/// Passes listening sockets from a retiring gateway to its successor, over a Unix socket in their
/// directory. Closing a socket of one's own would reset the connections in its accept queue.
///
/// SAFETY: every pointer is to a local variable and is used within the closure that lends it. The
/// kernel writes at most `msg_controllen` bytes, and no more are read.
enum ListenerHandover {
    static let socketName: String = "handover.sock"

    /// The kernel takes 253 in one message.
    private static let descriptorsMax: Int = 250
    private static let timeoutSeconds: Int = 5
    private static var headerBytes: Int { MemoryLayout<cmsghdr>.size }

    /// - Returns: false if not all were sent.
    static func send(_ descriptors: [Int32], over socket: Int32) -> Bool {
        stride(from: 0, to: descriptors.count, by: descriptorsMax).allSatisfy { start in
            let part: ArraySlice<Int32> = descriptors[start...].prefix(descriptorsMax)
            var header: cmsghdr = cmsghdr()
            header.cmsg_len = .init(headerBytes + 4 * part.count)
            (header.cmsg_level, header.cmsg_type) = (SOL_SOCKET, Int32(SCM_RIGHTS))
            var control: [UInt8] =
                unsafe withUnsafeBytes(of: header) { unsafe Array($0) }
                + part.withUnsafeBytes { unsafe Array($0) }
            return unsafe transfer(&control) { unsafe sendmsg(socket, $0, Int32(MSG_NOSIGNAL)) }
        }
    }

    /// The listeners of a gateway that is retiring, by `ADDRESS:PORT`; none if there is none, or it
    /// is of a release that hands none over.
    static func receive() -> [String: Int32] {
        let kind: Int32 = Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue)
        let link: Int32 = socket(AF_UNIX, kind, 0)
        defer { close(link) }
        var timeout: timeval = timeval(tv_sec: timeoutSeconds, tv_usec: 0)
        _ = unsafe setsockopt(
            link, SOL_SOCKET, SO_RCVTIMEO, &timeout, socklen_t(MemoryLayout<timeval>.size))
        guard let address = try? SocketAddress(unixDomainSocketPath: socketName),
            unsafe address.withSockAddr({ unsafe connect(link, $0, socklen_t($1)) }) == 0
        else { return [:] }
        var found: [String: Int32] = [:]
        while true {
            var control: [UInt8] = [UInt8](repeating: 0, count: headerBytes + 4 * descriptorsMax)
            guard unsafe transfer(&control, { unsafe recvmsg(link, $0, Int32(MSG_CMSG_CLOEXEC)) })
            else { return found }
            unsafe control.withUnsafeBytes { bytes in
                let length: Int = unsafe Int(bytes.loadUnaligned(as: cmsghdr.self).cmsg_len)
                for offset in stride(from: headerBytes, to: min(length, bytes.count), by: 4) {
                    let descriptor: Int32 = unsafe bytes.loadUnaligned(
                        fromByteOffset: offset, as: Int32.self)
                    found[place(of: descriptor)] = descriptor
                }
            }
        }
    }

    /// One message of one byte, with control data.
    private static func transfer(
        _ control: inout [UInt8], _ call: (UnsafeMutablePointer<msghdr>) -> Int
    ) -> Bool {
        var byte: UInt8 = 0
        return unsafe withUnsafeMutableBytes(of: &byte) { data in
            var vector: iovec = unsafe iovec(iov_base: data.baseAddress, iov_len: 1)
            return unsafe withUnsafeMutablePointer(to: &vector) { vector in
                unsafe control.withUnsafeMutableBytes { control in
                    var message: msghdr = unsafe msghdr()
                    unsafe (message.msg_iov, message.msg_iovlen) = (vector, 1)
                    unsafe message.msg_control = control.baseAddress
                    unsafe message.msg_controllen = .init(control.count)
                    return unsafe call(&message) == 1
                }
            }
        }
    }

    private static func place(of descriptor: Int32) -> String {
        var address: sockaddr_in6 = sockaddr_in6()
        var length: socklen_t = socklen_t(MemoryLayout<sockaddr_in6>.size)
        unsafe withUnsafeMutablePointer(to: &address) {
            unsafe $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                _ = unsafe getsockname(descriptor, $0, &length)
            }
        }
        let bound: SocketAddress =
            address.sin6_family == AF_INET6
            ? SocketAddress(address)
            : SocketAddress(
                unsafe withUnsafeBytes(of: address) {
                    unsafe $0.loadUnaligned(as: sockaddr_in.self)
                })
        return "\(bound.ipAddress ?? ""):\(bound.port ?? 0)"
    }
}

extension Channel {
    /// Valid while the channel is open; on its event loop.
    var descriptor: Int32? {
        try? pipeline.syncOperations.withUnsafeTransportIfAvailable(of: Int32.self) { $0 }
    }
}
