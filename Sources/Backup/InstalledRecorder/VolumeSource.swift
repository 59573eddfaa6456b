internal import ClusterAccess
internal import Messages
internal import ResourceModel
package import VolumeBackups
internal import VolumeProtocol

/// Where a restore through an API finds the backups of volumes.
package enum VolumeSource: Sendable {
    /// The command reads it, and passes the data on.
    case location(SavedVolumes)
    case recorder

    /// Blocks.
    /// - Parameter seconds: nil for the last backup.
    func find(_ claim: ClaimIdentity, atOrBefore seconds: Int64?, _ client: ClusterClient) throws
        -> (backup: VolumeBackup, access: RepositoryAccess)?
    {
        if case .location(let volumes) = self {
            return try Blocking.wait { try await volumes.find(claim, atOrBefore: seconds) }.map {
                (
                    $0.backup,
                    RepositoryAccess(
                        password: $0.repository.password, relay: nil, files: $0.repository)
                )
            }
        }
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
                $0,
                RepositoryAccess(
                    password: found.password, relay: found.relay,
                    files: ClusterTransport(proxied))
            )
        }
    }
}
