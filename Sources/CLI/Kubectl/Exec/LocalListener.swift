internal import CommandSupport
internal import Glibc
internal import HostSystem

/// A listening TCP socket with blocking calls.
///
/// SAFETY: addresses are locals or belong to the list of `getaddrinfo`, which outlives their use.
struct LocalListener: Sendable {
    private let socket: Descriptor
    let port: Int

    /// - Parameter address: numeric.
    /// - Parameter port: 0 for a free one.
    init(address: String, port: Int) throws {
        var hints: addrinfo = unsafe addrinfo()
        unsafe (hints.ai_flags, hints.ai_socktype) = (AI_NUMERICHOST, Int32(SOCK_STREAM.rawValue))
        var list: UnsafeMutablePointer<addrinfo>?
        guard unsafe getaddrinfo(address, "\(port)", &hints, &list) == 0,
            let found = unsafe list?.pointee
        else {
            throw CommandFailure("\(address) is not a valid IP address")
        }
        defer { unsafe freeaddrinfo(list) }
        let socket: Descriptor = Descriptor(
            unsafe Glibc.socket(found.ai_family, found.ai_socktype, 0))
        var (isOn, length): (Int32, socklen_t) = (1, unsafe found.ai_addrlen)
        unsafe setsockopt(socket.number, SOL_SOCKET, SO_REUSEADDR, &isOn, 4)
        guard unsafe bind(socket.number, found.ai_addr, length) == 0,
            listen(socket.number, 128) == 0,
            unsafe getsockname(socket.number, found.ai_addr, &length) == 0
        else {
            throw CommandFailure(
                "unable to listen on \(address) port \(port): \(HostCalls.words(errno))")
        }
        self.socket = socket
        // Both families have the port at the same place.
        self.port = Int(
            UInt16(
                bigEndian: unsafe UnsafeRawPointer(found.ai_addr).load(
                    fromByteOffset: 2, as: UInt16.self)))
    }

    func accept() -> Descriptor? {
        let number: Int32 = Glibc.accept(socket.number, nil, nil)
        return number < 0 ? nil : Descriptor(number)
    }

    /// - Returns: false if the other end has gone.
    static func send(_ bytes: [UInt8], to connection: Descriptor) -> Bool {
        var rest: ArraySlice<UInt8> = bytes[...]
        while !rest.isEmpty {
            let count: Int = unsafe Glibc.send(
                connection.number, Array(rest), rest.count, Int32(MSG_NOSIGNAL))
            guard count >= 0 || errno == EINTR else { return false }
            rest = rest.dropFirst(max(count, 0))
        }
        return true
    }
}
