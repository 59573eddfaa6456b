internal import APIClient
internal import APIServer
internal import Certificates
internal import ClusterRecords
internal import HostSystem
internal import Logging
internal import Messages
internal import Objects
internal import Primitives
internal import ResourceModel
internal import ServiceModel
internal import StoreModel
internal import Synchronization

/// Renews certificates, and reports problems in `keelson status`, as Events and as metrics.
extension ClusterService {
    private static let checkInterval: Duration = .seconds(10)
    private static let entriesBehindMax: UInt64 = 5_000

    /// Runs until the task is cancelled.
    func maintainCluster() async {
        var isPublished: Bool = !cluster.settings.hasOtherServers
        // A full store, or one without a leader, takes its Event only when the problem is over.
        var unrecorded: [ClusterProblem] = []
        var known: Set<String> = []
        var authorities: [String?] = [cluster.way.authority, cluster.peerCertificate]
        while !Task.isCancelled {
            // A store that takes no writes is asked until it does.
            if !isPublished { isPublished = (try? await publishServer(cluster)) != nil }
            let pause: Duration = isPublished ? Self.checkInterval : .seconds(1)
            guard (try? await surroundings.clock.sleep(for: pause)) != nil else { return }
            // Repeated in each round until the certificates are published.
            if !(await cluster.certificates.isPublished) { try? await cluster.settle(store) }
            // A store that is away is a problem of its own, and the next round reads again.
            try? await refreshCredentials(cluster)
            await cluster.certificates.renewIfDue()
            let present: [String?] = [cluster.way.authority, cluster.peerCertificate]
            if exchange(&authorities, with: present) != present {
                // Others may have joined since the start.
                let isAlone: Bool = (try? await servers(cluster).count) == 1
                isPublished = isAlone && !cluster.settings.hasOtherServers && isPublished
            }
            let status: MemberStatus? = try? await cluster.hooks.administration?.status()
            let found: [ClusterProblem] = await problems(cluster, status)
            cluster.changing.withLock { $0.problems = found.map(\.reason.rawValue) }
            let new: [ClusterProblem] = found.filter { !known.contains($0.identity) }
            known = Set(found.map(\.identity))
            // The server's own stale addresses are logged where they are found.
            for problem in new where !cluster.hooks.staleAddresses().contains(problem.message) {
                log.warning("\(problem.message)")
            }
            unrecorded.removeAll { old in new.contains { $0.identity == old.identity } }
            unrecorded += new
            while let problem = unrecorded.first, await record(problem, cluster) {
                unrecorded.removeFirst()
            }
        }
    }

    /// `GET /keelson/v1/status`.
    func report(_ cluster: ClusterState) async throws(APIFailure) -> KeelsonV1.ServerStatus {
        let status: MemberStatus? = try await cluster.hooks.administration?.status()
        let found: [ClusterProblem] =
            await problems(cluster, status) + blockedPortProblems(cluster, status)
        var result = KeelsonV1.ServerStatus(problems: found.map(\.report))
        result.rehearsal = cluster.hooks.rehearsal.map {
            KeelsonV1.Rehearsal(allowsEgress: $0.allowsEgress)
        }
        guard let status else { return result }
        result.member = KeelsonV1.MemberStatus(
            id: status.hexID, isLeader: status.leader == status.id,
            term: Int64(clamping: status.term), sizeBytes: status.sizeBytes,
            appliedIndex: Int64(clamping: status.appliedIndex))
        return result
    }

