internal import APIServer
internal import Certificates
internal import FoundationEssentials
internal import Logging
internal import ResourceModel
internal import StoreModel

/// A data directory stays the same node when the machine gets another host name.
extension ServerOptions {
    /// Takes the name that the data directory has, unless a flag gives one.
    mutating func recallNodeName(_ log: Logger) throws {
        guard let kept = try NodeFile(in: api.dataDirectory)?.name, kept != machine.nodeName else {
            return
        }
        guard machine.hasNodeName else { return keepNodeName(kept, log) }
        log.warning(
            "--node-name makes this a new node; pods and volumes stay with the previous one",
            metadata: ["previous": "\(kept)"])
    }

    /// Earlier versions kept no name: for their directories, it is that of the Node in the store.
    mutating func inferNodeName(
        from store: any KeyValueClient, _ hooks: ClusterHooks, _ log: Logger
    ) async throws {
        guard NodeFile.isPredated(in: api.dataDirectory) else {
            if !PrivateFiles.exists(api.dataDirectory + "/node.json") {
                NodeFile(name: machine.nodeName, usesContainerd: nil).save(
                    in: api.dataDirectory, log)
            }
            return
        }
        guard !machine.hasNodeName, machine.roles.contains(.node),
            PrivateFiles.exists(api.dataDirectory + "/node")
        else { return }
        let names: [String] = try await earlierNames(store, hooks)
        guard let name = names.first, !names.contains(machine.nodeName) else { return }
        guard names.count == 1 else {
            throw LifecycleError(
                "the host name has changed, and \(api.dataDirectory) may be that of the nodes "
                    + "\(names.joined(separator: ", ")): name the right one with --node-name")
        }
        keepNodeName(name, log)
    }

    private mutating func keepNodeName(_ name: String, _ log: Logger) {
        log.info(
            "the node keeps its name", metadata: ["node": "\(name)", "host": "\(machine.nodeName)"])
        machine.nodeName = name
        if api.nodeName != nil { api.nodeName = name }
    }

    /// The Nodes that this directory may have been. It needs no quorum.
    private func earlierNames(_ store: any KeyValueClient, _ hooks: ClusterHooks) async throws
        -> [String]
    {
        let servers: [String: JSON] = try await Self.records("/keelson/servers/", store)
        let member: UInt64? = try await hooks.administration?.status().id
        if let member, let own = servers[String(member, radix: 16)]["node"].stringValue {
            return [own]
        }
        var others: Set<String> = Set(try await Self.records("/keelson/agents/", store).keys)
        let all: [String: JSON] = try await Self.records("/registry/core/nodes/", store)
        if all[machine.nodeName] != nil, !others.contains(machine.nodeName) {
            return [machine.nodeName]
        }
        if member != nil { others.formUnion(servers.values.compactMap { $0["node"].stringValue }) }
        let nodes: [String: JSON] = all.filter { name, node in
            !others.contains(name)
                && node["status"]["nodeInfo"]["kubeletVersion"].stringValue?.hasSuffix("-keelson")
                    == true
        }
        let same: [String: JSON] = nodes.filter {
            $0.value["status"]["nodeInfo"]["machineID"].stringValue == Machine.id
        }
        return (same.isEmpty ? nodes : same).keys.sorted()
    }

    /// An external store that is away is waited for, as the API server would.
    private static func read(_ request: RangeRequest, _ store: any KeyValueClient) async throws
        -> KeyValueList
    {
        while true {
            do throws(KeyValueFailure) {
                return try await store.range(request, isSerializable: true).answer.keyValues
            } catch {
                guard case .unavailable = error else { throw error }
            }
            try await Task.sleep(for: .seconds(1))
        }
    }

    static func records(_ prefix: String, _ store: any KeyValueClient) async throws
        -> [String: JSON]
    {
        let start: [UInt8] = Array(prefix.utf8)
        let request: RangeRequest = RangeRequest(
            KeyRange(key: start, end: start.dropLast() + start.suffix(1).map { $0 + 1 }))
        var found: [String: JSON] = [:]
        for entry in try await read(request, store) {
            // What is no JSON is no node.
            found[String(decoding: entry.key.dropFirst(start.count), as: UTF8.self)] =
                try? JSON(parsing: entry.value)
        }
        return found
    }
}
