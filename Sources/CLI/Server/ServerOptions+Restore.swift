internal import APIClient
internal import APIServer
internal import BackupArchive
internal import BackupPolicies
internal import Certificates
internal import Console
internal import Environment
internal import EtcdServer
internal import FoundationEssentials
internal import HostNetwork
internal import Joining
internal import Logging
internal import Primitives
internal import ResourceModel
internal import ServiceModel
internal import Storage
internal import StoreCommands
internal import StoreModel

/// `keelson server --restore-from`: this server becomes the only member of the restored cluster.
///
/// The new store is built beside the old one and carries `restored.json`, so one rename commits
/// both. That file lets a start that was cut short finish the work, and keeps a service manager,
/// which repeats the flag at every start, from restoring again.
extension ServerOptions {
    private var markerPath: String { api.dataDirectory + "/member/restored.json" }

    private func marker() throws -> JSON? {
        guard let text = try PrivateFiles.read(markerPath) else { return nil }
        guard let json = try? JSON(parsing: Array(text.utf8)) else {
            throw LifecycleError("\(markerPath) is damaged")
        }
        return json
    }

    /// Before the store is opened.
    func restoreIfAsked(keys: BackupKeys, _ log: Logger) async throws {
        let last: JSON? = try marker()
        if let restore, last["request"].stringValue != restore.text {
            try await HostCommand.offload { try replaceStore(restore, keys, log) }
        } else if last["isFinished"] == true, restore != nil {
            log.warning(
                "--restore-from is ignored: this store was restored with the same flags",
                metadata: [
                    "hint":
                        "remove the flag; to restore again, move \(api.dataDirectory)/member aside"
                ])
        } else if last["isFinished"] == true {
            // If it stays, the same request is ignored with the warning above.
            try? PosixDisk().remove(markerPath)
        }
        guard let marker = try marker(), marker["isFinished"] != true else { return }
        var file: MembershipFile =
            try MembershipFile(in: api.dataDirectory) ?? MembershipFile(peerURL: nil)
        // It listens for peers again when the first one joins.
        (file.peerURL, file.pending) = (nil, nil)
        if file.apiHost.flatMap({ IPv4Address($0) }).map(StaleAddress.isMissing) == true {
            file.apiHost = nil
        }
        file.restoreTime = marker["time"].integerValue
        try file.write(in: api.dataDirectory)
    }

    private func replaceStore(_ restore: RestoreRequest, _ keys: BackupKeys, _ log: Logger) throws {
        let (directory, disk): (String, PosixDisk) = (api.dataDirectory, PosixDisk())
        guard !PrivateFiles.exists(directory + "/agent.json") else {
            throw LifecycleError("\(directory) is an agent's: restore with another --data-dir")
        }
        try PrivateFiles.makeDirectory(directory)
        // Held until the process ends.
        _ = try ServerLock(taking: directory)
        let file: MembershipFile? = try MembershipFile(in: directory)
        var settings: StoreSettings = store
        // No server starts on a directory that has this one and no store.
        settings.dataDirectory = directory + "/.restoring"
        if !hasName, let name = file?.name { settings.name = name }
        // The new member must not have the ID of an old one.
        settings.clusterToken = JoinToken.randomHex(16)
        try disk.removeDirectory(settings.dataDirectory)
        log.info("restoring", metadata: ["from": "\(restore.location)"])
        let moment: Int64 = try restore.perform(
            keys: keys, settings: settings, earlierRestores: formerStoreCount)
        let now: Int64 = Int64(Date().timeIntervalSince1970 * 1_000)
        let marker: JSON = [
            "request": .string(restore.text), "restoredTo": .string(ArchiveTime.text(moment)),
            "location": .string(try restore.directory()),
            "time": .integer(max(now, (file?.restoreTime ?? 0) + 1)),
        ]
        try PrivateFiles.write(
            [(settings.dataDirectory + "/member/restored.json", marker.encodedText + "\n")])
        try moveStoreAside(log)
        try disk.rename(settings.dataDirectory + "/member", to: directory + "/member")
        try disk.syncDirectory(directory)
        try disk.removeDirectory(settings.dataDirectory)
    }

    private func formerStore(_ number: Int) -> String {
        "\(api.dataDirectory)/member.before-restore-\(number)"
    }

    private var formerStoreCount: Int {
        (0...).first { !PrivateFiles.exists(formerStore($0 + 1)) } ?? 0
    }

    /// Keeps the old store, which may hold writes that no backup has.
    func moveStoreAside(_ log: Logger) throws {
        let (member, disk): (String, PosixDisk) = (api.dataDirectory + "/member", PosixDisk())
        guard disk.exists(member) else { return }
        let aside: String = formerStore(formerStoreCount + 1)
        do {
            try disk.rename(member, to: aside)
        } catch {
            throw LifecycleError("cannot move the old store aside: \(error.text)")
        }
        try disk.syncDirectory(api.dataDirectory)
        log.warning(
            "kept the old store; delete it when all is well", metadata: ["path": "\(aside)"])
    }

