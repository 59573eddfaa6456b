package import APIClient
internal import DiagnosisClient
internal import Messages
internal import Objects
package import ResourceModel
internal import SyncPlanning

/// Takes a named backup before a commit. It is the run of `keelson backup now`, limited to the claims of the set.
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
            let outcomes: [Result<String?, any Error>] = await claims.concurrentMap(width: 4) {
                try await exemption(of: $0)
            }
            var saved: [MemberID] = []
            for (id, outcome) in zip(claims, outcomes) {
                if let reason = try outcome.get() {
                    warnings.append("\(id) was not backed up before the commit: \(reason)")
                } else {
                    saved.append(id)
                }
            }
            guard isForObjects || !saved.isEmpty else { return (nil, warnings) }
            return (try await snapshot(with: saved), warnings)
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

    private func snapshot(with claims: [MemberID]) async throws -> String {
        let seconds: Int64 = set.status.currentRevision.flatMap { Timestamp.seconds($0.time) } ?? 0
        let name: String =
            "\(Self.prefix)\(set.name.prefix(24))-\(set.uid.prefix(4))-\(set.status.current)-\(seconds % 100_000)"
        var request = KeelsonV1.SnapshotRequest(
            name: name, keepSeconds: Self.keepSeconds, purpose: "beforeCommit")
        if !claims.isEmpty, try await listBackups().savesVolumes {
            (request.savesVolumes, request.claims) = (
                true, claims.map { "\($0.namespace)/\($0.name)" }
            )
        } else {
            for id in claims { try await backUpThroughEarlierRecorder(id) }
        }
        do {
            // The server takes the next step of the run with each request.
            var backoff: Duration = .milliseconds(100)
            while case let step = KeelsonV1.SnapshotList(try await post(Self.backups, request.json)),
                step.items.isEmpty
            {
                request.since = step.now
                try await Task.sleep(for: backoff)
                backoff = min(backoff * 1.2, .seconds(5))
            }
        } catch let failure as APIFailure where failure.code == 424 {
            // An earlier attempt may have ended after its request.
            guard (try? await listBackups())?.items.contains(where: { $0.name == name }) == true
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

    private func listBackups() async throws -> KeelsonV1.SnapshotList {
        KeelsonV1.SnapshotList(try await route(APIRequest("GET", Self.backups)))
    }

    private func path(of id: MemberID) -> String { "\(Self.claims)/\(id.namespace)/\(id.name)" }

    /// - Returns: why the claim cannot be backed up; nil if it can.
    private func exemption(of id: MemberID) async throws -> String? {
        do {
            let row = KeelsonV1.ClaimStatus(try await route(APIRequest("GET", path(of: id))))
            return row.exemption ?? (row.isUnmounted ? "no pod has its volume mounted" : nil)
        } catch let failure as APIFailure where failure.code == 424 {
            // Only the list has the claims whose kind of volume cannot be backed up.
            let list = KeelsonV1.ClaimList(
                try await route(APIRequest("GET", "\(Self.claims)/\(id.namespace)")))
            guard let reason = list.items.first(where: { $0.name == id.name })?.exemption else {
                throw failure
            }
            return reason
        }
    }

    /// A recorder of an earlier release saves only the objects, with the volume backups that exist by then.
    private func backUpThroughEarlierRecorder(_ id: MemberID) async throws {
        var request: String? = KeelsonV1.ClaimResponse(
            try await post(path(of: id) + "/backup", [:])
        ).request
        while true {
            try await Task.sleep(for: .milliseconds(250))
            let row = KeelsonV1.ClaimStatus(try await route(APIRequest("GET", path(of: id))))
            if row.outcome.id == request, row.outcome.error == nil { return }
            guard row.outcome.id != request, row.action == "backup" else {
                let reason: String? = row.outcome.id == request ? row.outcome.error : nil
                throw SyncFailure(
                    .backupFailed, "\(id): \(reason ?? "another request has replaced the backup")")
            }
            // A later backup saves the same files.
            request = row.request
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
