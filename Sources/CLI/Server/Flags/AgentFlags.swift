internal import APIServer
package import ClusterHost
internal import HostSystem
internal import Joining
internal import ServiceModel

/// The flags of `keelson agent`.
extension AgentSettings {
    package init(_ given: [String]) throws {
        var arguments: [String] = try DefaultRuntime.resolved(in: given) {
            try Self.ranProcesses(in: $0 ?? "agent.keelson")
        }
        let join: JoinClient? = try JoinFlags.client(taking: &arguments) {
            HostFiles.status(($0 ?? "agent.keelson") + "/agent.json") != nil
        }
        let machine: MachineSettings = try MachineSettings(taking: &arguments)
        let (values, rest): ([String: String], [String]) = try OwnFlags.take(
            ["data-dir", "listen", "log-level", "node-cache"], from: arguments)
        if let unknown = rest.first {
            throw FlagError(
                "unknown flag \(unknown.prefix { $0 != "=" }); see keelson agent --help")
        }
        guard machine.manifests == nil else {
            throw FlagError("--manifests is a flag of keelson server, not of an agent")
        }
        self.init(machine: machine, dataDirectory: values["data-dir"] ?? "agent.keelson")
        self.join = join
        logLevel = values["log-level"] ?? "info"
        guard ["debug", "info", "warn", "error"].contains(logLevel) else {
            throw FlagError(
                "invalid --log-level \"\(logLevel)\": expected debug, info, warn or error")
        }
        try machine.checkRuntime(in: dataDirectory)
        let cache: String = values["node-cache"] ?? "disk"
        guard ["disk", "memory"].contains(cache) else {
            throw InvalidFlagValue(flag: "node-cache", text: cache, expected: "disk or memory")
        }
        keepsCacheOnDisk = cache == "disk"
        let request: NetworkRequest = try machine.network.request(
            usesPodNetwork: machine.runtime.usesContainerd, hasNode: true,
            dataDirectory: dataDirectory)
        guard request.pods == nil, request.services == nil, request.nodePrefixBits == nil,
            !request.migrates
        else {
            throw FlagError(
                "an agent gets its pod and Service CIDRs from the servers: leave out the flags that set them"
            )
        }
        networkMode = request.mode ?? .loopback
        guard let text = values["listen"] else { return }
        let parts: [Substring] = text.split(separator: ":")
        guard parts.count == 2, let address = IPv4Address(parts[0]), address.bits != 0,
            let number = UInt16(parts[1])
        else {
            throw FlagError(
                "invalid --listen \"\(text)\": expected IPV4:PORT, at which the servers reach it")
        }
        (host, port) = (address, Int(number))
    }
}
