// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

internal import KeelsonObjectModel
package import ResourceModel

package enum BackupV1alpha1 {
    package struct BackupPolicy: JSONView, BuiltInKind {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package static var groupVersionKind: GroupVersionKind { GroupVersionKind("backup.keelson.dev/v1alpha1", "BackupPolicy") }
        /// The settings.
        package var spec: BackupV1alpha1.BackupPolicySpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        package var status: BackupV1alpha1.BackupPolicyStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    package struct BackupPolicySpec: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// A URL with s3, gs, azblob or sftp, or an absolute path on each server.
        package var location: String { get { json[string: "location"] } set { json[string: "location"] = newValue } }
        /// Time between snapshots; 1h without a schedule.
        package var interval: String { get { json[string: "interval"] } set { json[string: "interval"] = newValue } }
        /// Cron schedule in UTC, instead of an interval.
        package var schedule: String { get { json[string: "schedule"] } set { json[string: "schedule"] = newValue } }
        /// Archives every change between snapshots.
        package var continuous: Bool { get { json[bool: "continuous"] } set { json[bool: "continuous"] = newValue } }
        /// Time between archive segments; 1s if unset.
        package var segmentInterval: String { get { json[string: "segmentInterval"] } set { json[string: "segmentInterval"] = newValue } }
        /// Of snapshots; zstd if unset.
        package var compression: String { get { json[string: "compression"] } set { json[string: "compression"] = newValue } }
        /// Which backups are kept.
        package var retention: BackupV1alpha1.Retention { get { json[view: "retention"] } set { json[view: "retention"] = newValue } }
        /// Secret in kube-system with the encryption key and the S3 credentials.
        package var secretName: String { get { json[string: "secretName"] } set { json[string: "secretName"] = newValue } }
        /// Scheduled test restores.
        package var drill: BackupV1alpha1.Drill { get { json[view: "drill"] } set { json[view: "drill"] = newValue } }
        /// Backups of the contents of claims.
        package var volumes: BackupV1alpha1.Volumes { get { json[view: "volumes"] } set { json[view: "volumes"] = newValue } }
    }

    package struct BackupPolicyStatus: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The server that reports.
        package var member: String { get { json[string: "member"] } set { json[string: "member"] = newValue } }
        /// When the newest good snapshot was taken.
        package var lastSnapshotTime: String { get { json[string: "lastSnapshotTime"] } set { json[string: "lastSnapshotTime"] = newValue } }
        /// The revision of that snapshot.
        package var lastSnapshotRevision: Int { get { json[int: "lastSnapshotRevision"] } set { json[int: "lastSnapshotRevision"] = newValue } }
        /// The result of the last drill.
        package var lastDrill: BackupV1alpha1.DrillResult { get { json[view: "lastDrill"] } set { json[view: "lastDrill"] = newValue } }
        /// What fails now.
        package var errors: [String] { get { json[strings: "errors"] } set { json[strings: "errors"] = newValue } }
        /// Whether the scheduled backup is waiting for its volumes.
        package var awaitsVolumes: Bool { get { json[bool: "awaitsVolumes"] } set { json[bool: "awaitsVolumes"] = newValue } }
    }

    package struct Drill: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// True if unset.
        package var enabled: Bool { get { json[bool: "enabled"] } set { json[bool: "enabled"] = newValue } }
        /// Time between drills; 24h if unset.
        package var interval: String { get { json[string: "interval"] } set { json[string: "interval"] = newValue } }
    }

    package struct DrillResult: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// When it ended.
        package var time: String { get { json[string: "time"] } set { json[string: "time"] = newValue } }
        /// Whether the backup was restored and its hash matched.
        package var passed: Bool { get { json[bool: "passed"] } set { json[bool: "passed"] = newValue } }
        /// What was restored, or the error.
        package var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
        /// The location of the policy that was tried.
        package var location: String { get { json[string: "location"] } set { json[string: "location"] = newValue } }
    }

    package struct Retention: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Number of recent snapshots; 24 if unset.
        package var count: Int { get { json[int: "count"] } set { json[int: "count"] = newValue } }
        /// Removes older snapshots, as in 36h or 30d.
        package var maxAge: String { get { json[string: "maxAge"] } set { json[string: "maxAge"] = newValue } }
        /// Also keeps the last snapshot of this many days.
        package var daily: Int { get { json[int: "daily"] } set { json[int: "daily"] = newValue } }
        /// Also keeps the last snapshot of this many weeks.
        package var weekly: Int { get { json[int: "weekly"] } set { json[int: "weekly"] = newValue } }
        /// Also keeps the last snapshot of this many months.
        package var monthly: Int { get { json[int: "monthly"] } set { json[int: "monthly"] = newValue } }
        /// Disk space for the segments of continuous backup in a directory, as in 1Gi; no limit if unset.
        package var maxLocalArchiveSize: String { get { json[string: "maxLocalArchiveSize"] } set { json[string: "maxLocalArchiveSize"] = newValue } }
    }

    package struct Volumes: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// If unset, true for a bucket, and for a directory if maxLocalSize is set.
        package var enabled: Bool { get { json[bool: "enabled"] } set { json[bool: "enabled"] = newValue } }
        /// How long the directory of a deleted claim is kept; 24h if unset.
        package var keepDeleted: String { get { json[string: "keepDeleted"] } set { json[string: "keepDeleted"] = newValue } }
        /// Disk space for the backups of volumes, models and images in a directory, as in 10Gi; no limit if unset.
        package var maxLocalSize: String { get { json[string: "maxLocalSize"] } set { json[string: "maxLocalSize"] = newValue } }
    }
}
