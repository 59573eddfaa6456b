package import ServiceModel

/// Reads the output of `ip`, `nft` and `iptables`.
package enum HostListings {
    /// The routes of `ip -4 route show` that are not Keelson's. The default route is 0.0.0.0/0.
    package static func foreignRoutes(in listing: String) -> [HostRoute] {
        lines(listing).compactMap { words in
            let device: String = value(of: "dev", in: words) ?? ""
            guard device != NodeNetwork.bridge,
                value(of: "proto", in: words) != NodeNetwork.routeProtocol,
                let destination = destination(of: words)
            else { return nil }
            return HostRoute(destination: destination, device: device)
        }
    }

    /// The destinations of all routes in `ip -4 route show` that have a gateway, with the gateway.
    package static func gateways(in listing: String) -> [IPv4Range: IPv4Address] {
        var gateways: [IPv4Range: IPv4Address] = [:]
        for words in lines(listing) {
            guard let destination = destination(of: words) else { continue }
            gateways[destination] = value(of: "via", in: words).flatMap { IPv4Address($0) }
        }
        return gateways
    }

    /// VirtualBox's and QEMU's NAT give it to every machine, with the default route.
    package static let virtualMachineAddress: IPv4Address = IPv4Address(10, 0, 2, 15)
    /// How the bridges of Docker and its like begin. They too have one address on every machine.
    private static let localBridges: [String] = ["docker", "br-", "virbr", "cni", "podman", "lx"]

    /// From `ip -4 -o address show scope global`: the first address of `device`, or else of any.
    /// One that other machines have too is the last choice.
    package static func address(in listing: String, preferring device: String?) -> IPv4Address? {
        let all: [[String]] = lines(listing).filter {
            $0.count > 3 && ![NodeNetwork.bridge, NodeNetwork.tunnel].contains($0[1])
                && !$0[1].hasPrefix(NodeNetwork.wireGuardPrefix)
        }
        let own: [[String]] = all.filter { words in
            !words[3].hasPrefix("\(virtualMachineAddress)/")
                && (words[1] == device || !localBridges.contains(where: words[1].hasPrefix))
        }
        let choices: [[String]] = own.isEmpty ? all : own
        return (choices.first { $0[1] == device } ?? choices.first).flatMap {
            IPv4Address($0[3].prefix { $0 != "/" })
        }
    }

    /// For each link in `ip -o link show`, whether it is up and a port of Keelson's bridge.
    package static func bridgePorts(in listing: String) -> [String: Bool] {
        var links: [String: Bool] = [:]
        for words in lines(listing) where words.count > 2 {
            links[String(words[1].prefix { $0 != "@" && $0 != ":" })] =
                words[2].split { "<,>".contains($0) }.contains("UP")
                && value(of: "master", in: words) == NodeNetwork.bridge
        }
        return links
    }

    /// The links on the bridge, each with the name of the network namespace at its other end.
    package static func podLinks(in listing: String) -> [(link: String, namespace: String?)] {
        lines(listing).filter { value(of: "master", in: $0) == NodeNetwork.bridge }.map { words in
            (String(words[1].prefix { $0 != "@" && $0 != ":" }), value(of: "link-netns", in: words))
        }
    }

    /// The word after `key` in the first line of a listing.
    package static func value(of key: String, in listing: String) -> String? {
        lines(listing).first.flatMap { value(of: key, in: $0) }
    }

    private static func destination(of words: [String]) -> IPv4Range? {
        // A route type, such as `unreachable`, may come first.
        words.prefix(2).lazy.compactMap { word -> IPv4Range? in
            IPv4Range(cidr: word == "default" ? "0.0.0.0/0" : word)
                ?? IPv4Range(cidr: word + "/32")
        }.first
    }

    private static func lines(_ listing: String) -> [[String]] {
        listing.split(separator: "\n").map { line in
            line.split(whereSeparator: \.isWhitespace).map { String($0) }
        }
    }

    private static func value(of key: String, in words: [String]) -> String? {
        words.drop { $0 != key }.dropFirst().first
    }
}
