internal import BackupPlan
internal import BackupVolumes
internal import ClusterAccess
internal import CommandSupport
internal import Messages
internal import ResourceModel
internal import VolumeProtocol

/// Fills claims on Keelson from any location. Its nodes do that as for the cluster's own backups, and hold the pods until then.
final class ClaimImporter: VolumeFiller {
    private let claims: SavedClaims
    private let source: SavedVolumes
    private let session: Session
    private var awaited: [ObjectName: KeelsonV1.RestoredVolume] = [:]

    init(_ claims: SavedClaims, from source: SavedVolumes, _ session: Session) {
        (self.claims, self.source, self.session) = (claims, source, session)
    }

    var volumes: [KeelsonV1.RestoredVolume] { Array(awaited.values) }

    func plan(
        _ record: inout RestoreRecord, saved: JSON, present: JSON?, isRetained: Bool,
        isWriting: Bool
    )
        async throws -> [String: String]
    {
        let name: ObjectName = record.name
        awaited[name] = nil
        guard
            let (origin, backup, ownsFiles) = try await claims.choose(
                &record, saved: saved, present: present, isRetained: isRetained,
                find: {
                    try await source.find($0, atOrBefore: $1)?.origin
                })
        else { return [:] }
        guard present == nil || claims.overwrites else {
            if !ownsFiles {
                record.volume = nil
                claims.missing[name] =
                    "it has another volume than the one that was backed up. "
                    + VolumeKeys.overwriteAdvice
            }
            return [:]
        }
        guard
            try KeelsonV1.VolumeSettings(
                session.client.callIfFound("GET", VolumeKeys.route + "/settings") ?? .null
            ).takesImports
        else {
            throw VolumeError(
                "importing its data needs a member of system:masters, and a server of this release. "
                    + "To go on without it, give --exclude-resources persistentvolumeclaims")
        }
        if isWriting {
            guard let volume = try await source.find(origin, atOrBefore: backup.seconds) else {
                throw VolumeError("its backup has expired")
            }
            let secret: JSON = try VolumeImport.secret(
                of: volume, for: name.name,
                in: session.client.call(
                    "GET", ClusterClient.path("namespaces", in: nil, name.namespace)))
            try session.apply(secret, at: session.place(of: secret), manager: "keelson-restore")
        }
        awaited[name] = KeelsonV1.RestoredVolume(
            namespace: name.namespace ?? "", name: name.name, id: "\(origin)@\(backup.time)",
            overwrites: present != nil)
        return present == nil
            ? [VolumeKeys.restoreSource: origin.description, VolumeKeys.restoreTime: backup.time]
            : [:]
    }

    func fill(_ names: [ObjectName], holding _: Set<ObjectName>) -> [ObjectName: String] {
        var errors: [ObjectName: String] = [:]
        for name in names where awaited[name]?.overwrites == true {
            do {
                awaited[name]?.id = try ClaimVolume(session, name).post("/import").request
            } catch {
                (awaited[name], errors[name]) = (nil, session.describe(error))
            }
        }
        return errors
    }
}
