internal import BackupArchive
internal import BackupCatalog
internal import BackupScheduling
internal import Messages
internal import Primitives

extension VolumeArchive {
    /// Whether no backup in a location needs the directory of an ancestor any more. Pure.
    /// - Parameter records: those of all clusters' snapshots, the oldest first; nil where there is none that can be read.
    static func isUnused(_ ancestor: ClusterLineage.Ancestor, among records: [BackupRecord?])
        -> Bool
    {
        let directory: String = ClusterLineage.volumeDirectory(of: ancestor.id)
        // After a partial backup, the directory may have the only data of a claim.
        guard let cluster = ancestor.cluster, let newest = records.last, newest?.state == .complete
        else { return false }
        return records.allSatisfy { record in
            record.map {
                $0.cluster != cluster
                    && !$0.claims.contains { BytePath($0.place ?? "").tail == directory }
            } == true
        }
    }

    /// Removes the volume backups and uploads of the ancestors whose snapshots have all aged out.
    func sweep(_ ancestors: [ClusterLineage.Ancestor]) throws {
        let store: any BackupStore = try openCatalog()
        let snapshots: [SnapshotName] = try store.scheduledSnapshots()
        for ancestor in ancestors
        where ancestor.location == location.settings.policy.location
            && !snapshots.contains(where: { $0.cluster == ancestor.cluster ?? $0.cluster })
        {
            let volumes: String = ClusterLineage.volumeDirectory(of: ancestor.id)
            for directory in [volumes, UploadBackups.directory(beside: volumes)] {
                let storage: any VolumeStorage = try openVolumeStorage(
                    VolumeLocation(settings: location.settings, directory: directory),
                    isStopped: isStopped)
                // The first cluster's directory holds those of its descendants.
                let names: [String] = try storage.list("").map(\.name).filter {
                    BytePath($0).head != "restored"
                }
                guard !names.isEmpty,
                    Self.isUnused(
                        ancestor,
                        among: snapshots.map {
                            try? BackupRecords(store, keys: location.settings.keys).record(of: $0)
                        })
                else { continue }
                // Without its list of backups, a repository that is half removed promises nothing.
                let lists: [String] = names.filter {
                    BytePath($0).segments.dropFirst().first == "backups"
                }
                guard try (lists + names).allSatisfy(storage.remove) else { return }
            }
        }
    }
}
