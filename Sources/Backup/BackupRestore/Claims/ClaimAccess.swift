internal import BackupPlan
internal import BackupVolumes
internal import ClusterAccess
internal import Messages
internal import StoreModel
internal import VolumeProtocol

/// What the executor asks of the volumes of a cluster.
protocol ClaimAccess {
    /// Whether nodes restore volumes on request. On a stock Kubernetes the command's own workers do, and stop with it.
    func takesRequests() throws -> Bool
    /// It may have further claims, and lacks those that do not exist.
    func rows(of claims: [ObjectName]) async throws -> [KeelsonV1.ClaimStatus]
    /// Unlike a row, it has the pending request, and whether the node is ready.
    func status(of claim: ObjectName) async throws -> KeelsonV1.ClaimStatus
    /// Backs up a claim's volume, and waits for the result.
    /// - Returns: the time of the backup; nil if the volume has no data.
    func backUp(_ claim: ObjectName, isRestorePoint: Bool, _ show: (RestoreConsole.Event) -> Void)
        async throws -> String?
    /// - Returns: false if the node has begun to replace the files.
    func cancel(_ volume: KeelsonV1.RestoredVolume) async throws -> Bool
}

/// Through the routes of a server or a recorder.
struct RouteClaims: ClaimAccess {
    let connection: any RestoreConnection

    private var client: ClusterClient { connection.client }

    func takesRequests() throws -> Bool { try connection.isKeelson() }

    func rows(of claims: [ObjectName]) throws -> [KeelsonV1.ClaimStatus] {
        try Set(claims.map(\.namespace)).flatMap { try ClaimVolume.rows(client, in: $0) }
    }

    func status(of claim: ObjectName) throws -> KeelsonV1.ClaimStatus {
        try ClaimVolume(client, claim).get()
    }

    func backUp(_ claim: ObjectName, isRestorePoint: Bool, _ show: (RestoreConsole.Event) -> Void)
        throws -> String?
    {
        let volume = try ClaimVolume(client, claim)
        func follow(_ request: String?) throws -> KeelsonV1.ClaimStatus {
            try volume.follow(request) { show(.saving(claim, activity: $0)) }
        }
        let before: KeelsonV1.ClaimStatus = try volume.get()
        if before.lacksDirectory { return nil }
        if before.action == VolumeTask.Action.restore.rawValue {
            // A node repeats a failed restore only while the volume lacks its data.
            if before.outcome.id == before.request { return nil }
            // That of an interrupted run, whose failure leaves the volume as it was.
            _ = try? follow(before.request)
        }
        let after: KeelsonV1.ClaimStatus = try follow(
            try volume.post("/backup", .init(isRestorePoint: isRestorePoint)).request)
        if after.outcome.result == VolumeResult.noDirectory.rawValue { return nil }
        if let error = after.outcome.error { throw BackupError(description: error) }
        show(.saved(claim, message: after.outcome.message ?? ""))
        return after.lastBackup
    }

    func cancel(_ volume: KeelsonV1.RestoredVolume) throws -> Bool {
        try ClaimVolume(client, ObjectName(claim: volume)).post(
            "/cancel", .init(request: volume.id)
        )
        .request != nil
    }
}

/// Through the store, for a command that reaches nothing else.
struct StoreClaims: ClaimAccess {
    let store: any KeyValueClient

    func takesRequests() -> Bool { true }

    func rows(of claims: [ObjectName]) async throws -> [KeelsonV1.ClaimStatus] {
        var rows: [KeelsonV1.ClaimStatus] = []
        for claim in claims { rows.append(try await status(of: claim)) }
        return rows
    }

    func status(of claim: ObjectName) async throws -> KeelsonV1.ClaimStatus {
        try await VolumeRequest.status(ofClaimAt: claim.key, in: store)
    }

    func backUp(_ claim: ObjectName, isRestorePoint: Bool, _ show: (RestoreConsole.Event) -> Void)
        async throws -> String?
    {
        try await VolumeRequest.backUp(
            claimAt: claim.key, isRestorePoint: isRestorePoint, in: store)
    }

    func cancel(_ volume: KeelsonV1.RestoredVolume) async throws -> Bool {
        try await VolumeRequest.cancel(
            volume.id ?? "", ofClaimAt: ObjectName(claim: volume).key, in: store)
    }
}
