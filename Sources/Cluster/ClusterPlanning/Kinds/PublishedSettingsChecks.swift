internal import Kinds
internal import ResourceModel
internal import ServiceModel

/// Validates the fields of ClusterSettings that nodes follow.
extension Findings {
    /// All annotations of a namespace together may have 256 KiB.
    private static let publishedBytesMax: Int = 192 << 10

    mutating func publishedSettings(_ spec: ClusterV1alpha1.ClusterSettingsSpec) {
        for (index, name) in spec.disable.enumerated() where BuiltInPart(name: name) == nil {
            unsupported(
                "spec.disable[\(index)]", .string(name), BuiltInPart.allCases.map(\.rawValue))
        }
        for (index, text) in spec.ingress.trustedProxies.enumerated()
        where IPv4Range(addressOrCIDR: text) == nil {
            invalid(
                "spec.ingress.trustedProxies[\(index)]", .string(text),
                "must be an IPv4 address or range, such as 192.0.2.0/24")
        }
        for (index, text) in spec.loadBalancer.addresses.enumerated()
        where IPv4Range(addressOrCIDR: text) == nil {
            let parts: [Substring] = text.split(
                separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
            if IPAddress.isV6(String(parts[0])), parts.count == 1 || UInt8(parts[1]) ?? 255 <= 128 {
                continue
            }
            invalid(
                "spec.loadBalancer.addresses[\(index)]", .string(text),
                "must be an address or a range, such as 0.0.0.0/0 or ::/0")
        }
        records(spec.dns.records)
        resolvers(spec.dns.resolvers, in: spec.network)
        if PublishedSettings(spec: spec.json).text.utf8.count > Self.publishedBytesMax {
            forbidden(
                "spec.dns",
                "may have \(Self.publishedBytesMax >> 10) KiB together with spec.ingress")
        }
    }

    private mutating func records(_ records: [ClusterV1alpha1.DNSHost]) {
        var names: Set<String> = []
        for (index, record) in records.enumerated() {
            let path: String = "spec.dns.records[\(index)]"
            foreignName(String(record.name.trimmingPrefix("*.")), at: path + ".name")
            if !names.insert(Self.normalized(record.name)).inserted {
                duplicate(path + ".name", .string(record.name))
            }
            if record.addresses.isEmpty == record.cname.isEmpty {
                forbidden(path, "needs either addresses or a cname")
            }
            if !record.cname.isEmpty { dnsName(record.cname, at: path + ".cname") }
            for address in record.addresses where IPv4Address(address) == nil {
                invalid(path + ".addresses", .string(address), "must be an IPv4 address")
            }
        }
    }

    private mutating func resolvers(
        _ resolvers: [ClusterV1alpha1.DNSResolver], in ranges: ClusterV1alpha1.NetworkRanges
    ) {
        var (domains, network): (Set<String>, ClusterNetwork) = ([], .loopback)
        network.services = IPv4Range(cidr: ranges.serviceCIDR) ?? network.services
        for (index, resolver) in resolvers.enumerated() {
            let path: String = "spec.dns.resolvers[\(index)]"
            if resolver.domain != "." { foreignName(resolver.domain, at: path + ".domain") }
            if !domains.insert(Self.normalized(resolver.domain)).inserted {
                duplicate(path + ".domain", .string(resolver.domain))
            }
            if resolver.servers.isEmpty { required(path + ".servers") }
            for text in resolver.servers {
                let server = DNSAdditions.Server(text)
                if server == nil {
                    invalid(
                        path + ".servers", .string(text),
                        "must be an IPv4 address with an optional port, such as 192.0.2.1:53")
                } else if server?.address == network.dnsAddress {
                    invalid(path + ".servers", .string(text), "is the cluster's own DNS server")
                }
            }
        }
    }

    private mutating func foreignName(_ name: String, at path: String) {
        dnsName(name, at: path)
        if ("." + Self.normalized(name)).hasSuffix(".cluster.local") {
            invalid(
                path, .string(name),
                "belongs to the cluster's domain: use a Service, such as one of type ExternalName")
        }
    }

    private mutating func dnsName(_ name: String, at path: String) {
        let isName: Bool =
            name.utf8.count <= 251 && name.utf8.allSatisfy { $0 < 128 }
            && Self.normalized(name).wholeMatch(of: #/[a-z0-9_-]{1,63}(\.[a-z0-9_-]{1,63})*/#)
                != nil
        if !isName || IPv4Address(name) != nil {
            invalid(path, .string(name), "must be a DNS name, such as git.example.org")
        }
    }

    private static func normalized(_ name: String) -> String {
        name.dropLast(name.hasSuffix(".") ? 1 : 0).lowercased()
    }
}
