package import BackupArchive
package import BackupPlan
internal import BackupScheduling
package import Messages
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel
package import VolumeProtocol

/// One backup of a claim, and the way to its files.
package struct SavedVolume: Sendable {
    package let backup: VolumeBackup
    package let repository: StoredRepository
    /// Nil for the backups of early releases.
    var namespaceUID: String?

    package var origin: ClaimHistory.Backup { ClaimHistory.Backup(backup, of: repository.claim) }
}

/// The volume backups that go with the objects of a location, for a command that reads it itself.
package struct SavedVolumes: Sendable {
    private let locations: VolumeLocations

    package init(beside objects: any SavedObjects, in location: String, keys: BackupKeys) throws {
        var settings = try ResolvedBackupPolicy(
            BackupPolicy(location: location), secret: nil)
        settings.keys = keys
        let record: KeyValue? = objects.page(
            KeyRange(key: Bytes(ClusterLineage.key.utf8)), limit: 1, keysOnly: false
        ).first
        let lineage = ClusterLineage(try record.map { try JSON(parsing: $0.value) })
        func place(_ id: String, until seconds: Int64) -> VolumeLocation {
            VolumeLocation(
                settings: settings, directory: ClusterLineage.volumeDirectory(of: id),
                untilSeconds: seconds, isReadOnly: true)
        }
        locations = VolumeLocations(
            own: place(lineage.id, until: .max),
            ancestors: lineage.ancestors.map { place($0.id, until: $0.untilSeconds) })
    }

    /// The claims of a recording, with what their volumes said of their backups.
    package static func rows(of objects: any SavedObjects) throws -> [KeelsonV1.ClaimStatus] {
        try objects.page(.prefix(VolumeService.key(ofVolume: "")), limit: 1 << 20, keysOnly: false)
            .compactMap {
                let volume = try PersistentVolume(JSON(parsing: $0.value))
                guard let claim = ClaimIdentity(boundTo: volume),
                    objects.entry(
                        ObjectName(
                            kind: ObjectName.claims, namespace: claim.namespace, name: claim.name))
                        != nil
                else { return nil }
                var row: KeelsonV1.ClaimStatus = ClaimRoutes.row(
                    VolumeBackupState(volume: volume, identity: claim, nowSeconds: 0))
                row.exemption = nil
                return row
            }
    }

    /// The data of each claim that a record names, with the claim's namespace and name; nil where that is gone.
    package func all(of record: KeelsonV1.BackupRecord) async throws -> [(
        claim: String, volume: SavedVolume?
    )] {
        var found: [(claim: String, volume: SavedVolume?)] = []
        for expected in record.claims.compactMap(ExpectedBackup.init)
        where expected.locationMark == record.locationMark ?? expected.locationMark {
            found.append(
                (
                    "\(expected.claim.namespace)/\(expected.claim.name)",
                    try await find(expected.claim, atOrBefore: expected.seconds)
                ))
        }
        return found
    }

    package func find(_ claim: ClaimIdentity, atOrBefore seconds: Int64?) async throws
        -> SavedVolume?
    {
        try await locations.saved(claim, atOrBefore: seconds)
    }
}

extension VolumeLocations {
    func saved(_ claim: ClaimIdentity, atOrBefore seconds: Int64?) async throws -> SavedVolume? {
        guard let (claim, backup, location) = try await backup(of: claim, atOrBefore: seconds)
        else {
            return nil
        }
        let (password, namespaceUID): (String, String?) = try await VolumeArchive.with(location) {
            try $0.access(to: claim)
        }
        return SavedVolume(
            backup: backup,
            repository: StoredRepository(claim: claim, password: password, location: location),
            namespaceUID: namespaceUID)
    }
}
