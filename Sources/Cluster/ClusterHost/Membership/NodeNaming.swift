internal import APIServer
internal import Certificates
internal import ClusterRecords
internal import FoundationEssentials
internal import Logging
internal import MachineChecks
internal import MembershipAPI
internal import Objects
internal import ResourceModel
internal import StoreModel

/// A data directory stays the same node when the machine gets another host name.
struct NodeNaming {
    let directory: String
    let machine: MachineSettings
    let log: Logger

    init(_ settings: ServerSettings, _ log: Logger) {
        (directory, machine, self.log) = (settings.api.dataDirectory, settings.machine, log)
    }

    /// The name that the data directory has, unless a flag gives one.
    func recalled() throws -> String {
        // Earlier versions kept a host name with which no Node could register.
        guard let kept = try NodeFile(in: directory)?.name, kept != machine.nodeName,
            NodeName.isValid(kept)
        else { return machine.nodeName }
        guard machine.hasNodeName else { return keep(kept) }
        log.warning(
            "--node-name makes this a new node; pods and volumes stay with the previous one",
            metadata: ["previous": "\(kept)"])
        return machine.nodeName
    }

    /// Earlier versions kept no name: for their directories, it is that of the Node in the store.
    func inferred(from store: any KeyValueClient, _ hooks: ClusterHooks) async throws -> String {
        guard NodeFile.isPredated(in: directory) else {
            if !PrivateFiles.exists(directory + "/node.json") {
                NodeFile(name: machine.nodeName, usesContainerd: nil).save(
                    in: directory, log)
            }
            return machine.nodeName
        }
        guard !machine.hasNodeName, machine.roles.contains(.node),
            PrivateFiles.exists(directory + "/node")
        else { return machine.nodeName }
        let names: [String] = try await earlierNames(store, hooks)
        guard let name = names.first, !names.contains(machine.nodeName) else {
            return machine.nodeName
        }
        guard names.count == 1 else {
            throw LifecycleError(
                "the host name has changed, and \(directory) may be that of the nodes "
                    + "\(names.joined(separator: ", ")): name the right one with --node-name")
        }
        return keep(name)
    }

    private func keep(_ name: String) -> String {
        log.info(
            "the node keeps its name", metadata: ["node": "\(name)", "host": "\(machine.nodeName)"])
        return name
    }

    /// The Nodes that this directory may have been. It needs no quorum.
    private func earlierNames(_ store: any KeyValueClient, _ hooks: ClusterHooks) async throws
        -> [String]
    {
        let servers: [String: ServerRecord] = try await store.records(.servers)
        let member: UInt64? = try await hooks.administration?.status().id
        if let member, let own = servers[String(member, radix: 16)]?.node {
            return [own]
        }
        var others: Set<String> = Set(try await store.records(.agents).keys)
        let all: [String: Node] = try await store.records("/registry/core/nodes/").mapValues(
            Node.init)
        if all[machine.nodeName] != nil, !others.contains(machine.nodeName) {
            return [machine.nodeName]
        }
        if member != nil { others.formUnion(servers.values.compactMap(\.node)) }
        let nodes: [String: Node] = all.filter { name, node in
            !others.contains(name) && node.status.nodeInfo.kubeletVersion.hasSuffix("-keelson")
        }
        let same: [String: Node] = nodes.filter {
            $0.value.status.nodeInfo.machineID == Machine.id
        }
        return (same.isEmpty ? nodes : same).keys.sorted()
    }

}
