internal import Certificates
internal import Glibc
internal import Primitives

/// Whether a peer's certificate was issued for the address that it connects from.
///
/// SAFETY: the C functions fill buffers of the sizes given, and the list of `getaddrinfo` is read
/// before it is freed.
struct PeerAddressCheck: Sendable {
    private let subject: AlternativeNames
    private let ip: String

    /// Nil if the certificate matches without a DNS lookup, or names no host at all.
    init?(certificate: Bytes, ip: String) throws(CertificateError) {
        subject = try AlternativeNames(certificate: certificate)
        self.ip = ip
        if subject.names.isEmpty, subject.addresses.isEmpty { return nil }
        if let address = Self.bytes(ofIP: ip), subject.addresses.contains(address) { return nil }
    }

    /// Whether a DNS name of the certificate resolves to the address, or matches its PTR record.
    /// Blocks.
    func resolves() -> Bool {
        let address: Bytes? = Self.bytes(ofIP: ip)
        let plain: [String] = subject.names.filter { !$0.hasPrefix("*.") }
        for name in plain
        where Self.lookUp(name, flags: NI_NUMERICHOST).contains(where: {
            Self.bytes(ofIP: $0) == address
        }) {
            return true
        }
        guard !subject.names.isEmpty else { return false }
        return Self.lookUp(ip, flags: NI_NAMEREQD).contains { host in
            subject.names.contains { name in
                name.hasPrefix("*.")
                    ? host.lowercased().hasSuffix(name.dropFirst().lowercased())
                    : host.lowercased() == name.lowercased()
            }
        }
    }

    /// The 4 or 16 bytes of an IP address, 4 for an IPv4-mapped one; nil for a name.
    static func bytes(ofIP text: String) -> Bytes? {
        var bytes: Bytes = Bytes(repeating: 0, count: 16)
        if unsafe inet_pton(AF_INET, text, &bytes) == 1 { return Bytes(bytes.prefix(4)) }
        guard unsafe inet_pton(AF_INET6, String(text.prefix { $0 != "%" }), &bytes) == 1 else {
            return nil
        }
        return bytes.starts(with: Bytes(repeating: 0, count: 10) + [255, 255])
            ? Bytes(bytes.suffix(4)) : bytes
    }

    /// The addresses of a host, each as `getnameinfo` writes it under `flags`.
    private static func lookUp(_ host: String, flags: Int32) -> [String] {
        var hints: addrinfo = unsafe addrinfo()
        unsafe hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        guard unsafe getaddrinfo(host, nil, &hints, &list) == 0 else { return [] }
        defer { unsafe freeaddrinfo(list) }
        var found: [String] = []
        var next: UnsafeMutablePointer<addrinfo>? = unsafe list
        while let entry = unsafe next?.pointee {
            var text: [CChar] = Array(repeating: 0, count: 1_025)
            if unsafe getnameinfo(entry.ai_addr, entry.ai_addrlen, &text, 1_025, nil, 0, flags) == 0
            {
                found.append(
                    String(
                        decoding: text.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) },
                        as: UTF8.self))
            }
            unsafe next = entry.ai_next
        }
        return found
    }
}
