import Foundation
import Synchronization

/// Ports for servers that cannot be given port 0. The range is shared with neither the kernel's
/// ephemeral ports nor harness.py, so a port stays free while its server starts or restarts.
public enum TestPorts {
    private static let range = 11_000..<21_000
    private static let count = Mutex(Int(getpid()) * 97)

    public static func free() throws -> Int {
        for _ in range {
            let port = count.withLock { count in
                count += 1
                return range.lowerBound + count % range.count
            }
            if isFree(port) { return port }
        }
        throw POSIXError(.EADDRINUSE)
    }

    private static func isFree(_ port: Int) -> Bool {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { return false }
        defer { close(descriptor) }
        // Another test's child may hold this socket a little longer; the server must still bind.
        var isOn: Int32 = 1
        setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &isOn, 4)
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = in_port_t(port).bigEndian
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        return withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0
            }
        }
    }
}
