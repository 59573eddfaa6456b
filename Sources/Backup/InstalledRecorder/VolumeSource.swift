internal import ClusterAccess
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
        var found: JSON = .emptyObject
        // It may be restarting.
        try Blocking.poll(for: .seconds(120)) {
            do {
                found = try client.call(
                    "POST", RecorderLink.route + "/volume",
                    [
                        "claim": .string(claim.description),
                        "seconds": seconds.map(JSON.integer) ?? .null,
                    ])
                return nil
            } catch let failure as APIFailure where failure.code >= 500 {
                return failure.message
            }
        }
        var proxied: ClusterEndpoint = client.endpoint
        proxied.server +=
            RecorderLink.proxy + RepositoryGrants.route + (found["token"].stringValue ?? "")
        return VolumeBackup(name: found["backup"].stringValue ?? "").map {
            (
                $0,
                RepositoryAccess(
                    password: found["password"].stringValue ?? "", relay: found["relay"],
                    files: ClusterTransport(proxied))
            )
        }
    }
}
