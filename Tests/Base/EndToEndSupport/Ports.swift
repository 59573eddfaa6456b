import Glibc
import TestSupport

/// Ports of 127.0.0.1 for servers, below those that the kernel gives to clients: a server that is
/// killed and started again must find its port free.
enum Ports {
    static func free() throws -> Int { try TestPorts.free() }
}

/// Calls `body` with the address of a port on 127.0.0.1.
func withLoopback(port: Int, _ body: (UnsafePointer<sockaddr>, socklen_t) -> Int32) -> Int32 {
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = UInt16(port).bigEndian
    address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
    return withUnsafePointer(to: &address) { pointer in
        pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
            body($0, socklen_t(MemoryLayout<sockaddr_in>.size))
        }
    }
}
