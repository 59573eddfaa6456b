internal import ResourceModel

extension Resource {
    /// With the value `true`, Velero's label for an object that is neither backed up nor restored.
    package static let backupExclusion: String = "velero.io/exclude-from-backup"

    package var isExcludedFromBackup: Bool { labels[Self.backupExclusion] == "true" }
}

extension Pod {
    /// The names of its claims, by those of its volumes.
    package var claimsByVolume: [String: String] {
        spec.volumes.reduce(into: [:]) { claims, volume in
            claims[volume.name] =
                volume.ephemeral == nil
                ? volume.persistentVolumeClaim?.claimName : "\(name)-\(volume.name)"
        }
    }

    /// The claims that its annotation keeps out of Velero's backups.
    package var excludedClaims: [String] {
        (annotation("backup.velero.io/backup-volumes-excludes") ?? "").split {
            $0 == "," || $0.isWhitespace
        }
        .compactMap { claimsByVolume[String($0)] }
    }
}