    /// Once the store runs and before the API does: refuses a store that cannot be served, and takes
    /// over one that was restored.
    mutating func finishRestore(in client: any KeyValueClient) async throws {
        if await StockKubernetes.ownsStore(client) { throw LifecycleError(StockKubernetes.problem) }
        guard external == nil else { return }
        guard var marker = try marker(), marker["isFinished"] != true else {
            return try await separateFromOriginal(in: client, marker: nil)
        }
        let servers: [JSON] = Array(try await Self.records("/keelson/servers/", client).values)
        try adoptAddress(among: servers)
        var names: Set<String> = Set(
            servers.compactMap { ($0["node"] ?? $0["name"]).stringValue })
        // A first server that was still alone has a Node and no record.
        for (name, node) in try await Self.records("/registry/core/nodes/", client)
        where node["status"]["nodeInfo"]["kubeletVersion"].stringValue?.hasSuffix("-keelson")
            == true
        {
            names.insert(name)
        }
        let agents: [String: JSON] = try await Self.records("/keelson/agents/", client)
        names.formUnion(agents.keys)
        names.subtract([machine.nodeName, store.name])
        func put(_ key: String, _ value: JSON) -> TransactionOperation {
            .put(PutRequest(key: Bytes(key.utf8), value: value.encoded))
        }
        func delete(_ key: String) -> TransactionOperation {
            .deleteRange(DeleteRangeRequest(KeyRange(key: Bytes(key.utf8))))
        }
        var operations: [TransactionOperation] = names.sorted().map {
            put("/keelson/awaited/" + $0, ["role": agents[$0] == nil ? "server" : "agent"])
        }
        operations.append(delete("/keelson/awaited/" + machine.nodeName))
        operations.append(put("/keelson/restore", ["time": marker["time"] ?? 0]))
        let reports: String = "/registry/core/configmaps/kube-system/keelson-backup-"
        for (name, report) in try await Self.records(reports, client)
        where report["metadata"]["labels"]["keelson.dev/backup-status"] != nil {
            operations.append(delete(reports + name))
        }
        if var policy = try await client.document(BackupPolicy.key).value {
            var annotations: JSON = policy["metadata"]["annotations"] ?? .emptyObject
            annotations[BackupPolicy.restoredToAnnotation] = marker["restoredTo"]
            policy["metadata"]["annotations"] = annotations
            policy["status"]["errors"] = nil
            operations.append(put(BackupPolicy.key, policy))
        }
        for operation in operations {
            _ = try await client.transaction(TransactionRequest(success: [operation]))
        }
        // Last, so that a repetition still finds the old servers.
        try await separateFromOriginal(in: client, marker: marker)
        marker["isFinished"] = true
        try PrivateFiles.write([(markerPath, marker.encodedText + "\n")])
        wasRestored = true
    }

    /// Without `--api-listen`, serves where kubeconfigs and agents knew a server of this machine.
    private mutating func adoptAddress(among servers: [JSON]) throws {
        guard !hasAPIAddress, var file = try MembershipFile(in: api.dataDirectory),
            file.apiHost == nil
        else { return }
        let own: [(host: IPv4Address, isNamed: Bool)] = servers.compactMap { server in
            guard let url = try? ServerURL(server["url"].stringValue ?? ""), url.port == api.port,
                let host = IPv4Address(url.host), !StaleAddress.isMissing(host)
            else { return nil }
            return (host, (server["node"] ?? server["name"]).stringValue == machine.nodeName)
        }
        guard let found = own.first(where: \.isNamed) ?? own.first(where: { !$0.host.isLoopback })
        else { return }
        (api.host, file.apiHost) = ("\(found.host)", "\(found.host)")
        try file.write(in: api.dataDirectory)
    }

    /// Prints the command with which the other servers join the restored one.
    func inviteServers(_ transport: LocalTransport) async {
        var text: String =
            "The cluster is restored. Its other servers have to join again; agents need nothing."
        // Under systemd this output is the journal, which is no place for a token.
        if ProcessInfo.processInfo.environment["JOURNAL_STREAM"] == nil,
            let made = try? await Self.createToken(transport), let url = made["url"].stringValue,
            let token = made["token"].stringValue
        {
            text += " Within a day, run on each of them, with its usual flags:\n"
            text += "keelson server --join \(url) --token \(token)"
            text += made["networkMode"] == "pod" ? " --runtime containerd\n" : "\n"
        } else {
            text += " For their command, run: keelson token create --role server\n"
        }
        StandardStream.output.offer(text)
    }

    private static func createToken(_ transport: LocalTransport) async throws -> JSON {
        let wish: JSON = ["role": "server", "ttlSeconds": 86_400]
        let request: APIRequest = APIRequest(
            "POST", "/keelson/v1/tokens", contentType: "application/json", body: wish.encoded)
        return try JSON(parsing: try await transport.send(request).body())
    }
}