    func metrics() async -> String {
        let found: [String] = cluster.changing.withLock { $0.problems }
        var text: String = """
            # HELP keelson_problem Whether the server needs an operator; see keelson status.
            # TYPE keelson_problem gauge

            """
        for reason in ClusterProblem.Reason.allCases.map(\.rawValue) {
            text += "keelson_problem{reason=\"\(reason)\"} \(found.contains(reason) ? 1 : 0)\n"
        }
        text += """
            # HELP keelson_ca_expiration_timestamp_seconds When the CA certificate expires.
            # TYPE keelson_ca_expiration_timestamp_seconds gauge
            keelson_ca_expiration_timestamp_seconds \(await authorityExpiry(cluster))

            """
        text += await cluster.hooks.problemMetrics()
        if let store = await cluster.hooks.storeMetrics?() { return text + store }
        return text + """
            # HELP keelson_log_dropped_lines_total Log lines that could not be written in time.
            # TYPE keelson_log_dropped_lines_total counter
            keelson_log_dropped_lines_total \(LogQueue.droppedLines)

            """
    }

    private func authorityExpiry(_ cluster: ClusterState) async -> Int64 {
        CertificateAuthority.expiry(of: await cluster.certificates.local.identity.certificate)
    }

    private func problems(_ cluster: ClusterState, _ status: MemberStatus?) async
        -> [ClusterProblem]
    {
        var found: [ClusterProblem] = []
        func add(_ reason: ClusterProblem.Reason, _ message: String) {
            found.append(ClusterProblem(reason, message))
        }
        let space: String? = surroundings.storeSpaceProblem()
        if let space { add(.storeAlarm, space) }
        if let status {
            for error in status.errors {
                if error.hasPrefix("history diverged") {
                    add(
                        .memberDiverged,
                        error + " (keelson node remove, keelson token create --role server)")
                    continue
                }
                guard space == nil, error.firstRange(of: "leader") == nil else { continue }
                let remedy: String =
                    error.firstRange(of: "NOSPACE") == nil
                    ? "see: keelson alarm list"
                    : "the store is full. Delete objects, free disk space or raise "
                        + "--quota-backend-bytes; then: keelson defrag && keelson alarm disarm"
                add(.storeAlarm, "\(error): \(remedy)")
            }
            if status.leader == 0 {
                add(.noLeader, "the store has no leader: start or reconnect the other servers")
            }
            if status.commitIndex > status.appliedIndex + Self.entriesBehindMax {
                add(
                    .memberBehind,
                    "the member is \(status.commitIndex - status.appliedIndex) entries behind: "
                        + "check its disk and load with: keelson check perf")
            }
            // A member that receives no entries does not know that it lacks them.
            for (name, lag) in status.followerLags.sorted(by: { $0.key < $1.key })
            where lag > Self.entriesBehindMax {
                add(
                    .memberBehind,
                    "member \(name) is \(lag) entries behind: check its disk and network, or "
                        + "run: keelson node remove \(name)")
            }
        }
        let expiry: Int64 = await authorityExpiry(cluster)
        if expiry - surroundings.now() < ServerCertificates.expiryWarningSeconds {
            add(
                .certificateExpiring,
                "the CA expires at \(Timestamp.text(seconds: expiry)): put a renewed pki/ca.crt in "
                    + "the data directory and restart with --replace-cluster-ca, or run: "
                    + "keelson certificate rotate ca")
        }
        if let end = cluster.peerCertificate.map(CertificateAuthority.expiry),
            end - surroundings.now() < ServerCertificates.expiryWarningSeconds
        {
            add(
                .certificateExpiring,
                "the CA of the store's members expires at \(Timestamp.text(seconds: end)): run: "
                    + "keelson certificate rotate ca")
        }
        let peerFailure: String? = cluster.changing.withLock { $0.peerAuthorityFailure }
        if let failure = await cluster.certificates.failure ?? peerFailure {
            add(.jobFailing, "certificates cannot be renewed: \(failure)")
        }
        for text in cluster.hooks.componentProblems() { add(.componentFailing, text) }
        for text in cluster.hooks.staleAddresses() { add(.staleAddress, text) }
        if cluster.hooks.isUnitDisabled() { found.append(.unitDisabled(agent: nil)) }
        found += agentProblems(cluster) + duplicateNodeProblems(cluster)
        for text in status?.duplicates ?? [] {
            add(
                .duplicateNode,
                text + ". Stop the clone, empty its data directory, and join it under another name")
        }
        if case let servers = cluster.hooks.serversWithoutKey(), !servers.isEmpty {
            add(
                .encryptionKeyMissing,
                "its new encryption key is not in use, because it is missing on \(servers.joined(separator: ", ")): "
                    + "restart each with the same --encryption-provider-config, or remove it with keelson node remove"
            )
        }
        for text in cluster.hooks.unmetSettings() { add(.settingUnmet, text) }
        // The leader speaks for all servers.
        if status?.leader == status?.id {
            if let text = cluster.hooks.upgradeProblem() { add(.upgradeFailed, text) }
            for text in await unfinishedJoinProblems(cluster) { add(.awaitedMachine, text) }
            found += await awaitedMachineProblems() + expiredAgentProblems(cluster)
        }
        if await StockKubernetes.hasObjects(in: store.client) {
            add(.unservedObjects, StockKubernetes.problem)
        }
        for job in cluster.hooks.failingJobs() { add(.jobFailing, job) }
        found += await privilegedPortProblems(cluster)
        if settledNetwork.network.mode == .loopback, await nodeCount() > 1 {
            add(
                .loopbackNetwork,
                "in loopback mode, pods and Services are reachable only on their own node: restart "
                    + "with --runtime containerd --migrate-network")
        }
        return found
    }

