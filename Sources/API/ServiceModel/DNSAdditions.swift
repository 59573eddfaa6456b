package import ResourceModel

/// `spec.dns` of ClusterSettings, as the DNS server reads it. The API server has validated it.
package struct DNSAdditions: Equatable, Sendable {
    package enum Record: Equatable, Sendable {
        case addresses([IPv4Address])
        case alias(String)
    }

    package struct Server: Equatable, Sendable {
        package let address: IPv4Address
        package let port: UInt16

        /// Reads `ADDRESS` or `ADDRESS:PORT`.
        package init?(_ text: String) {
            let parts: [Substring] = text.split(
                separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
            guard let address = IPv4Address(parts[0]),
                let port = parts.count == 1 ? 53 : UInt16(parts[1]), port > 0
            else { return nil }
            (self.address, self.port) = (address, port)
        }
    }

    /// By name, which may begin with `*.`.
    package private(set) var records: [String: Record] = [:]
    /// By domain.
    package private(set) var resolvers: [String: [Server]] = [:]

    package init(_ json: JSON?) {
        func texts(_ list: JSON?) -> [String] { (list.arrayValue ?? []).compactMap(\.stringValue) }
        for record in json["records"].arrayValue ?? [] {
            let addresses: [IPv4Address] = texts(record["addresses"]).compactMap { IPv4Address($0) }
            records[record["name"].stringValue ?? ""] =
                addresses.isEmpty
                ? record["cname"].stringValue.map(Record.alias) : .addresses(addresses)
        }
        for resolver in json["resolvers"].arrayValue ?? [] {
            resolvers[resolver["domain"].stringValue ?? ""] = texts(resolver["servers"]).compactMap(
                Server.init)
        }
    }
}
