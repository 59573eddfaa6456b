internal import Glibc

/// The sd_notify protocol, for units with `Type=notify`. Does nothing without `NOTIFY_SOCKET`.
///
/// SAFETY: the path is copied into `sun_path` only if it fits, and `sendto` keeps no pointer.
package enum SystemdNotifier {
    private static let path: String? = unsafe getenv("NOTIFY_SOCKET").map {
        unsafe String(cString: $0)
    }

    /// Keeps the socket from child processes: containerd and runc would use it in our name. Call it
    /// before any thread starts.
    package static func claimSocket() {
        if path != nil { unsafe unsetenv("NOTIFY_SOCKET") }
    }

    package static func ready() { send("READY=1") }

    /// Asks systemd to wait so much longer for the start or stop that is under way.
    package static func extendTimeout(by time: Duration) {
        send("EXTEND_TIMEOUT_USEC=\(time.components.seconds * 1_000_000)")
    }

    private static func send(_ state: String) {
        guard var name: [UInt8] = path.map({ Array($0.utf8) }), !name.isEmpty else { return }
        var address: sockaddr_un = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        guard name.count < MemoryLayout.size(ofValue: address.sun_path) else {
            return complain(ENAMETOOLONG)
        }
        // `@` stands for the abstract namespace.
        if name[0] == UInt8(ascii: "@") { name[0] = 0 }
        unsafe withUnsafeMutableBytes(of: &address.sun_path) { unsafe $0.copyBytes(from: name) }
        let length: socklen_t = socklen_t(MemoryLayout<sa_family_t>.size + name.count)
        let descriptor: Int32 = socket(
            AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { return complain(errno) }
        defer { close(descriptor) }
        let sent: Int = unsafe withUnsafePointer(to: &address) { pointer in
            unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                unsafe sendto(descriptor, state, state.utf8.count, 0, $0, length)
            }
        }
        if sent < 0 { complain(errno) }
    }

    private static func complain(_ code: Int32) {
        LogQueue.standardError.append("cannot notify systemd: \(ConsoleError(code: code))\n")
    }
}
