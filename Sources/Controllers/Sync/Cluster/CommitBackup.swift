package import APIClient
internal import DiagnosisClient
internal import Messages
internal import Objects
package import ResourceModel
internal import SyncPlanning

/// Takes a named backup before a commit, through the routes of `keelson backup now`.
package struct CommitBackup: Sendable {
    /// On a stock Kubernetes it leads to the recorder.
    package typealias Route = @Sendable (APIRequest) async throws -> JSON

    package static let prefix: String = "before-commit-"
    private static let backups: String = "/keelson/v1/history/backups"
    private static let claims: String = "/keelson/v1/volumes/claims"
    private static let keepSeconds: Int64 = 7 * 86_400
    /// How many of them a set keeps.
    private static let keptMax: Int = 3

    let send: Route
    let set: ManifestSet

    /// - Parameter isForObjects: whether it is needed even without the data of a claim.
    /// - Returns: its name, unless the cluster takes no backups, and what it lacks.
    func take(_ claims: [MemberID], isForObjects: Bool) async throws -> (
        name: String?, warnings: [String]
    ) {
        var warnings: [String] = []
        do {
            // The record names the volume backups that exist by then.
            let outcomes: [Result<String?, any Error>] = await claims.concurrentMap(width: 4) {
                try await backUp($0)
            }
            for case (let id, let reason?) in zip(claims, try outcomes.map { try $0.get() }) {
                warnings.append("\(id) was not backed up before the commit: \(reason)")
            }
            guard isForObjects || warnings.count < claims.count else { return (nil, warnings) }
            return (try await snapshot(), warnings)
        } catch let failure as APIFailure
            where failure.code == 404 || ServerRefusal.noBackups.matches(failure)
        {
            return (
                nil,
                claims.isEmpty
                    ? []
                    : [
                        "the claims were not backed up before the commit, since the cluster takes no backups"
                    ]
            )
        }
    }

    private func snapshot() async throws -> String {
        let seconds: Int64 = set.status.currentRevision.flatMap { Timestamp.seconds($0.time) } ?? 0
        let name: String =
            "\(Self.prefix)\(set.name.prefix(24))-\(set.uid.prefix(4))-\(set.status.current)-\(seconds % 100_000)"
        do {
            try await post(
                Self.backups,
                KeelsonV1.SnapshotRequest(
                    name: name, keepSeconds: Self.keepSeconds, purpose: "beforeCommit"
                ).json)
        } catch let failure as APIFailure where failure.code == 424 {
            // An earlier attempt may have ended after its request.
            let list: JSON? = try? await route(APIRequest("GET", Self.backups))
            guard KeelsonV1.SnapshotList(list ?? .null).items.contains(where: { $0.name == name })
            else { throw failure }
        }
        var names: [String] = []
        for other in set.status.history.map(\.backup) where !other.isEmpty && !names.contains(other)
        { names.append(other) }
        if let oldest = names.dropFirst(Self.keptMax - 1).first {
            // A name that stays only keeps its backup until it expires.
            _ = try? await post(
                Self.backups,
                KeelsonV1.SnapshotRequest(prune: KeelsonV1.PruneRequest(names: [oldest])).json)
        }
        return name
    }

    /// - Returns: why the claim gets no backups.
    private func backUp(_ id: MemberID) async throws -> String? {
        let path: String = "\(Self.claims)/\(id.namespace)/\(id.name)"
        do {
            let row = KeelsonV1.ClaimStatus(try await route(APIRequest("GET", path)))
            if let reason = row.exemption { return reason }
            if row.isUnmounted { return "no pod has its volume mounted" }
        } catch let failure as APIFailure where failure.code == 424 {
            // Only the list has the claims whose kind of volume cannot be backed up.
            let list = KeelsonV1.ClaimList(
                try await route(APIRequest("GET", "\(Self.claims)/\(id.namespace)")))
            guard let reason = list.items.first(where: { $0.name == id.name })?.exemption else {
                throw failure
            }
            return reason
        }
        var request: String? = KeelsonV1.ClaimResponse(try await post(path + "/backup", [:]))
            .request
        // The polls since the claim last showed a backup under way.
        var idlePolls: Int = 0
        while true {
            try await Task.sleep(for: .milliseconds(250))
            let row = KeelsonV1.ClaimStatus(try await route(APIRequest("GET", path)))
            if row.outcome.id == request {
                guard let error = row.outcome.error else { return nil }
                throw SyncFailure(.backupFailed, "\(id): \(error)")
            }
            // A later backup saves the same files.
            idlePolls += 1
            if row.action == "backup" { (request, idlePolls) = (row.request, 0) }
            guard row.isNodeReady != false, idlePolls < 120 else {
                throw SyncFailure(
                    .backupFailed,
                    "\(id): "
                        + (row.isNodeReady == false
                            ? "its node is not ready" : "another request has replaced the backup"))
            }
        }
    }

    /// The server takes only a few backups at once, so the sets that commit together wait for their turn.
    private func route(_ request: APIRequest) async throws -> JSON {
        for _ in 0..<600 {
            do {
                return try await send(request)
            } catch let failure as APIFailure where failure.code == 429 {
                try await Task.sleep(for: .milliseconds(Int.random(in: 500...1_500)))
            }
        }
        return try await send(request)
    }

    @discardableResult
    private func post(_ path: String, _ body: JSON) async throws -> JSON {
        try await route(
            APIRequest("POST", path, contentType: "application/json", body: body.encoded))
    }
}
