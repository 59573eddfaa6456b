internal import ResourceModel

extension Resource {
    /// With the value `true`, Velero's label for an object that is neither backed up nor restored.
    package static let backupExclusion: String = "velero.io/exclude-from-backup"

    package var isExcludedFromBackup: Bool { labels[Self.backupExclusion] == "true" }
}

extension Pod {
    /// The names of its claims, by those of its volumes.
    package var claimsByVolume: [String: String] {
        (json["spec"]["volumes"].arrayValue ?? []).reduce(into: [:]) { claims, volume in
            let own: String = volume["name"].stringValue ?? ""
            claims[own] =
                volume["ephemeral"] == nil
                ? volume["persistentVolumeClaim"]["claimName"].stringValue : "\(name)-\(own)"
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
