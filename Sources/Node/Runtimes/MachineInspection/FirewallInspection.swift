internal import HostNetwork
internal import HostSystem
package import MachineChecks
internal import ResourceModel
internal import ServiceModel
internal import ServiceRules

/// Reads the machine's firewalls, and changes nothing. Every call blocks.
package enum FirewallInspection {
    /// The API's, the store's and the agent's.
    private static let clusterPorts: [UInt16] = [6_443, 2_380, 10_250]

    /// - Parameter apiPort: where this machine's API server listens, if that is known.
    package static func problems(apiPort: UInt16? = nil) -> [MachineProblem] {
        let tables: [FilterTable] = tables()
        guard !tables.isEmpty else { return [] }
        let traffic: PodTraffic = traffic(apiPort: apiPort)
        return tables.flatMap { $0.problems(for: traffic) }
    }

    /// A firewall that is being reloaded may fail to be listed; the next check sees it.
    private static func tables() -> [FilterTable] {
        func nft(_ words: [String]) -> JSON {
            let text: String = (try? HostCommand.run(["nft", "--json", "list"] + words)) ?? ""
            return (try? JSON(parsing: Array(text.utf8))) ?? .null
        }
        func iptables(_ variant: String) -> FilterTable? {
            let isDefault: Bool =
                ["iptables", variant].map(Spawn.find).allSatisfy { $0 != nil }
                && (try? HostCommand.run(["iptables", "--version"]))?.contains("legacy")
                    == variant.hasSuffix("legacy")
            return (try? HostCommand.run([variant + "-save", "-t", "filter"])).flatMap {
                FilterTable(iptablesSave: $0, program: isDefault ? "iptables" : variant)
            }
        }
        // nft cannot show all matches of the rules that iptables has made.
        var tables: [FilterTable] = FilterTable.foreignTables(inChains: nft(["chains"])).map {
            name in
            let own: FilterTable = FilterTable(nftables: nft(["table"] + name))
            return name == ["ip", "filter"] && own.hasIPTablesChains
                ? iptables("iptables-nft") ?? own : own
        }
        // Listing a legacy table that is not loaded would load it.
        if HostFiles.text("/proc/net/ip_tables_names")?.contains("filter") == true,
            let legacy = iptables("iptables-legacy")
        {
            tables.append(legacy)
        }
        return tables
    }

    /// From the bridge and the routes; before there are any, that of the default ranges.
    private static func traffic(apiPort: UInt16?) -> PodTraffic {
        func ip(_ words: String...) -> String {
            (try? HostCommand.run(["ip", "-4"] + words)) ?? ""
        }
        let routes: [String] = ip("route", "show", "proto", NodeNetwork.routeProtocol)
            .split(separator: "\n").map(String.init)
        let pods: IPv4Range =
            routes.compactMap {
                IPv4Range(cidr: HostListings.value(of: "unreachable", in: $0) ?? "")
            }
            .first ?? ClusterNetwork.podDefault.pods
        let link: String = ip("route", "show", "dev", NodeNetwork.bridge, "proto", "kernel")
        var traffic: PodTraffic = PodTraffic(
            pods: pods, subnet: IPv4Range(cidr: link.prefix { $0 != " " }) ?? pods)
        traffic.apiPort = apiPort
        traffic.uplink = HostListings.value(of: "dev", in: ip("route", "show", "default"))
        traffic.peers = routes.compactMap { route in
            guard let (subnet, gateway) = HostListings.gateways(in: route).first,
                let device = HostListings.value(of: "dev", in: route)
            else { return nil }
            return PodTraffic.Peer(subnet: subnet, gateway: gateway, device: device)
        }
        if !traffic.peers.isEmpty {
            traffic.clusterPorts = listeningPorts().intersection(clusterPorts + [apiPort ?? 0])
                .sorted()
        }
        return traffic
    }

    /// Of TCP, beyond loopback.
    private static func listeningPorts() -> Set<UInt16> {
        let listing: String = (try? HostCommand.run(["ss", "-Hltn4"])) ?? ""
        return Set(
            listing.split(separator: "\n").compactMap { line in
                let place: [Substring] =
                    line.split(separator: " ").dropFirst(3).first?.split(separator: ":") ?? []
                return place.count == 2 && !place[0].hasPrefix("127.") ? UInt16(place[1]) : nil
            })
    }
}
