internal import BackupArchive
internal import HostSystem
internal import Primitives

/// What a new cluster says when it starts beside the backups of another.
enum EarlierBackups {
    /// Nil unless the directory has backups. Call it before the new cluster writes its own.
    /// - Parameter dataDirectory: as the user has given it.
    static func notice(in location: String, dataDirectory: String?) -> String? {
        guard HostFiles.isFolder(location),
            // The server reports a location that cannot be read.
            let last = (try? Timeline.all(in: openBackupStore(location)))?.max(by: {
                $0.newestMilliseconds < $1.newestMilliseconds
            })
        else { return nil }
        let flag: String = dataDirectory.map { " --data-dir " + $0 } ?? ""
        return """
            warning: this is a new, empty cluster. \(location) has the backups of an earlier one, up to \
            \(ArchiveTime.text(last.newestMilliseconds)). To bring that one back, run:
              keelson down\(flag) && keelson recover \(location) --from-cluster \(last.cluster) --replace\(flag)

            """
    }
}
