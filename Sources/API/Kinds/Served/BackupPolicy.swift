internal import Objects
internal import Primitives
package import ResourceModel

extension KindDefinition {
    /// Where and when the cluster is backed up (docs/internals/formats/backup-policy.md).
    package static let backupPolicy: KindDefinition = KindDefinition(
        group: "backup.keelson.dev", version: "v1alpha1", kind: "BackupPolicy",
        resource: "backuppolicies", isNamespaced: false, hasStatus: true, lazySchema: .backupPolicy,
        columns: [
            .text("Location", at: "spec.location", "Where backups go."),
            .flag("Continuous", at: "spec.continuous", "Whether every change is archived."),
            Column("Last Snapshot", "Age of the newest good snapshot.") { object, now in
                let time: JSON? = BackupV1alpha1.BackupPolicy(object).status[
                    raw: \.lastSnapshotTime]
                return .string(time == nil ? "<none>" : time.age(at: now))
            },
            .age,
        ],
        strategy: Strategy(
            prepareForCreate: { $0[as: BackupV1alpha1.BackupPolicy.self].status = .absent },
            validate: { object, old in
                Findings.collect {
                    $0.backupPolicy(object)
                    // A policy that is stored without a key can still be edited.
                    let location: String? = unkeyedBucket(of: object)
                    guard location != nil, location != old.flatMap(unkeyedBucket) else { return }
                    $0.required(
                        "spec.secretName",
                        "backups in a bucket need a Secret with an encryptionKey, or the annotation backup.keelson.dev/encryption=none"
                    )
                }
            }))
}

private let bucketSchemes: [String] = ["s3://", "gs://", "azblob://", "sftp://"]

/// The bucket of a policy that neither names a Secret nor allows plain files.
private func unkeyedBucket(of object: JSON) -> String? {
    let policy = BackupV1alpha1.BackupPolicy(object)
    let isPlain: Bool =
        policy.spec.secretName.isEmpty
        && policy.annotation("backup.keelson.dev/encryption") != "none"
    let location: String = policy.spec.location
    return isPlain && bucketSchemes.contains(where: location.hasPrefix) ? location : nil
}

/// The durations of a BackupPolicy: whole numbers with units, as in `1h30m` or `30d`.
package enum PolicyDuration {
    /// Nil for other texts, and above a hundred years.
    package static func milliseconds(_ text: String) -> Int64? {
        let total: Int64? = DurationText.wholeMilliseconds(text, units: ["d", "h", "m", "s", "ms"])
        return total.flatMap { $0 <= 36_500 * 86_400_000 ? $0 : nil }
    }

    package static func text(milliseconds: Int64) -> String {
        let nanoseconds: Int128 = Int128(milliseconds) * 1_000_000
        for name in ["h", "m", "s"] {
            if let unit = DurationText.units[name], nanoseconds % unit == 0 {
                return "\(nanoseconds / unit)\(name)"
            }
        }
        return "\(milliseconds)ms"
    }
}

extension Findings {
    fileprivate mutating func backupPolicy(_ object: JSON) {
        let policy = BackupV1alpha1.BackupPolicy(object)
        let spec: BackupV1alpha1.BackupPolicySpec = policy.spec
        if policy.name != "default" {
            invalid("metadata.name", .string(policy.name), "must be \"default\"")
        }
        backupLocation(spec[raw: \.location])
        let least: [(path: String, text: String?, bound: String)] = [
            ("interval", spec[optional: \.interval], "1s"),
            ("segmentInterval", spec[optional: \.segmentInterval], "10ms"),
            ("retention.maxAge", spec[optional: \.retention.maxAge], "1s"),
            ("drill.interval", spec[optional: \.drill.interval], "1s"),
            ("volumes.keepDeleted", spec[optional: \.volumes.keepDeleted], "0s"),
        ]
        for (path, text, bound) in least {
            guard let text,
                PolicyDuration.milliseconds(text) ?? -1 < PolicyDuration.milliseconds(bound) ?? 0
            else { continue }
            invalid(
                "spec." + path, .string(text),
                "must be a duration such as 90s, 1h30m or 30d, and at least \(bound)")
        }
        if let text = spec[optional: \.schedule], !text.isEmpty {
            if spec[optional: \.interval] != nil {
                forbidden("spec.schedule", "may not be set with interval")
            }
            if CronSchedule(text)?.next(after: 0) == nil {
                invalid(
                    "spec.schedule", .string(text),
                    CronSchedule.problem(in: text) ?? "it never runs")
            }
        }
        range("spec.retention.count", spec.retention[raw: \.count], 1...1_000_000)
        notNegative("spec.retention.daily", spec.retention[raw: \.daily])
        notNegative("spec.retention.weekly", spec.retention[raw: \.weekly])
        notNegative("spec.retention.monthly", spec.retention[raw: \.monthly])
        // What is no quantity is reported like one that is too small.
        for case (let path, let size?) in [
            ("retention.maxLocalArchiveSize", spec.retention[raw: \.maxLocalArchiveSize]),
            ("volumes.maxLocalSize", spec.volumes[raw: \.maxLocalSize]),
        ]
        where (try? Quantity(size))?.roundedUp ?? 0 < 1 << 20 {
            invalid(
                "spec." + path, size, "must be a quantity such as 500Mi or 2Gi, and at least 1Mi")
        }
        form("spec.secretName", spec[raw: \.secretName], .dns1123Subdomain)
    }

