package import Primitives
internal import ResourceModel

/// The addresses that the node does not connect to for a namespace under Pod Security, because only
/// the node itself can reach what is behind them; and the administrator's exceptions.
package struct DownloadAddresses: Sendable {
    /// On a Namespace: entries such as `127.0.0.1:9000`, `169.254.7.0/24` and `[::1]:80`, with commas.
    package static let annotation: String = "models.keelson.dev/allowed-addresses"

    private struct Entry {
        var prefix: Bytes
        var bits: Int
        var port: UInt16?

        /// An IPv6 prefix may leave out its trailing zeros.
        init(_ prefix: Bytes, bits: Int, isIPv6: Bool = false) {
            self.prefix = isIPv6 ? prefix + Bytes(repeating: 0, count: 16 - prefix.count) : prefix
            self.bits = bits
        }

        func contains(_ address: Bytes) -> Bool {
            address.count == prefix.count
                && (0..<bits).allSatisfy {
                    (address[$0 / 8] ^ prefix[$0 / 8]) & (0x80 >> ($0 % 8)) == 0
                }
        }
    }

    private static let reserved: [(range: Entry, kind: String)] = [
        (Entry([127, 0, 0, 0], bits: 8), "loopback"),
        // Linux connects to 0.0.0.0 and :: on loopback.
        (Entry([0, 0, 0, 0], bits: 8), "loopback"),
        (Entry([], bits: 96, isIPv6: true), "loopback"),
        (Entry([169, 254, 0, 0], bits: 16), "link-local"),
        (Entry([0xFE, 0x80], bits: 10, isIPv6: true), "link-local"),
        // Those of Alibaba Cloud, Azure, AWS and Google Cloud that are not link-local.
        (Entry([100, 100, 100, 200], bits: 32), "cloud metadata"),
        (Entry([168, 63, 129, 16], bits: 32), "cloud metadata"),
        (Entry([0xFD, 0x00, 0x0E, 0xC2], bits: 32, isIPv6: true), "cloud metadata"),
        (Entry([0xFD, 0x20, 0x00, 0xCE], bits: 32, isIPv6: true), "cloud metadata"),
    ]
    /// RFC 6052: the last four bytes are an IPv4 address.
    private static let nat64: Entry = Entry([0x00, 0x64, 0xFF, 0x9B], bits: 96, isIPv6: true)

    private var allowed: [Entry] = []

    /// - Parameters:
    ///   - list: the value of the annotation.
    ///   - parse: gives the 4 or 16 bytes of an IP address.
    package init(allowing list: String, parse: (String) -> Bytes?) throws(ModelFailure) {
        for word in list.split(whereSeparator: { $0 == "," || $0.isWhitespace }) {
            guard let entry = Self.entry(word, parse) else {
                throw .invalid(
                    "the namespace's annotation \(Self.annotation) has \(GoText.quoted(String(word))): "
                        + "expected an IP address or a CIDR range, with or without :PORT")
            }
            allowed.append(entry)
        }
    }

    /// Such as `loopback`; nil for an ordinary address.
    package static func reservedKind(of address: Bytes) -> String? {
        let plain: Bytes = nat64.contains(address) ? Bytes(address.suffix(4)) : address
        return reserved.first { $0.range.contains(plain) }?.kind
    }

    package func allows(_ address: Bytes, port: UInt16) -> Bool {
        allowed.contains { $0.contains(address) && $0.port ?? port == port }
    }

    private static func entry(_ word: Substring, _ parse: (String) -> Bytes?) -> Entry? {
        var (range, port): (Substring, UInt16?) = (word, nil)
        if let colon = word.lastIndex(of: ":"),
            word[..<colon].hasSuffix("]") || !word[..<colon].contains(":")
        {
            (range, port) = (word[..<colon], UInt16(word[colon...].dropFirst()))
            guard port != nil else { return nil }
        }
        if range.hasPrefix("["), range.hasSuffix("]") { range = range.dropFirst().dropLast() }
        let cidr: BytePath = BytePath(range)
        guard let address = parse(cidr.head),
            let bits = Int(cidr.tail ?? String(address.count * 8)),
            (0...address.count * 8).contains(bits)
        else { return nil }
        var entry: Entry = Entry(address, bits: bits)
        entry.port = port
        return entry
    }
}
