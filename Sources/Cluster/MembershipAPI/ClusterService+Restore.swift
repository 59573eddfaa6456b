internal import ClusterRecords
internal import HostSystem
internal import Messages
internal import Primitives
internal import ResourceModel

/// The machines of a restored cluster: those that it awaits, and agents that it does not know.
extension ClusterService {
    /// When `--restore-from` last made this cluster, in milliseconds since 1970.
    func restoreTime() async throws(APIFailure) -> Int64? {
        try await store.object(Bytes(RecordKey.lastRestore.utf8)).flatMap {
            LastRestore(stored: $0.bytes)
        }?.time
    }

    /// `GET /keelson/v1/restore`, from which a server learns that its store is of the old cluster.
    func restoreReport(_ cluster: ClusterState) async throws(APIFailure) -> KeelsonV1.LastRestore {
        guard let time = try await restoreTime(), let administration = cluster.hooks.administration
        else { return KeelsonV1.LastRestore() }
        return KeelsonV1.LastRestore(
            time: time, members: try await administration.members().map(\.hexID))
    }

    func noteReturn(of name: String) async throws(APIFailure) {
        guard try await store.records(.awaited).get(name, isLocal: true) != nil else { return }
        try await store.records(.awaited).delete(name)
    }

    /// `POST /keelson/v1/admit/NODE`.
    func admitWaiting(_ name: String, _ cluster: ClusterState) async throws(APIFailure) {
        guard let record = try await store.records(.waiting).get(name) else {
            throw .badRequest("no agent \(GoText.quoted(name)) is waiting to be admitted")
        }
        guard try await !servers(cluster).contains(where: { $0.node == name }) else {
            throw .badRequest("\(name) is a server of this cluster")
        }
        try await store.records(.agents).set(name, record)
        try await store.records(.waiting).delete(name)
    }

    /// Tells the agents of this name that they were removed, so that they stop their pods.
    func revokeAgents(named name: String) async throws(APIFailure) {
        for kind in [RecordKind.agents, .waiting] {
            guard let record = try await store.records(kind).get(name) else { continue }
            if !PlantedBug.forgetsRevocation.isActive {
                try await store.records(.revoked).set(record.registration, Revocation())
            }
            try await store.records(kind).delete(name)
        }
    }

    /// Each with its remedy.
    func awaitedMachineProblems() async -> [ClusterProblem] {
        // A store that cannot be read is a problem of its own.
        let servers: [String] = ((try? await store.records(.awaited).all(isLocal: true)) ?? [])
            .filter { $0.record.role == .server }.map(\.name)
        let agents: [String] = ((try? await store.records(.waiting).all(isLocal: true)) ?? [])
            .map(\.name)
        let admissions: [ClusterProblem] = agents.map {
            ClusterProblem(
                .awaitedMachine,
                "agent \($0) joined after the backup, and keeps its pods running. Run: keelson node "
                    + "admit \($0), or: keelson node remove \($0)", node: $0)
        }
        guard !servers.isEmpty else { return admissions }
        let message: String =
            "\(servers.joined(separator: ", ")) \(servers.count == 1 ? "has" : "have") not joined "
            + "since the restore. Start each with the command of: keelson token create --role "
            + "server, or run: keelson node remove NAME"
        return [ClusterProblem(.awaitedMachine, message)] + admissions
    }
}