    private mutating func backupLocation(_ value: JSON?) {
        guard let text = value.stringValue, !text.isEmpty else { return required("spec.location") }
        let scheme: String? = bucketSchemes.first { text.utf8.starts(with: $0.utf8) }
        let bucket: Substring.UTF8View = text[...].utf8.dropFirst(scheme?.utf8.count ?? 0).prefix {
            $0 != UInt8(ascii: "/")
        }
        // Of USER@HOST:PORT, the user has no password.
        let name: Substring.UTF8View =
            scheme == "sftp://" ? bucket.prefix { $0 != UInt8(ascii: "@") } : bucket
        let isBucket: Bool =
            scheme != nil && bucket.count >= 3
            && (scheme == "sftp://") == (name.count < bucket.count)
            && name.allSatisfy { (0x21..<0x7F).contains($0) && !"@:?#%".utf8.contains($0) }
        guard text.utf8.contains(0) || !isBucket && text.utf8.first != UInt8(ascii: "/") else {
            return
        }
        // Not echoed: it may be a URL with a password.
        forbidden(
            "spec.location",
            "must be s3://BUCKET/PREFIX or an absolute path, or gs://, azblob:// or sftp://USER@HOST/PATH"
        )
    }
}

extension ObjectSchema {
    private static let backupNames: String = "dev.keelson.backup.v1alpha1."

    static let backupPolicy: ObjectSchema = resource(
        backupNames + "BackupPolicy",
        "Where and when the cluster is backed up. Its name is default.",
        [
            Field(2, "spec", .object(backupPolicySpec), "The settings.", isRequired: true),
            Field(3, "status", .object(backupPolicyStatus), "The observed state."),
        ])

    private static let backupPolicySpec: ObjectSchema = ObjectSchema(
        backupNames + "BackupPolicySpec", "The settings of backups.",
        [
            Field(
                1, "location", .text,
                "A URL with s3, gs, azblob or sftp, or an absolute path on each server.",
                isRequired: true),
            Field(2, "interval", .text, "Time between snapshots; 1h without a schedule."),
            Field(3, "schedule", .text, "Cron schedule in UTC, instead of an interval."),
            Field(4, "continuous", .boolean, "Archives every change between snapshots."),
            Field(5, "segmentInterval", .text, "Time between archive segments; 1s if unset."),
            Field(6, "compression", .oneOf("none", "zstd"), "Of snapshots; zstd if unset."),
            Field(7, "retention", .object(backupRetention), "Which backups are kept."),
            Field(
                8, "secretName", .text,
                "Secret in kube-system with the encryption key and the S3 credentials."),
            Field(9, "drill", .object(backupDrill), "Scheduled test restores."),
            Field(10, "volumes", .object(backupVolumes), "Backups of the contents of claims."),
        ])

    private static let backupRetention: ObjectSchema = ObjectSchema(
        backupNames + "Retention", "Which backups are kept. The newest always is.",
        [
            Field(1, "count", .int32, "Number of recent snapshots; 24 if unset."),
            Field(2, "maxAge", .text, "Removes older snapshots, as in 36h or 30d."),
            Field(3, "daily", .int32, "Also keeps the last snapshot of this many days."),
            Field(4, "weekly", .int32, "Also keeps the last snapshot of this many weeks."),
            Field(5, "monthly", .int32, "Also keeps the last snapshot of this many months."),
            Field(
                6, "maxLocalArchiveSize", .text,
                "Disk space for the segments of continuous backup in a directory, as in 1Gi; no limit if unset."
            ),
        ])

    private static let backupDrill: ObjectSchema = ObjectSchema(
        backupNames + "Drill", "Restores the newest backup into a scratch directory.",
        [
            Field(1, "enabled", .boolean, "True if unset."),
            Field(2, "interval", .text, "Time between drills; 24h if unset."),
        ])

    private static let backupVolumes: ObjectSchema = ObjectSchema(
        backupNames + "Volumes", "Backups of the contents of claims.",
        [
            Field(
                1, "enabled", .boolean,
                "If unset, true for a bucket, and for a directory if maxLocalSize is set."
            ),
            Field(
                2, "keepDeleted", .text,
                "How long the directory of a deleted claim is kept; 24h if unset."),
            Field(
                3, "maxLocalSize", .text,
                "Disk space for the backups of volumes, models and images in a directory, as in 10Gi; no limit if unset."
            ),
        ])

    private static let backupPolicyStatus: ObjectSchema = ObjectSchema(
        backupNames + "BackupPolicyStatus", "What the store's leader reports.",
        [
            Field(1, "member", .text, "The server that reports."),
            Field(2, "lastSnapshotTime", .text, "When the newest good snapshot was taken."),
            Field(3, "lastSnapshotRevision", .int64, "The revision of that snapshot."),
            Field(4, "lastDrill", .object(backupDrillResult), "The result of the last drill."),
            Field(5, "errors", .list(.text), "What fails now."),
            Field(
                6, "awaitsVolumes", .boolean,
                "Whether the scheduled backup is waiting for its volumes."),
        ])

    private static let backupDrillResult: ObjectSchema = ObjectSchema(
        backupNames + "DrillResult", "The result of a drill.",
        [
            Field(1, "time", .text, "When it ended."),
            Field(2, "passed", .boolean, "Whether the backup was restored and its hash matched."),
            Field(3, "message", .text, "What was restored, or the error."),
            Field(4, "location", .text, "The location of the policy that was tried."),
        ])
}
