internal import BackupPlan
package import BackupVolumes
internal import ClusterAccess
internal import Messages
internal import Primitives
internal import ResourceModel
internal import VolumeProtocol

/// Where a restore through an API finds the backups of volumes.
package enum VolumeSource: Sendable {
    /// The command reads it, and passes the data on.
    case location(SavedVolumes)
    case recorder
    /// The recorder itself, with the rights of a user of one namespace, who may have written the record that it acts on.
    case service(VolumeService, namespace: String)

    private static func call(
        _ method: String, _ path: [String], _ body: JSON?, in namespace: String
    ) -> VolumeCall {
        VolumeCall(
            method: method, path: path, query: { _ in nil }, body: body?.encoded ?? [], node: nil,
            isAdministrator: false
        ) { _, _, asked, _ in
            if asked != namespace { throw VolumeError("its backup belongs to another namespace") }
        }
    }

    private func send(
        _ method: String, _ verb: [String], _ body: JSON?, _ claim: ObjectName,
        _ client: ClusterClient
    ) throws -> JSON {
        client.detour = client.detour ?? RecorderLink().send
        let path: [String] = ["claims", claim.namespace ?? "", claim.name] + verb
        guard case .service(let service, let namespace) = self else {
            return try client.call(method, ([VolumeKeys.route] + path).joined(separator: "/"), body)
        }
        return try JSON(
            parsing: Blocking.wait {
                try await service.respond(to: Self.call(method, path, body, in: namespace))
            })
    }

    /// Tells the recorder whose data a claim has now. Without a recorder, the claim has no backups that could be taken for it.
    func noteRestore(
        of claim: ObjectName, from origin: ClaimIdentity?, _ backup: VolumeBackup,
        _ client: ClusterClient
    ) {
        let body = KeelsonV1.ClaimRequest(seconds: backup.seconds, source: origin?.description)
        _ = try? send("POST", ["restored"], body.json, claim, client)
    }

    /// Has the recorder back up a claim that a restore holds. Blocks.
    /// - Returns: the time of the backup.
    func backUp(_ claim: ObjectName, _ client: ClusterClient, check: () throws -> Void) throws
        -> String
    {
        _ = try send(
            "POST", ["backup"], KeelsonV1.ClaimRequest(isRestorePoint: true).json, claim, client)
        var row = KeelsonV1.ClaimStatus()
        // A later request may replace this one, and saves the same files.
        try Blocking.poll(for: .seconds(3_600)) {
            try check()
            row.json = try send("GET", [], nil, claim, client)
            return row.request.map { _ in "the recorder has not finished the backup" }
        }
        if let error = row.outcome.error { throw VolumeError(error) }
        return row.lastBackup ?? ""
    }

    /// Blocks.
    /// - Parameter seconds: nil for the last backup.
    func find(_ claim: ClaimIdentity, atOrBefore seconds: Int64?, _ client: ClusterClient) throws
        -> (origin: ClaimHistory.Backup, access: RepositoryAccess)?
    {
        let saved: SavedVolume?
        switch self {
        case .recorder: return try ask(for: claim, atOrBefore: seconds, client)
        case .location(let volumes):
            saved = try Blocking.wait { try await volumes.find(claim, atOrBefore: seconds) }
        case .service(let service, let namespace):
            saved = try Blocking.wait {
                try await service.saved(
                    claim, atOrBefore: seconds, for: Self.call("GET", [], nil, in: namespace))
            }
        }
        return saved.map {
            (
                $0.origin,
                RepositoryAccess(password: $0.repository.password, relay: nil, files: $0.repository)
            )
        }
    }

    private func ask(for claim: ClaimIdentity, atOrBefore seconds: Int64?, _ client: ClusterClient)
        throws -> (origin: ClaimHistory.Backup, access: RepositoryAccess)?
    {
        client.detour = client.detour ?? RecorderLink().send
        var found = KeelsonV1.RecordedVolume()
        // It may be restarting.
        try Blocking.poll(for: .seconds(120)) {
            do {
                found.json = try client.call(
                    "POST", RecorderLink.route + "/volume",
                    KeelsonV1.RecordedVolumeRequest(claim: claim.description, seconds: seconds).json
                )
                return nil
            } catch let failure as APIFailure where failure.code >= 500 {
                return failure.message
            }
        }
        var proxied: ClusterEndpoint = client.endpoint
        proxied.server +=
            RecorderLink.proxy + RepositoryGrants.route + found.token
        return VolumeBackup(name: found.backup).map {
            (
                ClaimHistory.Backup(
                    $0, of: found.claim.flatMap(ClaimIdentity.init(parsing:)) ?? claim),
                RepositoryAccess(
                    password: found.password, relay: found.relay,
                    files: ClusterTransport(proxied))
            )
        }
    }
}
