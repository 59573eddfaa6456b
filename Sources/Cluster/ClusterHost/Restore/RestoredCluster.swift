internal import APIClient
internal import APIServer
internal import BackupScheduling
internal import ClusterPlanning
internal import ClusterRecords
internal import EtcdServer
internal import FoundationEssentials
internal import HostNetwork
internal import HostSystem
internal import Messages
internal import Objects
internal import Primitives
internal import ResourceModel
internal import ServiceModel
internal import StoreModel

/// Takes over a restored store, once it runs and before the API does.
struct RestoredCluster {
    var settings: ServerSettings
    let client: any KeyValueClient

    /// - Returns: whether this start has ended a restore that other servers are to join.
    mutating func takeOver() async throws -> Bool {
        let directory: StoreDirectory = settings.storeDirectory
        let separation: RestoreFencing = RestoreFencing(
            storeID: try directory.clusterID(), client: client)
        guard var marker = try directory.marker(), !marker.isFinished else {
            try await separation.run(marker: nil)
            return false
        }
        let isRehearsal: Bool = marker.isRehearsal
        let servers: [ServerRecord] = Array(try await client.records(.servers).values)
        if !isRehearsal { try adoptAddress(among: servers) }
        var names: Set<String> = Set(
            servers.compactMap { $0.node ?? $0.name })
        // A first server that was still alone has a Node and no record.
        for (name, node) in try await client.records("/registry/core/nodes/")
        where Node(node).status.nodeInfo.kubeletVersion.hasSuffix("-keelson") {
            names.insert(name)
        }
        let agents: [String: AgentRecord] = try await client.records(.agents)
        if PlantedBug.forgetsOtherServers.isActive { names = [] }
        names.formUnion(agents.keys)
        names.subtract([settings.machine.nodeName, settings.store.name])
        var operations: [TransactionOperation] = names.sorted().map {
            .put(
                RecordKind.awaited.key($0),
                AwaitedMachine(role: agents[$0] == nil ? .server : .agent).json)
        }
        operations.append(.delete(RecordKind.awaited.key(settings.machine.nodeName)))
        operations.append(
            .put(RecordKey.lastRestore, LastRestore(time: marker.time ?? 0).json))
        // An upgrade takes a backup while it runs, and must not go on from there.
        operations.append(.delete(KindDefinition.clusterUpgrade.singletonKey))
        operations.append(.delete(RecordKey.epochs))
        // Problems describe the cluster that was backed up. Only their silences stay.
        let problems: String = "/registry/keelson.dev/problems/"
        for (name, problem) in try await client.records(problems)
        where !Problem(problem).spec.silenced {
            operations.append(.delete(problems + name))
        }
        let reports: String = "/registry/core/configmaps/kube-system/keelson-backup-"
        for (name, report) in try await client.records(reports)
        where Resource(report).labels["keelson.dev/backup-status"] != nil {
            operations.append(.delete(reports + name))
        }
        if var policy = try await client.document(BackupPolicy.key).value.map(
            BackupV1alpha1.BackupPolicy.init)
        {
            policy.metadata.annotations[BackupPolicy.restoredToAnnotation] = marker.restoredTo
            policy.metadata.annotations[BackupPolicy.rehearsalAnnotation] =
                isRehearsal ? "true" : nil
            policy.status[optional: \.errors] = nil
            operations.append(.put(BackupPolicy.key, policy.json))
        }
        for operation in operations {
            _ = try await client.transaction(TransactionRequest(success: [operation]))
        }
        // Last, so that a repetition still finds the old servers.
        try await separation.run(marker: marker)
        if isRehearsal {
            try await RehearsalStore(client: client, settings: settings).isolate(
                from: marker.location ?? "")
        }
        marker.isFinished = true
        try directory.write(marker: marker)
        return !isRehearsal
    }

    /// Without `--api-listen`, serves where kubeconfigs and agents knew a server of this machine.
    private mutating func adoptAddress(among servers: [ServerRecord]) throws {
        guard !settings.hasAPIAddress,
            var file = try MembershipFile(in: settings.api.dataDirectory),
            file.apiHost == nil
        else { return }
        let own: [(host: IPv4Address, isNamed: Bool)] = servers.compactMap { server in
            guard let url = try? ServerURL(server.url),
                url.port == settings.api.port,
                let host = IPv4Address(url.host), !StaleAddress.isMissing(host)
            else { return nil }
            return (
                host, (server.node ?? server.name) == settings.machine.nodeName
            )
        }
        guard let found = own.first(where: \.isNamed) ?? own.first(where: { !$0.host.isLoopback })
        else { return }
        (settings.api.host, file.apiHost) = ("\(found.host)", "\(found.host)")
        try file.write(in: settings.api.dataDirectory)
    }

    /// Prints the command with which the other servers join the restored one.
    static func inviteServers(_ transport: LocalTransport) async {
        var text: String =
            "The cluster is restored. Its other servers have to join again; agents need nothing."
        // Under systemd this output is the journal, which is no place for a token.
        if ProcessInfo.processInfo.environment["JOURNAL_STREAM"] == nil,
            let made = try? await Self.createToken(transport), !made.token.isEmpty
        {
            text += " Within a day, run on each of them, with its usual flags:\n"
            text += "keelson server --join \(made.url) --token \(made.token)"
            text += made.networkMode == "pod" ? " --runtime containerd\n" : "\n"
        } else {
            text += " For their command, run: keelson token create --role server\n"
        }
        StandardStream.output.offer(text)
    }

    private static func createToken(_ transport: LocalTransport) async throws
        -> KeelsonV1.TokenResponse
    {
        let body = KeelsonV1.TokenRequest(role: "server", ttlSeconds: 86_400)
        let request: APIRequest = APIRequest(
            "POST", "/keelson/v1/tokens", contentType: "application/json", body: body.json.encoded)
        return try await KeelsonV1.TokenResponse(JSON(parsing: transport.send(request).body()))
    }
}
