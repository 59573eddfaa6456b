internal import BackupPlan
internal import BackupVolumes
internal import ClusterAccess
internal import Messages
internal import Objects
internal import ResourceModel
internal import VolumeProtocol

/// Fills claims on Keelson from any location. Its nodes do that as for the cluster's own backups, and hold the pods until then.
final class ClaimImporter: VolumeFiller {
    private let claims: SavedClaims
    private let source: SavedVolumes
    private let connection: any RestoreConnection
    private var awaited: [ObjectName: KeelsonV1.RestoredVolume] = [:]

    init(_ claims: SavedClaims, from source: SavedVolumes, _ connection: any RestoreConnection) {
        (self.claims, self.source, self.connection) = (claims, source, connection)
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
                connection.client.callIfFound("GET", VolumeKeys.route + "/settings") ?? .null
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
                in: connection.client.call(
                    "GET", ClusterClient.path("namespaces", in: nil, name.namespace)))
            var request = ClusterClient.Request(
                "PATCH", ClusterClient.path("secrets", in: "kube-system", Resource(secret).name))
            request.query = [("fieldManager", "keelson-restore"), ("force", "true")]
            (request.contentType, request.body) = ("application/apply-patch+yaml", secret.encoded)
            try connection.client.json(request)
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
                awaited[name]?.id = try ClaimVolume(connection.client, name).post("/import").request
            } catch {
                (awaited[name], errors[name]) = (nil, connection.describe(error))
            }
        }
        return errors
    }
}