    /// In loopback mode the server itself listens on each Service's ports.
    private func privilegedPortProblems(_ cluster: ClusterState) async -> [ClusterProblem] {
        let keys = RegistryKeys(group: "", resource: "services", isNamespaced: true)
        guard settledNetwork.network.mode == .loopback,
            let (lowest, remedy) = cluster.hooks.privilegedPorts(),
            // A store that cannot be read is a problem of its own.
            let read = try? await store.client.range(
                RangeRequest(keys.range(namespace: nil)), isSerializable: true)
        else { return [] }
        return read.answer.keyValues.compactMap { try? CoreV1.Service(JSON(parsing: $0.value)) }
            .filter { !$0.spec.selector.isEmpty && $0.spec.clusterIP.hasPrefix("127.") }
            .flatMap { service in
                service.spec.ports.filter { $0.port < lowest }.map {
                    ClusterProblem(
                        .privilegedPort,
                        "service/\(service.name) in \(service.namespace): port \($0.port) is not served. \(remedy)"
                    )
                }
            }
    }

    private func nodeCount() async -> Int64 {
        let keys: RegistryKeys = RegistryKeys(group: "", resource: "nodes", isNamespaced: false)
        let request: RangeRequest = RangeRequest(keys.range(namespace: nil), isCountOnly: true)
        return (try? await store.client.range(request, isSerializable: true).answer.count) ?? 0
    }

    /// - Returns: whether the Event was stored.
    private func record(_ problem: ClusterProblem, _ cluster: ClusterState) async -> Bool {
        guard let transport = cluster.changing.withLock({ $0.transport }) else { return false }
        let name: String = facts.nodeName ?? "keelson"
        let now = WallTime(seconds: surroundings.now())
        let event = CoreV1.Event.with {
            $0.metadata.generateName = "keelson-"
            $0.metadata.namespace = "default"
            $0.involvedObject.apiVersion = "v1"
            $0.involvedObject.kind = "Node"
            $0.involvedObject.name = name
            $0.type = "Warning"
            $0.reason = problem.reason.rawValue
            $0.message = problem.message
            $0.count = 1
            $0.firstTimestamp = now
            $0.lastTimestamp = now
            $0.source.component = "keelson-server"
            $0.source.host = name
        }
        let address: ObjectClient.Address = ObjectClient.Address(
            GroupVersionKind(group: "", version: "v1", kind: "Event"), namespace: "default")
        let client: ObjectClient = ObjectClient(transport, manager: "keelson-server")
        return (try? await client.create(event.json, at: address)) != nil
    }
}
