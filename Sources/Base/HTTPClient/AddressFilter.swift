internal import CCurl
internal import Glibc
package import Primitives

/// Where a connection is about to lead.
package struct Destination: Sendable, Hashable, CustomStringConvertible {
    /// 4 bytes for IPv4, also if it was written as IPv6, and 16 for IPv6. Empty for a name that
    /// only the proxy can resolve.
    package let address: Bytes
    package let port: UInt16

    package init(address: Bytes, port: UInt16) {
        let mapped: Bytes = Bytes(repeating: 0, count: 10) + [0xFF, 0xFF]
        self.address = address.starts(with: mapped) ? Bytes(address.dropFirst(12)) : address
        self.port = port
    }

    /// Nil unless the text is an IP address.
    package init?(_ text: String, port: UInt16) {
        var bytes: Bytes = Bytes(repeating: 0, count: 16)
        let family: Int32 = text.utf8.contains(UInt8(ascii: ":")) ? AF_INET6 : AF_INET
        guard unsafe inet_pton(family, text, &bytes) == 1 else { return nil }
        self.init(address: family == AF_INET ? Bytes(bytes.prefix(4)) : bytes, port: port)
    }

    package var description: String {
        guard !address.isEmpty else { return "port \(port) of a host behind the proxy" }
        var text: [CChar] = Array(repeating: 0, count: Int(INET6_ADDRSTRLEN))
        _ = unsafe inet_ntop(
            address.count == 4 ? AF_INET : AF_INET6, address, &text, socklen_t(INET6_ADDRSTRLEN))
        let host: String = String(decoding: text.prefix { $0 != 0 }.map(UInt8.init), as: UTF8.self)
        return address.count == 4 ? "\(host):\(port)" : "[\(host)]:\(port)"
    }
}

/// Says why a connection is not allowed; nil if it is.
package typealias AddressFilter = @Sendable (Destination) -> String?

/// Asks a filter about each socket that libcurl opens. That is after name resolution and again after
/// each redirect, so neither a name nor a redirect can lead around it.
///
/// SAFETY: `easy` outlives the exchange, which holds this object for as long as libcurl may call
/// it. What libcurl and `getaddrinfo` allocate is freed in the function that asked for it.
@safe
final class SocketAddressFilter {
    /// Why the last address was refused; nil once one was allowed.
    private(set) var refusal: String?
    private let filter: AddressFilter
    private let easy: UnsafeMutableRawPointer
    private let proxies: [String]

    /// - Parameter proxy: nil for those of the environment.
    init(_ filter: @escaping AddressFilter, on easy: UnsafeMutableRawPointer, proxy: String?) {
        self.filter = filter
        unsafe self.easy = easy
        let names: [String] = [
            "http_proxy", "https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY",
        ]
        let given: [String] = names.compactMap { name in
            unsafe getenv(name).map { unsafe String(cString: $0) }
        }
        proxies = (proxy.map { [$0] } ?? given).filter { !$0.isEmpty }
        unsafe keelson_curl_set_opener(easy, openSocket, Unmanaged.passUnretained(self).toOpaque())
        // A connection to a proxy could otherwise carry a request to another host unasked.
        if !proxies.isEmpty { unsafe keelson_curl_set_long(easy, CURLOPT_FORBID_REUSE, 1) }
    }

    /// The proxy is the administrator's choice, so what counts there is where it will connect.
    fileprivate func allows(_ destination: Destination) -> Bool {
        var destinations: [Destination] = [destination]
        if proxies.contains(where: { Self.resolve($0, isProxy: true).contains(destination) }) {
            let url: String? = unsafe keelson_curl_get_url(easy).map { unsafe String(cString: $0) }
            destinations = Self.resolve(url ?? "", isProxy: false)
        }
        refusal =
            destinations.compactMap { destination in
                filter(destination).map { "connection to \(destination) is not allowed: \($0)" }
            }.first
        return refusal == nil
    }

    /// At least one destination, which has no address if the host is unknown here.
    private static func resolve(_ url: String, isProxy: Bool) -> [Destination] {
        guard let handle = unsafe curl_url() else { return [Destination(address: [], port: 0)] }
        defer { unsafe curl_url_cleanup(handle) }
        func part(_ name: CURLUPart) -> String {
            var text: UnsafeMutablePointer<CChar>? = nil
            unsafe curl_url_get(handle, name, &text, 0)
            defer { unsafe curl_free(text) }
            return unsafe text.map { unsafe String(cString: $0) } ?? ""
        }
        unsafe curl_url_set(
            handle, CURLUPART_URL, url, UInt32(CURLU_GUESS_SCHEME | CURLU_NON_SUPPORT_SCHEME))
        let port: UInt16 =
            UInt16(part(CURLUPART_PORT))
            ?? (part(CURLUPART_SCHEME) == "https" ? 443 : isProxy ? 1_080 : 80)
        var hints: addrinfo = unsafe addrinfo()
        unsafe hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>? = nil
        var host: String = part(CURLUPART_HOST).lowercased().filter { $0 != "[" && $0 != "]" }
        if host.hasSuffix(".") { host.removeLast() }
        // RFC 6761 §6.3, whether or not this machine's resolver knows it.
        if host.hasSuffix(".localhost") { host = "localhost" }
        guard unsafe getaddrinfo(host, nil, &hints, &list) == 0, let first = unsafe list else {
            return [Destination(address: [], port: port)]
        }
        defer { unsafe freeaddrinfo(first) }
        var found: [Destination] = []
        while let entry = unsafe list?.pointee {
            let address: Bytes = unsafe destination(entry.ai_addr, entry.ai_addrlen).address
            found.append(Destination(address: address, port: port))
            unsafe list = entry.ai_next
        }
        return found
    }

    /// Reads a `sockaddr_in` or a `sockaddr_in6`.
    fileprivate static func destination(_ address: UnsafeRawPointer, _ length: UInt32)
        -> Destination
    {
        let bytes: Bytes = unsafe Bytes(UnsafeRawBufferPointer(start: address, count: Int(length)))
        return Destination(
            address: Bytes(bytes.count >= 24 ? bytes[8..<24] : bytes[4..<8]),
            port: UInt16(bytes[2]) << 8 | UInt16(bytes[3]))
    }
}

private func openSocket(
    _ context: UnsafeMutableRawPointer?, _ purpose: curlsocktype,
    _ place: UnsafeMutablePointer<curl_sockaddr>?
) -> curl_socket_t {
    guard let context = unsafe context, let place = unsafe place,
        let offset = MemoryLayout<curl_sockaddr>.offset(of: \.addr)
    else { return -1 }
    let wanted: curl_sockaddr = unsafe place.pointee
    let gate: SocketAddressFilter = unsafe Unmanaged<SocketAddressFilter>.fromOpaque(context)
        .takeUnretainedValue()
    guard [AF_INET, AF_INET6].contains(wanted.family),
        gate.allows(
            unsafe SocketAddressFilter.destination(UnsafeRawPointer(place) + offset, wanted.addrlen)
        )
    else { return -1 }
    return socket(wanted.family, wanted.socktype | Int32(SOCK_CLOEXEC.rawValue), wanted.protocol)
}
