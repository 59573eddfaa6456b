internal import BackupArchive
package import EtcdServer
internal import Kinds
package import Objects
internal import Primitives
package import ResourceModel

/// The cluster's BackupPolicy, with its defaults (docs/internals/formats/backup-policy.md).
package struct BackupPolicy: Sendable, Equatable {
    /// The reasons of a policy's problems.
    package enum Fault: String, Sendable {
        case atRisk = "BackupAtRisk"
        case drillFailed = "DrillFailed"
        case invalidSchedule = "InvalidSchedule"
        case overdue = "BackupOverdue"
    }

    package static let key: String = "/registry/backup.keelson.dev/backuppolicies/default"
    package static let path: String = "/apis/backup.keelson.dev/v1alpha1/backuppolicies/default"
    package static let restoredToAnnotation: String = "backup.keelson.dev/restored-to"
    /// Only for what is shown and scheduled: `ClusterLineage` keeps a rehearsal from writing.
    package static let rehearsalAnnotation: String = "backup.keelson.dev/rehearsal"
    package static let savedKeyAnnotation: String = "backup.keelson.dev/encryption-config-saved"
    /// `none` allows a bucket without a key. It is no field, so that it can be set before an upgrade from 0.6.0.
    package static let encryptionAnnotation: String = "backup.keelson.dev/encryption"
    /// Among several servers, the one whose directory has the volume backups. It is only shown.
    static let volumeServerAnnotation: String = "backup.keelson.dev/volume-server"
    /// The Secret that flags seed.
    package static let seededSecretName: String = "keelson-backup"

    package let object: BackupV1alpha1.BackupPolicy
    /// Whether volumes wait for the end of the upgrade that gives several servers their first volume server.
    package var awaitsUpgrade: Bool = false
    /// This server's directory, where that stands for the location.
    var ownDirectory: String?

    package init(_ object: JSON) { self.object = BackupV1alpha1.BackupPolicy(object) }

    /// A policy that is not stored, for reading the backups at a location.
    package init(location: String, secretName: String? = nil, isContinuous: Bool = false) {
        object = .with {
            $0.spec.location = location
            $0.spec.secretName = secretName ?? ""
            $0.spec.continuous = isContinuous
        }
    }

    /// What the flags of a recorder say of volumes.
    package init(_ settings: BackupSettings, backsUpVolumes: Bool) {
        func duration(_ nanoseconds: Int64?) -> String? {
            nanoseconds.map { PolicyDuration.text(milliseconds: $0 / 1_000_000) }
        }
        object = .with {
            if settings.allowsPlainFiles {
                $0.metadata.annotations[Self.encryptionAnnotation] = "none"
            }
            $0.spec.location = settings.location
            $0.spec.schedule = settings.schedule
            $0.spec.volumes.enabled = backsUpVolumes
            $0.spec[optional: \.interval] = duration(settings.intervalNanoseconds)
            $0.spec.retention.count = settings.count
            $0.spec.retention.daily = settings.daily
            $0.spec.retention.weekly = settings.weekly
            $0.spec.retention.monthly = settings.monthly
            $0.spec.retention[optional: \.maxAge] = duration(settings.ageNanosecondsMax)
        }
    }

    private var spec: BackupV1alpha1.BackupPolicySpec { object.spec }
    package var location: String { spec.location }
    /// Where this process finds the location's files.
    package var directory: String { ownDirectory ?? location }
    package var isRemote: Bool { isBucketLocation(location) }
    package var secretName: String? { spec.secretName.isEmpty ? nil : spec.secretName }
    package var isRehearsal: Bool {
        object.annotation(Self.rehearsalAnnotation) != nil
    }
    package var backsUpVolumes: Bool {
        !isRehearsal
            && spec.volumes[optional: \.enabled]
                ?? (isRemote || (isOnByDefault && !awaitsUpgrade))
    }

    /// Whether volumes go to a directory only because that is the default of a new cluster.
    package var isOnByDefault: Bool {
        spec.volumes[optional: \.enabled] == nil && volumeBytesMax != nil
    }

    /// The disk space for volumes, models and images; nil for no limit, as in a bucket.
    package var volumeBytesMax: Int64? {
        // The API has validated it.
        isRemote
            ? nil
            : spec.volumes[optional: \.maxLocalSize].flatMap {
                try? Quantity(parsing: $0).roundedUp
            }
    }

    package var keepDeletedMilliseconds: Int64 {
        Self.milliseconds(spec.volumes.keepDeleted) ?? 86_400_000
    }

    /// Nil if drills are off.
    package var drillMilliseconds: Int64? {
        spec.drill[optional: \.enabled] == false
            ? nil : Self.milliseconds(spec.drill.interval) ?? 86_400_000
    }

    /// The moment that `--restore-from` went back to, since 1970.
    package var restoredToMilliseconds: Int64? {
        object.annotation(Self.restoredToAnnotation).flatMap(ArchiveTime.milliseconds)
    }

    /// Location, schedule and retention.
    package var settings: BackupSettings {
        var settings: BackupSettings = BackupSettings()
        func nanoseconds(_ value: String) -> Int64? {
            Self.milliseconds(value).map { $0 * 1_000_000 }
        }
        settings.location = location
        settings.intervalNanoseconds = nanoseconds(spec.interval)
        settings.schedule = spec.schedule
        settings.isContinuous = spec.continuous
        settings.segmentNanoseconds =
            nanoseconds(spec.segmentInterval) ?? settings.segmentNanoseconds
        settings.compresses = spec.compression != "none"
        settings.allowsPlainFiles = object.annotation(Self.encryptionAnnotation) == "none"
        settings.count = spec.retention[optional: \.count] ?? settings.count
        settings.ageNanosecondsMax = nanoseconds(spec.retention.maxAge)
        // The API has validated it.
        settings.archiveBytesMax = spec.retention[optional: \.maxLocalArchiveSize].flatMap {
            try? Int(Quantity(parsing: $0).roundedUp)
        }
        settings.daily = spec.retention.daily
        settings.weekly = spec.retention.weekly
        settings.monthly = spec.retention.monthly
        return settings
    }

    /// What an operator has to act on: errors, a failed drill, and a snapshot that is overdue for
    /// whatever reason.
    package func problems(nowMilliseconds now: Int64) -> [(reason: Fault, message: String)] {
        guard !isRehearsal else { return [] }
        let status: BackupV1alpha1.BackupPolicyStatus = object.status
        var found: [(reason: Fault, message: String)] = status.errors.map { (.atRisk, $0) }
        if drillMilliseconds != nil, status.lastDrill[optional: \.passed] == false {
            found.append((.drillFailed, "backup drill failed: \(status.lastDrill.message)"))
        }
        let text: String? = status[optional: \.lastSnapshotTime]
        let last: Int64? = text.flatMap(ArchiveTime.milliseconds)
        let created: Int64 = object.creation.seconds * 1_000
        guard let schedule = try? BackupSchedule(settings) else {
            return found + [
                (.invalidSchedule, "backups have an invalid schedule: edit backuppolicy/default")
            ]
        }
        let due: Int64 = max(created, last.map { schedule.next(after: [$0], now: $0) } ?? 0)
        // A snapshot takes time, and so does the election of a leader.
        let grace: Int64 = min(max(schedule.next(after: [due], now: due) - due, 20_000), 600_000)
        let wait: Int64 = status.awaitsVolumes ? schedule.volumeWait(at: due) : 0
        guard now - due > grace + wait else { return found }
        let message: String =
            "backup is overdue: \(text.map { "the last good one is of \($0)" } ?? "there is none")."
            + " See the log of the store's leader; with --store-endpoints, servers take none"
        return found + [(.overdue, message)]
    }

    /// No backup has the file of encryption at rest, so only the operator can tell that it is safe.
    package func unsavedKeyProblem(_ atRestKey: String?) -> String? {
        let annotation: String = Self.savedKeyAnnotation
        guard let mark = atRestKey.map(Self.mark),
            object.annotation(annotation) != mark
        else { return nil }
        return
            "a restore needs the file of --encryption-provider-config, which no backup has. Keep a copy "
            + "outside the cluster, which keelson backup recovery-file FILE does, or copy it and run: keelson annotate --overwrite backuppolicy default \(annotation)=\(mark)"
    }

    /// Stands for the location where tenants and nodes may see it.
    package var locationMark: String { Self.mark(location) }

    package static func mark(_ text: String) -> String {
        var digest: Digest = Digest()
        digest.update(Bytes(text.utf8))
        return String(digest.text.prefix(12))
    }

    private static func milliseconds(_ value: String) -> Int64? {
        value.isEmpty ? nil : PolicyDuration.milliseconds(value)
    }
}
