internal import APIServer
internal import ClusterHost
internal import FoundationEssentials
internal import ServiceModel

/// The network flags of a server and an agent.
enum NetworkFlags {
    static func take(from arguments: [String]) throws -> (NetworkSettings, rest: [String]) {
        let (values, rest): ([String: String], [String]) = try OwnFlags.take(
            ["cluster-cidr", "service-cidr", "node-cidr-mask-size", "node-ip", "resolv-conf"],
            from: arguments)
        func value<Value>(_ flag: String, _ expected: String, _ read: (String) -> Value?) throws
            -> Value?
        {
            guard let text = values[flag] else { return nil }
            if let value = read(text) { return value }
            throw InvalidFlagValue(flag: flag, text: text, expected: expected)
        }
        var flags: NetworkSettings = NetworkSettings()
        flags.asked.pods = try value("cluster-cidr", "an IPv4 range, such as 10.244.0.0/16") {
            IPv4Range(cidr: $0)
        }
        flags.asked.services = try value("service-cidr", "an IPv4 range, such as 10.96.0.0/16") {
            IPv4Range(cidr: $0)
        }
        flags.asked.nodePrefixBits = try value("node-cidr-mask-size", "a prefix length") { Int($0) }
        flags.nodeAddress = try value("node-ip", "an IPv4 address") { IPv4Address($0) }
        let file: String? = try value("resolv-conf", "a readable file") {
            FileManager.default.isReadableFile(atPath: $0) ? $0 : nil
        }
        flags.resolvConf = file ?? flags.resolvConf
        let migration: [String] = ["--migrate-network", "--migrate-network=true"]
        flags.asked.migrates = rest.contains(where: migration.contains)
        return (flags, rest.filter { !migration.contains($0) && $0 != "--migrate-network=false" })
    }

}
